#!/usr/bin/env bash
# [RUNS=5] [IDLE_SECONDS=30] compare.sh [SIZE...]: compares the whole system with Envoy Gateway, for each number of APIs (default: 1 60).
#
# Needs the operator on a local cluster with one node and no APIs (hack/up.sh --minimal). The products take turns, so that neither takes CPU time from the other.
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../../tests/e2e/lib.sh"
only_locally "it reads the cgroups of pods"
MAX_APIS_ON_ONE_NODE=25 # by their CPU requests, beside the operator and its builds on two cores
CHART=build/tools/envoy-gateway/gateway-helm

usage_error() { echo "compare: $*" >&2 && exit 2; }

envoy_gateway_install() {
	now "the images of Envoy Gateway are pushed" env HOME="$OWN_HOME" deploy/local/images.sh envoy envoy-gateway
	afterwards envoy_gateway_remove
	kubectl apply --server-side --force-conflicts -R -f "$CHART/charts/crds/crds" >/dev/null
	now "Envoy Gateway is installed" helm install eg "$CHART" -n envoy-gateway-system --create-namespace --wait --timeout 5m \
		--set crds.enabled=false,global.images.envoyGateway.image="$(image_of envoy-gateway)",global.images.envoyProxy.image="$(image_of envoy)"
	k create secret tls public --cert="$TMP/partner.crt" --key="$TMP/partner.key" >/dev/null
	k apply -f - >/dev/null <<-END
		{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: envoy},
		  spec: {controllerName: gateway.envoyproxy.io/gatewayclass-controller}}
		---
		{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: public},
		  spec: {gatewayClassName: envoy, listeners: [{name: tls, protocol: HTTPS, port: 443, tls: {certificateRefs: [{name: public}]}}]}}
	END
	within 240 "its proxy runs" k wait --for=condition=Programmed --timeout=10s gateway/public
}

envoy_gateway_remove() {
	kubectl get crd gatewayclasses.gateway.networking.k8s.io || return 0
	k delete gateway public --ignore-not-found
	kubectl delete gatewayclass envoy --ignore-not-found --timeout=2m
	helm uninstall eg -n envoy-gateway-system --ignore-not-found
	kubectl delete deployments,replicasets,pods --all -n envoy-gateway-system --force # the proxy has a grace period of six minutes
	kubectl delete clusterroles,clusterrolebindings,mutatingwebhookconfigurations -l app.kubernetes.io/instance=eg # Helm leaves its hooks behind
	kubectl delete namespace envoy-gateway-system --ignore-not-found --wait=false
	kubectl delete --ignore-not-found -R -f "$CHART/charts/crds/crds"
	kubectl wait --for=delete namespace/envoy-gateway-system --timeout=5m
}

measure() { # PRODUCT SIZE
	/usr/bin/python3 -u bench/control-plane/compare.py "$TMP" "$@" --namespace "$NS" --runs "$RUNS" --idle-seconds "$IDLE_SECONDS"
}

(($#)) || set -- 1 60
for number in "$@" "${RUNS:=5}" "${IDLE_SECONDS:=30}"; do
	[[ $number =~ ^[1-9][0-9]*$ ]] || usage_error "\"$number\" is not a positive number: check the sizes, RUNS and IDLE_SECONDS"
done
lacks . kubectl get apis -A -o name || usage_error "the cluster must run the operator without any API: run make down, and then hack/up.sh --minimal"
lacks gateway.networking kubectl get crds -o name || usage_error "the cluster already has the Gateway API: run make down, and then hack/up.sh --minimal"
HOME=$OWN_HOME deploy/local/counterparts.sh helm envoy-gateway

story "apim-operator and Envoy Gateway, sizes $*"
(cd "$TMP" && "$TREE/deploy/samples/scenario-16/partner.sh" >token)
backend
# Without a request, the backend would get no CPU beside the builds.
k set resources deployment/products --requests=cpu=100m >/dev/null

envoy_gateway_install
for size in "$@"; do measure "Envoy Gateway" "$size"; done
now "Envoy Gateway is removed" envoy_gateway_remove

for size in "$@"; do
	((size <= MAX_APIS_ON_ONE_NODE)) || kubectl get node node2 &>/dev/null || nodes_add
	afterwards "k delete apis --all --wait=false" # before the nodes are drained
	measure apim-operator "$size"
done
