#!/usr/bin/env bash
# Envoy Gateway, installed by its own chart, serves two APIs on one host, with the defaults of mode gateway.
# full (envoy-gateway): it needs Envoy Gateway
# alone: it changes the operator's mode
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it installs Envoy Gateway"
story "two APIs behind Envoy Gateway"
host=api.$NS.example
chart=build/tools/envoy-gateway/gateway-helm

now "the images are pushed" env HOME="$OWN_HOME" deploy/local/images.sh envoy envoy-gateway
# It needs its own, newer definitions of the Gateway API.
afterwards "kubectl delete --ignore-not-found -R -f $chart/charts/crds/crds"
kubectl apply --server-side --force-conflicts -R -f "$chart/charts/crds/crds" >/dev/null
afterwards "helm uninstall eg -n envoy-gateway-system; kubectl delete namespace envoy-gateway-system --wait=false"
now "Envoy Gateway is installed" helm install eg "$chart" -n envoy-gateway-system --create-namespace --wait --timeout 3m \
	--set crds.enabled=false,global.images.envoyGateway.image="$(image_of envoy-gateway)",global.images.envoyProxy.image="$(image_of envoy)"
# The watcher looks for new kinds only twice a minute.
ks rollout restart deployment/watcher >/dev/null

openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj "/CN=$host" -addext "subjectAltName=DNS:$host" \
	-keyout "$TMP/tls.key" -out "$TMP/tls.crt" 2>/dev/null
k create secret tls public --cert="$TMP/tls.crt" --key="$TMP/tls.key" >/dev/null
afterwards "k delete gateway public; kubectl delete gatewayclass envoy --timeout=60s"
k apply -f - >/dev/null <<END
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: envoy}
spec: {controllerName: gateway.envoyproxy.io/gatewayclass-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public}
spec:
  gatewayClassName: envoy
  listeners: [{name: tls, protocol: HTTPS, port: 443, tls: {certificateRefs: [{name: public}]}}]
END
within 240 "the Gateway is programmed" k wait --for=condition=Programmed --timeout=1s gateway/public
address=$(k get gateway public -o jsonpath='{.status.addresses[0].value}')

afterwards "unconfigure gateway-configs"
ks create configmap gateway-configs --from-literal=gatewayName="$NS/public" --from-literal=host="$host" >/dev/null
afterwards "k delete apis --all"
set_key operatorMode gateway

# through CODE PATH [CURL…]
through() {
	local got
	got=$(curl -s --max-time 5 --cacert "$TMP/tls.crt" --resolve "$host:443:$address" -o "$TMP/body" -w '%{http_code}' "${@:3}" "https://$host$2") || true
	echo "$2: $got"
	[[ $got == "$1" ]]
}
backend
no_limits
document store '!/products' | give store-swagger
document orders /products | give orders-swagger
for name in store orders; do api $name; done
for name in store orders; do
	within 240 "the route of $name is accepted" is $name Exposed "True AddressAssigned: * at https://$host*"
done
within 180 "the open API responds" through 200 /store/1.0.0/products
within 180 "the secured API responds on the same host" through 200 /orders/1.0.0/products -H "Authorization: Bearer $TOKEN"
now "and refuses a call without a token" through 401 /orders/1.0.0/products
same "Envoy verifies the pods' certificates" True \
	"$(k get backendtlspolicy store.mgw -o jsonpath='{.status.ancestors[0].conditions[?(@.type=="Accepted")].status}')"

now "a call with a forged address passes" through 200 '/store/1.0.0/products' -H 'X-Forwarded-For: 192.0.2.1'
logged_clients() { k logs -l app=store --tail=-1 | jq -Rr 'fromjson? | .client // empty' | xargs | grep -xE "($HOST_IP )+$HOST_IP"; }
within 10 "the gateway logs the caller's real address" logged_clients

# Program load cannot verify the certificate under its name.
( while :; do through 200 /store/1.0.0/products || true; sleep 0.1; done >"$TMP/calls" ) &
afterwards "kill $!"
revision=$(revision store)
document store '!/products' '!/offers' | give store-swagger
within 240 "a new document rolls out" revised store "$revision"
has_one_pod() { (($(pods_of store | wc -l) == 1)); }
quietly_within 120 "the old pod is gone" has_one_pod
same "no call failed meanwhile" "/store/1.0.0/products: 200" "$(sort -u "$TMP/calls")"
