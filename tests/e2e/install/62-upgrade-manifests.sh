#!/usr/bin/env bash
# The previous release serves a promoted API, a rollback, an invalid edit and a shared gateway. The administrator checks it as the
# upgrade page says, and upgrades it to this tree while requests run.
# full (upgrade): it builds that release
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
# shellcheck source=tests/e2e/shared/members.sh
. tests/e2e/shared/members.sh
story "release $release is upgraded under load, and loses no call, key, revocation or count"
apis=(staging orders stock rolled invalid)
shared_key=test-value-that-the-login-signs-with

base64url() { basenc --base64url -w 0 | tr -d =; }
bearer() { # AUDIENCE
	local text
	text=$(printf '{"alg": "HS256"}' | base64url).$(printf '{"iss": "login", "sub": "ann", "aud": "%s"}' "$1" | base64url)
	echo "Authorization: Bearer $text.$(printf %s "$text" | openssl dgst -sha256 -hmac "$shared_key" -binary | base64url)"
}
security_edit() { k patch security "$1" --type=merge -p "spec: $2" >/dev/null; }
consumers_set() { # NAME...: each has the key test-value-of-NAME
	local name list=
	for name; do list+="{name: $name, keySha256: [$(printf 'test-value-of-%s' "$name" | sha256sum | cut -d' ' -f1)]},"; done
	resource Security keys "{type: apiKey, consumers: [$list]}"
}
key_revoke() { store "applications/$application/api-keys/PRODUCTION/revoke" -d '{"apikey": "'"$1"'"}'; }
is_listed() { store apis | jq -e --arg title "$1" 'any(.list[]; .name == $title)'; }
billed() { rest "/api/portal/v1/usage/$(date -u +%Y-%m).csv" | awk -F, 'NR > 1 { n += $8 } END { print n + 0 }'; }
has_billed_more() { (($(billed) > $1)); }
counted() { quota_count staging /promoted/1.0.0/products test-value-of-job; }

# check_lists OBJECT...: this tree's `apictl check -A` reports errors for exactly these objects.
check_lists() {
	"$B/bin/apictl" check -A --format=json >"$TMP/findings" || true
	cat "$TMP/findings"
	[[ $(jq -r '[.diagnostics[] | select(.severity == "error").file | sub(" .*/"; "/")] | unique | join(" ")' "$TMP/findings") == "$*" ]]
}

# has_only_new_pods API: no released pod is left, and each pod runs this tree's runtime.
has_only_new_pods() {
	k get pods -l "app=$1" -o json | jq -e --arg runtime "$(image gateway)" '.items | length > 0 and
		all(.spec.containers[0].image == $runtime and .status.containerStatuses[0].ready)'
}

settings_check() {
	same "the administrator's settings are kept" 'false 0' "$(ks get configmap apim-config -o 'jsonpath={.data.verifyHostname} {.data.apiKeyMaxSeconds}')"
	same "so are those of the bus" 'optional open' "$(ks get configmap bus-config -o 'jsonpath={.data.tls} {.data.monitoring}')"
	same "and the builder without root" append "$(ks get configmap controller-config -o 'jsonpath={.data.builder}')"
	same "the build namespace still refuses root" restricted \
		"$(kubectl get namespace wso2-builds -o 'jsonpath={.metadata.labels.pod-security\.kubernetes\.io/enforce}')"
}

effects_check() { # WHEN
	now "$1, the rollback lacks the newer operation" call 404 rolled /products/101 -H "$(bearer shop)"
	now "the invalid edit is refused" is invalid Accepted 'False *'
	now "and opens nothing" call 401 invalid /products
	now "the portal's key is accepted" call 200 orders /products -H "api_key: $key"
	within 30 "its revoked key is refused" call 401 orders /products -H "api_key: $revoked_key"
	within 30 "and so is its revoked token" call 401 orders /products -H "Authorization: Bearer $revoked_token"
}

# ---- the release ----

release_prepare operator portal toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
# These values differ from those of a new installation, as in one that has been upgraded before.
ks patch configmap apim-config -p '{"data": {"verifyHostname": "false", "apiKeyMaxSeconds": "0"}}' >/dev/null
ks patch configmap controller-config -p '{"data": {"builder": "append"}}' >/dev/null
ks patch configmap bus-config -p '{"data": {"tls": "optional", "monitoring": "open"}}' >/dev/null
kubectl label namespace wso2-builds --overwrite pod-security.kubernetes.io/enforce=restricted >/dev/null
backend
no_limits
k create secret generic login --from-literal="key=$shared_key" >/dev/null
resource Security by-audience '{type: JWT, sharedKey: {secret: login, entry: key}, audience: shop}'
resource Security by-issuer '{type: JWT, sharedKey: {secret: login, entry: key}, claims: {iss: [login]}}'
resource Security issued '{type: apiKey}' # one with consumers accepts no key of the portal
consumers_set job former
resource RateLimiting monthly '{type: advance, timeUnit: month, unitTime: 1, requestCount: {limit: 100000}, per: {claim: sub}}'
resource SharedGateway shop '{}'
for name in promoted orders stock rolled invalid; do document "$name" /products | give "$name-swagger"; done
# A plan turns on the headers RateLimit-*, which are exact with one pod.
api staging '{"definition": {"configmapName": "promoted-swagger"}, "security": ["keys"], "rateLimits": ["monthly"],
	"autoscaling": {"maxReplicas": 1}, "portal": {"plans": [{"name": "Gold"}]}}'
