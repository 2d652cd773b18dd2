#!/usr/bin/env bash
# What gateways tell about calls, once apim-config wants it: usage on the bus, spans to a collector outside of the cluster.
# alone: it changes the operator's configuration
# full (gateways): the conformance suite has the same without a cluster
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "gateways tell how they are used"
only_locally "the collector has to be reached by pods"
backend
document told '!/products' /secret | give told-swagger
api told
within 120 "the API is ready" ready told
jobs=$(jobs_of told)

observe "evt.usage.$NS.*"

port=$(free_port)
jq -n --arg at "$HOST_IP:$port" --arg out "$TMP/spans" '{receivers: {otlp: {protocols: {http: {endpoint: $at}}}},
	exporters: {file: {path: $out, flush_interval: "100ms"}},
	service: {pipelines: {traces: {receivers: ["otlp"], exporters: ["file"]}}, telemetry: {metrics: {level: "none"}}}}' >"$TMP/otel.json"
otelcol --config "$TMP/otel.json" >"$TMP/otel.log" 2>&1 &
afterwards "kill $!"

afterwards "ks patch configmap apim-config --type=merge -p '{\"data\": {\"usageEvents\": \"false\", \"portalUsage\": \"true\", \"usageSeconds\": \"default\", \"tracingEnabled\": \"false\", \"tracingEndpoint\": \"\", \"tracingSampleRatio\": \"default\"}}'"
ks patch configmap apim-config --type=merge -p '{"data": {"usageEvents": "true", "portalUsage": "false", "usageSeconds": "1", "tracingEnabled": "true",
	"tracingEndpoint": "http://'"$HOST_IP:$port"'", "tracingSampleRatio": "1"}}' >/dev/null
has_user() { [[ $(k get secret told-usage -o jsonpath='{.data.username}' | base64 -d) == "gateway-$NS" ]]; }
within 20 "the gateway gets a user of the bus" has_user
same "and nothing else of the bus" '["password","username"]' "$(k get secret told-usage -o json | jq -c '.data | keys - ["ca.crt"]')"
configured() { k get deployment told -o json | jq -e 'any(.spec.template.spec.containers[].env[]?; .name == "GATEWAY_USAGE_SECONDS" and .value == "1")'; }
within 20 "its Deployment is another one" configured
rolled() { k rollout status deployment/told --timeout=1s && (($(pods_of told | wc -l) == 1)); }
within 90 "which is rolled out" rolled

within 30 "it answers" request 200 told /told/1.0.0/products
now "and refuses" request 401 told /told/1.0.0/secret
# counted OPERATION STATUS: so many calls are on the bus.
counted() {
	grep -o '^{.*}$' "$TMP/events" | jq -s --arg o "$1" --argjson s "$2" '[.[].usage[] | select(.api == "told" and .version == "1.0.0" and .operation == $o and .status == $s) | .count] | add // 0'
}
both_are_told() { cat "$TMP/events" && (($(counted 'GET /products' 200) >= 1)) && (($(counted 'GET /secret' 401) == 1)); }
within 20 "both calls are on the bus, with operation and status" both_are_told
now "the events follow their schema" tests/event_schemas.py usage < <(grep '^{' "$TMP/events")
now "on the API's subject" grep -F "evt.usage.$NS.told" "$TMP/events"
now "as CloudEvents" grep -F 'ce-type: com.wso2.apim.usage' "$TMP/events"

traced() {
	jq -es --arg ns "$NS" '[.[].resourceSpans[] | select(any(.resource.attributes[]; .key == "k8s.namespace.name" and .value.stringValue == $ns))
		| .scopeSpans[].spans[]] | any(.kind == 2 and .name == "GET /told/1.0.0/products") and any(.kind == 3)' "$TMP/spans"
}
within 20 "spans of call and backend have reached the collector" traced

ks patch configmap apim-config --type=merge -p '{"data": {"usageEvents": "false", "tracingEnabled": "false"}}' >/dev/null
within 20 "switched off, the user of the bus goes" gone secret told-usage
silent() { rolled && ! configured; }
within 90 "and the gateway runs without" silent
same "nothing was built for any of this" "$jobs" "$(jobs_of told)"
