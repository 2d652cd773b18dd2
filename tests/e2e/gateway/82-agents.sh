#!/usr/bin/env bash
# The official MCP SDKs for Python and TypeScript against two replicas, with a token of the real Keycloak and with a key of the portal.
# alone: there is one Keycloak
# full (keycloak): it needs Keycloak
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "Keycloak runs on the cluster's machine"
story "agents call an API's tools"
jq '.clients += [{clientId: "agent", secret: "test", serviceAccountsEnabled: true, defaultClientScopes: ["orders"], optionalClientScopes: ["orders.write"]}]' \
	"$E2E/stack/realm.json" >"$TMP/realm.json"
afterwards "deploy/local/keycloak.sh stop"
deploy/local/keycloak.sh start "$TMP/realm.json" | sed 's/^/# /'
issuer=https://$KEYCLOAK/realms/shop
title=Tools-${NS##*-} # no other API of the cluster has it

document_give() { # SUMMARY
	give tools-swagger <<-END
		openapi: 3.0.0
		info: {title: $title, version: v1}
		paths:
		  /products:
		    get: {operationId: list_products, summary: $1}
		    post: {operationId: add_product, summary: Adds a product}
		  /products/{id}:
		    get:
		      operationId: show_product
		      summary: Shows a product
		      parameters: [{name: id, in: path, required: true, schema: {type: integer, minimum: 100}}]
		    delete: {operationId: remove_product}
	END
}
backend
document_give "Lists products"
k create secret generic keycloak-ca --from-literal=alias=keycloak --from-file=certificate.crt="$STATE/keycloak.crt" >/dev/null
k create secret generic key-admin --from-literal=username=admin --from-literal=password=test >/dev/null
k apply -f - >/dev/null <<END
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: keycloak}
spec: {type: JWT, securityConfig: [{issuer: "$issuer", audience: orders}]}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: keys}
spec: {type: apiKey, securityConfig: [{credentials: key-admin}]}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: tools}
spec:
  definition: {configmapName: tools-swagger, endpointCertificates: [keycloak-ca]}
  replicas: 2
  basePath: /tools/v1
  backends: [{url: "http://products"}]
  security: [keycloak, keys]
  validation: {requests: enforce}
  mcp: {enabled: true}
  operations:
    - {match: add_product, scopes: [orders.write], tool: {enabled: true}}
END
within 180 "the API is ready" ready tools
has_two_replicas() { [[ $(k get deployment tools -o jsonpath='{.status.readyReplicas}') -ge 2 ]]; }
within 90 "with two replicas" has_two_replicas

