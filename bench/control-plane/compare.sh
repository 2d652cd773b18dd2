#!/usr/bin/env bash
# [APIS=60] [MEMBERS=N] [RUNS=3] [IDLE_SECONDS=30] [PRODUCTS="envoy shared dedicated"] compare.sh: compares the whole system with Envoy Gateway.
# MEMBERS adds a measurement of one shared gateway with that many members.
#
# Needs the operator on a local cluster with one node and no APIs (hack/up.sh --minimal). The products take turns, so that neither takes CPU time from the other.
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../../tests/e2e/lib.sh"
only_locally "it reads the cgroups of pods"
MAX_APIS_ON_ONE_NODE=25 # by their CPU requests, beside the operator and its builds on two cores
MEMBERS_OF_A_TEAM=5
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

# After a failure, the other measurements still run.
measure() { # PRODUCT SIZE [OPTION...]
	set_key builder kaniko # an earlier measurement may have chosen another
	python3 -u bench/control-plane/compare.py "$TMP" "$@" --namespace "$NS" --runs "$RUNS" --idle-seconds "$IDLE_SECONDS" && return
	failures=$((failures + 1))
	picture || true
}

envoy_measure() {
	HOME=$OWN_HOME deploy/local/counterparts.sh helm envoy-gateway
	envoy_gateway_install
	measure envoy 1
	measure envoy "$APIS"
	now "Envoy Gateway is removed" envoy_gateway_remove
}

shared_measure() {
	measure shared "$APIS" --pairs kaniko direct
	((APIS < 2 * MEMBERS_OF_A_TEAM)) || measure shared "$APIS" --gateways $((APIS / MEMBERS_OF_A_TEAM))
}

dedicated_measure() {
	((APIS <= MAX_APIS_ON_ONE_NODE)) || nodes_add
	afterwards "k delete apis,sharedgateways --all --wait=false" # before the nodes are drained
	measure dedicated "$APIS"
}

is_selected() { [[ " $PRODUCTS " == *" $1 "* ]]; }

(($# == 0)) || usage_error "there are no arguments: set APIS to choose the number of APIs"
for number in "${APIS:=60}" "${MEMBERS:-1}" "${RUNS:=3}" "${IDLE_SECONDS:=30}"; do
	[[ $number =~ ^[1-9][0-9]*$ ]] || usage_error "\"$number\" is not a positive number: check APIS, MEMBERS, RUNS and IDLE_SECONDS"
done
for product in ${PRODUCTS=envoy shared dedicated}; do
	[[ $product =~ ^(envoy|shared|dedicated)$ ]] || usage_error "PRODUCTS contains \"$product\": use envoy, shared or dedicated"
done
lacks . kubectl get apis -A -o name || usage_error "the cluster must run the operator without any API: run make down, and then hack/up.sh --minimal"
lacks gateway.networking kubectl get crds -o name || usage_error "the cluster already has the Gateway API: run make down, and then hack/up.sh --minimal"

story "apim-operator and Envoy Gateway, with $APIS APIs"
(cd "$TMP" && "$TREE/deploy/samples/scenario-16/partner.sh" >token)
backend
# Without a request, the backend would get no CPU beside the builds.
k set resources deployment/products --requests=cpu=100m >/dev/null

failures=0
exec 3>&1
afterwards "python3 bench/control-plane/compare_tables.py $TMP/samples >&3"
if is_selected envoy; then envoy_measure; fi
# The operator's memory shrinks slowly after a burst, so the sizes only grow.
if is_selected dedicated; then measure dedicated 1; fi
if is_selected shared; then shared_measure; fi
if is_selected dedicated; then dedicated_measure; fi
[[ -z ${MEMBERS:-} ]] || measure shared "$MEMBERS"
((failures == 0))
