#!/usr/bin/env bash
# test_wait.sh: apictl wait, --wait, --dry-run and -o json with the real services. A stopped process is an operator that is late.
# The test plays the Deployment controller and the garbage collector.
# full (integration): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../../support/services.sh"
PATH=$bin:$PATH

document() { # TIER
	printf 'openapi: 3.0.0\ninfo: {title: t, version: v1}\nx-wso2-basePath: /t\nx-wso2-production-endpoints: {urls: [products]}\n'
	printf 'paths: {/x: {get: {security: [staff: []], x-wso2-throttling-tier: %s, responses: {200: {description: ok}}}}}\n' "$1"
}
object() { k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: $1, metadata: {name: $2}, spec: $3}"; }
limit() { object RateLimiting "$1" "{type: $2, timeUnit: min, unitTime: 1, requestCount: {limit: $3}}"; }
users() { k create secret generic users --from-literal=username=u "--from-literal=$1" --dry-run=client -o json | k apply -f -; }

roll_out() {
	local name generation
	k get deployments -o json | jq -r '.items[] | select(.status.observedGeneration != .metadata.generation) | "\(.metadata.name) \(.metadata.generation)"' |
		while read -r name generation; do
			k patch deployment "$name" --subresource=status --type=merge -p '{"status": {"observedGeneration": '"$generation"',
				"replicas": 1, "updatedReplicas": 1, "readyReplicas": 1, "availableReplicas": 1,
				"conditions": [{"type": "Progressing", "status": "True", "reason": "NewReplicaSetAvailable"}]}}'
		done
}
# reports PATTERN [FLAG…]: "STATE REASON: MESSAGE" of one poll.
reports() {
	local found
	found=$(apictl wait api/store --timeout=0 -o json "${@:2}" | jq -r '"\(.state) \(.reason): \(.message)"') || true
	echo "$found"
	# shellcheck disable=SC2053 # a pattern
	[[ $found == $1 ]]
}
becomes_ready() { roll_out && reports 'ready *'; }

# unseen_by SERVICE OBJECT COMMAND…: while the service is stopped, the wait names the edited object.
unseen_by() {
	local status=0
	eventually becomes_ready
	kill -STOP "${pids[$1]}"
	{ "${@:3}" && reports "timeout NotReconciled: *$2*" && { apictl status store 2>&1 || true; } | grep "not seen the last change of $2"; } || status=$?
	kill -CONT "${pids[$1]}"
	return "$status"
}

test_1_objects_may_arrive_in_any_order() {
	document five | k create configmap store --from-file=api.yaml=/dev/stdin
	object API store '{definition: {configmapName: store}, replicas: 1, image: registry.example/store:1}'
	eventually reports 'timeout SecurityNotFound: *'
	object Security staff '{type: basic, credentials: users}'
	object TargetEndpoint products '{port: 80, deploy: {dockerImage: "products:1"}}'
	eventually condition security staff Reconciling True SecretNotFound
	eventually condition api store Reconciling True SecurityNotReady
	reports 'timeout SecretNotFound: Security "default/staff": *"users"*'
	users password=first
	lacks_tier() { roll_out && reports 'timeout PolicyNotFound: *'; }
	eventually lacks_tier
	limit five advance 5
	eventually becomes_ready
	same 'api.wso2.com/store is ready' "$(apictl wait api/store)"
	apictl wait api/store -o json | jq -e '.revision and .urls == null and .endpoint == "<pending>"'
}

test_2_no_edit_is_missed_that_the_operator_has_not_seen() {
	unseen_by security-svc 'Secret "default/users"' users password=second
	unseen_by security-svc 'Security "default/staff"' object Security staff '{type: Basic, credentials: users}'
	unseen_by ratelimit-svc 'RateLimiting "default/gold"' limit gold subscription 7
	unseen_by api-svc 'RateLimiting "default/five"' limit five advance 6
	unseen_by endpoint-svc 'TargetEndpoint "default/products"' object TargetEndpoint products '{port: 80, deploy: {dockerImage: "products:2"}}'
	eventually reports 'timeout Progressing: TargetEndpoint "default/products": *'
	eventually becomes_ready
}

