#!/usr/bin/env bash
# record_servers.sh FOLDER: uses the portal and bus-access of this tree against real servers, and writes what they stored to
# FOLDER/portal.json, subscriber.json, quotas.json and backup.json. record.sh calls it.
# shellcheck disable=SC2016,SC2154 # programs of jq; variables of portal.sh
set -euo pipefail
out=${1:?which folder}
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../integration/support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
# shellcheck source=tests/integration/support/browser.sh
. tests/integration/support/browser.sh

# ---- the servers ----

install_operator
export_bus_passwords
export BUS_ACCESS_PASSWORD=test-value-of-no-bus ACCESS_DIR=$TMP/nats-access STORE_DIR=$TMP/bus
bus=localhost:$(free_port)
mkdir "$TMP/nats" "$ACCESS_DIR"
sed "s|^listen:.*|listen: 127.0.0.1:${bus#*:}|; /^http:/d; /^include.*monitoring/d; /^include.*tls/d; s|store_dir: /data|store_dir: $STORE_DIR|" \
	deploy/bus/nats.conf >"$TMP/nats/nats.conf"
k create configmap bus-config -n wso2-system --from-literal=tls=optional
NATS_PASSWORD=$BUS_ACCESS_PASSWORD "$bin/bus-access" prepare --kubeconfig "$KUBECONFIG"
start nats nats-server -c "$TMP/nats/nats.conf"
start bus-access env LISTEN_PORT=-1 NATS_URL="nats://$bus" NATS_PASSWORD="$BUS_ACCESS_PASSWORD" "$bin/bus-access" --kubeconfig "$KUBECONFIG"
start_service watcher

provider_port=$(free_port)
PROVIDER_CA=$TMP/provider.crt
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=provider -addext 'subjectAltName=IP:127.0.0.1' \
	-keyout "$TMP/provider.key" -out "$PROVIDER_CA" 2>/dev/null
start provider python3 tests/integration/support/openid_double.py "$provider_port" "$PROVIDER_CA" "$TMP/provider.key"
start_portal portal
k patch secret wso2apim-keys -n wso2 -p '{"stringData": {"master": "test-value-of-no-portal-32-bytes"}}'
k patch secret wso2apim-admin -n wso2 -p '{"stringData": {"password": "test-value-of-no-admin"}}'
k create secret generic portal-people -n wso2 --from-literal='clientSecret=s&cret'
connect "issuer=https://127.0.0.1:$provider_port" clientId=portal "ca.crt=$(cat "$PROVIDER_CA")" publishers=api-makers \
	subscribers=sales namespacePublishers=team-shop=default defaultRole=customer
k apply -f - <<END
apiVersion: wso2.com/v1alpha1
kind: PortalAPI
metadata: {name: store, namespace: default}
spec: {title: Store, version: v1, context: /store, state: PUBLISHED, api: store, operations: [{method: GET, path: /products}]}
---
apiVersion: wso2.com/v1alpha1
kind: PortalAPI
metadata: {name: orders, namespace: default}
spec: {title: Orders, version: v1, context: /orders, state: PUBLISHED, api: orders, operations: [{method: GET, path: /orders}],
  plans: [{name: starter, limit: {count: 1000, seconds: 86400}}, {name: Gold, approval: true, limit: {count: 5000, seconds: 60}},
    {name: trial, customers: true, onePerOwner: true, limit: {count: 10, seconds: 2592000}}]}
END

# ---- a subscriber of events ----

eventually "$bin/apictl" events grant team --namespaces default,shop -n default
jq -n --arg password "$BUS_ACCESS_PASSWORD" --argjson subscriber "$(k get eventsubscriber team -o json)" \
	--argjson secret "$(k get secret team-events -o json)" --arg stream "$(cd "$STORE_DIR" && find . -path '*/subscriber-*' -name EVT)" \
	'{busAccessPassword: $password, $subscriber, secret: $secret.data | map_values(@base64d) | del(.NATS_CA_PEM), $stream}' >"$out/subscriber.json"

# ---- a person of the provider, with an application ----

