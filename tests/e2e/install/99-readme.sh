#!/usr/bin/env bash
# Runs the examples of the README, and the guide that serves a partner.
# full (manual): it builds and rolls out many gateways, one after the other
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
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
k expose deployment products --name=web --port=80 --target-port=8080 >/dev/null

page=README.md
block 'name: catalog' >"$TMP/catalog.yaml"
now "the partner's fourth call gets 429" prints "$(block '200 200')" runs 'apply -f catalog.yaml'
block 'name: shop' | sed 's/orders-app:8000/products/; s/web:3000/web/; s|backendPath: /v1|backendPath: |' >"$TMP/shop.yaml"
k apply -f "$TMP/shop.yaml" >/dev/null
within 180 "the list of products is public" request 200 shop /api/products
now "and the rest of the API is not" request 401 shop /api/orders

page=docs/how-to/serve-a-partner.md
for text in '{name: starter}' '{name: partners}'; do block "$text" | k apply -f - >/dev/null; done
within 60 "a partner on the plan starter is admitted again" prints 'ratelimit-limit: 1000' runs 'apictl wait'
now "and is listed as a caller" prints '^acme ' runs 'apictl top'
block '{name: partners}' | sed 's/plan: starter/plan: business/' | k apply -f - >/dev/null
within 30 "the larger plan applies" prints 'ratelimit-limit: 100000' runs 'apictl wait'
k patch security partners --type=merge -p '{"spec": {"consumers": []}}' >/dev/null
within 30 "the key ends with the contract" prints '^HTTP/2 401' runs 'apictl wait'
k delete api catalog shop >/dev/null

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
