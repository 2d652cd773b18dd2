#!/usr/bin/env bash
# What a person sees: columns, waiting, the story in events, CloudEvents on the bus.
# full (system): it needs metrics-server
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "status and events tell what happens"
backend

observe 'evt.>'

document seen '!/products' | give seen-swagger
api seen
now "kubectl wait --for=condition=Ready works" k wait --for=condition=Ready --timeout="${PATIENCE}s" api/seen
has_address() { [[ $(address seen) =~ ^[0-9a-z] ]]; }
quietly_within 30 "it has an address" has_address

table=$(k get apis)
printf '# %s\n' "${table//$'\n'/$'\n# '}"
same "kubectl get apis has columns for readiness and the URL" "NAME READY URL AGE PROBLEM" "$(head -n 1 <<<"$table" | tr -s ' ' | sed 's/ $//')"
same "and shows them" "seen True $(k get api seen -o jsonpath='{.status.urls[0]}')" "$(sed -n '2s/ *[^ ]* *$//p' <<<"$table" | tr -s ' ')"

has_events() {
	local e
	k describe api seen >"$TMP/described"
	for e in BuildStarted BuildSucceeded; do grep -q "$e" "$TMP/described" || { echo "no $e"; cat "$TMP/described"; return 1; }; done
}
within 30 "kubectl describe tells the story" has_events
sed -n '/^Events:/,$p' "$TMP/described" | sed 's/^/# /'
for what in build.started build.image-ready deploy.ready; do
	on_bus() { grep -F "evt.$what.$NS.seen" "$TMP/events" || { cat "$TMP/events"; false; }; }
	within 30 "evt.$what is on the bus" on_bus
done
first_line() { grep -nF "evt.$1.$NS.seen" "$TMP/events" | head -n 1 | cut -d: -f1; }
now "in the order in which it happened" test "$(first_line build.started)" -lt "$(first_line build.image-ready)" -a "$(first_line build.image-ready)" -lt "$(first_line deploy.ready)"
cloud_event() { grep -i 'ce-specversion: 1.0' "$TMP/events" && grep -i 'ce-type: com.wso2.apim.build.image-ready' "$TMP/events" && grep -i "ce-subject: $NS/seen" "$TMP/events"; }
now "as CloudEvents" cloud_event

observed() { k get api seen -o json | jq -e '[.metadata.generation] == ([.status, .status.conditions[] | .observedGeneration] | unique)'; }
now "status says which generation it is about" observed
now "status names the image by digest" eval 'digest seen | grep -E "^sha256:[0-9a-f]{64}$"'
depends() { k get api seen -o json | jq -e '[.status.dependencies[] | select(.kind == "ConfigMap" and .name == "seen-swagger")] | length == 1'; }
now "status lists what the API was made from" depends

knows_cpu() { [[ $(k get hpa seen-hpa -o json | jq -r '.status.currentMetrics[0].resource.current.averageValue // empty') =~ ^[0-9]+m?$ ]]; }
within 120 "the autoscaler knows the CPU use" knows_cpu