signed_in() { sign_in bob bob | grep subscriber; }
eventually signed_in
json=(-H 'Content-Type: application/json')
program_register() { # USER PERSONAL_TOKEN
	ask POST /client-registration/v0.17/register -u "$1:$2" "${json[@]}" -d '{"clientName": "script"}' | jq -er '.clientId + ":" + .clientSecret'
}
# rest_token USER SCOPES [PERSONAL_TOKEN PROGRAM]
rest_token() {
	local password=${3:-$(personal_token "$1")}
	ask POST /oauth2/token -u "${4:-$(program_register "$1" "$password")}" -d grant_type=password -d "username=$1" -d "password=$password" -d "scope=$2" |
		jq -er .access_token
}
personal=$(personal_token bob)
program=$(program_register bob "$personal")
rest=$(rest_token bob apim:subscribe "$personal" "$program")
store() { ask POST "/api/am/store/v1/$1" -H "Authorization: Bearer $rest" "${json[@]}" -d "$2"; }
api_id() { ask GET /api/am/store/v1/apis -H "Authorization: Bearer $rest" | jq -er --arg name "$1" '.list[] | select(.name == $name).id'; }
api=$(api_id Store)

# application NAME TOKEN_TYPE: sets $application and $client.
application() {
	application=$(store applications '{"name": "'"$1"'", "throttlingPolicy": "Unlimited", "tokenType": "'"$2"'"}' | jq -er .applicationId)
	store subscriptions '{"applicationId": "'"$application"'", "apiId": "'"$api"'", "throttlingPolicy": "Unlimited"}' | jq -e .subscriptionId
	client=$(store "applications/$application/generate-keys" '{"keyType": "PRODUCTION"}' | jq -er '.consumerKey + ":" + .consumerSecret')
}
token() { ask POST /oauth2/token -u "$client" -d grant_type=client_credentials | jq -er .access_token; }
api_key() { store "applications/$application/api-keys/PRODUCTION/generate" '{}' | jq -er .apikey; }

application deleted JWT
api_key >/dev/null
ask DELETE "/api/am/store/v1/applications/$application" -H "Authorization: Bearer $rest"
application opaque OAUTH
opaque=$(token) opaque_client=$client
application till JWT
valid=$(token) revoked=$(token)
ask POST /oauth2/revoke -u "$client" -d "token=$revoked"
api_key >/dev/null
store "applications/$application/api-keys/PRODUCTION/revoke" '{"apikey": "'"$(api_key)"'"}'

# ---- a team's application, which has a plan and has asked for another ----

orders=$(api_id Orders)
shared=$(store applications '{"name": "shared", "owner": "group:sales", "contact": "sales@example.com"}' | jq -er .applicationId)
subscription=$(store subscriptions '{"applicationId": "'"$shared"'", "apiId": "'"$orders"'", "throttlingPolicy": "starter"}' | jq -er .subscriptionId)
ask PUT "/api/am/store/v1/subscriptions/$subscription" -H "Authorization: Bearer $rest" "${json[@]}" -d '{"throttlingPolicy": "Gold"}' | jq -e .subscriptionId

# ---- a customer, whose plan allows one subscription ----

sign_in dan dan | grep customer
customer=$(rest_token dan apim:subscribe)
trial=$(rest=$customer store applications '{"name": "trial"}' | jq -er .applicationId)
rest=$customer store subscriptions '{"applicationId": "'"$trial"'", "apiId": "'"$orders"'", "throttlingPolicy": "trial"}' | jq -e .subscriptionId

# ---- a publisher, who suspends the customer ----

sign_in ann ann | grep publisher
publisher=$(rest_token ann 'apim:api_view apim:api_publish apim:api_create')
publisher_get() { ask GET "/api/portal/v1/$1" -H "Authorization: Bearer $publisher"; }
rest=$customer store "applications/$trial/api-keys/PRODUCTION/generate" '{}' | jq -e .apikey
owner=$(k get portalapplications --all-namespaces -o json | jq -e '.items[].spec | select(.name == "trial").owner')
ask POST /api/portal/v1/customers/suspend -H "Authorization: Bearer $publisher" "${json[@]}" -d '{"owner": '"$owner"', "reason": "overdue"}'
publisher_get customers | grep overdue

# ---- imports that have joined running APIs, and an API with two documents ----

