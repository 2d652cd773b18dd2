# shellcheck shell=bash
# Reads the table tests/parts.txt, and installs what its parts need. Sourced at the top of the tree.

parts_list() { grep '^[a-z]' tests/parts.txt; }

# part_rows PART: prints its rows without their indentation.
part_rows() { awk -v wanted="$1" '/^[a-z]/ { part = $1 } part == wanted && sub(/^\t/, "")' tests/parts.txt; }

# parts_words KEY PART...: prints the words of these parts' rows with that key, each once.
parts_words() {
	local part
	for part in "${@:2}"; do part_rows "$part"; done |
		sed '/^programs / { s/ cluster\b/ servers coredns kaniko metallb metrics-server/; s/ servers\b/ nats nats-cli etcd kubernetes/ }' |
		awk -v key="$1" '$1 == key { for (i = 2; i <= NF; i++) if (!seen[$i]++) print $i }'
}

# parts_install PART...: installs their packages, programs and tools.
parts_install() {
	parts_words packages "$@" | xargs -r deploy/local/apt.sh --tests &&
		parts_words programs "$@" | xargs -r deploy/local/build.sh &&
		parts_words tools "$@" | xargs -r deploy/local/counterparts.sh
}