test_2_restarts_are_not_missed() {
	unseen_by api-svc 'Deployment "default/store"' k rollout restart deployment store
	eventually reports 'timeout Progressing: *'
	unseen_by endpoint-svc 'Deployment "default/products"' k rollout restart deployment products
	eventually becomes_ready
}

test_2_a_label_of_a_backend_is_rolled_out() {
	unseen_by endpoint-svc 'TargetEndpoint "default/products"' k label targetendpoint products may-reach=database
	eventually reports 'timeout Progressing: TargetEndpoint "default/products": *'
	same database "$(k get deployment products -o 'jsonpath={.spec.template.metadata.labels.may-reach}')"
	eventually becomes_ready
}

# As when it was deleted and created again: the same spec, but no pod.
test_2_a_deployment_that_lost_its_pods_is_not_missed() {
	pods() { k patch deployment "$1" --subresource=status --type=merge -p "{\"status\": {\"replicas\": $2, \"updatedReplicas\": $2, \"readyReplicas\": $2, \"availableReplicas\": $2}}"; }
	unseen_by api-svc 'Deployment "default/store"' pods store 0
	pods store 1
	k patch api store --type=merge -p '{"spec": {"replicas": 2}}'
	lacks_a_pod() { roll_out && reports 'timeout TooFewReplicas: *'; }
	eventually lacks_a_pod
	pods store 2
	eventually reports 'ready *'
	pods store 1
	reports 'timeout TooFewReplicas: *1 of at least 2*'
	k patch api store --type=merge -p '{"spec": {"replicas": 1}}'
	eventually becomes_ready
}

test_2_a_deleted_service_is_not_missed() {
	unseen_by api-svc 'Service "default/store"' k delete service store --wait=false
	eventually becomes_ready
}

test_2a_more_replicas_are_awaited() {
	object TargetEndpoint products '{port: 80, deploy: {dockerImage: "products:2", minReplicas: 3}}'
	eventually reports 'timeout TooFewReplicas: TargetEndpoint "default/products": 1 of at least 3*'
	object TargetEndpoint products '{port: 80, deploy: {dockerImage: "products:2"}}'
	eventually becomes_ready
}

test_3_a_broken_security_is_refused_with_its_own_message() {
	users other=x
	eventually reports 'refused InvalidSecret: Security "default/staff": *password*'
	condition api store Ready False SecurityNotReady
	fails apictl wait api/store --timeout=3600
	users password=third
	eventually becomes_ready
}

test_4_a_user_who_may_not_read_secrets_is_warned() {
	k create serviceaccount pipeline
	k create role pipeline --verb=get,list --resource=configmaps,apis.wso2.com,securities.wso2.com,ratelimitings.wso2.com,targetendpoints.wso2.com
	k create rolebinding pipeline --role=pipeline --serviceaccount=default:pipeline
	sed "/client-certificate-data/d; s|client-key-data:.*|token: $(k create token pipeline)|" "$KUBECONFIG" >"$TMP/pipeline"
	eventually reports 'ready *' --kubeconfig="$TMP/pipeline"
	apictl wait api/store --kubeconfig="$TMP/pipeline" 2>"$TMP/warned"
	grep 'note: you may not read secrets in namespace "default"' "$TMP/warned"
	grep 'warning: you may not read deployments in namespace "default"' "$TMP/warned"
	reports 'refused Forbidden: you may not read deployments*' --strict --kubeconfig="$TMP/pipeline"
	fails apictl update api store --replicas=2 --dry-run --kubeconfig="$TMP/pipeline" -o json >"$TMP/result"
	jq -e '.state == "failed" and (.message | contains("forbidden"))' "$TMP/result"
}