publish() { ask "$1" "$2" -H "Authorization: Bearer $publisher" "${json[@]}" -d "$3"; }
subscribe() { store subscriptions '{"applicationId": "'"$office"'", "apiId": "'"$1"'"}' | jq -er .subscriptionId; }
# import_api TITLE: prints the id.
import_api() {
	local id
	id=$(publish POST /api/am/publisher/v1/apis '{"name": "'"$1"'", "version": "v1", "context": "/'"${1,,}"'"}' | jq -er .id)
	publish POST "/api/am/publisher/v1/apis/change-lifecycle?apiId=$id&action=Publish" '{}' | jq -e .lifecycleState >&2
	echo "$id"
}
has_gateway() { publisher_get apis | jq -e --arg title "$1" '.apis[] | select(.title == $title).hasGateway'; }
# deploy NAME TITLE
deploy() {
	k apply -f - <<END
apiVersion: wso2.com/v1alpha1
kind: PortalAPI
metadata: {name: $1, namespace: default}
spec: {title: $2, version: v1, context: /${2,,}/v1, state: PUBLISHED, api: ${1%.*}, operations: [{method: GET, path: /items}]}
END
	eventually has_gateway "$2"
}

office=$(store applications '{"name": "office"}' | jq -er .applicationId)
office_client=$(store "applications/$office/generate-keys" '{"keyType": "PRODUCTION"}' | jq -er '.consumerKey + ":" + .consumerSecret')
payroll=$(import_api Payroll)
subscribe "$payroll"
# Credentials from before the deployment have no claim "gateway".
early_token=$(client=$office_client token)
application=$office api_key >/dev/null
deploy payroll Payroll
deploy travel Travel
travel=$(import_api Travel)
subscribe "$travel"
publish PATCH "/api/portal/v1/apis/$travel/settings" '{"audience": {"visibility": "roles", "roles": ["hr"]}, "approval": true}' | jq -e .approval
subscribe "$(import_api Planned)"
deploy canteen Menu
deploy canteen.2 Kitchen
subscribe "$(api_id Kitchen)"
office_token=$(client=$office_client token)
application=$office api_key >/dev/null

# ---- overrides: one that applies, and one whose restriction outlasts an edit of the manifest ----

state_is() { publisher_get apis | jq -e --arg title "$1" --arg state "$2" '.apis[] | select(.title == $title).state == $state'; }
for title in Blocked Reopened; do
	deploy "${title,,}" "$title"
	id=$(api_id "$title")
	publish PATCH "/api/portal/v1/apis/$id/settings" '{"audience": {"visibility": "roles", "roles": ["hr"]}, "approval": true}' | jq -e .approval
	publish POST "/api/am/publisher/v1/apis/change-lifecycle?apiId=$id&action=Block" '{}' | jq -e .lifecycleState
done
k patch portalapi reopened -n default --type=merge -p '{"spec": {"state": "DEPRECATED"}}'
eventually state_is Reopened BLOCKED

# ---- an application that has lost a key with the end of a subscription ----

kiosk=$(store applications '{"name": "kiosk"}' | jq -er .applicationId)
ended=$(office=$kiosk subscribe "$(api_id Menu)")
office=$kiosk subscribe "$api"
application=$kiosk api_key >/dev/null
ask DELETE "/api/am/store/v1/subscriptions/$ended" -H "Authorization: Bearer $rest"
application=$kiosk api_key >/dev/null

# ---- a team's block, which revokes no key ----

k apply -f - <<END
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: stock, namespace: default}
spec: {definition: {configmapName: stock}}
END
deploy stock Stock
blocked=$(office=$kiosk subscribe "$(api_id Stock)")
application=$kiosk api_key >/dev/null
sign_in sam sam
publisher=$(rest_token sam apim:api_publish) publish POST "/api/am/publisher/v1/subscriptions/block-subscription?subscriptionId=$blocked" '{}' | grep BLOCKED

# ---- a key that is spared when its application leaves one of two APIs ----

mover=$(store applications '{"name": "mover"}' | jq -er .applicationId)
left=$(office=$mover subscribe "$(api_id Stock)")
office=$mover subscribe "$api"
application=$mover api_key >/dev/null
ask DELETE "/api/am/store/v1/subscriptions/$left" -H "Authorization: Bearer $rest"
ask GET "/api/portal/v1/applications/$mover" -H "Authorization: Bearer $rest" | jq -e '.keys | length == 1'

# ---- a deleted application, whose mark is all that is left of it ----

gone=$(store applications '{"name": "gone"}' | jq -er .applicationId)
office=$gone subscribe "$api"
ask DELETE "/api/am/store/v1/applications/$gone" -H "Authorization: Bearer $rest"

# ---- an application with a former owner, and a session that has ended ----

