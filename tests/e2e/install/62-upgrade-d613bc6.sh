#!/usr/bin/env bash
# Release d613bc64 has SharedGateways, and one list of all revocations. It is upgraded to this tree while its members get requests.
# full (upgrade): it builds that release
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=${1:-d613bc64}
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
# shellcheck source=tests/e2e/shared/members.sh
. tests/e2e/shared/members.sh
story "release $release is upgraded under load, and its members lose no call, key or revocation"
apis=(orders stock dedicated)

consumers_set() { # NAME...: each has the key test-value-of-NAME
	local name list=
	for name; do list+="{name: $name, keySha256: [$(printf 'test-value-of-%s' "$name" | sha256sum | cut -d' ' -f1)]},"; done
	resource Security keys "{type: apiKey, consumers: [$list]}"
}
all_give() { # STATUS HEADER
	local name
	for name in "${apis[@]}"; do call "$1" "$name" /products -H "$2" || return; done
}
key_revoke() { store "applications/$application/api-keys/PRODUCTION/revoke" -d '{"apikey": "'"$1"'"}'; }
all_are_listed() { store apis | jq -e --argjson n "${#apis[@]}" '.list | length == $n'; }
billed() { rest "/api/portal/v1/usage/$(date -u +%Y-%m).csv" | awk -F, 'NR > 1 { n += $8 } END { print n + 0 }'; }
has_billed_more() { (($(billed) > $1)); }
all_are_replaced() {
	local name
	for name in "${apis[@]}"; do [[ $(digest "$name") != "${first_digest[$name]}" ]] || return; done
	all_ready && gateway_is shop Ready True && lacks . comm -12 <(gateway_pods) <(echo "$first_pods")
}
gateway_pods() { k get pods -l 'app in (shop, dedicated)' -o name | sort; }

release_prepare operator portal toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
backend
no_limits
resource SharedGateway shop '{}'
resource Security issued '{type: apiKey}' # one with consumers accepts no key of the portal
consumers_set job former
for name in "${apis[@]}"; do document "$name" /products | give "$name-swagger"; done
for name in orders stock; do member "$name" '{"security": ["keys", "issued", "default-security-jwt"]}'; done
api dedicated '{"security": ["keys", "issued", "default-security-jwt"]}'
within 600 "two members and a dedicated gateway are ready" all_ready
for name in "${apis[@]}"; do first_digest[$name]=$(digest "$name"); done
first_pods=$(gateway_pods)

portal_login 'apim:subscribe apim:api_view apim:api_publish'
within 60 "the portal lists them" all_are_listed
mapfile -t ids < <(store apis | jq -r '.list[].id')
application_create "${ids[@]}"
TOKEN=$(token_get) revoked_token=$(token_get) key=$(key_get) revoked_key=$(key_get) leaked_key=$(key_get)
within 60 "a key of the portal is accepted" all_give 200 "api_key: $revoked_key"
now "a token is revoked" portal /oauth2/revoke -u "$client" -d "token=$revoked_token"
now "and that key" key_revoke "$revoked_key"
within 30 "the key is refused" all_give 401 "api_key: $revoked_key"
within 90 "its calls are billed" has_billed_more 2
billed_before=$(billed)
clients_start orders /products --header="api_key: test-value-of-job"
load_start stock /stock/1.0.0/products "api_key: $key"
load_start orders /orders/1.0.0/products "Authorization: Bearer $TOKEN"
load_start dedicated /dedicated/1.0.0/products "api_key: $key"

# A paused Deployment keeps its released pods, which must still get every revocation.
k rollout pause deployment/shop >/dev/null
now "this tree is installed over it" operator_install
within 90 "the bill has kept its calls" has_billed_more $((billed_before - 1))
now "another key is revoked" key_revoke "$leaked_key"
consumers_set job
within 60 "all gateways refuse that key" all_give 401 "api_key: $leaked_key"
within 120 "and a removed consumer" all_give 401 "api_key: test-value-of-former"
now "while a released pod still serves the members" prints pod/shop- comm -12 <(gateway_pods) <(echo "$first_pods")
k rollout resume deployment/shop >/dev/null

within 480 "all APIs are built again, and all pods are replaced" all_are_replaced
now "the key from before the upgrade is accepted" all_give 200 "api_key: $key"
now "so is the token" all_give 200 "Authorization: Bearer $TOKEN"
now "a new key works at once" all_give 200 "api_key: $(key_get)"
now "the revoked token stays refused" all_give 401 "Authorization: Bearer $revoked_token"
now "so does the key that the release revoked" all_give 401 "api_key: $revoked_key"
now "and the one that was revoked during the upgrade" all_give 401 "api_key: $leaked_key"
now "and the removed consumer" all_give 401 "api_key: test-value-of-former"
within 90 "the bill continues" has_billed_more "$billed_before"
clients_finish "no call through a member's Service has failed"
loads_check
