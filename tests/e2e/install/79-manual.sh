#!/usr/bin/env bash
# Runs the sh blocks of the tutorial in one shell, in the order of docs/README.md.
# A text block after one has the lines that it must print; "…" stands for any text.
# full (manual): it builds and rolls out six gateways, one after the other
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "the commands of the manual work as printed"

mapfile -t pages < <(grep -o 'tutorial/[a-z-]*\.md' docs/README.md | uniq)
same "the table of contents lists every page of the tutorial" "$(cd docs && printf '%s\n' tutorial/*.md | sort)" "$(printf '%s\n' "${pages[@]}" | sort)"
# Three how-to pages use the same example. The last page removes the backend.
pages=("${pages[@]:0:3}" how-to/let-an-agent-call-an-api.md "${pages[@]:3:${#pages[@]}-4}"
	how-to/upgrade.md how-to/migrate-from-ingress-nginx.md "${pages[-1]}")

products=$(image products)
kubectl config view --flatten --minify >"$TMP/kubeconfig"
KUBECONFIG=$TMP/kubeconfig PATH=$(readlink -f "$B/bin"):$PATH
kubectl config set-context --current --namespace="$NS" >/dev/null
# shellcheck disable=SC2016 # watch.md sets it
afterwards 'kill ${FORWARD:-}'
mkdir "$TMP/work"
cd "$TMP/work"

# split_page PAGE FOLDER: writes the blocks to FOLDER/LINE.sh, and their expected output to FOLDER/LINE.text.
split_page() {
	mkdir -p "$2"
	sed "s|registry.example/apim/products:[0-9.]*|$products|" "$TREE/docs/$1" | awk -v folder="$2" '
		/^```sh$/ { block = sprintf("%s/%03d", folder, NR); file = block ".sh"; next }
		/^```text$/ { file = block ".text"; next }
		/^```/ { file = "" }
		file { print >file }'
}

# Variables stay set for the next block. The first command that fails ends the block.
run_block() {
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

for page in "${pages[@]}"; do
	split_page "$page" "$TMP/$page"
	for block in "$TMP/$page"/*.sh; do
		expected=${block%.sh}.text deadline=$((SECONDS + 90))
		sentence="docs/$page, line $((10#$(basename "$block" .sh)))"
		# Blocks with an expected output change nothing, so they are repeated while addresses and pods settle.
		while :; do
			run_block "$block"
			[[ -f $expected ]] || break
			output_matches "$expected" || status=1
			((status != 0 && SECONDS < deadline)) || break
			sleep 0.5
		done
		((status == 0)) || not_ok "$sentence" < <(cat "$block" "$TMP/output")
		ok "$sentence"
	done
done
