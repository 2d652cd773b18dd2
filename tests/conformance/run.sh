#!/usr/bin/env bash
# run.sh BUILD [PATTERN [OPTION...]]: the conformance tests with the programs of that build folder. The options are pytest's.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=tests/jobs.sh
. tests/jobs.sh
options=(--build="${1:?usage: run.sh BUILD [PATTERN [OPTION...]]}" --cases="${2:-}")
[[ -n ${2:-} ]] || options+=(--numprocesses="$STAGE_JOBS" --dist=loadfile --max-worker-restart=0)
PYTHONDONTWRITEBYTECODE='' PYTHONPYCACHEPREFIX=$PWD/build/pycache exec /usr/bin/python3 -m pytest tests/conformance "${options[@]}" "${@:3}"
