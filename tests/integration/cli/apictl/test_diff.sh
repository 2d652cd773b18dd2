#!/usr/bin/env bash
# test_diff.sh: apictl diff against a real API server, with the callers from a real portal and bus.
# full (system): it starts an API server, and unit tests cover the comparison
# shellcheck disable=SC2317,SC2119 # tests are called by name; one replica
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

cat >"$TMP/old.yaml" <<'END'
openapi: 3.0.3
info: {title: Orders, version: 1.0.0}
paths:
  /orders: {post: {requestBody: &order {content: {application/json: {schema: {$ref: '#/components/schemas/Order'}}}}}}
  /orders/{id}: {put: {requestBody: *order}, get: {}}
  /status: {get: {}}
  /debug: {get: {}}
components: {schemas: {Order: {type: object}}}
END
k create configmap orders --from-file "$TMP/old.yaml" >"$TMP/objects.log"
k apply -f - >>"$TMP/objects.log" <<'END' || exit 1
{apiVersion: v1, kind: ConfigMap, metadata: {name: fixes}, data: {fixes: "{overlay: 1.1.0, actions: [{target: \"$.paths['/debug']\", remove: true, x-optional: true}]}"}}
---
{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: orders},
 spec: {definition: {configmapName: orders, overlays: [fixes]}, basePath: /orders, publishedVersion: v1, backends: [{url: "http://app"}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: orders}, spec: {title: Orders, version: v1, api: orders}}
---
{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: staging}, spec: {title: Orders, version: v1, api: staging}}
END
start_streams
start_portal

apictl() { HOME=$TMP "$bin/apictl" "$@"; }
# edited SED [OPTION…]: the output and the exit status.
edited() {
	local rc=0
	sed "$1" "$TMP/old.yaml" >"$TMP/new.yaml"
	apictl diff orders --from-file="$TMP/new.yaml" "${@:2}" 2>&1 || rc=$?
	echo "exit $rc"
}
says() { [[ $("${@:2}") == *"$1"* ]] || same "$1" "$("${@:2}")"; }

test_settings_and_overlays_apply_to_both_documents() {
	expect 'exit 0' edited 's/1.0.0/1.1.0/; /debug/d' --strict
	says 'paths./status.get: was removed' edited /status/d
	says 'exit 1' edited /status/d
	says 'has 1 document; give one' edited '' -f "$TMP/old.yaml"
	says 'exit 2' edited '' other
	says 'the callers are not known' edited /status/d -e unknown
}

test_each_broken_operation_has_its_callers() {
	callers() { edited 's/type: object/&, required: [id]/' -e k8s | grep 'called by'; }
	apictl add-env -e k8s --apim="$portal"
	eventually admin_password
	admin_password | apictl login k8s -u admin --password-stdin
	while [[ $(date -u +%H%M) == 2359 ]]; do sleep 1; done # the test needs one day
	eventually nats --no-context -s "nats://$bus" --user gateway --password "$GATEWAY_PASSWORD" --inbox-prefix _INBOX.gateway \
		request evt.usage.default.orders -H ce-subject:default/orders "$(jq -nc '{to: (now - 86400 * 4 | todate), usage: [
		["POST", "/orders", "till"], ["PUT", "/orders/{id}", "billing"], ["PUT", "/orders/{n}", "billing"], ["GET", "/orders/{id}", "reader"] |
		{api: "Orders", version: "v1", method: .[0], path: .[1], application: .[2], status: 200, count: 3}]}')"
	eventually says 'called by till' callers
	eventually says 'called by billing' callers
	expect 'POST /orders, called by till: 3 calls in the last 5 days
PUT /orders/{id}, called by billing: 6 calls in the last 5 days' callers
	says 'no call of GET /status in the last 5 days' edited /status/d -e k8s
}

test_a_document_that_is_not_rolled_out_is_not_the_old_one() {
	k create namespace pending
	k create configmap saved -n pending --from-file "$TMP/old.yaml"
	k create configmap orders -n pending --from-literal=openapi.yaml=broken
	k get api orders -o json | jq '.metadata = {name: "orders"} | del(.spec.definition.overlays)' | k create -n pending -f -
	k patch api orders -n pending --subresource=status --type=merge -p 'status: {image: {digest: "sha256:ab"}, history: [{digest: "sha256:ab", documents: [saved]}]}'
	says 'saved:6: paths./status.get: was removed' edited /status/d -n pending
}

run_tests "$@"
