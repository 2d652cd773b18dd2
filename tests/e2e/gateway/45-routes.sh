#!/usr/bin/env bash
# An API without a document serves a Vue application, its API and two WebSockets to Chromium.
# full (routes): it needs a browser and Vite
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "its backends run on the cluster's machine"
# shellcheck source=tests/e2e/portal/rest.sh
. "$E2E/portal/rest.sh"
visit() { timeout 600 python3 "$TMP/shop/visit.py" "$@"; }
story "routes serve a single-page application, and change without a new pod"
key="key-of-the-shop-0123456789abcdef"
cp -r "$E2E/gateway/shop" "$TMP/shop"
ln -s "$TREE/build/tools/web-app/node_modules" "$TMP/shop"
serve_on_host web 18021 node "$TMP/shop/front-end.mjs" "$HOST_IP" 18021
serve_on_host orders 18022 node "$TMP/shop/back-end.mjs" "$HOST_IP" 18022
k apply -f - >/dev/null <<END
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: login}
spec: {type: apiKey, consumers: [{name: customer, keySha256: ["$(printf %s "$key" | sha256sum | cut -d ' ' -f 1)"]}]}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: shop}
spec:
  security: [login]
  backends: [{url: "http://orders:8000"}]
  routes:
    - {path: /*, open: true, backends: [{url: "http://web:8000"}]}
    - {path: /api/*, backendPath: /v1/*}
    - {path: /api/products/*, methods: [GET], open: true, backendPath: /v1/products/*}
    - {path: /api/chat, methods: [GET], open: true, backendPath: /v1/chat}
    - {path: /health/db, methods: [GET], open: true}
END
within 180 "the API is ready without a document" ready shop
now "a Job has built its image" is shop Built 'True BuildSucceeded*'
within 30 "the front end answers" request 200 shop /
now "Chromium loads the application ten times, and uses its API and its WebSockets" \
	visit shop "$(address shop)" https://shop.localhost:9095 "$key" "$TMP/shop"
grep '^#' "$TMP/seen"
now "a path below /health reaches the backend" prints "the database is up" request 200 shop /health/db
now "the gateway answers /health/ itself" prints healthy request 200 shop /health/

before="$(pods_of shop) $(digest shop) $(jobs_of shop)"
now "a page below /admin is open" request 200 shop /admin/users
k patch api shop --type=json -p '[{op: add, path: /spec/routes/-, value: {path: /admin/*, security: [default-security-jwt],
	backends: [{url: "http://web:8000"}]}}]' >/dev/null
within 120 "a guarded route is added" ready shop
now "that page needs credentials as soon as the API is ready" request 401 shop /admin/users
now "other pages are still open" request 200 shop /shop/products
same "the edit needed no new pod, image or build" "$before" "$(pods_of shop) $(digest shop) $(jobs_of shop)"
now "apictl status names the routes" prints '^routes .*/admin/\*' "$B/bin/apictl" status shop -n "$NS"
within 30 "the log names the route" prints '"operation":"GET /admin/\*"' k logs deployment/shop

edit shop '{"publishedVersion": "'"$NS"'", "portal": {"visibility": "public"}}'
within 120 "the API is public in the portal" ready shop
portal_login apim:subscribe
listed() { store 'apis?query=name:shop' | jq -er --arg version "$NS" '.list[] | select(.version == $version).id'; }
quietly_within 60 "the portal lists the API" listed
entry=$(listed)
now "its page has a table of routes" visit routes "$(node_ip 1)" "https://wso2apim:32001/devportal/apis/$entry"
same "with one row for each route" "/* | all,/admin/* | all,/api/* | all,/api/chat | GET,/api/products/* | GET,/health/db | GET" \
	"$(cut -d ' ' -f 1-3 "$TMP/seen" | paste -sd,)"
application=$(store applications --json "{\"name\": \"$NS\", \"throttlingPolicy\": \"Unlimited\"}" | jq -r .applicationId)
afterwards "store applications/$application -X DELETE"
now "an application subscribes" store subscriptions --json "{\"applicationId\": \"$application\", \"apiId\": \"$entry\", \"throttlingPolicy\": \"Unlimited\"}"
client=$(store "applications/$application/generate-keys" --json '{"keyType": "PRODUCTION"}' | jq -r '.consumerKey + ":" + .consumerSecret')
TOKEN=$(portal /oauth2/token -u "$client" -d grant_type=client_credentials | jq -r .access_token)
within 60 "and its token opens the guarded route" secured 200 shop /admin/users
