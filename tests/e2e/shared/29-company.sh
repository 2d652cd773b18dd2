#!/usr/bin/env bash
# The manifests of the manual's page serve a company's hosts from one load balancer, with certificates from cert-manager.
# full (cert-manager): it needs cert-manager, pebble and a browser
# alone: it changes the allowed hosts, and runs cert-manager for the whole cluster
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/shared/members.sh
. "$E2E/shared/members.sh"
# shellcheck source=tests/e2e/portal/rest.sh
. "$E2E/portal/rest.sh"
only_locally "it installs cert-manager"
story "four hosts and a redirect on one load balancer"
export no_proxy='*' NO_PROXY='*'
# shellcheck source=tests/e2e/exposure/acme.sh
. "$E2E/exposure/acme.sh"

# block TEXT [PAGE]: prints the page's block of code that has the text.
block() { awk -v RS='```' -v text="$1" 'NR % 2 == 0 && index($0, text)' "docs/how-to/${2:-serve-a-companys-hosts}.md" | sed 1d; }

# visit URL [CURL…]: verifies the certificate, and prints the status, a redirect's target, and the body's first line.
visit() {
	curl -sS -m $((5 * PATIENCE_SCALE)) --cacert "$TMP/root.crt" --connect-to "::$at:" -o "$TMP/body" -w '%{http_code} %{redirect_url}' "$@" &&
		head -n 1 "$TMP/body" && echo
}
serial() { openssl s_client -connect "$at:443" -servername "$1" </dev/null 2>/dev/null | openssl x509 -noout -serial; }
gateway_is_settled() {
	gateway_is edge Ready True && lacks 'Reconciling|Stalled' k get sharedgateway edge -o jsonpath='{.status.conditions[*].type}'
}

# ---- backends in two other namespaces, and the page's manifests ----

for team in marketing product; do
	kubectl create namespace "$NS-$team" >/dev/null
	afterwards "kubectl delete namespace $NS-$team --wait=false"
done
backend_run() { # TEAM SERVICE NAME
	local port
	port=$(free_port)
	NS=$NS-$1 serve_on_host "$2" "$port" build/tools/streams/bin/python "$E2E/shared/company/backend.py" "$3" "$HOST_IP" "$port"
}
backend_run marketing web site
backend_run product web app
backend_run product admin admin
backend_run product orders orders

key="key-of-the-partner-0123456789abcdef"
set_key allowedHosts "$NS: [acme.example, '*.acme.example']"
resource Security partners "{type: apiKey, consumers: [{name: partner, keySha256: ['$(printf %s "$key" | sha256sum | cut -d ' ' -f 1)']}]}"
block 'kind: SharedGateway' | k apply -f - >/dev/null
block 'kind: API' | sed -E "s/\.(marketing|product)\"/.$NS-\1:8000\"/" | k apply -f - >/dev/null
for api in site app admin orders; do within 400 "$api is ready before any certificate exists" ready "$api"; done
now "the gateway waits for its certificates" gateway_is edge CertificatesValid 'False CertificatePending'
quietly_within 60 "the gateway has an address" gateway_is edge Exposed True
at=$(gateway_address edge)
same "there is one load balancer" edge "$(k get services -o jsonpath='{.items[?(@.spec.type=="LoadBalancer")].metadata.name}')"
within 60 "kubectl shows each API's host" prints '^orders +True +https://api.acme.example/v1 ' k get apis
quietly_within 120 "both pods run" k rollout status deployment/edge --timeout=1s
pods=$(pod_histories edge)

# ---- certificates ----

for host in acme.example {www,app,admin,api}.acme.example; do record_add "$host" "$at"; done
block 'kind: Issuer' put-an-application-online | sed '/^---/,$d' | with_pebble | k apply -f - >/dev/null
block 'kind: Certificate' | k apply -f - >/dev/null
for name in app admin api; do block 'kind: Certificate' | sed "s/www/$name/; s/, acme.example//" | k apply -f - >/dev/null; done
issued() { k describe challenges && tail "$TMP/pebble.log" && k wait --for=condition=Ready --timeout=1s certificates --all; }
within 300 "cert-manager proves all five hosts" issued
within 120 "the gateway reports that its pods have the certificates" gateway_is_settled
same "each Secret has its own certificate" 4 "$(for host in acme.example {www,app,admin,api}.acme.example; do serial "$host"; done | sort -u | wc -l)"

# ---- calls ----

for version in --http1.1 --http2; do
	now "the site has its host ($version)" prints '^200 <main>site /pricing<' visit https://www.acme.example/pricing "$version"
	now "the application has the same path ($version)" prints '^200 <main>app /pricing<' visit https://APP.acme.example.:443/pricing "$version"
	now "the bare domain redirects with path and query ($version)" \
		prints '^308 https://www.acme.example/pricing\?utm_source=x' visit 'https://acme.example/pricing?utm_source=x' "$version"
	now "the API needs a key ($version)" prints '^401 ' visit https://api.acme.example/v1/orders "$version"
	now "and accepts the partner's ($version)" prints '^200 <main>orders /orders<' visit https://api.acme.example/v1/orders -H "api_key: $key" "$version"
	now "the site does not answer at the API's host ($version)" prints '^404 .*"status": ?404' visit https://api.acme.example/pricing "$version"
	now "the administration is closed outside the office ($version)" prints '^403 ' visit https://admin.acme.example/ "$version"
	now "even through the site's connection, with the office's address in a header ($version)" \
		prints '^403 ' visit https://www.acme.example/ -H 'Host: admin.acme.example' -H 'X-Forwarded-For: 203.0.113.7' "$version"
