#!/usr/bin/env bash
# Runs the examples of the README, and the guide that serves a partner.
# full (manual): it builds and rolls out many gateways, one after the other
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/portal/rest.sh
. tests/e2e/portal/rest.sh
only_locally "it signs in at the portal"
story "the examples of the README work as printed"

PATH=$(readlink -f "$B/bin"):$PATH
kubectl config view --flatten --minify >"$TMP/kubeconfig"
export KUBECONFIG=$TMP/kubeconfig
kubectl config set-context --current --namespace="$NS" >/dev/null
apictl key new >"$TMP/key" 2>/dev/null
KEY=$(sed -n 's/^key: //p' "$TMP/key")
export KEY

# block TEXT: the block of code in $page that has the text.
block() {
	awk -v RS='```' -v text="$1" 'NR % 2 == 0 && index($0, text)' "$TREE/$page" |
		sed "1d; s/HASH/$(grep -oE '[0-9a-f]{64}' "$TMP/key")/" | grep .
}
type_in() { env -C "$TMP" bash -eo pipefail -c "$(cat)"; }
runs() { block "$1" | type_in; }
backend
for name in web products-v2; do k expose deployment products --name=$name --port=80 --target-port=8080 >/dev/null; done

page=README.md
block 'name: catalog' >"$TMP/catalog.yaml"
now "the partner's fourth call gets 429" prints "$(block '200 200')" runs 'apply -f catalog.yaml'
within 180 "the README's second version is ready" ready catalog-v2

openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=shop.example -addext 'subjectAltName=DNS:*.shop.example' \
	-keyout "$TMP/tls.key" -out "$TMP/tls.crt" 2>/dev/null
k create secret tls shop-tls --cert="$TMP/tls.crt" --key="$TMP/tls.key" >/dev/null
# The README's issuer does not exist, and a running gateway refuses a member whose keys it cannot fetch.
k create secret generic login-key --from-file="$TMP/tls.crt" >/dev/null
block 'name: shop' | sed 's/orders-app:8000/products/; s/web:3000/web/; s/type: JWT/&, certificate: login-key/' | k apply -f - >/dev/null
# status_at HOST PATH: prints the status of a call to a host of the README's gateway.
status_at() {
	curl -s -o /dev/null -w '%{http_code}' --max-time 5 --cacert "$TMP/tls.crt" \
		--resolve "$1:443:$(k get sharedgateway edge -o jsonpath='{.status.endpoint}')" "https://$1$2"
}
within 180 "the list of products is public" prints 200 status_at api.shop.example /products
now "and the rest of the API is not" prints 401 status_at api.shop.example /orders
within 60 "the site has the other host" prints 200 status_at www.shop.example /products

page=docs/how-to/serve-a-partner.md
month_await
for text in '{name: free}' '{name: partners}' '{name: catalog-v2}'; do block "$text" | k apply -f - >/dev/null; done
within 60 "a partner on the plan Free is admitted again" prints 'ratelimit-limit: 1000\s' runs 'apictl wait'
quietly_within 180 "the second version is ready" ready catalog-v2
remaining_at() {
	block 'apictl wait' | sed "s/catalog/$1/" | type_in | grep -oP 'ratelimit-remaining: \K[0-9]+'
}
# Twenty calls to the first version must show at the second, beyond those of the attempts.
counts_together() {
	sleep 3
	attempts=$((${attempts:-0} + 1))
	(($(remaining_at catalog-v2) <= 980 - attempts))
}
curl -sk --rate 2/s -o /dev/null -H "api_key: $KEY" "$(k get api catalog -o jsonpath='{.status.url}')/products?n=[1-20]"
within 60 "both versions count against one quota" counts_together
block '{name: partners}' | sed 's/plan: free/plan: pro/' | k apply -f - >/dev/null
within 30 "the larger plan applies" prints 'ratelimit-limit: 100000' runs 'apictl wait'
now "the log names the key" prints " $(grep -oE '[0-9a-f]{64}' "$TMP/key" | cut -c1-8)\$" runs 'apictl logs'
now "a publisher signs in" portal_apictl_login
usage() { block 'apictl usage' | sed 's/$/ -k/' | type_in; }
within 60 "the bill has the partner's calls" prints "^acme +consumer +$NS/catalog .* pro " usage
now "and the partner still calls the first version" prints "^acme +consumer .* partners +$NS/catalog " usage
block '{name: partners}' | sed 's/plan: free/&, expires: "2020-12-31"/' | k apply -f - >/dev/null
within 30 "the key ends with the contract" prints '^HTTP/2 401' runs 'apictl wait'
k delete api/{catalog,catalog-v2,site,shop} sharedgateway/edge >/dev/null

page=README.md
production=$NS-production
kubectl create namespace "$production" >/dev/null
afterwards "kubectl delete namespace $production --wait=false"
document orders '!/products' '!/products/{id}' | give orders-swagger
api orders
document orders '!/products' | NS=$production give orders-swagger
NS=$production api orders
quietly_within 180 "staging is ready" ready orders
NS=$production quietly_within 180 "production is ready" ready orders
release() { block 'apictl promote' | sed "s/ staging/ $NS/; s/ production/ $production/" | type_in; }
now "a release is promoted, watched and rolled back" prints '^orders  *[0-9]' release
NS=$production now "and production says so" is orders RolledBack 'True *'
