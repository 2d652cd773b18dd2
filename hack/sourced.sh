#!/usr/bin/env bash
# sourced.sh SCRIPT: prints the script and all files that it sources, directly or not, where shellcheck would look for them.
set -euo pipefail
files=("$1")
for ((i = 0; i < ${#files[@]}; i++)); do
	while read -r name; do
		for file in {.,"${1%/*}","${files[i]%/*}",deploy/local}/"$name"; do
			[[ -f $file ]] || continue
			file=$(realpath --relative-to=. "$file")
			[[ " ${files[*]} " == *" $file "* ]] || files+=("$file")
		done
	done < <(grep -oP '# shellcheck .*source=\K\S+|(^|[\s(])(\.|source) .*?(?<![\w$])\K[\w./-]+\.sh' "${files[i]}")
done
echo "${files[*]}"
