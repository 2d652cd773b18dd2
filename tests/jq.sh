# shellcheck shell=bash
# With -e, jq 1.6 succeeds on empty input. A check that has seen nothing must fail.
jq() {
	local - option=' (-[a-zA-Z]*e[a-zA-Z]*|--exit-status) '
	set -o pipefail
	if [[ " $* " =~ $option ]]; then command jq "$@" | grep -a ''; else command jq "$@"; fi
}