member orders '{"security": ["keys", "issued", "default-security-jwt"]}'
member stock '{"security": ["by-audience"]}'
for name in rolled invalid; do api "$name" '{"security": ["by-issuer"]}'; done
within 600 "three dedicated gateways and two members are ready" all_ready
for name in "${apis[@]}"; do first_digest[$name]=$(digest "$name"); done

api promoted "$(k get api staging -o json | jq '{image: "\(.status.image.ref)@\(.status.image.digest)", security: ["by-audience"]}')"
document rolled /products /products/101 | give rolled-swagger
within 300 "an API runs a promoted image" ready promoted
within 300 "another one has a second release" call 200 rolled /products/101 -H "$(bearer shop)"
quietly_within 120 "that release is ready" ready rolled
now "and is rolled back" "$old/build/release/bin/apictl" rollback rolled --namespace "$NS"

portal_login 'apim:subscribe apim:api_view apim:api_publish'
within 60 "the portal lists a member" is_listed orders
application_create "$(store apis | jq -r '.list[] | select(.name == "orders").id')"
TOKEN=$(token_get) revoked_token=$(token_get) key=$(key_get) revoked_key=$(key_get) leaked_key=$(key_get)
within 60 "a key of the portal is accepted" call 200 orders /products -H "api_key: $revoked_key"
now "a token is revoked" portal /oauth2/revoke -u "$client" -d "token=$revoked_token"
now "and that key" key_revoke "$revoked_key"
quietly_within 1000 "no month ends during the upgrade" no_month_ends_soon
within 180 "the pod with a quota reaches the store" is_alone_and_stored staging
same "a consumer has made one call" 1 "$(counted)"

load_run staging /promoted/1.0.0/products "api_key: test-value-of-job"
load_start orders /orders/1.0.0/products "Authorization: Bearer $TOKEN"
for name in stock promoted rolled invalid; do load_start "$name" "/$name/1.0.0/products" "$(bearer shop)"; done
clients_start orders /products --header="api_key: $key"

# ---- the preparation ----

now "the new apictl lists nothing" check_lists
edit invalid '{"operations": [{"match": "GET /products", "open": true}, {"match": "typo", "open": true}]}'
within 60 "somebody makes an invalid edit" is invalid Accepted 'False *'
now "which the new apictl lists" check_lists API/invalid
effects_check "before the upgrade"
within 90 "the application's calls are billed" has_billed_more 2
billed_before=$(billed)

# ---- the upgrade ----

# A paused Deployment keeps its released pods, which must still get revocations and policies.
shared_pods=$(pod_histories shop)
k rollout pause deployment/shop >/dev/null
now "this tree is installed over it" operator_install
# The released portal stops listening before kube-proxy has forgotten its pod.
within 10 "another key is revoked" key_revoke "$leaked_key"
consumers_set job
afterwards "kubectl delete apipolicy $NS"
resource APIPolicy "$NS" "{namespaces: [$NS], overrides: {headers: {response: {set: {X-Company: example}}}}}"
within 60 "the shared gateway refuses that key" call 401 orders /products -H "api_key: $leaked_key"
within 120 "and a removed consumer" call 401 orders /products -H "api_key: test-value-of-former"
within 180 "and applies a new policy" response_has '^[Xx]-[Cc]ompany: example' orders /products -H "api_key: $key"
now "while its released pods still serve" pods_are_undisturbed shop "$shared_pods"
k rollout resume deployment/shop >/dev/null

apis=(staging orders stock)
for name in shop promoted rolled invalid; do within 480 "the pods of $name run the new runtime" has_only_new_pods "$name"; done
within 480 "the other APIs are built again" all_rebuilt
within 120 "the promoted API is ready" ready promoted
same "with the image that the release built" "${first_digest[staging]}" "$(k get api promoted -o 'jsonpath={.status.image.ref}' | cut -d@ -f2)"
within 120 "the rollback continues" is rolled RolledBack 'True *'
same "with the same image" "${first_digest[rolled]}" "$(digest rolled)"
effects_check "after the upgrade"
settings_check
now "the key that was revoked during the upgrade stays refused" call 401 orders /products -H "api_key: $leaked_key"
now "a new key works at once" call 200 orders /products -H "api_key: $(key_get)"
within 90 "the bill continues" has_billed_more "$billed_before"

now "a token for another audience is refused" call 401 stock /products -H "$(bearer other)"
security_edit by-audience '{audience: "*"}'
for name in stock promoted; do within 120 "with the audience \"*\", $name accepts it" call 200 "$name" /products -H "$(bearer other)"; done

within 180 "the released pod with the quota has ended" is_alone_and_stored staging
clients_finish "no call through a member's Service has failed"
loads_check
same "the quota has kept every call" $((2 + $(grep -oP '\btotal=\K\d+' "$TMP/load-staging"))) "$(counted)"
