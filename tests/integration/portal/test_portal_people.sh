#!/usr/bin/env bash
# test_portal_people.sh: people sign in at the portal, with and without an OpenID provider.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
# shellcheck source=tests/integration/support/browser.sh
. tests/integration/support/browser.sh

provider_port=$(free_port)
provider=https://127.0.0.1:$provider_port
PROVIDER_CA=$TMP/provider.crt
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=provider -addext 'subjectAltName=IP:127.0.0.1' \
	-keyout "$TMP/provider.key" -out "$PROVIDER_CA" 2>/dev/null
setpriv --pdeathsig KILL -- python3 tests/integration/support/openid_double.py "$provider_port" "$PROVIDER_CA" "$TMP/provider.key" 2>"$TMP/provider.log" &
eventually curl -sf --cacert "$PROVIDER_CA" "$provider/keys"
start_portal one
k create secret generic portal-people -n wso2 --from-literal='clientSecret=s&cret' >"$TMP/secret.log"

with_provider() {
	connect "issuer=$provider" clientId=portal "ca.crt=$(cat "$PROVIDER_CA")" 'publishers=api-makers' 'admins=admins' "${@:-subscribers=sales}"
}
administrator() { k get secret wso2apim-admin -n wso2 -o 'jsonpath={.data.password}' | base64 -d; }

test_administrator_signs_in_without_a_provider() {
	k delete configmap portal-people -n wso2 --ignore-not-found
	eventually k get secret wso2apim-admin -n wso2
	browse root "$portal/auth/login?to=/auth/me" | grep 'action="/auth/password"'
	expect '{"user":"admin","role":"admin","groups":[]}' browse root "$portal/auth/password" -H "Origin: $portal" -d user=admin \
		--data-urlencode "password=$(administrator)" -d to=/auth/me
	expect '{"user":"admin","role":"admin","groups":[]}' program admin "$(administrator)"
	expect 'wrong user name or password' program admin admin
}

test_people_sign_in_at_the_provider() {
	with_provider
	expect '{"user":"ann","role":"publisher","groups":["api-makers","sales"]}' sign_in ann ann
	expect '{"user":"bob","role":"subscriber","groups":["sales"]}' sign_in bob bob
	expect '{"user":"ann","role":"publisher","groups":["api-makers","sales"]}' me ann
	expect 'Signed out here, too' sign_out ann
	same 'sign in, or send a token from /oauth2/token as "Authorization: Bearer"' "$(me ann | jq -r .description)"
	# Whoever has this name would own what the portal's own user has made.
	sign_in admin admin | grep 'is reserved for the portal'
}

test_person_in_no_listed_group_is_refused_by_default() {
	with_provider customers=buyers
	sign_in dan dan | grep 'it is in no group of customers, subscribers'
	with_provider defaultRole=subscriber
	expect '{"user":"dan","role":"subscriber","groups":[]}' sign_in dan dan
}

test_sign_out_ends_the_session_on_another_replica() {
	local cookie token first=$portal second
	with_provider
	sign_in cat cat
	token=$(personal_token cat)
	cookie=$(awk '$6 ~ /apim-session/ { print $6 "=" $7 }' "$TMP/cat.jar")
	start_portal two
	second=$portal portal=$first
	copy_gets() { same "$1" "$(curl -s --max-time "$PATIENCE" -o /dev/null -w '%{http_code}' -H "Cookie: $cookie" "$2/auth/me")"; }
	eventually copy_gets 200 "$second"
	sign_out cat
	copy_gets 401 "$first"
	eventually copy_gets 401 "$second"
	kill "$portal_pid"
	expect '{"user":"cat","role":"subscriber","groups":["sales"]}' program cat "$token"
}

test_personal_token_is_a_password_for_programs() {
	local token id
	with_provider
	sign_in ann ann
	token=$(personal_token ann)
	expect '{"user":"ann","role":"publisher","groups":["api-makers","sales"]}' program ann "$token"
	expect 'wrong user name or password' program ann ann
	fails grep -r -e "${token#apim_pat_}" <(k get secrets,configmaps -n wso2 -o yaml)
	# All that ann has, from other tests too.
	for id in $(browse ann "$portal/auth/token" | sed -n 's/.*name="id" value="\([^"]*\)".*/\1/p'); do
		browse ann "$portal/auth/token/revoke" -H "Origin: $portal" -d "id=$id"
	done
	expect 'wrong user name or password' program ann "$token"
	# As an administrator ends all tokens of a person: docs/how-to/portal/set-up-sign-in.md.
	token=$(personal_token ann)
	expect '{"user":"ann","role":"publisher","groups":["api-makers","sales"]}' program ann "$token"
	k delete configmap -n wso2 "portal-tokens-$(printf %s ann | sha256sum | cut -c1-32)"
	expect 'wrong user name or password' program ann "$token"
}