done
now "the load balancer's address reaches no API" prints '^404 ' visit "https://$at/" -k
edit admin "{\"sourceRanges\": {\"allow\": [\"$HOST_IP\"]}}"
within 120 "the office moves to this machine" ready admin
now "and reaches the administration" prints '^200 <main>admin /<' visit https://admin.acme.example/

spki=$(curl -fsS --cacert "$TMP/pebble.crt" "https://$roots/intermediates/0" | openssl x509 -noout -pubkey |
	openssl pkey -pubin -outform der | openssl dgst -sha256 -binary | base64)
now "Chromium visits three hosts" timeout 600 python3 "$E2E/shared/company/visit.py" "$at" "$spki" \
	'http://acme.example/pricing?utm_source=x' https://app.acme.example/inbox https://admin.acme.example/users
same "and each page and WebSocket has its own backend" "https://www.acme.example/pricing?utm_source=x | site /pricing?utm_source=x | site heard hello
https://app.acme.example/inbox | app /inbox | app heard hello
https://admin.acme.example/users | admin /users | admin heard hello" "$(<"$TMP/seen")"

edit orders "{\"publishedVersion\": \"$NS\"}"
quietly_within 120 "the API has a version that no other has" ready orders
portal_login apim:subscribe
listed() { store 'apis?query=name:orders' | jq -er --arg version "$NS" '.list[] | select(.version == $version).id'; }
quietly_within 60 "the portal lists the API" listed
entry=$(listed)
within 60 "the portal shows the API's host" prints 'https://api.acme.example(:443)?/v1' store "apis/$entry"
within 60 "Try it reaches the API" prints 'orders /orders' \
	rest "/api/portal/v1/apis/$entry/call" -d "{\"method\": \"GET\", \"path\": \"/orders\", \"headers\": {\"api_key\": \"$key\"}}"

# ---- changes under steady calls to the site ----

"$B/tests/e2e/load" --rate=8 --seconds=1500 --connections=2 --header='Host: www.acme.example' "https://$at:443/" >"$TMP/load" 2>&1 &
LOAD=$!
afterwards "kill $LOAD"

before=$(serial app.acme.example)
certificate_renew app
within 240 "a renewed certificate reaches the callers" lacks "$before" serial app.acme.example
quietly_within 120 "all pods have it" gateway_is_settled
now "and is valid" prints '^200 <main>app ' visit https://app.acme.example/

resource API reports "{sharedGateway: edge, hosts: [api.acme.example], basePath: /v1/reports, routes: [{path: /*, open: true, respond: {status: 204}}]}"
within 240 "an API below another is refused" is reports Programmed 'False BasePathTaken: *hidden*'
edit orders "$(block 'hidden: true' | python3 -c 'import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)))')"
within 120 "until the outer API hides its path" ready reports
now "the inner API then gets its calls" prints '^204 ' visit https://api.acme.example/v1/reports/2027
now "certificates and members have changed without a new pod" pods_are_undisturbed edge "$pods"

edit app '{"hosts": ["*.apps.acme.example", "app.acme.example"]}'
within 60 "an API cannot name a host that the gateway lacks" is app ResolvedRefs 'False HostNotFound: *'
now "and keeps its previous version" prints '^200 <main>app ' visit https://app.acme.example/
k patch sharedgateway edge --type=json -p '[{op: add, path: /spec/hosts/-, value: {name: "*.apps.acme.example", tlsSecretName: apps-tls}}]' >/dev/null
within 300 "the API is ready once the gateway lists the wildcard" ready app
for i in 1 2 3 4 5 6; do
	visit "https://customer-$i.apps.acme.example/" -k
done >"$TMP/customers"
same "and by then, every connection reaches it" 6 "$(grep -c '^200 <main>app ' "$TMP/customers")"
k create secret generic apps-tls --from-literal=tls.crt=broken --from-literal=tls.key=broken >/dev/null
within 120 "a broken Secret is reported" gateway_is edge CertificatesValid 'False InvalidSecret: Secret "apps-tls"'
now "and the other hosts keep their certificates" prints '^200 <main>app ' visit https://app.acme.example/

k patch sharedgateway edge --type=json -p '[{op: test, path: /spec/hosts/2/name, value: app.acme.example}, {op: remove, path: /spec/hosts/2}]' >/dev/null
within 120 "an API reports a host that the gateway has dropped" is app HostsServed 'False HostNotFound: *app.acme.example*'
quietly_within 300 "the pods are replaced" k rollout status deployment/edge --timeout=1s
within 120 "that host gets 404" prints '^404 ' visit https://app.acme.example/ -k
now "and the API keeps its other host" prints '^200 <main>app ' visit https://customer-1.apps.acme.example/ -k
no_request_failed "no call to the site has failed"
within 60 "apictl top shows the site's calls" prints '^site +[0-9]' apictl top sharedgateway/edge --since 5m
