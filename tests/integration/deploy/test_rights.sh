#!/usr/bin/env bash
# test_rights.sh: the six services, each with the account and the bus user that the manifests give it, do all that they do for
# an API, against a real API server and bus. APICTL names another apictl; the services stand beside it.
# full (system): the scenarios run with the same roles
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"

# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../support/services.sh"

# A registry that has nothing yet.
start_registry() {
	registry=127.0.0.1:$(free_port)
	start registry python3 -m http.server "${registry#*:}" --bind 127.0.0.1 --directory "$(mktemp -d -p "$TMP")"
}

configure() {
	SAMPLE_TOKENS=1 DOCKER_REGISTRY=http://$registry/gateways DOCKER_USERNAME=user DOCKER_PASSWORD=password \
		DOCKER_PULL_USERNAME=reader DOCKER_PULL_PASSWORD=other deploy/render.sh registry.example "" "$TMP/rendered"
	k apply -f "$TMP/rendered/controller-configs/"
	k patch configmap controller-config -n wso2-system -p '{"data": {"allowLoopbackRegistry": "true"}}'
	build_in null
	k patch configmap controller-config -n wso2-system -p '{"data": {"networkPolicies": "true"}}'
}
build_in() { k patch configmap controller-config -n wso2-system --type=merge -p "{\"data\": {\"buildNamespace\": $1}}"; }

test_1_security_svc_compiles_the_default_security() {
	eventually condition security default-security-jwt ResolvedRefs True Resolved wso2-system
	k wait --for=condition=Ready --timeout="${PATIENCE}s" -n wso2-system security/default-security-jwt
	exists secret -n wso2-system default-security-jwt-security
}

test_1a_security_svc_says_what_is_wrong_with_the_configuration() {
	[[ $(k get configmap operator-status -n wso2-system -o 'jsonpath={.data.ConfigurationValid} {.data.EveryKeyHasEffect}') == 'True True' ]]
	k create configmap hpa-configs -n wso2-system --from-literal=mgwMaxReplicas=many
	says_so() { k get configmap operator-status -n wso2-system -o 'jsonpath={.data.ConfigurationValid}' | grep 'hpa-configs.mgwMaxReplicas: "many" is not valid'; }
	eventually says_so
	k delete configmap hpa-configs operator-status -n wso2-system
	is_fine() { [[ $(k get configmap operator-status -n wso2-system -o 'jsonpath={.data.ConfigurationValid}') == True ]]; }
	eventually is_fine
}

test_2_ratelimit_svc_renders_the_policies() {
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: five}, spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 5}}}'
	eventually condition ratelimiting five Published True Published
	k get configmap policy-configmap -o 'jsonpath={.data.policies\.yaml}' | grep five
}

test_3_endpoint_svc_runs_a_backend() {
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: TargetEndpoint, metadata: {name: backend}, spec: {applicationProtocol: http,
		ports: [{name: main, port: 80, targetPort: 9090}], deploy: {name: backend, dockerImage: registry.example/backend:1}}}'
	eventually condition targetendpoint backend Programmed Unknown Progressing
	exists deployment/backend service/backend hpa/backend-hpa
}

test_4_api_svc_and_builder_svc_start_a_build() {
	printf 'openapi: 3.0.0\ninfo: {title: t, version: v1}\nx-wso2-basePath: /t\nx-wso2-production-endpoints: {urls: [http://products]}\npaths: {/x: {get: {responses: {200: {description: ok}}}}}\n' >"$TMP/api.yaml"
	"$bin/apictl" add api -n store "--from-file=$TMP/api.yaml"
	eventually exists job store-kaniko
	exists configmap/store-swagger-mgw configmap/store-dockerfile secret/store-mgw-conf secret/docker-registry-credentials
}

test_5_api_svc_rolls_out_a_ready_image() {
	k create configmap ready "--from-file=$TMP/api.yaml"
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: ready}, spec: {definition: {configmapName: ready}, replicas: 1, image: "'"$registry"'/gateways/default.ready:1"}}'
	eventually condition api ready Built True ImageProvided
	eventually exists deployment/ready service/ready
	eventually exists secret/mgw-replicas service/mgw-replicas networkpolicy/ready-mgw
	k delete networkpolicy ready-mgw
	eventually exists networkpolicy ready-mgw
	# As the Deployment's controller says it.
	k patch deployment ready --subresource=status --type=merge -p '{"status": {"observedGeneration": 1, "replicas": 1, "updatedReplicas": 1,
		"readyReplicas": 1, "availableReplicas": 1, "conditions": [{"type": "Progressing", "status": "True", "reason": "NewReplicaSetAvailable"}]}}'
	eventually exists hpa/ready-hpa
}

test_6_what_was_made_for_an_api_is_removed_with_it() {
	k delete api store ready
	eventually gone job store-kaniko
	eventually gone secret docker-registry-credentials
	eventually gone secret mgw-replicas
	eventually gone service mgw-replicas
}

