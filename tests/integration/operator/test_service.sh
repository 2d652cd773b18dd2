#!/usr/bin/env bash
# test_service.sh: the API server accepts each change of a gateway's Service, and the Ingresses for AWS. Tests run in order.
# full (features): unit tests have the same objects
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../support/services.sh"

has() { [[ $(k get "$1" -n shop -o "jsonpath=$2") == "$3" ]]; } # OBJECT JSONPATH VALUE
edit() { k patch api store -n shop --type=merge -p "spec: {$1}"; }
service_is() { has service/store '{.spec.type} {.spec.ports[?(@.name=="https")].port} {.spec.ports[?(@.name=="https")].targetPort}' "$1"; }
document() { # NAME BASE_PATH
	k create configmap "$1" -n shop --from-literal=api.yaml="{openapi: 3.0.0, info: {title: $1, version: v1}, x-wso2-basePath: $2,
		x-wso2-disable-security: true, x-wso2-production-endpoints: {urls: ['http://products.example']}, paths: {/x: {get: {}}}}"
}

test_1_the_type_and_the_port_change_in_place() {
	local uid
	document one /one
	document two /two/v1
	k create -n shop -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store},
		spec: {definition: {swaggerConfigmapNames: [one, two]}, image: "registry.example/store:1"}}'
	eventually service_is 'LoadBalancer 9095 9095'
	uid=$(k get service store -n shop -o 'jsonpath={.metadata.uid}')
	edit 'service: {port: 443}'
	eventually service_is 'LoadBalancer 443 9095'
	edit 'service: {type: ClusterIP, port: 8443}'
	eventually service_is 'ClusterIP 8443 9095'
	fails edit 'service: {type: NodePort}'
	edit 'service: null'
	eventually service_is 'LoadBalancer 9095 9095'
	has service/store '{.metadata.uid}' "$uid"
}

test_2_the_class_name_replaces_the_annotation_of_a_live_ingress() {
	local shown='{.spec.ingressClassName} {.metadata.annotations.alb\.ingress\.kubernetes\.io/group\.order} {..path}{.metadata.annotations.kubernetes\.io/ingress\.class}'
	edit 'ingressHostname: shop.example'
	eventually exists ingress api-operator-ingress-store -n shop
	k create configmap ingress-configs -n wso2-system --from-literal=ingressClassName=alb
	eventually has ingress/api-operator-ingress.depth-2-store "$shown" 'alb -2 /two/v1'
	eventually has ingress/api-operator-ingress-store '{.spec.ingressClassName}{.metadata.annotations.kubernetes\.io/ingress\.class}' alb
}

install_operator
k create namespace shop >/dev/null
k create configmap controller-config -n wso2-system --from-literal=operatorMode=default >/dev/null
start_bus
for service in watcher api-svc; do start_service "$service"; done
run_tests
