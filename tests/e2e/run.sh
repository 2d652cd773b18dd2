#!/usr/bin/env bash
# run.sh [PATTERN]: runs the scenarios whose name contains PATTERN on the running cluster, and counts. First those that may run side
# by side, the long ones (a line "# long: why") before the others; then, one after the other, those that change what all others
# stand on ("# alone: why").
#
#   CLUSTER=existing   the cluster of $KUBECONFIG instead of the local one; install its operator with SAMPLE_TOKENS=1
#   FULL=PART          only the scenarios of that part of the full run ("# full (PART): why"); they run by name as well
#   BUILDER=direct     with that builder; use LANES=1
#   LANES=3            how many run side by side
#   B=build/release    where load, apictl and images.env are
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=tests/jobs.sh
. "$here/../jobs.sh"
# shellcheck source=tests/parts.sh
. "$here/../parts.sh"
# shellcheck source=tests/results.sh
. "$here/../results.sh"
pattern=${1:-}
export B=${B:-build/release}
lanes=${LANES:-3}
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT

# The lines of a scenario are printed together, when it has ended.
run_scenario() {
	local name since=$SECONDS log stored='' status=0
	name=$(basename "$1" .sh)${2:-}
	log=$out/$name.log
	[[ -n ${2:-} ]] || stored=$(result_path "$(realpath --relative-to=. "$1")")
	if result_replay "$stored" >"$log"; then
		flock "$out" cat "$log"
		return
	fi
	RESULT_SCOPE='' "$1" >"$log" 2>&1 </dev/null || status=$?
	if ((status != 0)) && ! grep -q '^not ok - ' "$log"; then
		echo "not ok - $name ended with status $status" >>"$log"
	fi
	((status == 0)) || [[ -n ${2:-} ]] || echo "# repeat with E2E=$name" >>"$log"
	[[ -n ${2:-} ]] || echo "$name $stored" >>"$out/unchecked"
	printf '# %s: %ds\n\n' "$name" $((SECONDS - since)) >>"$log"
	flock "$out" cat "$log"
}

# Often, because some scenarios wipe the bus.
# A scenario's result is stored only once its events have passed, too.
check_events() { # AFTER
	local name stored
	[[ -f $out/unchecked ]] || return 0
	run_scenario "$here/schemas.sh" "-after-$1"
	if ! grep -qs '^not ok - ' "$out/schemas-after-$1.log"; then
		while read -r name stored; do result_store "$stored" "$name" "$out/$name.log"; done <"$out/unchecked"
	fi
	rm "$out/unchecked"
	SINCE=$(date -u +%FT%TZ)
}

is_marked() { grep -q "^# $1: " "$2"; }
part_of() { sed -n 's/^# full (\(.*\)): .*/\1/p' "$@"; }

SINCE=$(date -u +%FT%TZ)
export SINCE
side_by_side=() alone=() long=()
# Scenarios run in the order of their numbers, whatever their folders are.
mapfile -t scenarios < <(find "$here" -name '[0-9][0-9]-*.sh' -printf '%f\t%p\n' | sort | cut -f2)
for scenario in "${scenarios[@]}"; do
	[[ ${scenario##*/} == *$pattern* ]] || continue
	[[ -n $pattern || $(part_of "$scenario") == "${FULL:-}" ]] || continue
	if is_marked alone "$scenario"; then
		alone+=("$scenario")
	elif is_marked long "$scenario"; then
		long+=("$scenario")
	else
		side_by_side+=("$scenario")
	fi
done
if ((${#long[@]} + ${#side_by_side[@]} + ${#alone[@]} == 0)); then
	echo "no scenario matches \"${pattern:-$FULL}\": see the names in tests/e2e" >&2
	exit 2
fi
# shellcheck source=deploy/local/env.sh
[[ ${CLUSTER:-local} != local ]] || (. "$here/../../deploy/local/env.sh" && cluster_require)
mapfile -t parts < <(part_of "${long[@]}" "${side_by_side[@]}" "${alone[@]}")
(cd "$here/../.." && parts_install "${parts[@]}") | sed 's/^/# /'
for scenario in "${long[@]}" "${side_by_side[@]}"; do
	while (($(jobs -rp | wc -l) >= lanes)); do wait -n || true; done
	job_run run_scenario "$scenario" &
done
wait
check_events side-by-side
for scenario in "${alone[@]}"; do
	job_run run_scenario "$scenario"
	check_events "$(basename "$scenario" .sh)"
done

count() { cat "$out"/*.log | grep -c "$1" || true; }
passed=$(count '^ok - ') failed=$(count '^not ok - ')
failed_scenarios=$(grep -l '^not ok - ' "$out"/*.log | xargs -rn1 basename | sed 's/\.log$//' | xargs || true)
[[ -z $failed_scenarios ]] || echo "failed: $failed_scenarios"
printf '%d passed, %d failed\n' "$passed" "$failed"
((failed == 0 && passed > 0))