test_5_a_dry_run_changes_nothing() {
	local before
	stored() { k get api/store configmap/store -o json | jq -c '.items[] | [.metadata.uid, .spec, .data]'; }
	before=$(stored)
	document Unlimited >"$TMP/next.yaml"
	expect 'configmap/store configured
api.wso2.com/store configured
dry run: nothing was changed' apictl update api store -f "$TMP/next.yaml" --replicas=2 --dry-run
	same 'dry-run ConfigMap new-swagger created API new created' \
		"$(apictl add api new -f "$TMP/next.yaml" --dry-run -o json | jq -r '.state, (.changes[] | .kind, .name, .action)' | xargs)"
	apictl delete api store --dry-run
	apictl rollback store --end --dry-run
	same "$before" "$(stored)"
	gone api new
	gone configmap new-swagger
	k create configmap two --from-literal=a=1 --from-literal=b=2
	object API two '{definition: {configmapName: two}, replicas: 1}'
	apictl update api two -f "$TMP/next.yaml" --dry-run
	same 1 "$(k get configmap two -o 'jsonpath={.data.a}')"
}

test_5a_an_invalid_limit_of_callers_is_refused_and_stays_in_force() {
	limit unauthenticated subscription 17
	eventually becomes_ready
	k patch ratelimiting unauthenticated --type=merge -p '{"spec": {"bandwidth": {"dataAmount": "10", "dataUnit": "MiB"}}}'
	eventually reports 'refused *RateLimiting "default/unauthenticated"*'
	k get configmap policy-configmap-callers -o 'jsonpath={.data}' | grep 'count: 17'
	k delete ratelimiting unauthenticated
	eventually becomes_ready
}

test_5b_strict_refuses_what_has_no_effect() {
	k patch api store --type=merge -p '{"spec": {"apiEndPoint": "x"}}'
	eventually becomes_ready
	reports 'refused *' --strict
	fails apictl update api store --replicas=1 --wait --strict 2>"$TMP/said"
	grep 'is rolled out, but has a warning' "$TMP/said"
	apictl wait api/store 2>&1 >/dev/null | grep '^warning: .*apiEndPoint'
	k patch api store --type=merge -p '{"spec": {"apiEndPoint": null, "replicas": 0}}'
	eventually reports 'refused ScaledToZero: *' --strict
	k patch api store --type=merge -p '{"spec": {"replicas": 1}}'
	eventually becomes_ready
}

test_5c_strict_refuses_what_has_no_effect_in_an_object_of_the_api() {
	object Security staff '{type: basic, credentials: users, issuer: x}'
	eventually becomes_ready
	reports 'refused FieldsIgnored: Security "default/staff": spec.issuer*' --strict
	apictl wait api/store 2>&1 >/dev/null | grep '^warning: Security "default/staff"'
	object Security staff '{type: basic, credentials: users}'
	object TargetEndpoint products '{port: 81, ports: [{name: http, port: 80}], deploy: {dockerImage: "products:2"}}'
	eventually becomes_ready
	reports 'refused FieldsIgnored: TargetEndpoint "default/products": spec.port*' --strict
	object TargetEndpoint products '{port: 80, deploy: {dockerImage: "products:2"}}'
	eventually becomes_ready
}

test_5d_the_service_of_a_backend_without_an_image_is_read() {
	local before
	before=$(k get configmap store -o 'jsonpath={.data.api\.yaml}')
	store_document() { k create configmap store --from-file=api.yaml=/dev/stdin --dry-run=client -o json | k replace -f -; }
	k create service clusterip own --tcp=80
	object TargetEndpoint own '{port: 80, deploy: {}}'
	store_document <<<"${before/products/own}"
	unseen_by endpoint-svc 'Service "default/own"' k patch service own --type=json -p '[{"op": "replace", "path": "/spec/ports/0/port", "value": 81}]'
	k delete service own
	fails reports 'ready *'
	store_document <<<"$before"
	eventually becomes_ready
}

