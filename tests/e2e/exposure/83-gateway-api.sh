#!/usr/bin/env bash
# APIs behind a Gateway of Traefik: verified TLS to the pods, WebSocket, gRPC, and changes of mode under load.
# alone: it changes the operator's mode
# full (features): it installs Traefik
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it brings a Gateway's controller"
story "APIs share one Gateway"
host=api.$NS.example
configure() { ks create configmap "$1" --dry-run=client -o json | jq --argjson data "$2" '.data = $data' | kubectl apply -f - >/dev/null; }
change() { ks patch configmap "$1" --type=merge -p "{\"data\": {\"$2\": \"$3\"}}" >/dev/null; }
before=$(ks get configmap controller-config -o jsonpath='{.data.operatorMode}')
afterwards "change controller-config operatorMode '${before:-default}'; unconfigure gateway-configs ingress-configs"
afterwards "kubectl -n traefik scale deployment/traefik --replicas=0"
{ HOME=$OWN_HOME deploy/local/addons.sh traefik && HOME=$OWN_HOME deploy/local/counterparts.sh streams; } >"$TMP/addons" 2>&1 ||
	not_ok "Traefik runs" <"$TMP/addons"
# The watcher looks for new kinds only twice a minute.
ks rollout restart deployment/watcher >/dev/null
proxy() { kubectl -n traefik get service traefik -o jsonpath='{.status.loadBalancer.ingress[0].ip}' | grep .; }
quietly_within 30 "Traefik has an address" proxy
address=$(proxy)

openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj "/CN=$host" -addext "subjectAltName=DNS:$host" \
	-keyout "$TMP/tls.key" -out "$TMP/tls.crt" 2>/dev/null
k create secret tls public --cert="$TMP/tls.crt" --key="$TMP/tls.key" >/dev/null
k apply -f - >/dev/null <<END
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public}
spec:
  gatewayClassName: traefik
  listeners:
    - {name: web, protocol: HTTP, port: 8000}
    - {name: tls, protocol: HTTPS, port: 8443, tls: {certificateRefs: [{name: public}]}}
END
configure gateway-configs '{"gatewayName": "'"$NS"'/public", "host": "'"$host"'"}'

# through CODE PATH [CURL…]
through() {
	local got
	got=$(curl -s --max-time 5 --cacert "$TMP/tls.crt" --resolve "$host:8443:$address" -o "$TMP/body" -w '%{http_code}' "${@:3}" "https://$host:8443$2") || true
	echo "$2: $got"
	[[ $got == "$1" ]]
}
# stream_api NAME BASEPATH PATH METHOD URL: an open API of one operation, with spec.httpRoute.
stream_api() {
	jq -n --arg base "$2" --arg path "$3" --arg method "$4" --arg url "$5" '{openapi: "3.0.0", info: {title: "t", version: "1"},
		"x-wso2-basePath": $base, "x-wso2-disable-security": true, "x-wso2-production-endpoints": {urls: [$url]},
		paths: {($path): {($method): {responses: {"200": {description: "fine"}}}}}}' | give "$1-swagger" swagger.json
	api "$1" '{"httpRoute": {}}'
}
streams=(build/tools/streams/bin/python "$E2E/streams.py")
"${streams[@]}" serve "$HOST_IP" >"$TMP/ports" 2>"$TMP/streams.log" &
afterwards "kill $!"
quietly_within 30 "the backend of streams runs" grep . "$TMP/ports"
read -r websocket_port grpc_port <"$TMP/ports"

backend
no_limits
stream_api chat /chat /room get "http://$HOST_IP:$websocket_port"
stream_api echo /test.Echo /Shout post "http://$HOST_IP:$grpc_port/test.Echo"
within 180 "spec.httpRoute puts an API behind the Gateway" is chat Exposed "True AddressAssigned: * at https://$host:8443"
same "it has no load balancer" ClusterIP "$(k get service chat -o jsonpath='{.spec.type}')"
within 120 "a WebSocket passes" "${streams[@]}" websocket "$address:8443" "$host" "$TMP/tls.crt"
within 120 "a gRPC stream passes on the same host, with its trailers" "${streams[@]}" grpc "$address:8443" "$host" "$TMP/tls.crt"
edit chat '{"httpRoute": {"parentRef": {"sectionName": "nothing"}}}'
within 30 "Exposed has the controller's reason" is chat Exposed 'False NotAdmitted: *NoMatchingParent*'
k delete api chat echo >/dev/null