# A proxy as an Ingress would be: the gateways' certificates are self-signed. Requests alternate between the replicas.
url=http://127.0.0.1:18082/tools/v1/mcp
mkdir "$TMP/proxy"
cat >"$TMP/proxy/nginx.conf" <<END
daemon off; master_process off; pid $TMP/proxy/pid; error_log stderr;
events {}
http {
	access_log off;
	underscores_in_headers on; # api_key
	$(for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $TMP/proxy/$kind;"; done)
	upstream replicas { $(k get pods -l app=tools -o json | jq -r '.items[] | select(.metadata.deletionTimestamp == null) | "server \(.status.podIP):9095;"') }
	server {
		listen 127.0.0.1:18082;
		location / { proxy_pass https://replicas; proxy_http_version 1.1; proxy_set_header Host \$http_host; proxy_set_header X-Forwarded-Proto http; }
	}
}
END
/usr/sbin/nginx -e stderr -c "$TMP/proxy/nginx.conf" 2>"$TMP/proxy/log" &
afterwards "kill $!"
metadata() { curl -sSf --noproxy '*' --max-time 5 "${url%/tools/*}/.well-known/oauth-protected-resource/tools/v1/mcp" -o "$TMP/body"; }
within 30 "the endpoint has metadata" metadata
same "which names it and Keycloak" "$url $issuer" "$(jq -r '"\(.resource) \(.authorization_servers[0])"' "$TMP/body")"

# sdk LANGUAGE MODE CREDENTIALS TOOL ARGUMENTS FILTER: jq's FILTER holds for what the client saw.
sdk() {
	SSL_CERT_FILE=$STATE/keycloak.crt NODE_EXTRA_CA_CERTS=$STATE/keycloak.crt no_proxy='*' NO_PROXY='*' \
		timeout 90 tests/conformance/sdk/client.sh "$1" "$url" "${@:2:4}" >"$TMP/sdk" || return 1
	cat "$TMP/sdk"
	jq -e "$6" "$TMP/sdk"
}
apples='(.isError | not) and (.text | contains("Apples"))'
client=$(jq -nc --arg issuer "$issuer" '{id: "agent", secret: "test", $issuer}')
reader=$(curl -sSf --cacert "$STATE/keycloak.crt" "$issuer/protocol/openid-connect/token" -u agent:test -d grant_type=client_credentials |
	jq -c '{headers: {Authorization: ("Bearer " + .access_token)}}')
for language in python typescript; do
	within 120 "$language: the SDK finds Keycloak, signs in, and calls a tool" \
		sdk $language auto "$client" list_products '{}' "$apples and .version == \"2026-07-28\""
	now "$language: so it does with initialize" sdk $language legacy "$client" list_products '{}' "$apples and .version == \"2025-11-25\""
	now "$language: a token without the scope lists fewer tools, and a violation names the argument" sdk $language auto "$reader" show_product '{"id": 5}' \
		'.tools == ["list_products", "show_product"] and .isError and (.text | contains("id: must be at least 100"))'
done

node=$(kubectl get nodes -o jsonpath='{.items[0].status.addresses[?(@.type=="InternalIP")].address}')
portal() { curl -skf --max-time 10 --noproxy '*' --resolve "wso2apim:32001:$node" "${@:2}" "https://wso2apim:32001$1"; }
rest() { portal "$1" -H "Authorization: Bearer $rest_token" -H 'Content-Type: application/json' "${@:2}"; }
store() { rest "/api/am/store/v1/$1" "${@:2}"; }
password=$(kubectl get secret wso2apim-admin -n wso2 -o 'jsonpath={.data.password}' | base64 -d)
program=$(portal /client-registration/v0.17/register -u "admin:$password" -H 'Content-Type: application/json' -d '{"clientName": "script"}' |
	jq -er '.clientId + ":" + .clientSecret')
rest_token=$(portal /oauth2/token -u "$program" -d grant_type=password -d username=admin --data-urlencode "password=$password" -d scope=apim:subscribe |
	jq -er .access_token)
api_id() { store 'apis?limit=100' | jq -er --arg title "$title" '.list[] | select(.name == $title) | .id'; }
quietly_within 60 "the portal lists the API" api_id
id=$(api_id)
lists_tools() { rest "/api/portal/v1/apis/$id" | jq -e '[.operations[].tool // empty] | sort == ["add_product", "list_products", "show_product"]'; }
within 30 "the portal has its tools" lists_tools
application=$(store applications -d '{"name": "'"$title"'", "throttlingPolicy": "Unlimited"}' | jq -er .applicationId)
afterwards "store applications/$application -X DELETE"
store subscriptions -d '{"applicationId": "'"$application"'", "apiId": "'"$id"'", "throttlingPolicy": "Unlimited"}' >/dev/null
key=$(store "applications/$application/api-keys/PRODUCTION/generate" -d '{"validityPeriod": 3600}' | jq -ec '{headers: {api_key: .apikey}}')
for language in python typescript; do
	within 120 "$language: a key of the portal works, too" sdk $language auto "$key" list_products '{}' "$apples"
done

for _ in 1 2; do # one for each replica
	curl -sSf --noproxy '*' -o /dev/null "$url" -H "api_key: $(jq -r .headers.api_key <<<"$key")" -H 'Content-Type: application/json' \
		-d '{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "list_products"}}'
done
both_served() { [[ $(k logs -l app=tools -c mgwtools --tail=-1 --prefix | grep '"tool":"list_products"' | cut -d' ' -f1 | sort -u | wc -l) -ge 2 ]]; }
within 20 "both replicas have served tool calls" both_served
counts_tool() { rest "/api/portal/v1/applications/$application/usage" | jq -e '[.rows[].tools.list_products] | add >= 4'; }
within 120 "the portal counts them by tool" counts_tool

image=$(digest tools) before=$(revision tools) jobs=$(jobs_of tools)
document_give "Lists all fruit"
within 120 "an edit of a description is served" revised tools "$before"
describes() {
	request 200 tools /tools/v1/mcp -H "api_key: $(jq -r .headers.api_key <<<"$key")" -H 'Content-Type: application/json' \
		-d '{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}' && grep -q 'Lists all fruit' "$TMP/body"
}
within 60 "agents get the new text" describes
same "the image stays" "$image" "$(digest tools)"
same "and no build has started" "" "$(comm -13 <(echo "$jobs") <(jobs_of tools))"
