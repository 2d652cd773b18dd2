#!/bin/bash
# Checks that what decides cannot reach the world: hack/pure.sh BUILD_VARIANT_FOLDER SERVICE...
#
# The object files of each service (without main.o and the effect shells named below) and of the pure libraries may use
# nothing but the pure libraries, themselves and those functions of the C library that neither read nor change
# anything outside their arguments. Anything else is printed.
set -euo pipefail

build=$1
shift

# Files that exist to have an effect, and their one reason.
effects=(
	security-svc/observe.o  # random bytes, between gather and reconcile
	security-svc/initial.o  # creates the default Security, at the start
	api-svc/scrape.o        # HTTP to pods, for metrics and documents
	builder-svc/observe.o   # asks the registry between gather and reconcile
	builder-svc/registry/{session,client,append}.o # HTTP to the registry
	builder-svc/registry/ecr.o    # HTTP to Amazon, for a token
)

# Programs of another shape: only these files of them decide.
declare -A pure_part=(
	[watcher]='compare.o graph.o index.o key_check.o lease.o message.o requeue.o schedule.o upgrade.o'
)

# clock_real is the clock; contract_load_file and offer_* use files. The rest of these folders is pure.
libraries=(lib/base lib/json lib/yaml lib/x509 lib/api lib/conf lib/msg lib/plan compiler gateway/core)
impure_exports='^(clock_real|contract_load_file|offer_(read|write)|main)$'
checked_libraries=(lib/api lib/conf lib/msg lib/plan)

libc='^(mem(chr|cmp|cpy|mem|move|set)|str(chr|rchr|chrnul|cmp|ncmp|casecmp|ncasecmp|len|nlen|spn|cspn|pbrk|str|casestr|toll|toull|tol|toul|tod)|v?snprintf|(qsort|bsearch)|abort|__ctype_(b|tolower|toupper)_loc|(to(lower|upper))|(pow|floor|ceil|fabs|trunc|round)|(timegm|gmtime_r|strptime)|inet_(pton|ntop)|__errno_location)$'
compiler='^(_GLOBAL_OFFSET_TABLE_|__stack_chk_fail|__(mem|str|v?snprintf)[a-z]*_chk|__isoc[0-9]+_[a-z]+|__(asan|ubsan|tsan|sanitizer)_.*)$'
foreign='^(protobuf_c_.*|apim__v1__.*)$'
process_memory='^(malloc|calloc|free)$' # of the watcher's index, which lives as long as the process

objects() { # FOLDER → the object files of its sources, without main.o
	find "$1" -name '*.c' ! -name main.c | sed "s|.*|$build/obj/&|; s/c\$/o/" | sort
}

exports() { nm --defined-only --extern-only "$@" 2>/dev/null | awk 'NF == 3 { print $3 }'; }
imports() { nm --undefined-only "$@" 2>/dev/null | awk '$1 == "U" { print $2 }'; }

is_effect() {
	local e
	for e in "${effects[@]}"; do [[ $1 == "$build/obj/$e" ]] && return 0; done
	return 1
}

allowed=$(mktemp)
trap 'rm -f "$allowed"' EXIT
for library in "${libraries[@]}"; do
	mapfile -t files < <(objects "$library")
	[[ ${#files[@]} -gt 0 ]] && exports "${files[@]}"
done | { grep -Ev "$impure_exports" || true; } | sort -u >"$allowed"

bad=0
check() { # NAME FILE...: every import is allowed or exported by one of the files
	local name=$1 impure own='^$'
	[[ $name != watcher ]] || own=$process_memory
	shift
	[[ $# -gt 0 ]] || return 0
	impure=$(imports "$@" | sort -u | { grep -Ev "$libc|$compiler|$foreign|$own" || true; } |
		comm -23 - <({ exports "$@"; cat "$allowed"; } | sort -u))
	[[ -z $impure ]] && return 0
	bad=1
	echo "$name: impure symbols: ${impure//$'\n'/ }" >&2
}

for service in "$@"; do
	files=()
	while read -r file; do
		if [[ -n ${pure_part[$service]-} && " ${pure_part[$service]} " != *" ${file##*/} "* ]]; then
			continue
		fi
		is_effect "$file" || files+=("$file")
	done < <(objects "$service")
	check "$service" "${files[@]}"
done
for library in "${checked_libraries[@]}"; do
	mapfile -t files < <(objects "$library")
	check "$library" "${files[@]}"
done
exit $bad
