#!/usr/bin/env bash
# test_follow.sh: spec.definition.fromService with a real API server and bus, and the rights of the manifests.
# A web server on the loopback address stands for the pod. Nothing is built.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
port=$(free_port)
export no_proxy=127.0.0.1

apictl() { "$bin/apictl" "$@"; }
add() { apictl add api orders --from-service=app --base-path=/orders --published-version=v1 --security=staff "$@"; }
document() { echo "{openapi: 3.0.0, info: {title: t, version: v1, description: '${2:-}'}, paths: {$1: {get: {}}}}" >"$TMP/doc" && mv "$TMP/doc" "$TMP/site"; }
requested() { k get configmap orders-fetched-mgw -o json | jq -e --arg path "$1" '.data[] | fromjson | .paths[$path]'; }
says() { k get api orders -o 'jsonpath={.status.problem}' | grep -F "$1"; }
watches() { same "$1" "$(k get --raw /metrics | awk '/^apiserver_longrunning_requests.*resource="endpointslices",scope="namespace"/ { n += $NF } END { print n + 0 }')"; }
problems() {
	NATS_URL=nats://$bus NATS_USER=observer NATS_PASSWORD=$OBSERVER_PASSWORD apictl events -o json >"$TMP/events"
	jq -r 'select(.type | test("problem|resolved")) | "\(.type[18:]):\(.data.reason)"' "$TMP/events" | xargs | grep -E "$1"
}
diagnose() { k get api orders -o 'jsonpath={.status.conditions}' && tail -n 5 "$TMP"/{api-svc,watcher}.log; }

# release NUMBER: as the controllers of Kubernetes would.
release() {
	k apply -f - <<-END
		---
		{apiVersion: v1, kind: Pod, metadata: {name: app, labels: {app: app}}, spec: {containers: [{name: app, image: "app:$1"}]}}
		---
		{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: app-1, labels: {kubernetes.io/service-name: app}},
		  addressType: IPv4, endpoints: [addresses: [192.0.2.$1]]}
	END
}

test_1_the_first_document_is_fetched_when_the_service_offers_it() {
	document /first
	release 1
	k patch pod app --subresource=status --type=merge -p 'status: {podIP: 127.0.0.1, podIPs: [ip: 127.0.0.1], conditions: [{type: Ready, status: "True"}]}'
	k create service clusterip app "--tcp=8000:$port"
	watches 0
	add
	eventually says 'offers no document'
	k annotate service app apim.wso2.com/openapi=/doc
	eventually problems 'problem:SecurityNotFound$'
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: staff}, spec: {type: JWT, securityConfig: [issuer: "https://127.0.0.1"]}}'
	eventually requested /first
	eventually watches 1
	apictl explain orders GET /orders/first | grep http://app:8000
}

test_2_a_change_of_the_endpoints_brings_the_next_document() {
	document /second
	release 2
	eventually requested /second
	eventually grep 'EndpointSlice app' "$TMP/watcher.log"
	document /large "$(printf %300000s '')"
	release 3
	is_packed() { k get configmap orders-fetched -o json | jq -r 'select(.data == null).binaryData[]' | base64 -d | gunzip | grep -c /large; }
	eventually is_packed
}

test_3_a_bad_response_is_a_problem_with_events() {
	head -c 3000000 /dev/zero >"$TMP/site/doc"
	release 4
	eventually says 'more than 2097152 bytes'
	rm "$TMP/site/doc" && mkdir "$TMP/site/doc" # the server redirects to /doc/
	release 5
	eventually says 'status 301'
	fails grep 'GET /doc/' "$TMP/site.log"
	rmdir "$TMP/site/doc" && document /third
	release 6
	eventually requested /third
	eventually problems 'problem:InvalidDefinition problem:FetchFailed resolved:FetchFailed$'
	tests/event_schemas.py <"$TMP/events"
}

test_4_a_breaking_release_fails_a_pipeline_until_it_is_rolled_back() {
	reason() { { apictl wait api/orders -o json "$@" || true; } | jq -r '"\(.state) \(.reason)"'; }
	reported() { problems . && same "$1" "$(grep -c 'api.breaking.*/third.get: was removed' "$TMP/events")"; }
	local attempt
	for attempt in 1 2; do
		document /fourth
		release "1$attempt"
		same 'refused BreakingRelease' "$(reason --fail-on-breaking --timeout "$PATIENCE")"
		eventually reported "$attempt"
		eventually requested /fourth
		reason --strict --timeout 0 | grep ^timeout
		document /third
		release "2$attempt"
		reason --fail-on-breaking --timeout 0 | grep ^timeout
		eventually requested /third
		eventually condition api orders DocumentFetched True Fetched
		same '' "$(k get api orders -o 'jsonpath={.status.conditions[?(@.type=="BreakingChanges")]}')"
	done
	tests/event_schemas.py <"$TMP/events"
}

test_5_a_misspelt_backend_is_an_event_and_one_without_pods_is_in_the_status() {
	apictl update api orders --backend=http://ap:8000
	eventually problems 'problem:ServiceNotFound$'
	k create service clusterip ap --tcp=8000
	has_no_pod() { { apictl status orders || true; } | grep 'Service "ap" has no ready pod'; }
	eventually has_no_pod
}

test_6_apictl_changes_between_a_service_and_a_url() {
	fails apictl update api orders "--from-file=http://127.0.0.1:$port/doc"
	expect_failure 1 "error: http://127.0.0.1:$port/absent returned status 404 instead of the document: check the URL" \
		apictl add api orders --override "--from-file=http://127.0.0.1:$port/absent"
	apictl add api orders --override "--from-file=http://127.0.0.1:$port/doc"
	eventually exists configmap orders-swagger-mgw
	# The Service is still the backend, and its endpoints are watched until the API has another.
	k patch api orders --type=merge -p '{"spec": {"backends": [{"url": "http://127.0.0.1:1"}]}}'
	eventually watches 0
	add --override
	eventually condition api orders DocumentFetched True Fetched
}

test_7_document_and_watch_go_with_the_api() {
	k delete api orders
	eventually gone configmap orders-fetched
	eventually watches 0
}

install_operator
mkdir "$TMP/site"
k create configmap controller-config -n wso2-system --from-literal=dockerRegistry=registry.example >/dev/null
start site python3 -m http.server "$port" --bind 127.0.0.1 --directory "$TMP/site"
start_bus
for service in api-svc security-svc watcher; do start_service "$service"; done
run_tests