sold=$(store applications '{"name": "sold"}' | jq -er .applicationId)
office=$sold subscribe "$api"
ask POST /auth/password -c "$TMP/admin.jar" -H "Origin: $portal" -d user=admin -d password=test-value-of-no-admin
ask POST "/api/am/admin/v0.16/applications/$sold/change-owner?owner=group:sales&keepCredentials=true" -b "$TMP/admin.jar" -H "Origin: $portal" -H 'X-Requested-With: test'
k get portalapplications --all-namespaces -o json | jq -e '.items[].spec | select(.name == "sold").formerOwner'
sign_out sam

# ---- usage ----

as_user() { nats --no-context -s "nats://$bus" --user "$1" --password "$2" --inbox-prefix "_INBOX.$1" request --raw "${@:3}"; }
for days_ago in 3 0; do
	as_user gateway "$GATEWAY_PASSWORD" evt.usage.default.store -H ce-subject:default/store "$(jq -n --arg to "$(date -u -d "-$days_ago days" +%FT%TZ)" \
		--arg key "${client%%:*}-1.1" '{$to, usage: ([{status: 200, count: 7}, {status: 429, fault: 900804, count: 2, quota: {limit: 7, remaining: 0, resets: 1}}] |
		map(. + {keyId: $key}) + [{status: 200, count: 5, application: "warehouse"}] +
		[{status: 200, count: 3, consumer: {security: "partners", name: "acme", plan: "pro"}}] |
		map(. + {api: "Store", version: "v1", method: "GET", path: "/products"}))}')"
done
usage=/api/portal/v1/applications/$application/usage
is_counted() { ask GET "$usage" -H "Authorization: Bearer $rest" | jq -e '[.rows[].calls.ok] | add == 14'; }
eventually is_counted
client_is_counted() { publisher_get "apis/$api/clients" | jq -e '.operations[].clients[] | select(.name == "warehouse").calls == 10'; }
eventually client_is_counted
totals() {
	local sequence
	for sequence in {1..30}; do
		as_user portal-svc "$PORTAL_SVC_PASSWORD" '$JS.API.DIRECT.GET.TOTALS' "{\"seq\": $sequence}" 2>/dev/null | jq -cR 'fromjson? | select(.hours)'
	done | jq -s .
}

# records STREAM: prints every record, with its subject.
records() {
	local sequence
	for sequence in {1..60}; do
		nats --no-context -s "nats://$bus" --user portal-svc --password "$PORTAL_SVC_PASSWORD" --inbox-prefix _INBOX.portal-svc \
			request "\$JS.API.DIRECT.GET.$1" "{\"seq\": $sequence}" 2>&1 |
			jq -Rsc 'capture("Nats-Subject: (?<subject>\\S+)") + capture("\n(?<text>[{].*)")'
	done
}

# ---- requests that a later portal must answer alike ----

