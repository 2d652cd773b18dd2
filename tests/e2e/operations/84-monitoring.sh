#!/usr/bin/env bash
# A real Prometheus scrapes gateways and services as the PodMonitors describe. Each query of the dashboards has data.
# full (gateways): it needs Prometheus
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "Prometheus runs on this machine"
story "dashboards and alerts have data"
monitoring() { python3 "$E2E/monitoring.py" "$@"; }
monitoring config "$KUBECONFIG" >"$TMP/prometheus.yaml"
port=$(free_port)
url=http://127.0.0.1:$port
build/tools/prometheus/bin/prometheus --config.file="$TMP/prometheus.yaml" --storage.tsdb.path="$TMP/data" \
	--web.listen-address="127.0.0.1:$port" >"$TMP/prometheus.log" 2>&1 &
afterwards "kill $!"
quietly_within 60 "Prometheus runs" curl -sf "$url/-/ready"

backend
no_limits
# A Service without pods refuses connections.
k create service clusterip nobody --tcp=80 >/dev/null
for name in store dead unscheduled unpulled; do document "$name" /products | give "$name-swagger"; done
api store '{"backends": [{"url": "http://products"}, {"url": "http://nobody"}]}'
api dead '{"backends": [{"url": "http://nobody"}]}'
api unscheduled '{"resources": {"requests": {"cpu": "900"}, "limits": {"cpu": "900"}}}'
api unpulled "{\"image\": \"$REGISTRY/$NS.absent:1\"}"
within 180 "an API is served" secured 200 store /store/1.0.0/products
within 180 "an API without a backend fails" secured 500 dead /dead/1.0.0/products

traffic_is_shown() {
	secured 200 store /store/1.0.0/products && request 401 store /store/1.0.0/products && secured 500 dead /dead/1.0.0/products &&
		k annotate --overwrite configmap store-swagger "touched=$SECONDS" && monitoring check "$url"
}
within 90 "each query of the dashboards and each metric of the rules has data" traffic_is_shown
alerts() { curl -sf "$url/api/v1/alerts" | jq -r --arg ns "$NS" '.data.alerts[].labels | select(.namespace == $ns) | "\(.alertname) \(.gateway)"'; }
has_alert() { alerts | grep -x "$1"; }
within 30 "the rule for a dead backend matches" has_alert 'ApiBackendDown dead'
one_backend_is_down() { secured 200 store /store/1.0.0/products && has_alert 'ApiOneBackendDown store'; }
within 60 "and so does the rule for one of several backends" one_backend_is_down
within 120 "the rule for a dead gateway matches one that has no node" has_alert 'ApiGatewayDown unscheduled'
within 120 "and one that cannot pull its image" has_alert 'ApiGatewayDown unpulled'
within 150 "but not one that serves" lacks 'ApiGatewayDown store' alerts
same "the API that serves has no errors" '' "$(has_alert 'ApiErrors store' || true)"
