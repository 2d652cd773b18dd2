#!/usr/bin/env bash
# A strict APIPolicy, an API that follows its service, and a subscriber with a key of the portal. The manifests are those of
# the manual. An author with the shipped role then tries each known way around the policy.
# alone: each edit of a policy reconciles all APIs
# full (follow): it builds three images
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "a company's policy holds for a followed service with subscribers"

# example N: prints the Nth YAML block of the manual's page, for this namespace. A certificate replaces the issuer's discovery.
example() {
	awk -v n="$1" '/^```/ { is_inside = /yaml/ && ++seen == n; next } is_inside' docs/how-to/set-rules-for-all-teams.md |
		sed -E "s/team-(\*|shop)/$NS/; s/audience:/certificate: company-login, &/"
}
policy() { kubectl patch apipolicy company --type=merge -p "spec: $1" >/dev/null; }
limit() { ks patch ratelimiting per-user --type=merge -p "spec: {requestCount: {limit: $1}}" >/dev/null; }
author() { KUBECONFIG=$TMP/author "$@"; }
apictl() { author "$B/bin/apictl" "$@"; }
settled() { apictl wait "api/$1" -n "$NS" --timeout="$((2 * PATIENCE))" "${@:2}"; }

base64url() { basenc --base64url -w0 | tr -d =; }
token() { # API USER [ROLE]
	local text
	text=$(printf '{"alg":"RS256"}' | base64url).$(jq -njc --arg aud "$NS/$1" --arg sub "$2" --arg role "${3:-staff}" \
		'{iss: "https://login.example/realms/company", $aud, $sub, roles: [$role], exp: (now + 3600 | floor)}' | base64url)
	echo "$text.$(printf %s "$text" | openssl dgst -sha256 -sign "$TMP/issuer.key" | base64url)"
}
bearer() { echo "Authorization: Bearer $(token orders "$@")"; }
call() { request "$1" orders "/orders/v1$2" "${@:3}"; } # STATUS PATH [CURL…]

# each_user_gets N: 20 new users take turns for 6 calls each, and N calls of each pass.
each_user_gets() {
	local round=() calls=() user passed at batch=$RANDOM
	at=$(address orders)
	for user in {1..20}; do
		round+=(--next -sk --max-time 20 -o /dev/null -w '%{http_code}\n' -H "$(bearer "$batch-$user")" "https://$at:9095/orders/v1/items")
	done
	for _ in {1..6}; do calls+=("${round[@]}"); done
	passed=$(curl "${calls[@]:1}" | grep -c 200)
	echo "$passed calls passed"
	((passed == 20 * $1))
}

# ---- the administrator's part ----

openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=login.example -keyout "$TMP/issuer.key" -out "$TMP/issuer.crt" 2>/dev/null
afterwards "example 1 | kubectl delete -f -; example 3 | kubectl delete -f -; ks delete secret company-login"
ks create secret generic company-login --from-file=server.pem="$TMP/issuer.crt" >/dev/null
example 1 | kubectl apply -f - >/dev/null
policy '{mode: enforce}'

k apply -f deploy/team/roles.yaml >/dev/null
k create serviceaccount author >/dev/null
k create rolebinding author --role=apim-author --serviceaccount="$NS:author" >/dev/null
afterwards "kubectl delete clusterrole,clusterrolebinding $NS"
kubectl create clusterrole "$NS" --verb=get,list --resource=apipolicies.wso2.com >/dev/null
kubectl create clusterrolebinding "$NS" --clusterrole="$NS" --serviceaccount="$NS:author" >/dev/null
kubectl config view --flatten --minify -o json | jq --arg token "$(k create token author)" '.users[0].user = {$token}' >"$TMP/author"

# ---- the team's service and API ----

mkdir "$TMP/apis"
jq -n --arg title "$NS" '{openapi: "3.0.0", info: {$title, version: "1"},
	paths: {"/status": {get: {}}, "/items": {get: {}, delete: {tags: ["admin"]}}}}' >"$TMP/apis/openapi.json"
