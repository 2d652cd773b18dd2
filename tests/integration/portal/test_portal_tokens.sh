#!/usr/bin/env bash
# test_portal_tokens.sh: the token service in two replicas, checked by openssl.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

app=0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa client=P_BNV5HRCRYHI4T4HYUTJ4TPQ2Ua
k apply -f - >"$TMP/objects.log" 2>&1 <<END || { cat "$TMP/objects.log"; exit 1; }
apiVersion: wso2.com/v1alpha1
kind: PortalAPI
metadata: {name: online-store, namespace: default}
spec: {title: Online-Store, version: v1.0.0, context: /store/v1.0.0, state: PUBLISHED, api: online-store}
---
apiVersion: wso2.com/v1alpha1
kind: PortalApplication
metadata: {name: $app, namespace: wso2}
spec: {owner: ann, name: shop window, number: 7, policy: Unlimited, keys: [{type: PRODUCTION, generation: 1, validitySeconds: 3600}]}
END

start_portal one
one=$portal one_probe=$probe
start_portal two
two=$portal

entry() { k get secret -n wso2 "$1" -o "jsonpath={.data.$2}" | base64 -d; }
url64() { basenc --base64url -w0 | tr -d =; }
unurl64() {
	local text
	text=$(cat)
	while ((${#text} % 4)); do text+="="; done
	basenc --base64url -d <<<"$text"
}
hmac() { openssl dgst -sha256 -mac HMAC -macopt "hexkey:$1" -binary; }

# The consumer secret, as the portal derives it: it must stay the same from release to release.
secret() {
	local purpose
	purpose=$(printf 'mac client secret' | hmac "$(entry wso2apim-keys master | xxd -p -c 64)" | xxd -p -c 64)
	printf '%s PRODUCTION 1' "$app" | hmac "$purpose" | url64
}
client_secret=$(secret)
token() { curl -s --max-time "$PATIENCE" -u "$client:$client_secret" -d grant_type=client_credentials "$1/oauth2/token" | jq -r .access_token; }
payload() { cut -d. -f2 <<<"$1" | unurl64; }

test_openssl_verifies_a_token_with_the_published_certificate() {
	local t kid
	t=$(token "$one")
	kid=$(cut -d. -f1 <<<"$t" | unurl64 | jq -r .kid)
	curl -s "$two/oauth2/jwks" | jq -r ".keys[] | select(.kid == \"$kid\") | .x5c[0]" | base64 -d >"$TMP/signer.der"
	openssl x509 -inform DER -in "$TMP/signer.der" -pubkey -noout >"$TMP/signer.pem"
	cut -d. -f3 <<<"$t" | unurl64 >"$TMP/signature"
	expect 'Verified OK' openssl dgst -sha256 -verify "$TMP/signer.pem" -signature "$TMP/signature" <(printf %s "${t%.*}")
	same "$(openssl x509 -inform DER -in "$TMP/signer.der" -outform DER | openssl dgst -sha1 -binary | url64)" \
		"$(cut -d. -f1 <<<"$t" | unurl64 | jq -r .x5t)"
	same "$one/oauth2/token" "$(payload "$t" | jq -r .iss)"
}

figure() { awk -v name="$1" '$1 == name { print $2 }' "$TMP/metrics"; }
writes() { awk '/^rest_client_requests_total/ && !/method="GET"/ { n += $2 } END { print n + 0 }' "$TMP/metrics"; }
# has_served N: the figures, which are published every few seconds, tell of so many requests.
has_served() { curl -s "$one_probe/metrics" >"$TMP/metrics" && (($(figure apim_portal_requests_total) >= $1)); }
# What the portal sees to each minute may fall into one round, but not into each.
round_without_a_write() {
	local served before
	has_served 0
	served=$(figure apim_portal_requests_total) before=$(writes)
	for _ in {1..20}; do token "$one" >/dev/null; done
	eventually has_served $((served + 20))
	[[ $(writes) == "$before" ]]
}
test_token_writes_nothing_to_the_api_server() { eventually round_without_a_write; }

# revoked_tokens PORTAL: prints the hashes of the single tokens that the live list revokes.
revoked_tokens() { curl -s "$1/gateway/live/v2" | sed -n '/^client:/s/ /\n/gp' | sed -nE '/^-[0-9a-f]{16}/p' | sort; }
lists_tokens() { [[ $(revoked_tokens "$1" | wc -l) == "$2" ]]; } # PORTAL NUMBER
test_revocation_reaches_the_other_replica_and_outlives_both() {
	local t before portal probe portal_pid
	t=$(token "$one") before=$(revoked_tokens "$one" | wc -l)
	same 200 "$(curl -s -o "$TMP/body" -w '%{http_code}' -u "$client:$client_secret" -d "token=$t" "$one/revoke")"
	eventually lists_tokens "$two" $((before + 1))
	start_portal three # knows nothing but what is stored
	same "$(revoked_tokens "$two")" "$(revoked_tokens "$portal")"
	kill "$portal_pid"
}

test_simultaneous_revocations_at_two_replicas_all_take_effect() {
	local calls=() kept before t i=0 replica
	kept=$(token "$one") before=$(revoked_tokens "$one" | wc -l)
	curl -s -u "$client:$client_secret" -d grant_type=client_credentials "$one/oauth2/token?n=[1-100]" | jq -r .access_token >"$TMP/tokens"
	for t in $(<"$TMP/tokens"); do
		replica=$one
		((++i % 5)) || replica=$two
		calls+=(--next -s -o /dev/null -w '%{http_code}\n' -u "$client:$client_secret" -d "token=$t" "$replica/revoke")
	done
	same 200 "$(curl --no-progress-meter --parallel --parallel-immediate --parallel-max 100 "${calls[@]:1}" | sort -u)"
	eventually lists_tokens "$one" $((before + 100))
	eventually lists_tokens "$two" $((before + 100))
	same true "$(curl -s -u "$client:$client_secret" -d "token=$kept" "$two/oauth2/introspect" | jq .active)"
	has_gauge() { curl -s "$one_probe/metrics" | grep -F 'apim_store_used_ratio{store="live-list"} 0.'; }
	eventually has_gauge
}

register() { curl -s -u "admin:$1" -H 'Content-Type: application/json' -d '{"clientName": "rest_api_store"}' "$one/client-registration/v0.16/register"; }
test_rest_client_of_one_replica_signs_in_at_the_other() {
	local password id first second stolen
	same 401 "$(register wrong | jq .code)" # and by now the password exists
	password=$(entry wso2apim-admin password)
	register "$password" >"$TMP/client"
	id=$(jq -r '.clientId + ":" + .clientSecret' "$TMP/client")
	# validity_period as apictl 3.1 sends it
	first=$(curl -s -u "$id" --data-urlencode "password=$password" -d "grant_type=password&username=admin&validity_period=$(printf '\xe0\xb8\x90')&scope=apim:api_view" "$two/token")
	same 3600 "$(jq .expires_in <<<"$first")"
	stolen=$(jq -r .refresh_token <<<"$first")
	second=$(curl -s -u "$id" -d "grant_type=refresh_token&refresh_token=$stolen" "$one/token")
	same apim:api_view "$(jq -r .scope <<<"$second")"
	same invalid_grant "$(curl -s -u "$id" -d "grant_type=refresh_token&refresh_token=$stolen" "$two/token" | jq -r .error)"
	same invalid_grant "$(curl -s -u "$id" -d "grant_type=refresh_token&refresh_token=$(jq -r .refresh_token <<<"$second")" "$one/token" | jq -r .error)"
}

run_tests