test_5e_a_missing_service_or_port_of_a_backend_is_named() {
	local before image generation
	before=$(k get configmap store -o 'jsonpath={.data.api\.yaml}')
	store_document() { k create configmap store --from-file=api.yaml=/dev/stdin --dry-run=client -o json | k replace -f -; }
	lists() { k get apis | grep -F "$1"; }
	requested_image() { k get api store -o 'jsonpath={.status.conditions[?(@.type=="Built")].message}' | grep -o 'registry.example/.*'; }
	k create namespace depot
	k create service clusterip other -n depot --tcp=80
	# Only an image of these documents is compiled.
	k patch configmap controller-config -n wso2-system -p 'data: {dockerRegistry: registry.example/apis}'
	store_document <<<"${before/products/\"http://stock.depot:8000\"}"
	k patch api store --type=merge -p '{"spec": {"image": null}}'
	eventually requested_image
	image=$(requested_image)
	k patch api store --type=merge -p '{"spec": {"image": "'"$image"'"}}'
	eventually becomes_ready
	generation=$(k get deployment store -o 'jsonpath={.metadata.generation}')
	eventually lists 'Service "stock" not found in namespace "depot"'
	reports 'refused ServiceNotFound: *' --strict
	fails apictl status store
	k create service clusterip stock -n depot --tcp=80:8000
	eventually lists 'has no port 8000, only 80'
	k patch service stock -n depot --type=json -p '[{"op": "replace", "path": "/spec/ports/0/port", "value": 8000}]'
	eventually fails lists 'stock'
	reports 'ready *'
	k delete service stock -n depot
	eventually lists 'Service "stock" not found'
	same "$generation" "$(k get deployment store -o 'jsonpath={.metadata.generation}')"
	k patch configmap controller-config -n wso2-system -p 'data: {dockerRegistry: ""}'
	store_document <<<"$before"
	k patch api store --type=merge -p '{"spec": {"image": "registry.example/store:1"}}'
	eventually becomes_ready
}

test_6_flags_that_do_not_fit_are_refused() {
	local flags status
	for flags in '--dry-run --wait' '--wait --strict' '-o yaml' '-e portal -v 1 --dry-run'; do
		status=0
		# shellcheck disable=SC2086 # several words
		apictl delete api store $flags || status=$?
		same 2 "$status"
	done
	fails apictl update api store --replicas=1 --strict 2>"$TMP/said"
	grep -e '--strict needs --wait' "$TMP/said"
	exists api store
	expect_failure 1 'error: /nonexistent: No such file or directory' apictl wait store --kubeconfig=/nonexistent
}

test_7_an_update_and_a_deletion_are_awaited() {
	k patch deployment store --subresource=status --type=merge -p '{"status": {"replicas": 2, "updatedReplicas": 2, "readyReplicas": 2, "availableReplicas": 2}}'
	same 'ready configured' "$(apictl update api store --replicas=2 --wait --timeout="$PATIENCE" -o json | jq -r '.state, .changes[].action' | xargs)"
	same 2 "$(k get api store -o 'jsonpath={.status.replicas}')"
	fails apictl delete api store --wait --timeout=0 2>"$TMP/said"
	grep 'is not deleted after 0 s (Terminating): Deployment "default/store" still exists' "$TMP/said"
	same deleted "$(apictl delete api two --wait -o json | jq -r .state)"
}

test_8_the_url_of_another_api_is_refused() {
	local spec='{definition: {configmapName: store}, replicas: 1, image: registry.example/store:1, ingressHostname: shop.example}'
	object API first "$spec"
	eventually exists ingress api-operator-ingress-first
	k delete deployment,service,hpa,configmap,secret -l apim.wso2.com/owner=store
	object API store "$spec"
	is_refused() { roll_out && reports 'refused BasePathConflict: *API "first"*'; }
	eventually is_refused
	same '<pending>' "$(k get api store -o 'jsonpath={.status.endpoint}{.status.urls}')"
}

install_operator
configure_unset_keys
start_bus
declare -A pids
for service in watcher security-svc ratelimit-svc endpoint-svc api-svc; do
	start_service "$service"
	pids[$service]=$!
done
run_tests
