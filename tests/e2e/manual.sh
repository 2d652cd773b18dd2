# shellcheck shell=bash
# Runs the commands of the manual as printed. A scenario sources this file after lib.sh.
#
# All sh blocks run in one shell, so that they share their variables.
# A text block after an sh block lists the lines that it must print. "…" matches any text.

# Prints the pages of the tutorial, in the order of the table of contents.
tutorial_pages() { grep -o 'tutorial/[a-z-]*\.md' "$TREE/docs/README.md" | uniq; }

# Runs the whole tutorial on the cluster of $KUBECONFIG, which must have the portal and the sample Deployment products-deployment.
# The tutorial uses a fixed namespace and fixed local ports, so only one scenario can run it at a time.
tutorial_run() {
	local pages
	mapfile -t pages < <(tutorial_pages)
	manual_run "${pages[@]}"
}

# manual_run PAGE…: runs pages below docs/, beginning with the tutorial's first page.
# The subshell and the copy of the kubeconfig protect the scenario's variables, functions and current namespace.
manual_run() (pages_check "$@")

pages_check() {
	local page block
	TMP=$(mktemp -d -p "$TMP")
	NS=shop
	kubectl config view --flatten --minify >"$TMP/kubeconfig"
	export KUBECONFIG=$TMP/kubeconfig
	trap manual_clean_up EXIT
	cd "$TMP" || exit
	for page in "$@"; do
		page_split "$page" "$TMP/$page"
		for block in "$TMP/$page"/*.sh; do
			block_check "docs/$page, line $((10#$(basename "$block" .sh)))" "$block"
		done
	done
}

# Stops the port forwarding, and deletes the namespace if the tutorial created it and did not reach its last page.
manual_clean_up() {
	jobs -p >"$TMP/jobs"
	xargs -r kill <"$TMP/jobs" 2>/dev/null || true
	if [[ $(kubectl config view --minify -o jsonpath='{..namespace}') == "$NS" ]]; then
		kubectl delete namespace "$NS" --wait=false >/dev/null
	fi
}

# page_split PAGE FOLDER: writes the blocks to FOLDER/LINE.sh, and their expected output to FOLDER/LINE.text.
page_split() {
	mkdir -p "$2"
	awk -v folder="$2" '
		/^```sh$/ { block = sprintf("%s/%03d", folder, NR); file = block ".sh"; next }
		/^```text$/ { file = block ".text"; next }
		/^```/ { file = "" }
		file { print >file }' "$TREE/docs/$1"
}

# block_check SENTENCE BLOCK: ends the scenario unless the block succeeds and prints its expected output.
# A block with an expected output is safe to repeat, so it is repeated while a change reaches the gateway.
block_check() {
	local expected=${2%.sh}.text deadline=$((SECONDS + $(patience_for 90))) status
	while :; do
		block_run "$2"
		[[ -f $expected ]] || break
		output_matches "$expected" || status=1
		((status != 0 && SECONDS < deadline)) || break
		sleep 0.5
	done
	((status == 0)) || not_ok "$1" < <(cat "$2" "$TMP/output")
	ok "$1"
}

# block_run BLOCK: runs the block until a command fails, and sets $status. Bash would ignore the trap if a caller tested a return value.
block_run() {
	local block_failed=
	trap 'block_failed=1; trap - ERR; return 1' ERR
	set +e
	# shellcheck source=/dev/null
	. "$1" >"$TMP/output" 2>&1
	set -e
	trap - ERR
	[[ -z $block_failed ]] || echo "a command failed" >>"$TMP/output"
	status=${block_failed:-0}
}

output_matches() { # EXPECTED
	local line
	while read -r line; do
		grep -qx -- "$(sed 's/[][\.*^$]/\\&/g; s/…/.*/g' <<<"$line")" "$TMP/output" || return 1
	done <"$1"
}