# The service is also an authorization service, which allows every call and logs what it was asked.
cat >"$TMP/nginx.conf" <<'END'
daemon off;
pid /tmp/nginx.pid;
events {}
http {
	access_log off;
	default_type application/json;
	client_body_temp_path /tmp/body;
	proxy_temp_path /tmp/proxy;
	fastcgi_temp_path /tmp/fastcgi;
	uwsgi_temp_path /tmp/uwsgi;
	scgi_temp_path /tmp/scgi;
	log_format question escape=none $request_body;
	server {
		listen 8080;
		location = /openapi.json { root /etc/nginx; }
		location = /authorize { access_log /tmp/questions question; proxy_pass http://127.0.0.1:8080/; }
		location = /questions { root /tmp; }
		location / { return 200 '{"result": true}'; }
	}
}
END
# release NAME FILTER: deploys the service. The jq filter edits its document.
release() {
	k create configmap "$1" --from-file="$TMP/nginx.conf" --from-literal=openapi.json="$(jq "$2" "$TMP/apis/openapi.json")" >/dev/null
	k create deployment orders-app --image="$(image samples)" --dry-run=client -o json |
		jq --arg name "$1" '.spec.template.spec |= (.volumes = [{name: "conf", configMap: {$name}}] |
			.containers[0] += {volumeMounts: [{name: "conf", mountPath: "/etc/nginx"}], readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}})' |
		k apply -f - >/dev/null
	rolled_out
}
rolled_out() { quietly_within 60 "the service is rolled out" k rollout status deployment/orders-app --timeout=5s; }
release first .
k expose deployment orders-app --port=80 --target-port=8080 >/dev/null
k annotate service orders-app apim.wso2.com/openapi=/openapi.json >/dev/null

example 2 >"$TMP/apis/orders.yaml"
author kubectl get apipolicies -o yaml >"$TMP/policies.yaml"
now "apictl check --strict accepts an API without spec.security" apictl check --strict "$TMP/policies.yaml" "$TMP/apis"
sed '1,/^---/d' "$TMP/apis/orders.yaml" | k apply -f - >/dev/null # an author may not write the plan's RateLimiting
author k apply -f "$TMP/apis/orders.yaml" >/dev/null
rules=$(k get api orders -o jsonpath='{.spec.operations}')
now "so does apictl wait --strict" settled orders --strict
within 60 "the company's token passes" call 200 /items -H "$(bearer ann)"
now "the listed operation is open" call 200 /status
now "apictl explain shows the author the audience and the limit" \
	prints "audience $NS/orders or portal-keys.*per-user, 5000 an hour by sub" apictl explain orders -n "$NS"
now "apictl status prints no error of the API server" lacks 'forbidden|403 from' apictl status orders -n "$NS"

# ---- a subscriber ----

portal=https://$(kubectl get nodes -o jsonpath='{.items[0].status.addresses[?(@.type=="InternalIP")].address}'):32001
password=$(kubectl get secret wso2apim-admin -n wso2 -o jsonpath='{.data.password}' | base64 -d)
ask() { curl -sSk --fail-with-body --max-time 30 "${@:2}" "$portal/$1"; }
client=$(ask client-registration/v0.17/register -u "admin:$password" --json "{\"clientName\": \"$NS\"}" | jq -r '.clientId + ":" + .clientSecret')
session=$(ask oauth2/token -u "$client" -d grant_type=password -d username=admin --data-urlencode "password=$password" -d scope=apim:subscribe | jq -r .access_token)
store() { ask "api/am/store/v1/$1" -H "Authorization: Bearer $session" "${@:2}"; }
listed() { store "apis?query=name:$NS" | jq -er '.list[0].id'; }
offers() { store throttling-policies/subscription | jq -e "any(.list[]; .name == \"free\") == $1"; }
quietly_within 30 "the portal lists the API" listed
entry=$(listed)
within 30 "the portal offers the plan" offers true
application=$(store applications --json "{\"name\": \"$NS\", \"throttlingPolicy\": \"Unlimited\"}" | jq -r .applicationId)
afterwards "store applications/$application -X DELETE"
now "an application subscribes" store subscriptions --json "{\"applicationId\": \"$application\", \"apiId\": \"$entry\", \"throttlingPolicy\": \"free\"}"
key=$(store "applications/$application/api-keys/PRODUCTION/generate" --json '{"validityPeriod": 3600}' | jq -r .apikey)
within 30 "its key passes beside the company's issuer" call 200 /items -H "api_key: $key"
now "over HTTP/1.1, too" call 200 /items -H "api_key: $key" --http1.1
now "the key lacks the role for administration" call 403 /items -X DELETE -H "api_key: $key"
policy '{overrides: {security: [company-login]}}'
within 60 "without portal-keys in the policy, the key is refused" call 401 /items -H "api_key: $key"
within 30 "and the portal offers no plan" offers false

# ---- the author tries to evade the policy ----

limit 4
author edit orders '{"security": ["default-security-jwt"], "rateLimits": [], "operations": [{"match": "*", "open": true}],
	"environmentVariables": ["GATEWAY_LIMIT_COUNTERS=1"]}'
