#!/usr/bin/env bash
# keycloak.sh: people sign in at Keycloak, in two realms that name groups differently. It needs half a minute to come up, so this belongs to
# the long run: make sign-in.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
# shellcheck source=tests/integration/support/browser.sh
. tests/integration/support/browser.sh
[[ -d build/tools/keycloak ]] || { echo "keycloak.sh: SKIPPED: deploy/local/counterparts.sh keycloak installs it" >&2; exit 77; }

keycloak=127.0.0.1:$(free_port)
# By TERM: its script passes that on to Java.
setpriv --pdeathsig TERM -- deploy/local/tools/keycloak.sh "$keycloak" >"$TMP/keycloak.log" 2>&1 &
start_portal one
is_up() { curl -sf --max-time 5 "http://$keycloak/realms/master"; }
for _ in 1 2 3 4 5; do eventually is_up >"$TMP/up.log" && break; done

make_realm() {
	local token
	token=$(curl -sf "http://$keycloak/realms/master/protocol/openid-connect/token" -d grant_type=password -d client_id=admin-cli \
		-d username=admin -d password=admin | jq -r .access_token)
	curl -sSf "http://$keycloak/admin/realms" -H "Authorization: Bearer $token" -H 'Content-Type: application/json' -d @-
}
user() { # NAME MEMBER…
	printf '{"username": "%s", "enabled": true, "firstName": "A", "lastName": "B", "email": "%s@example.com", "emailVerified": true,
		"credentials": [{"type": "password", "value": "secret"}], %s}' "$1" "$1" "$2"
}

# One has groups and a client with a secret, the other has roles and a public client.
make_realm <<END || { tail "$TMP/keycloak.log"; exit 1; }
{"realm": "shop", "enabled": true,
 "groups": [{"name": "api-makers"}, {"name": "sales"}],
 "users": [$(user ann '"groups": ["/api-makers", "/sales"]'), $(user bob '"groups": ["/sales"]')],
 "clients": [{"clientId": "portal", "secret": "s&cret", "redirectUris": ["$portal/auth/*"], "protocolMappers": [
	{"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
	 "config": {"claim.name": "groups", "full.path": "false", "id.token.claim": "true"}}]}]}
END
make_realm <<END || exit 1
{"realm": "bank", "enabled": true,
 "roles": {"realm": [{"name": "portal-admin"}]},
 "users": [$(user eve '"realmRoles": ["portal-admin"]'), $(user bob '"realmRoles": ["portal-admin"]')],
 "clients": [{"clientId": "apis", "publicClient": true, "redirectUris": ["$portal/auth/*"], "attributes": {"pkce.code.challenge.method": "S256"},
	"protocolMappers": [
	{"name": "roles", "protocol": "openid-connect", "protocolMapper": "oidc-usermodel-realm-role-mapper",
	 "config": {"claim.name": "realm_access.roles", "multivalued": "true", "id.token.claim": "true"}}]}]}
END

at_shop() {
	k create secret generic portal-people -n wso2 --from-literal='clientSecret=s&cret' --dry-run=client -o yaml | k apply -f -
	connect "issuer=http://$keycloak/realms/shop" clientId=portal publishers=api-makers admins=portal-admin defaultRole=subscriber
}
at_bank() {
	k delete secret portal-people -n wso2 --ignore-not-found
	connect "issuer=http://$keycloak/realms/bank" clientId=apis groupsClaim=realm_access.roles publishers=api-makers admins=portal-admin defaultRole=subscriber
}

test_groups_of_one_realm_are_roles() {
	at_shop
	expect '{"user":"ann","role":"publisher","groups":["api-makers","sales"],"email":"ann@example.com"}' sign_in ann secret
	expect '{"user":"bob","role":"subscriber","groups":["sales"],"email":"bob@example.com"}' sign_in bob secret
	sign_in eve secret | grep 'Invalid username or password'
}

test_roles_of_the_other_realm_are_roles_too() {
	at_bank
	same '{"user":"eve","role":"admin"}' "$(sign_in eve secret | jq -c '{user, role}')"
}

test_personal_token_ends_with_the_provider() {
	local token
	at_shop
	sign_in ann secret
	token=$(personal_token ann)
	expect '{"user":"ann","role":"publisher","groups":["api-makers","sales"],"email":"ann@example.com"}' program ann "$token"
	at_bank
	expect 'wrong user name or password' program ann "$token"
	same null "$(me ann | jq .user)"
}

test_name_of_one_realm_is_refused_in_the_other() {
	at_shop
	sign_in bob secret
	at_bank
	sign_in bob secret | grep 'belongs to another account'
}

test_sign_out_reaches_keycloak() {
	at_shop
	sign_in ann secret
	# With the ID token, Keycloak asks for no confirmation and ends its own session.
	sign_out ann | grep 'Signed out'
	same null "$(me ann | jq .user)"
	browse ann "$portal/auth/login" | grep 'name="password"'
}

run_tests
