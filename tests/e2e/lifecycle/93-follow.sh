#!/usr/bin/env bash
# An API is applied once. Then only its FastAPI service is deployed: a new operation, an invalid document, a rollback.
# alone: it compares two durations
# full (follow): it builds an image with FastAPI
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it pushes an image to the cluster's registry"
story "the gateway follows the releases of a service"
app_image=$LOCAL_REGISTRY/releases:$$
now "the service has an image" env HOME="$OWN_HOME" tests/e2e/stack/image.sh "docker://$app_image"
observe "evt.*.*.$NS.orders"
no_limits
k apply -f - >/dev/null <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders-app}
spec:
  replicas: 2
  selector: {matchLabels: {app: orders-app}}
  template:
    metadata: {labels: {app: orders-app}}
    spec:
      containers:
        - name: app
          image: $app_image
          args: [--host, 0.0.0.0, --port, "8080"]
          env: [{name: RELEASE, value: "1"}]
          ports: [{name: web, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /status, port: web}, periodSeconds: 1, timeoutSeconds: 10}
          lifecycle: {preStop: {sleep: {seconds: 5}}}
---
apiVersion: v1
kind: Service
metadata:
  name: orders-app
  annotations: {apim.wso2.com/openapi: /openapi.json}
spec:
  selector: {app: orders-app}
  ports: [{port: 8000, targetPort: web}]
END
settings='"basePath": "/shop", "publishedVersion": "v1", "security": ["default-security-jwt"], "operations": [{"match": "GET /status", "open": true},
  {"match": "GET /refunds", "optional": true, "timeoutSeconds": 20}]'
api orders "{$settings, \"definition\": {\"fromService\": \"orders-app\"}}"

rolled_out() { k rollout status deployment/orders-app --timeout="${PATIENCE}s"; }
settled() { "$B/bin/apictl" wait "api/$1" --namespace "$NS" --timeout "$PATIENCE" --fail-on-breaking; }
fetched() { k get configmap orders-fetched -o 'jsonpath={.data.openapi\.json}'; }
# step COMMAND…: kubectl changes the service. heard PATTERN: the names of the events since then match.
step() {
	events_before=$(wc -l <"$TMP/events")
	k "$@" >/dev/null
	now "kubectl $*" rolled_out
}
heard() { tail -n "+$((events_before + 1))" "$TMP/events" | sed -nE "s/.*Received on \"evt\.(.*)\.$NS\.orders\".*/\1/p" | xargs | tee /dev/stderr | grep -E "$1"; }
# refunds_ms ADDRESS: prints the time until the new operation's first 200. The harness polls too seldom for that.
refunds_ms() {
	local began=${EPOCHREALTIME/./} deadline=$((SECONDS + PATIENCE))
	until curl -skf --max-time 5 -o /dev/null -H "Authorization: Bearer $TOKEN" "https://$1:9095/shop/refunds"; do
		((SECONDS < deadline)) || return 1
		sleep 0.1
	done
	echo $(((${EPOCHREALTIME/./} - began) / 1000))
}

now "the first release runs" rolled_out
within 180 "its API is ready without a ConfigMap" ready orders
within 60 "the Service is the backend" secured 200 orders /shop/orders/7
now "the next release's operation is unknown" secured 404 orders /shop/refunds
fetched | give by-hand-swagger openapi.json
api by-hand "{$settings, \"backends\": [{\"url\": \"http://orders-app:8000\"}]}"
within 180 "an API with a ConfigMap runs beside it" secured 200 by-hand /shop/orders/7
first=$(digest orders) gateway=$(address orders) other_gateway=$(address by-hand)
"$B/tests/e2e/load" --rate=50 --seconds=900 --connections=4 "https://$gateway:9095/shop/status" >"$TMP/load" 2>&1 &
LOAD=$!
afterwards "kill $LOAD"

step set env deployment/orders-app RELEASE=2
now "the new operation answers" refunds_ms "$gateway"
followed_ms=$(<"$TMP/seen")
now "the gateway's rollout ends" settled orders
within 30 "a subscriber sees build and rollout" heard 'build.started.*build.image-ready.*deploy.ready'
second=$(digest orders)
fetched | give by-hand-swagger openapi.json
now "an edit of the other API's ConfigMap does the same" refunds_ms "$other_gateway"
awk -v followed="$followed_ms" '{ printf "# to the first 200: %d ms after the rollout, %d ms after the edit; ratio %.2f, goal 1.3\n", followed, $1, followed / $1 }' "$TMP/seen"

step set env deployment/orders-app RELEASE=3
reports 30 "an invalid document is refused, with the remedy" orders '*x-wso2-disable-security*spec.operations*'
within 30 "a subscriber sees the problem" heard api.problem
now "the API stays ready" ready orders
same "with the last document" "$second" "$(digest orders)"
now "and the operation stays closed" request 401 orders /shop/orders/7

step rollout undo deployment/orders-app --to-revision=1
now "apictl wait covers the gateway's rollback" settled orders
same "the first image is back" "$first" "$(digest orders)"
within 30 "a subscriber sees the problem end, and the rollout" heard 'api.resolved.*deploy.ready'
now "nothing was built for it" lacks build.started heard .
now "the return to the preceding document is no breaking release" lacks api.breaking heard .
no_request_failed "no call failed"

k delete api orders >/dev/null
within 30 "the document is deleted with its API" gone configmap orders-fetched