ingress_configure() { # ANNOTATION
	configure ingress-configs '{"ingressHostName": "'"$host"'", "ingressTransportMode": "http",
		"ingress.properties": "kubernetes.io/ingress.class: traefik\n'"$1"'"}'
}
afterwards "change apim-config httpsOnly '$(ks get configmap apim-config -o jsonpath='{.data.httpsOnly}')'"
change apim-config httpsOnly true
ingress_configure ''
change controller-config operatorMode ingress
document store '!/products' | give store-swagger
api store
plain_status() { curl -s --max-time 5 -o /dev/null -w '%{http_code} %{redirect_url}' -H "Host: $host" "http://$address:8000/store/1.0.0/products"; }
within 180 "the gateway redirects a call that Traefik takes over plain http" prints "308 https://$host/store/1.0.0/products" plain_status
ingress_configure 'traefik.ingress.kubernetes.io/router.tls: true'
within 60 "with Traefik's annotation for TLS, the API is served over TLS" through 200 /store/1.0.0/products
within 30 "and not over plain http" prints 404 curl -s --max-time 5 -H "Host: $host" "http://$address:8000/store/1.0.0/products"

# The load below uses plain http, which an Ingress with TLS does not serve.
change apim-config httpsOnly false
ingress_configure 'traefik.ingress.kubernetes.io/router.entrypoints: web'
within 180 "without httpsOnly, the Ingress serves plain http" prints 200 plain_status
now "its gateway is rolled out" "$B/bin/apictl" wait api/store -n "$NS" --timeout=180
"$B/tests/e2e/load" --rate=8 --seconds=900 --connections=2 --header="Host: $host" "http://$address:8000/store/1.0.0/products" >"$TMP/load" 2>&1 &
LOAD=$!
afterwards "kill $LOAD"
settled() { "$B/bin/apictl" wait api/store -n "$NS" --timeout=180; }
change controller-config operatorMode gateway
within 120 "in mode gateway an HTTPRoute replaces the Ingress" gone ingress api-operator-ingress-store
now "the API settles" settled
same "the route calls the TLS port" 9095 "$(k get httproute store -o jsonpath='{.spec.rules[0].backendRefs[0].port}')"
change gateway-configs transportMode http
within 120 "with plain http, the policy goes" gone backendtlspolicy store.mgw
now "the API settles" settled
change gateway-configs transportMode https
within 120 "and comes back" k get backendtlspolicy store.mgw
now "the API settles" settled
no_request_failed "no call failed during these changes"

now "a call with a forged address passes" through 200 /store/1.0.0/products -H 'X-Forwarded-For: 192.0.2.1'
logged_client() { k logs -l app=store --tail=3 | jq -Rr 'fromjson? | .client' | sort -u | grep -x "$HOST_IP"; }
within 10 "the gateway logs the caller's real address" logged_client

document rival '!/products' | sed 's#/rival/1.0.0#/store/1.0.0#' | give rival-swagger
api rival
within 120 "a base path has one owner" is rival Exposed "False BasePathConflict: $host/store/1.0.0 is taken by API \"store\"*"

# api-svc would restore the ConfigMap at once.
replicas=$(ks get deployment api-svc -o jsonpath='{.spec.replicas}')
afterwards "ks scale deployment/api-svc --replicas=$replicas"
ks scale deployment/api-svc --replicas=0 >/dev/null
api_svc_has_ended() { [[ -z $(ks get pods -l app.kubernetes.io/name=api-svc -o name) ]]; }
quietly_within 60 "api-svc has ended" api_svc_has_ended
k patch configmap store.mgw-ca --type=merge -p "$(jq -n --rawfile pem "$TMP/tls.crt" '{data: {"ca.crt": $pem}}')" >/dev/null
is_refused() { through 500 /store/1.0.0/products || through 502 /store/1.0.0/products; }
within 30 "with another CA, Traefik refuses the gateway's certificate" is_refused
ks scale deployment/api-svc --replicas="$replicas" >/dev/null
within 60 "api-svc restores the CA" through 200 /store/1.0.0/products