test_7_nobody_was_refused_anything() {
	local service
	for service in "${services[@]}"; do
		fails grep -iE 'forbidden|denied|permissions violation|authorization' "$TMP/$service.log"
	done
	fails grep -iE 'permissions violation|authentication error' "$TMP/nats.log"
	fails grep -E 'Sanitizer|runtime error' "$TMP"/*.log
}

bindings() { k get rolebindings -n "$1" -o 'jsonpath={.items[*].metadata.name}'; }
has_bindings() { same "$2" "$(bindings "$1")"; }
basic_security() { # NAMESPACE
	k create secret generic people -n "$1" --from-literal=username=a --from-literal=password=b
	k apply -n "$1" -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: basic}, spec: {type: Basic, credentials: people}}'
}
sees_secrets() { # NAMESPACE
	k delete secret people -n "$1"
	eventually condition security basic ResolvedRefs False SecretNotFound "$1"
}

test_8a_a_namespace_gets_the_bindings_that_its_objects_need() {
	k create namespace team
	basic_security team
	k wait --for=condition=Ready --timeout="${PATIENCE}s" -n team security/basic
	eventually has_bindings team 'apim-security-svc apim-watcher'
	same "$(k get clusterrole apim-binder -o 'jsonpath={.metadata.uid}')" "$(k get rolebinding apim-watcher -n team -o 'jsonpath={..ownerReferences[0].uid}')"
	k delete rolebindings --all -n team
	eventually has_bindings team 'apim-security-svc apim-watcher'
	sees_secrets team
}

test_8b_without_the_binder_the_status_has_the_commands() {
	k delete -f deploy/controller-artifacts/30-binder.yaml
	eventually fails k auth can-i create rolebindings --as=system:serviceaccount:wso2-system:watcher
	k create namespace bank
	basic_security bank
	k create configmap ready -n bank "--from-file=$TMP/api.yaml"
	k apply -n bank -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: ready}, spec: {definition: {configmapName: ready}, replicas: 1}}'
	commands() { k get "$1" -n bank -o 'jsonpath={.status.conditions[?(@.type=="Ready")].message}' | sed 's/.*to run: //'; }
	eventually condition security basic Ready False Forbidden bank
	eventually condition api ready Ready False Forbidden bank
	bash -ec "$(commands api/ready)"
	has_bindings bank 'apim-api-svc apim-builder-svc apim-watcher'
	eventually exists configmap ready-dockerfile -n bank
	lacks_one() { [[ $(commands security/basic) == 'kubectl create rolebinding apim-security-svc -n bank'*:security-svc ]]; }
	eventually lacks_one
	bash -ec "$(commands security/basic)"
	k wait --for=condition=Ready --timeout="${PATIENCE}s" -n bank security/basic
	sees_secrets bank
}

# As when its namespace is deleted.
test_8c_an_api_is_deleted_after_its_bindings() {
	k delete rolebindings --all -n bank
	eventually fails k auth can-i get configmaps -n bank --as=system:serviceaccount:wso2-system:builder-svc
	k delete api ready -n bank
	has_heard() { grep 'bank/ready.*the API is gone' "$TMP/builder-svc.log" | grep -E 'again_ms=0| why='; }
	eventually has_heard
}

# Late, because it replaces the watcher by one that lists often.
test_9_unused_bindings_are_deleted_and_those_of_administrators_stay() {
	k apply -f deploy/controller-artifacts/30-binder.yaml -f deploy/crds/sharedgateways.yaml
	k create rolebinding apim-api-svc -n team --clusterrole=apim-api-svc-namespace --serviceaccount=wso2-system:api-svc
	k delete security basic -n team
	kill "$watcher"
	RELIST_SECONDS=1 start_service watcher
	eventually has_bindings team apim-api-svc
	eventually has_bindings default 'apim-endpoint-svc apim-ratelimit-svc'
}

test_9a_a_shared_gateway_alone_gets_its_bindings_and_leaves_nothing() {
	start_service watcher
	k create namespace sharing
	eventually k apply -n sharing -f deploy/samples/shared-gateway/gateway.yaml
	eventually exists -n sharing deployment/petshop service/petshop secret/mgw-replicas networkpolicy/petshop-mgw
	eventually condition sharedgateway petshop Accepted True Valid sharing
	k delete sharedgateway petshop -n sharing
	eventually gone secret mgw-replicas -n sharing
}

install_operator
# In an upgrade, the services may start before a new CRD is applied.
k delete crd sharedgateways.wso2.com >/dev/null
k apply -f deploy/admission/ >/dev/null 2>&1 || [[ $(k version -o json | jq -r .serverVersion.minor) -lt 30 ]] || exit 1
start_registry
configure >>"$TMP/setup.log" 2>&1 || { cat "$TMP/setup.log"; exit 1; }
start_bus
for service in "${services[@]}"; do start_service "$service"; done
watcher=$!
run_tests
