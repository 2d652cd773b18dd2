#!/usr/bin/env bash
# Behind Traefik, one member has an Ingress and one an HTTPRoute. Neither leads to a third member, which has no route.
# alone: it changes the operator's configuration
# full (shared): it installs Traefik
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/shared/members.sh
. "$E2E/shared/members.sh"
only_locally "it brings a controller for Ingresses and Gateways"
story "a member's route reaches no other member"
afterwards "unconfigure gateway-configs ingress-configs"
afterwards "kubectl -n traefik scale deployment/traefik --replicas=0"
HOME=$OWN_HOME deploy/local/addons.sh traefik >"$TMP/addons" 2>&1 || not_ok "Traefik runs" <"$TMP/addons"
# The watcher looks for new kinds only twice a minute.
ks rollout restart deployment/watcher >/dev/null
proxy() { kubectl -n traefik get service traefik -o jsonpath='{.status.loadBalancer.ingress[0].ip}' | grep .; }
quietly_within 30 "Traefik has an address" proxy
address=$(proxy)

k apply -f - >/dev/null <<END
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public}
spec: {gatewayClassName: traefik, listeners: [{name: web, protocol: HTTP, port: 8000}]}
END
https_only() { ks patch configmap apim-config --type=merge -p "data: {httpsOnly: '$1'}" >/dev/null; }
afterwards "https_only $(ks get configmap apim-config -o jsonpath='{.data.httpsOnly}')"
https_only false # this Traefik verifies a gateway's certificate only for HTTPRoutes
ks create configmap gateway-configs --from-literal=gatewayName="$NS/public" --from-literal=host=route.example >/dev/null
ks create configmap ingress-configs --from-literal=ingressTransportMode=http \
	--from-literal=ingress.properties=$'kubernetes.io/ingress.class: traefik\ntraefik.ingress.kubernetes.io/router.entrypoints: web' >/dev/null
set_key allowedHosts "$NS: [ingress.example]"

# marked_member NAME JSON: creates an open member, whose responses have its name in a header.
marked_member() {
	document "$1" '!/*' | give "$1-swagger"
	member "$1" "$(jq --arg name "$1" '.headers.response.set["X-Member"] = $name' <<<"$2")"
}
resource SharedGateway shop '{}'
marked_member route '{"basePath": "/route", "httpRoute": {}}'
marked_member ingress '{"basePath": "/ingress", "ingressHostname": "ingress.example"}'
marked_member private '{"basePath": "/private"}'
backend

# through MEMBER PATH: prints the headers of the response from the member's host.
through() { curl -s --max-time 5 -o /dev/null -D - -H "Host: $1.example" --request-target "$2" "http://$address:8000"; }
private_is_at() { ready private && prints 'x-member: private' curl -ski --max-time 5 "$(service_url shop)$1/products"; }
try_spellings() { # MEMBER
	local step
	for step in /../ /%2e%2e/ /.%2E/ /%252e%252e/ /..%2f %2f..%2f /..%252f //../ '/..;/' ';/../' /..%5c "/..\\" /x/../../ '?/../' '#/../'; do
		through "$1" "/$1${step}private/products" && through "$1" "/private${step}$1/products" || return
	done
	through "$1" /private/products && through "$1" "//private/$1/products"
}
within 180 "the private member responds inside the cluster" private_is_at /private
for name in route ingress; do
	within 120 "$name.example reaches its member" prints "X-Member: $name" through "$name" "/$name/products"
	now "no spelling of a path there reaches the private member" lacks 'X-Member: private' try_spellings "$name"
done

# Some controllers compare a prefix character by character.
for name in route ingress; do
	edit private "{\"basePath\": \"/$name-private\"}"
	quietly_within 180 "the private member has another base path" private_is_at "/$name-private"
	now "/$name does not expose /$name-private" lacks 'X-Member: private' through "$name" "/$name-private/products"
done

edit route '{"basePath": "/ingress-private"}'
within 180 "a member asks for the private member's base path" is route Programmed 'False BasePathTaken*'
now "its HTTPRoute does not get that path" lacks /ingress-private k get httproute route -o 'jsonpath={.spec}'
now "and keeps its former one" prints 'X-Member: route' through route /route/products

# An inner member is public only where it has asked for that.
edit private '{"basePath": "/ingress/inner"}'
within 180 "a member below another needs a hidden route" is private Programmed '*add {path: /inner/*, hidden: true}*'
edit ingress '{"routes": [{"path": "/inner/*", "hidden": true}]}'
within 180 "and then the host of the outer member" is private Programmed '*Ingress for ingress.example*would also publish*'
now "until then, that Ingress does not reach it" lacks 'X-Member: private' through ingress /ingress/inner/products
edit private '{"ingressHostname": "ingress.example"}'
within 180 "with that host, the longest base path wins" prints 'X-Member: private' through ingress /ingress/inner/products
now "the outer member keeps its other paths" prints 'X-Member: ingress' through ingress /ingress/products
