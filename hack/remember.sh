#!/usr/bin/env bash
# remember.sh INPUT... -- LINTER ARGUMENT...: runs a linter, unless that version of it has passed with the same arguments, and with
# the same content of the input files. Successes are stored in the folder $LINT_CACHE. If that is empty, the linter always runs.
set -euo pipefail
inputs=()
while [[ $1 != -- ]]; do
	inputs+=("$1")
	shift
done
shift
[[ -n ${LINT_CACHE:-} ]] || exec "$@"

key_of() { # LINTER ARGUMENT...
	{ printf '%s\0' "$@" && "$1" --version && stat -L -c '%s %Y' "$(command -v "$1")" && sha256sum "${inputs[@]}"; } | sha256sum
}

key=$(key_of "$@")
entry=$LINT_CACHE/${key%% *}
if [[ ! -e $entry ]]; then
	"$@"
	[[ $(key_of "$@") == "$key" ]] || exit 0 # an input was edited meanwhile
	mkdir -p "$LINT_CACHE"
fi
: >"$entry" # deploy/local/prune.sh deletes the entries that are no longer used
