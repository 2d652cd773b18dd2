#!/usr/bin/env bash
# How many calls a monthly quota of 1,000 allows through 10 edits, 3 rollouts and a deleted pod, with one and three replicas.
# Calls continue during each step. It needs the operator on the local cluster (hack/up.sh), and fails beyond 1 %.
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../../tests/e2e/lib.sh"
story "a monthly quota"
QUOTA=1000
apis=(replicas-1 replicas-3)
declare -A url

version_give() { document "$1" '!/products' | sed "s/version: 1.0.0/version: $2/" | give "$1-swagger"; }
headers_edit() { edit "$1" "{\"headers\": {\"response\": {\"set\": {\"X-Edit\": \"$2\"}}}}"; }
# calls API N [CURL…]: each has its own connection, so that all pods get some.
calls() { curl -sk --max-time 10 -H 'Connection: close' --http1.1 -o /dev/null -w '%{stderr}%{http_code}\n' "${@:3}" "${url[$1]}?n=[1-$2]" 2>>"$TMP/$1" || true; }
count() { grep -c "${@:2}" "$TMP/$1" || true; }
has_all_pods() { [[ $(pods_of "$1" | wc -l) == "${1#*-}" ]] && k rollout status "deployment/$1" --timeout=1s; }

# step FUNCTION VALUE: for each API.
step() {
	local name
	local -A before
	for name in "${apis[@]}"; do
		before[$name]=$(revision "$name")
		"$1" "$name" "$2"
		calls "$name" 15
	done
	for name in "${apis[@]}"; do quietly_within 300 "$name serves $*" revised "$name" "${before[$name]}"; done
}

backend
k apply -f - >/dev/null <<<"{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: monthly},
	spec: {type: advance, timeUnit: month, unitTime: 1, requestCount: {limit: $QUOTA}}}"
for name in "${apis[@]}"; do
	version_give "$name" 1.0.0
	api "$name" "{\"replicas\": ${name#*-}, \"autoscaling\": {\"maxReplicas\": ${name#*-}}, \"rateLimits\": [\"monthly\"]}"
done
callers=()
for name in "${apis[@]}"; do
	quietly_within 300 "$name is ready" ready "$name"
	quietly_within 60 "$name responds" request 200 "$name" /health
	url[$name]=https://$(address "$name"):9095/$name/1.0.0/products
	while [[ -d $TMP && ! -e $TMP/stop ]]; do calls "$name" 5 --rate 1/s; done &
	callers+=($!)
done

for i in {1..10}; do step headers_edit "$i"; done
for i in {1..3}; do step version_give "1.$i.0"; done
for name in "${apis[@]}"; do
	quietly_within 120 "the old pods of $name have ended" has_all_pods "$name"
	k delete "$(pods_of "$name" | sed -n 1p)" >/dev/null
	quietly_within 120 "the pod of $name is replaced" has_all_pods "$name"
done
touch "$TMP/stop"
wait "${callers[@]}"

echo '| replicas | passed during the changes | 429 during the changes | other results | passed in all |'
echo '|---|---|---|---|---|'
for name in "${apis[@]}"; do
	quietly_within 60 "$name responds" request 200 "$name" /health
	during=$(count "$name" 200) refused=$(count "$name" 429)
	calls "$name" $((QUOTA + 50))
	echo "| ${name#*-} | $during | $refused | $(count "$name" -vE '200|429') | $(count "$name" 200) |"
done
for name in "${apis[@]}"; do
	error=$(($(count "$name" 200) - QUOTA))
	now "$name: the quota holds within 1 %" test "${error#-}" -le $((QUOTA / 100))
done
