#!/usr/bin/env bash
# Scenario 20: what autoscalers look at, and that one follows the load.
# alone: it measures processor time
# full (gateways): it waits for minutes
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "gateways scale"
afterwards "unconfigure hpa-configs"
unconfigure hpa-configs
no_limits
sample scenario-20/hello-world-service.yaml | k apply -f - >/dev/null
"$B/bin/apictl" add api -n hello-world --from-file=deploy/samples/scenario-20/swagger.yaml --namespace "$NS" >/dev/null
within 120 "the API is ready" ready hello-world
hpa() { k get hpa hello-world-hpa -o json | jq -r "$1"; }
same "its autoscaler is 1 to 5, by CPU use" "1 5 cpu" "$(hpa '"\(.spec.minReplicas) \(.spec.maxReplicas) \([.spec.metrics[] | .resource.name] | join(","))"')"
template=$(template_of hello-world)
jobs=$(jobs_of hello-world)

kubectl apply -f deploy/samples/scenario-20/hpa-configs.yaml >/dev/null
looks_at() { [[ $(hpa '"\(.spec.maxReplicas) \([.spec.metrics[] | .resource.name // .pods.metric.name] | sort | join(","))"') == "$1" ]]; }
within 20 "configured, it looks at requests as well and goes to 8" looks_at "8 cpu,gateway_requests_per_second"
ks patch configmap hpa-configs --type=merge -p '{"data": {"mgwMetrics": "- type: Magic"}}' >/dev/null
refused() { ks get configmap operator-status -o jsonpath='{.data.ConfigurationValid}' | grep -F 'hpa-configs.mgwMetrics: '; }
within 20 "metrics that are none are refused" refused
now "and it looks at the same as before" looks_at "8 cpu,gateway_requests_per_second"
unconfigure hpa-configs
within 20 "unconfigured, it is as before" looks_at "5 cpu"
same "no pod was replaced for it" "$template" "$(template_of hello-world)"
same "nothing was built for it" "$jobs" "$(jobs_of hello-world)"

has_address() { [[ $(address hello-world) =~ ^[0-9] ]]; }
quietly_within 20 "it has an address" has_address
quietly_within 30 "it answers" has_body 200 hello-world /scaling/v1/store/inventory available
millicores() { hpa '.status.currentMetrics[0].resource.current.averageValue | strings | if endswith("m") then .[:-1] | tonumber else tonumber * 1000 end'; }
cpu_is() { [[ $(millicores | jq ". $1") == true ]]; }
scaling() { hpa '"\(.status.lastScaleTime) \(.status.desiredReplicas)"'; }
# The gateway answers /health itself, so neither the backend nor the log takes the machine's cores.
make_busy() {
	"$B/tests/e2e/load" --rate=100000 --seconds=300 --connections=4 "https://$(address hello-world):9095/health" >/dev/null 2>&1 &
	busy=$!
	afterwards "kill $busy"
}

# For longer than the 120 s that the autoscaler waits.
under_load hello-world /scaling/v1/store/inventory --rate=200 --seconds=170
wait "$LOAD" || true
echo "# 200 calls a second: $(millicores) millicores; $(tail -n 1 "$TMP/load")"
now "no request failed at 200 a second" none_of_the_load_failed
now "the autoscaler has seen them" cpu_is "> 5"
same "one pod has served them" "null 1" "$(scaling)"

# The burst lasts until the autoscaler has seen it. It tolerates a tenth above its target.
make_busy
within 60 "the autoscaler sees a burst" cpu_is "> 275"
echo "# a busy pod: $(millicores) millicores"
kill "$busy"
within 90 "and its end" cpu_is "< 250"
same "the burst added no pod" "null 1" "$(scaling)"

make_busy
under_load hello-world /scaling/v1/store/inventory
replicas() { (($(k get deployment hello-world -o jsonpath='{.status.readyReplicas}') >= $1)); }
within 270 "a pod that stays busy gets help" replicas 2
kill "$busy"
no_request_failed "no request failed while they came"
under_load hello-world /scaling/v1/store/inventory --rate=5
alone() { [[ $(k get pods -l app=hello-world --field-selector=status.phase=Running -o name | wc -l) == 1 && $(hpa .status.desiredReplicas) == 1 ]]; }
# The local cluster waits 10 s before it takes pods away; Kubernetes itself five minutes.
within 420 "without it there is one again" alone
no_request_failed "no request failed while they went"
same "scaling is neither a rollout nor a build" "$template $jobs" "$(template_of hello-world) $(jobs_of hello-world)"
