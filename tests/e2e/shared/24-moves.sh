#!/usr/bin/env bash
# An API with a subscriber moves in all three directions under load, and then loses its SharedGateway.
# long: it waits until the former gateways have dropped the API
# full (shared): it takes minutes
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/shared/members.sh
. "$E2E/shared/members.sh"
story "an API moves between gateways with its subscriptions and quotas"
backend
no_limits
resource SharedGateway shop '{}'
resource SharedGateway market '{}'
resource Security keys '{type: apiKey}'
resource RateLimiting quota '{type: advance, timeUnit: year, unitTime: 1, requestCount: {limit: 10}}'
document orders /products /products/101 | sed "s/title: orders/title: $NS/" | give orders-swagger
api orders '{"sharedGateway": "shop", "security": ["keys"], "operations": [{"match": "GET /products/101", "rateLimits": ["quota"]}]}'
within 180 "the member is ready" ready orders

portal=https://$(kubectl get nodes -o jsonpath='{.items[0].status.addresses[?(@.type=="InternalIP")].address}'):32001
password=$(kubectl get secret wso2apim-admin -n wso2 -o jsonpath='{.data.password}' | base64 -d)
ask() { curl -sSk --fail-with-body --max-time 30 "${@:2}" "$portal/$1"; }
client=$(ask client-registration/v0.17/register -u "admin:$password" --json "{\"clientName\": \"$NS\"}" | jq -r '.clientId + ":" + .clientSecret')
session=$(ask oauth2/token -u "$client" -d grant_type=password -d username=admin --data-urlencode "password=$password" -d scope=apim:subscribe | jq -r .access_token)
store() { ask "api/am/store/v1/$1" -H "Authorization: Bearer $session" "${@:2}"; }
listed() { store "apis?query=name:$NS" | jq -er '.list[0].id'; }
within 30 "the portal lists the member" listed
entry=$(listed)
within 30 "with the gateway's address" prints "$(gateway_address shop):9095/orders/1.0.0" store "apis/$entry"
application=$(store applications --json "{\"name\": \"$NS\", \"throttlingPolicy\": \"Unlimited\"}" | jq -r .applicationId)
afterwards "store applications/$application -X DELETE"
now "an application subscribes" store subscriptions --json "{\"applicationId\": \"$application\", \"apiId\": \"$entry\", \"throttlingPolicy\": \"Unlimited\"}"
key="api_key: $(store "applications/$application/api-keys/PRODUCTION/generate" --json '{"validityPeriod": 3600}' | jq -r .apikey)"
within 30 "its key passes" call 200 orders /products -H "$key"

# spend GATEWAY N: prints the statuses of N calls that count against the quota.
spend() { curl -sk --max-time 10 -o /dev/null -w '%{http_code}\n' -H "$key" "$(service_url "$1")/orders/1.0.0/products/101?n=[1-$2]" | xargs; }
pod_addresses() { k get pods -l "app=$1" -o json | jq -r '.items[].status.podIP' | sort; }
is_served_by() {
	ready orders && diff <(pod_addresses "$1") <(k get endpointslices -l kubernetes.io/service-name=orders -o json | jq -r '.items[].endpoints[].addresses[]' | sort)
}
has_no_members() { prints '^0$' k get sharedgateway "$1" -o jsonpath='{.status.memberCount}'; }
has_usage() { ask "api/portal/v1/applications/$application/usage" -H "Authorization: Bearer $session" | tee /dev/stderr | jq -e 'any(.rows[]; .calls.ok > 0)'; }

same "two calls of the quota are spent" "200 200" "$(spend shop 2)"
within 120 "the portal shows the member's usage" has_usage
service=$(service_url orders)
jobs=$(jobs_of orders)
clients_start orders /products --header="$key"

edit orders '{"sharedGateway": null}'
within 120 "the API moves to its own pods" is_served_by orders
within 60 "they have their own address" request 200 orders /orders/1.0.0/products -H "$key"
same "two more calls are spent" "200 200" "$(spend orders 2)"

edit orders '{"sharedGateway": "market"}'
within 120 "it moves from its own pods to a SharedGateway" is_served_by market
within 120 "its own pods end" none pods -l app=orders
within 30 "its Deployment and autoscaler are deleted" gone deployment/orders hpa/orders-hpa
same "two more calls are spent" "200 200" "$(spend market 2)"

edit orders '{"sharedGateway": "shop"}'
within 120 "it moves to another SharedGateway" is_served_by shop
within 240 "the former one drops it" has_no_members market
within 60 "and no longer knows its path" responds 404 "$(service_url market)/orders/1.0.0/products"
same "two more calls are spent" "200 200" "$(spend shop 2)"
now "apictl wait --strict finds nothing left to do" apictl wait api/orders --strict --timeout="$PATIENCE"
clients_finish "no call through the API's Service has failed"
same "the Service has kept its address" "$service" "$(service_url orders)"
now "no move has needed a build" lacks . comm -13 <(echo "$jobs") <(jobs_of orders)

k delete sharedgateway shop >/dev/null
within 60 "the member reports that its SharedGateway is deleted" is orders ResolvedRefs 'False SharedGatewayNotFound*'
within 30 "and is not ready" is orders Ready 'False *'
quietly_within 120 "the pods end" none pods -l app=shop
resource SharedGateway shop '{}'
within 120 "the member returns with the SharedGateway" is_served_by shop
within 30 "the subscriber's key still passes" call 200 orders /products -H "$key"
same "the portal's entry has kept its ID" "$entry" "$(listed)"
same "exactly two calls of the quota are left" "200 200 429" "$(spend orders 3)"
