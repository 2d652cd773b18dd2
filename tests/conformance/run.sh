#!/usr/bin/env bash
# run.sh BUILD [PATTERN [OPTION...]]: the conformance tests with the programs of that build folder. The options are pytest's.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=tests/jobs.sh
. tests/jobs.sh
# shellcheck source=tests/results.sh
. tests/results.sh
options=(--build="${1:?usage: run.sh BUILD [PATTERN [OPTION...]]}" --cases="${2:-}")
[[ -n ${2:-} ]] || options+=(--numprocesses="$STAGE_JOBS" --dist=loadfile --max-worker-restart=0)
# For conftest.py: lines with a test file and the path of its result.
export RESULT_PATHS=''
if [[ -n ${RESULT_SCOPE:-} ]]; then
	for file in $(conformance_files); do
		stored=$(result_path "$file" "$@")
		if result_replay "$stored"; then options+=(--ignore="$file"); else RESULT_PATHS+="$file $stored"$'\n'; fi
	done
fi
PYTHONDONTWRITEBYTECODE='' PYTHONPYCACHEPREFIX=$PWD/build/pycache exec python3 -m pytest tests/conformance "${options[@]}" "${@:3}"
