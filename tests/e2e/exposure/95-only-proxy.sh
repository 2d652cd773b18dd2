#!/usr/bin/env bash
# The manifests of the manual's page make a gateway an application's only proxy. cert-manager gets its certificate by HTTP-01.
# full (cert-manager): it needs cert-manager and pebble
# alone: it changes the allowed hosts, and runs cert-manager for the whole cluster
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it installs cert-manager"
story "from a Deployment to https://shop.example"
export no_proxy='*' NO_PROXY='*'

# block N: prints the page's YAML block with that number.
block() { awk -v n="$1" '/^```/ { on = /yaml/ && ++i == n; next } on' docs/how-to/put-an-application-online.md; }
# shellcheck source=tests/e2e/exposure/acme.sh
. "$E2E/exposure/acme.sh"

# ---- the page ----

value() { block 1 | python3 -c 'import sys, yaml; print(yaml.safe_load(sys.stdin)["config"][sys.argv[1]].strip())' "$1"; }
set_key allowedHosts "$(value allowedHosts | sed "s/^shop:/$NS:/")"
set_key allowedServiceAnnotations "$(value allowedServiceAnnotations)"
block 2 | sed "s|registry.example/shop:1.0|$(image products)|" | k apply -f - >/dev/null
block 3 | k apply -f - >/dev/null
within 300 "the gateway is rolled out without its Secret" ready shop
now "the status says that it waits for the certificate" is shop CertificatesValid 'False CertificatePending: *shop-tls*'
quietly_within 60 "the API has an address" is shop Exposed 'True *'
at=$(address shop) pods=$(pods_of shop)
same "its URL has the first host" https://shop.example/ "$(k get api shop -o jsonpath='{.status.urls[0]}' | sed 's|/*$|/|')"

# As external-dns would.
for host in $(k get service shop -o jsonpath='{.metadata.annotations.external-dns\.kubernetes\.io/hostname}' | tr , ' '); do
	record_add "$host" "$at"
done

# visit HOST PATH [CURL…]: calls port 80 on a new connection, follows the redirect, and verifies the certificate.
visit() {
	curl -sSL -m $((5 * PATIENCE_SCALE)) --cacert "$TMP/root.crt" --resolve "$1:80:$at" --resolve "$1:443:$at" \
		-o "$TMP/body" -w '%{http_code} %{url_effective}\n%{certs}' "${@:3}" "http://$1$2"
}
within 60 "port 80 redirects to the application" prints '^200 https://shop.example/products' visit shop.example /products -k
is_untrusted() {
	local status=0
	visit shop.example /products || status=$?
	((status == 60))
}
now "no client trusts the gateway's own certificate" is_untrusted

block 4 | with_pebble | k apply -f - >/dev/null
issued() { k describe challenges && tail "$TMP/pebble.log" && k wait --for=condition=Ready --timeout=1s certificate/shop; }
within 240 "cert-manager proves both hosts, and writes the Secret" issued
at_most 30 "a redirected call verifies the certificate" \
	prints '^200 https://shop.example/products\?a=b$' visit shop.example '/products?a=b'
now "so does a call to the second host" prints '^200 https://www.shop.example/products$' visit www.shop.example /products
now "a POST is not redirected" prints '^405 http://' visit shop.example /products -d secret
within 60 "the API no longer waits" lacks . condition shop Reconciling
now "a token without a solver gets 404" prints '^404 http://' visit shop.example /.well-known/acme-challenge/none

# ---- a renewal under steady calls ----

proofs() { grep -c 'set VALID by completed challenge' "$TMP/pebble.log"; }
has_seen() { # CERTIFICATES
	if visit shop.example /products >"$TMP/visit" 2>>"$TMP/failures" && grep -q '^200 ' "$TMP/visit"; then
		grep -m1 '^Serial Number' "$TMP/visit" >>"$TMP/serials"
	else
		echo "a call failed" >>"$TMP/failures"
	fi
	(($(sort -u "$TMP/serials" | wc -l) >= $1))
}
now "callers see one certificate" has_seen 1
"$B/tests/e2e/load" --rate=8 --seconds=600 --connections=2 "https://$at:443/products" >"$TMP/load" 2>&1 &
LOAD=$!
afterwards "kill $LOAD"
certificate_renew shop
within 240 "the renewed certificate reaches the callers" has_seen 2
same "both hosts were proved again" 4 "$(proofs)"
same "no new connection failed" "" "$(<"$TMP/failures")"
no_request_failed "no call on a kept connection failed"

# ---- the application's /health ----

within 60 "/health succeeds while the application runs" prints '^200 https://' visit shop.example /health
k scale deployment web --replicas=0 >/dev/null
within 60 "a monitor sees that the application is down" prints '^502 https://' visit shop.example /health
now "the probes' path still reports a healthy gateway" prints '^200 https://' visit shop.example /health/
same "the probes call that path" "/health/ /health/" "$(k get deployment shop -o json |
	jq -r '[.spec.template.spec.containers[0] | .startupProbe, .livenessProbe | .httpGet.path | rtrimstr("?live")] | join(" ")')"
same "the gateway has had one pod throughout" "$pods" "$(pods_of shop)"

edit shop '{"service": {"redirectHTTP": null, "acmeHosts": null}}'
within 120 "without the fields, the solvers' Services are deleted" lacks acme k get services -o name
same "and port 80 is closed" 443 "$(k get service shop -o jsonpath='{.spec.ports[*].port}')"