test_apictl_signs_in_with_a_personal_token() {
	local HOME=$TMP/ann
	mkdir "$HOME"
	with_provider
	sign_in ann ann
	"$bin/apictl" add-env -e k8s --apim "$portal" --token "$portal/oauth2/token"
	personal_token ann | "$bin/apictl" login k8s -u ann --password-stdin
	"$bin/apictl" list apis -e k8s
	fails "$bin/apictl" login k8s -u ann --password-stdin <<<ann
}

test_personal_token_of_a_namespace_publisher_changes_only_the_own_apis() {
	local HOME=$TMP/sam ns
	mkdir "$HOME"
	with_provider namespacePublishers=team-shop=shop defaultRole=subscriber
	sign_in sam sam
	"$bin/apictl" add-env -e k8s --apim "$portal" --token "$portal/oauth2/token"
	personal_token sam | "$bin/apictl" login k8s -u sam --password-stdin
	for ns in hr shop; do
		k create namespace "$ns"
		k create -n "$ns" -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: a}, spec: {title: $ns, version: v1, context: /a, api: a}}"
	done
	eventually "$bin/apictl" change-status api -a Block -n shop -v v1 -e k8s
	grep 'user=sam api=shop/a' "$TMP/one.log"
	fails "$bin/apictl" change-status api -a Block -n hr -v v1 -e k8s 2>"$TMP/said"
	grep "outside the user's namespaces" "$TMP/said"
}

# customers BROWSER ACTION OWNER
customers() {
	browse "$1" "$portal/api/portal/v1/customers/$2" -H "Origin: $portal" --json "{\"owner\": \"$3\", \"reason\": \"has left\"}"
}

test_suspended_person_loses_all_roles_but_the_administrator_does_not() {
	local token suspended='{"user":"ann","role":"customer","groups":[],"suspensionReason":"has left"}'
	with_provider
	browse boss "$portal/auth/password" -H "Origin: $portal" -d user=admin --data-urlencode "password=$(administrator)" -d to=/auth/me
	sign_in ann ann
	token=$(personal_token ann)
	expect '' customers ann suspend admin
	expect '' customers boss suspend ann
	expect "$suspended" me ann
	expect "$suspended" program ann "$token"
	expect "$suspended" sign_in ann ann
	browse ann "$portal/auth/token" -H "Origin: $portal" -d name=more -d days=366 | grep 'you can only revoke tokens'
	browse program "$portal/oauth2/introspect" -u "ann:$token" -d token=any | grep 'is suspended'
	customers ann resume ann | grep 'is suspended'
	expect '' customers boss resume admin
	expect '' customers boss resume ann
	expect '{"user":"ann","role":"publisher","groups":["api-makers","sales"]}' program ann "$token"
}

test_host_that_is_not_listed_is_named() {
	with_provider
	curl -s --max-time "$PATIENCE" -H 'Host: portal.example.com' "$portal/auth/login" | grep '&quot;portal.example.com&quot; is not a known host name'
	with_provider hosts=portal.example.com
	curl -si --max-time "$PATIENCE" -H 'Host: portal.example.com' "$portal/auth/login" | grep -i '^location: .*redirect_uri=http%3A%2F%2Fportal.example.com%2Fauth%2Fcallback'
}

test_wrong_settings_are_explained() {
	connect "issuer=$provider" clientId=portal
	browse eve "$portal/auth/login" | grep 'The OpenID provider is unreachable.'
	connect "issuer=http://127.0.0.1:$(free_port)" clientId=portal
	browse eve "$portal/auth/login" | grep 'The OpenID provider is unreachable.'
	connect "issuer=$provider" clientId=another "ca.crt=$(cat "$PROVIDER_CA")"
	sign_in ann ann | grep 'invalid_client). Check clientId in ConfigMap portal-people'
}

run_tests
