#!/usr/bin/env bash
# tidy.sh FILE FLAG...: runs clang-tidy on a C file with these compiler flags, and on those of its headers that $ADDED_H lists.
set -euo pipefail
export LC_ALL=C # bash matches long texts much faster
file=$1
shift
rule=$(cc -M -MT '' "$@" "$file")
read -ra inputs <<<"${rule//[:\\$'\n']/}"
# The filter is part of the cache's key. If it named all headers, each new one would invalidate all results.
filter=$file
for input in "${inputs[@]}"; do
	[[ $input == /* || " $ADDED_H " != *" $input "* ]] || filter+="|$input"
done
options=(--quiet --config-file=.clang-tidy --header-filter="/($filter)\$")
# In tests the static analyzer does not see that a failed assertion ends the test.
# Elsewhere it has the budget of its shallow mode for each function: the default takes three times as long.
[[ $file != tests/* ]] || options+=('--checks=-clang-analyzer-*')
exec hack/remember.sh .clang-tidy "${inputs[@]}" -- clang-tidy "${options[@]}" "$file" -- -Xclang -analyzer-config -Xclang max-nodes=75000 "$@"