# dialog NAME MEMBERS METHOD PATH AUTHORIZATION [FIELD=VALUE...]: MEMBERS is a jq filter for the part of the response that stays.
dialog() {
	local field fields=()
	for field in "${@:6}"; do fields+=(--data-urlencode "$field"); done
	ask "$3" "$4" -H "Authorization: $5" "${fields[@]}" >/dev/null
	jq -cRs --arg name "$1" --arg method "$3" --arg path "$4" --arg authorization "$5" --argjson status "$(<"$TMP/status")" \
		'{$name, $method, $path, $authorization, form: ($ARGS.positional | map(capture("(?<key>[^=]*)=(?<value>.*)")) | from_entries), $status,
		 response: ('"$2"')}' --args "${@:6}" <"$TMP/body"
}
basic() { echo "Basic $(printf %s "$1" | base64 -w0)"; }
dialogs() {
	local path
	for path in apis applications "applications/$application" "applications/$application/keys" "subscriptions?applicationId=$application"; do
		dialog "the store's $path" fromjson GET "/api/am/store/v1/$path" "Bearer $rest"
	done
	dialog "a team's application" fromjson GET "/api/am/store/v1/applications/$shared" "Bearer $rest"
	dialog "its plan, and the requested one" fromjson GET "/api/am/store/v1/subscriptions?applicationId=$shared" "Bearer $rest"
	dialog "an API's plans" 'fromjson | {plans}' GET "/api/portal/v1/apis/$orders" "Bearer $rest"
	for path in apis applications "subscriptions?applicationId=$trial"; do
		dialog "a customer's $path" fromjson GET "/api/am/store/v1/$path" "Bearer $customer"
	done
	dialog "a customer's plans" 'fromjson | {plans}' GET "/api/portal/v1/apis/$orders" "Bearer $customer"
	dialog "subscriptions to imports and documents" fromjson GET "/api/am/store/v1/subscriptions?applicationId=$office" "Bearer $rest"
	dialog "a publisher's APIs" fromjson GET /api/portal/v1/apis "Bearer $publisher"
	dialog "a joined import's settings" fromjson GET "/api/portal/v1/apis/$travel/settings" "Bearer $publisher"
	dialog "a token from before the join" fromjson POST /oauth2/introspect "$(basic "$office_client")" "token=$early_token"
	dialog "a token from after the join" fromjson POST /oauth2/introspect "$(basic "$office_client")" "token=$office_token"
	dialog "the key that is left" fromjson GET "/api/portal/v1/applications/$kiosk" "Bearer $rest"
	dialog "a spared key" fromjson GET "/api/portal/v1/applications/$mover" "Bearer $rest"
	dialog "a transferred application" fromjson GET "/api/am/store/v1/applications/$sold" "Bearer $rest"
	dialog "usage" fromjson GET "$usage" "Bearer $rest"
	dialog "usage by client" fromjson GET "/api/portal/v1/apis/$api/clients" "Bearer $publisher"
	dialog "the month's bill" fromjson GET "/api/portal/v1/usage/$(date -u +%Y-%m)" "Bearer $publisher"
	dialog "its CSV" . GET "/api/portal/v1/usage/$(date -u +%Y-%m).csv" "Bearer $publisher"
	dialog "the suspension" fromjson GET /api/portal/v1/customers "Bearer $publisher"
	dialog "the list for gateways" . GET /gateway/live/v2 ""
	dialog "a team's block" fromjson GET "/api/am/store/v1/subscriptions?applicationId=$kiosk" "Bearer $rest"
	dialog "a valid token" fromjson POST /oauth2/introspect "$(basic "$client")" "token=$valid"
	dialog "a revoked token" fromjson POST /oauth2/introspect "$(basic "$client")" "token=$revoked"
	dialog "an opaque token" fromjson POST /oauth2/introspect "$(basic "$opaque_client")" "token=$opaque"
	dialog "a client's secret" 'fromjson | {token_type}' POST /oauth2/token "$(basic "$client")" grant_type=client_credentials
	dialog "a personal token" 'fromjson | {scope}' POST /oauth2/token "$(basic "$program")" grant_type=password username=bob "password=$personal" scope=apim:subscribe
}

# Private keys stay out of the repository: the test makes new ones, and signs the recorded claims again.
# The portal lists applications in the order in which it has learned of them.
objects() {
	{ k get apis,portalapis,portalapplications --all-namespaces -o json && k get configmaps,secrets -n wso2 -o json; } | jq -s '[.[].items[] |
		del(.metadata.managedFields, .metadata.annotations."kubectl.kubernetes.io/last-applied-configuration") |
		select(.type != "kubernetes.io/tls") | if .data then .data |= with_entries(select(.key | test("\\.(pem|key)$") | not)) else . end] |
		sort_by(.metadata.resourceVersion | tonumber)'
}
jq -n --arg url "$portal" --argjson objects "$(objects)" --argjson totals "$(totals)" --argjson dialogs "$(dialogs | jq -s .)" \
	--argjson records "$({ records TOTALS && records BILLS; } | jq -s 'select(any(.subject | startswith("bills.")))')" \
	--argjson firstDay "$(date -u -d '3 days ago 00:00' +%s)" '{now: (now | floor), $firstDay, $url, $objects, $totals, $records, $dialogs}' >"$out/portal.json"

# shellcheck source=tests/released/record_quotas.sh
. tests/released/record_quotas.sh

# ---- a backup of all that, and of a SharedGateway, without private keys or generated passwords ----

k create namespace market
k apply --server-side --field-manager=pipeline -f tests/released/shared.yaml
deploy/backup.sh | jq '(.items, (.restore[] | arrays)) |= map(select(.type != "kubernetes.io/tls") |
	if .kind == "Secret" and .data then .data |= with_entries(select(.value | @base64d | contains("PRIVATE KEY") | not)) else . end |
	if .data and (.metadata.name | IN("mgw-replicas", "apim-bus-credentials", "apim-bus-portal") or endswith("-usage")) then
		.data |= with_entries(if .key | IN("ca.crt", "username") then . else .value = ("test-value-of-no-bus-or-gateway-" | @base64) end) else . end)' >"$out/backup.json"
