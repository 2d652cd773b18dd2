#!/usr/bin/env bash
# Release 86480c5e has routes, shared keys and the groups of scopes in an API's history. It is upgraded to this tree under load.
# full (upgrade): it builds that release
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=86480c5e
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "release $release is upgraded under load, and its routes, shared keys and histories keep their effect"
apis=(site orders)
shared_key=test-value-that-the-site-signs-with

base64url() { basenc --base64url -w 0 | tr -d =; }
token_sign() { # SCOPE
	local text
	text=$(printf '{"alg": "HS256"}' | base64url).$(printf '{"sub": "ann", "aud": "site", "scope": "%s"}' "$1" | base64url)
	echo "$text.$(printf %s "$text" | openssl dgst -sha256 -hmac "$shared_key" -binary | base64url)"
}
scope_gets() { request "$1" site "$2" -H "Authorization: Bearer $(token_sign "$3")"; } # STATUS PATH SCOPE
groups_of() { k get api orders -o json | jq -c --arg digest "$1" '.status.history[] | select(.digest == $digest).scopeGroups'; }
effects_check() { # WHEN
	within 30 "$1, an open route needs no token" request 200 site /products
	now "a guarded route needs one" request 401 site /admin/products
	now "and its scope" scope_gets 403 /admin/products user
	now "a token with the shared key's signature and that scope passes" scope_gets 200 /admin/products admin
	now "a hidden route is closed" request 404 site /products/internal/x
	same "the history has the groups of the release's image" '{"orders.read":["sales"]}' "$(groups_of "${first_digest[orders]}")"
}

release_prepare operator portal toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
backend
no_limits
k create secret generic site-env --from-literal="JWT_SECRET=$shared_key" >/dev/null
k apply -f - >/dev/null <<'END'
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: login}
spec: {type: JWT, audience: site, sharedKey: {secret: site-env, entry: JWT_SECRET}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: site}
spec:
  security: [login]
  backends: [{url: "http://products"}]
  routes:
    - {path: /products/*, open: true}
    - {path: /products/internal/*, hidden: true}
    - {path: /admin/products/*, scopes: [admin], backendPath: /products/*}
END
document orders /products | give orders-swagger
api orders '{"operations": [{"match": "GET /products", "scopes": ["orders.read"]}], "portal": {"scopeGroups": {"orders.read": ["sales"]}}}'
within 600 "both APIs are ready" all_ready
for name in "${apis[@]}"; do first_digest[$name]=$(digest "$name"); done
effects_check "before the upgrade"
load_start site /admin/products "Authorization: Bearer $(token_sign admin)"

now "this tree is installed over it" operator_install
within 480 "every gateway is built with the new images and rolled out" all_upgraded
effects_check "after the upgrade"
apis=(site)
loads_check
