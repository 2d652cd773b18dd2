#!/usr/bin/env bash
# test_company.sh: what a company's cluster demands of generated objects, with a real API server and the rights of the manifests.
# full (features): a backend is reported only after a minute, and unit tests cover the same rules
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../support/services.sh"

diagnose() { k get apis,securities,ratelimitings -A; tail -n 5 "$TMP"/*-svc.log; }
has_problem() { k get "$1" -o 'jsonpath={.status.problem}' | grep -F "$2"; }
# put KIND NAME TEAM SPEC
put() { k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: $1, metadata: {name: $2, labels: {team: $3}}, spec: $4}"; }
# api NAME TEAM [FIELDS]
api() { put API "$1" "$2" "{definition: {configmapName: document}, image: 'registry.example/store:1', ${3:-}}"; }

test_1_inherited_labels_satisfy_an_admission_policy() {
	local object
	k apply -f - <<-END
		---
		{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: team}, spec: {
		  matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE],
		    resources: [deployments, services, secrets, configmaps, horizontalpodautoscalers]}]},
		  validations: [{expression: "has(object.metadata.labels) && 'team' in object.metadata.labels", message: whose is it}]}}
		---
		{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: team}, spec: {policyName: team,
		  validationActions: [Deny], matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}}}}
	END
	eventually fails k create configmap probe --dry-run=server
	api store blue
	api stall green
	put Security login blue '{type: JWT, securityConfig: [{issuer: i, audience: a, jwksURL: "https://127.0.0.1/keys"}]}'
	put RateLimiting few blue '{type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 7}}'
	put RateLimiting many green '{type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 70}}'
	for object in api/store security/login ratelimiting/few; do eventually has_problem "$object" config.inheritedLabels; done
	k patch configmap controller-config -n wso2-system -p 'data: {inheritedLabels: team}'
	eventually expect 'blue green' k get deployment store stall -o 'jsonpath={.items[*].spec.template.metadata.labels.team}'
	k wait --for=condition=Ready --timeout="${PATIENCE}s" security/login ratelimiting/few ratelimiting/many
	exists service mgw-replicas
	k label --overwrite api/store security/login team=red
	eventually expect 'red red' k get service/store secret/login-security -o 'jsonpath={.items[*].metadata.labels.team}'
}

test_2_a_load_balancer_gets_its_class_and_source_ranges() {
	balancer() { k get service internal -o 'jsonpath={.spec.loadBalancerClass} {.spec.loadBalancerSourceRanges[*]}'; }
	api internal blue 'service: {loadBalancerClass: example.com/a, loadBalancerSourceRanges: [10.0.0.0/8]}'
	eventually expect 'example.com/a 10.0.0.0/8' balancer
	api internal blue 'service: {loadBalancerClass: example.com/b}'
	eventually has_problem api/internal 'delete the Service'
	k delete service internal
	eventually expect 'example.com/b ' balancer
}

test_3_a_backend_without_ready_pods_is_a_problem_that_changes_no_exit_code() {
	pod_becomes() {
		k apply -f - <<<"{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: orders, labels: {kubernetes.io/service-name: orders}},
  addressType: IPv4, endpoints: [{addresses: [192.0.2.1], conditions: {ready: $1}}]}"
	}
	k apply -f - <<<'{apiVersion: v1, kind: Service, metadata: {name: orders, labels: {team: blue}}, spec: {selector: {app: orders}, ports: [{port: 80}]}}'
	pod_becomes true
	api shop blue 'backends: [{url: "http://orders"}]'
	eventually exists deployment/shop service/shop
	k patch deployment shop --subresource=status --type=merge -p 'status: {observedGeneration: 100, replicas: 1, updatedReplicas: 1,
  readyReplicas: 1, availableReplicas: 1, conditions: [{type: Progressing, status: "True", reason: NewReplicaSetAvailable}]}'
	k patch service shop --subresource=status --type=merge -p '{"status": {"loadBalancer": {"ingress": [{"ip": "127.0.0.1"}]}}}'
	"$bin/apictl" wait api/shop --strict --timeout="$PATIENCE"
	pod_becomes false
	eventually has_problem api/shop 'Service "orders" has had no ready pod'
	"$bin/apictl" wait api/shop --strict --timeout="$PATIENCE"
	pod_becomes true
	eventually condition api shop BackendUnavailable '' ''
}

test_4_the_remedy_for_a_limit_range_works() {
	local refusal
	pod_create() { k get deployment small -o json | jq '.spec.template * {apiVersion: "v1", kind: "Pod", metadata: {name: "small"}}' | k create --dry-run=server -f -; }
	k apply -f - <<<'{apiVersion: v1, kind: LimitRange, metadata: {name: small}, spec: {limits: [{type: Container, max: {cpu: 500m}}]}}'
	api small blue
	eventually exists deployment small
	eventually fails pod_create
	# No controller runs here, so the test reports the refusal as the Deployment's controller would.
	refusal=$(pod_create 2>&1 || true)
	k patch deployment small --subresource=status --type=merge -p "$(jq -n --arg message "$refusal" \
		'{status: {observedGeneration: 1, conditions: [{type: "ReplicaFailure", status: "True", reason: "FailedCreate", $message}]}}')"
	eventually has_problem api/small spec.resources.limits.cpu
	api small blue 'resources: {limits: {cpu: 500m}}'
	eventually pod_create
}

install_operator
configure_unset_keys
k create configmap document --from-literal=api.yaml='{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t,
  x-wso2-production-endpoints: {urls: ["http://192.0.2.1"]}, paths: {/x: {get: {x-wso2-disable-security: true}}}}' >/dev/null || exit 1
k create secret generic apim-api-keys -n wso2-system --from-literal=key="$(printf '%032d' 0)" >/dev/null || exit 1
start_bus
for service in api-svc security-svc ratelimit-svc watcher; do start_service "$service"; done
run_tests