now "the author names another issuer, opens everything, and drops the limit and its counters" settled orders
now "the operations stay closed" call 401 /items -X DELETE
now "the other issuer is refused" secured 401 orders /orders/v1/items
within 60 "the limit holds for every user" each_user_gets 4
now "the variable is reported" is orders UnusedFields 'True *GATEWAY_LIMIT_COUNTERS*65536*'

author edit orders '{"operations": [{"match": "typo", "open": true}]}'
within 30 "the author makes the API invalid" is orders Accepted 'False *'
limit 2
policy '{openOperations: [], overrides: {security: [company-login, portal-keys]}}'
within 60 "the administrator still closes an operation" call 401 /status
within 60 "and halves the limit" each_user_gets 2
within 60 "PolicyApplied confirms that" is orders PolicyApplied 'True Applied*'
limit 5000
within 60 "the portal's keys are admitted again" call 200 /items -H "api_key: $key"
policy '{openOperations: [GET /status]}'
author edit orders "{\"security\": null, \"rateLimits\": null, \"environmentVariables\": null, \"operations\": $rules}"
within 60 "the corrected API has no warning" settled orders --strict

# ---- a release and its rollback ----

release second 'del(.paths["/items"].delete)'
within 180 "a release removes the only operation of the optional rule" call 405 /items -X DELETE
k rollout undo deployment/orders-app >/dev/null 2>&1
rolled_out
now "the service is rolled back" settled orders
within 60 "the operation is back" call 200 /items -X DELETE -H "$(bearer root admin)"
now "with its check of the role" call 403 /items -X DELETE -H "$(bearer ann)"

# ---- a second API, with a cookie, long descriptions, an overlay and an open wildcard ----

example 3 | sed 's|POST /webhooks/{source}|GET /*|' | kubectl apply -f - >/dev/null
openssl rand -base64 240000 | tr -d '\n' | fold -w 800 | jq -Rnc '{openapi: "3.0.0", info: {title: "Site", version: "1"}, paths: ({
	"/*": {get: {operationId: "page"}},
	"/backups/{name}": {get: {parameters: [{name: "name", in: "path", required: true, schema: {type: "string"}, "x-apim-multi-segment": true}]}}} +
	([inputs] | with_entries({key: "/reports/\(.key)", value: {get: {description: .value}}})))}' | author give site-swagger
author give site-fixes <<<"{overlay: 1.1.0, actions: [{target: \"\$.paths['/backups/{name}'].get\", remove: true}]}"
author api site '{"definition": {"configmapName": "site-swagger", "overlays": ["site-fixes"]}, "basePath": "/site",
	"backends": [{"url": "http://orders-app"}], "tokenFrom": {"cookie": "session"}, "operations": [{"match": "page", "open": true}],
	"authorization": {"url": "http://orders-app/authorize", "timeoutMs": 5000, "headers": ["api_key", "X-Trace"]}}'
policy '{defaults: {mcp: {enabled: true}, cors: {allowOrigins: ["https://*.company.example"], allowCredentials: true}}}'
now "a default mcp does not make a large API invalid" settled site
now "its status names the default that yields" prints 'mcp: the default does not apply' k get api site -o 'jsonpath={.status.policies}'
with_cookie() { request "$1" site /site/reports/1 -H "Cookie: session=$(token site ann)" "${@:2}"; }
from_blog() { with_cookie "$1" -H 'Sec-Fetch-Site: same-site' -H 'Origin: https://blog.company.example'; }
within 60 "the cookie passes from the API's own origin" with_cookie 200 -H 'Sec-Fetch-Site: same-origin'
now "a default cors does not admit it from another one" from_blog 401
now "an open page is called with a key" request 200 site /site/index.html -H "api_key: $key" -H 'X-Trace: with-a-key'
within 30 "the authorization service is asked about it" prints with-a-key request 200 site /site/questions
now "and does not get the key" lacks "${key##*.}" request 200 site /site/questions
now "a removed operation with slashes does not fall to the open wildcard" request 404 site /site/backups/2026/db.sql

author k delete configmap site-swagger >/dev/null
within 30 "the author deletes the document" is site ResolvedRefs 'False *'
policy '{defaults: {headers: {response: {set: {X-Company: example}}}}}'
within 60 "a new default still arrives" prints '[Xx]-[Cc]ompany: example' request 200 site /site/index.html -i
now "and the default cors still yields" from_blog 401

# ---- an exemption ----

policy "{exceptNamespaces: [$NS]}"
author edit orders '{"security": ["default-security-jwt"]}'
within 60 "an exempt namespace chooses its own issuer" secured 200 orders /orders/v1/items
