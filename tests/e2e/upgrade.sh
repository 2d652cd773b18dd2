# shellcheck shell=bash
# What the scenarios 62 share: the previous release is built and installed, its APIs get requests, and this tree replaces it.
# Sourced after lib.sh.
only_locally "it installs another operator"
release=8f477712
old=$TREE/build/$release # kept: the next run compiles nothing
samples=$TREE/deploy/samples
apis=(applied inventory-sc petstore-basic petstore-key petstore-rate products-pj)
declare -A first_digest
loads=()

in_release() { (cd "$old" && env -u MAKEFLAGS -u MAKELEVEL -u BUILD HOME="$OWN_HOME" B="$old/build/release" "$@"); }

# release_build IMAGE...: its programs, and these images in $TMP/images.env. The other images are those of this tree.
release_build() {
	[[ -e $old/Makefile ]] || { mkdir -p "$old" && git archive "$release" | tar -x -C "$old"; }
	in_release make --no-print-directory -j2 all &&
		in_release deploy/images/build.sh "$LOCAL_REGISTRY/$release" "$@" &&
		sed '/^nats=/d; /^kaniko=/d' "$old/build/release/images.env" >"$TMP/images.env" &&
		grep -E '^(nats|kaniko)=' "$B/images.env" >>"$TMP/images.env"
}

release_prepare() { # IMAGE...
	now "release $release is built" release_build "$@"
	afterwards 'operator_remove && operator_install'
	now "the present operator is removed" operator_remove
}

all_ready() {
	local name
	for name in "${apis[@]}"; do ready "$name" || return 1; done
}

# The samples, added by the release's apictl, and an API whose document a person applied.
apis_add() {
	local file name
	partner_token=$(cd "$TMP" && "$samples/scenario-16/partner.sh" \
		'"application":{"id":1,"tier":"Unlimited"},"subscribedAPIs":[{"name":"Petstore-Rate","version":"v1.0.0","subscriptionTier":"Unlimited"}]')
	k create secret generic partner-certificate --from-file="$TMP/partner.crt" >/dev/null
	backend
	for file in scenario-{6/petstore-backend,7/products-privatejet,8/inventory-sidecar}.yaml; do sample "$file" && echo ---; done | k apply -f - >/dev/null
	for file in scenario-{3/secret-basic,3/petstore-basic,6/five-req-policy,6/caller-policies,16/partner-security,19/apikey-security}.yaml; do
		k apply -f "$samples/$file" >/dev/null
	done
	for name in petstore-basic:3 petstore-rate:6 products-pj:7 inventory-sc:8 petstore-key:19; do
		"$old/build/release/bin/apictl" add api -n "${name%:*}" --from-file="$samples/scenario-${name#*:}/swagger.yaml" --namespace "$NS" >/dev/null
	done
	document applied /products | give applied-swagger
	api applied
	within 600 "every API is ready" all_ready
	for name in "${apis[@]}"; do first_digest[$name]=$(digest "$name"); done
	within 60 "a gateway issues an API key" request 200 petstore-key /apikey -u 'keeper:of pets'
	gateway_key=$(<"$TMP/body")
}

load_start() { # API PATH HEADER
	within 60 "$1 answers" request 200 "$1" "$2" -H "$3"
	load_run "$@"
}

# While a replica is silent, each of N passes only its part of the default limit of 500 a minute. An upgrade has up to four.
load_run() { # API PATH HEADER
	"$B/tests/e2e/load" --rate=2 --seconds=3600 --connections=2 --header="$3" "https://$(address "$1"):9095$2" >"$TMP/load-$1" 2>&1 &
	loads+=($!)
	afterwards "kill $!"
}

loads_start() {
	load_start applied /applied/1.0.0/products "Authorization: Bearer $TOKEN"
	load_start inventory-sc /storesc/v1.0.0/inventory/301 "Authorization: Bearer $TOKEN"
	load_start petstore-basic /petstorebasic/v1/pet/55 "Authorization: Basic $(printf 'keeper:of pets' | base64)"
	load_start petstore-key /petstorekey/v1/pet/55 "X-Pet-Key: $gateway_key"
	load_start petstore-rate /petstore-rate/v1/store/inventory "Authorization: Bearer $partner_token"
	load_start products-pj /storepj/v1.0.0/products "Authorization: Bearer $TOKEN"
}

all_rebuilt() {
	local name toolkit
	toolkit=$(image toolkit)
	for name in "${apis[@]}"; do
		echo "$name: $(digest "$name")"
		# The release's api-svc may build once more before it ends.
		[[ $(k get api "$name" -o 'jsonpath={.status.dependencies}') == *"@${toolkit#*@}"* ]] || return 1
		[[ $(digest "$name") != "${first_digest[$name]}" ]] && ready "$name" || return 1
		gone deployment "$name" || k rollout status "deployment/$name" --timeout=1s || return 1 # a member has none
	done
}

# What a script makes of the table of `apictl get apis`: names and readiness.
table_of() { # APICTL
	"$1" get apis --namespace "$NS" | awk 'NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i; next } { print $column["NAME"], $column["READY"] }' | xargs
}

none_failed() {
	local file
	for file in "$TMP"/load-*; do grep -HE '^total=[1-9][0-9]* failed=0 ' "$file" || { tail "$file" && return 1; }; done
}

loads_check() {
	local pid
	kill -TERM "${loads[@]}"
	for pid in "${loads[@]}"; do wait "$pid" || true; done
	tail -qn 1 "$TMP"/load-* | sed 's/^/# /'
	now "no request failed" none_failed
}

# Waits until all gateways are replaced, and ends the load.
upgrade_check() {
	within 480 "every gateway is built with the new images and rolled out" all_rebuilt
	now "the gateway's API key still works" request 200 petstore-key /petstorekey/v1/pet/55 -H "X-Pet-Key: $gateway_key"
	now "another one is issued" request 200 petstore-key /apikey -u 'keeper:of pets'
	same "a script reads the output of apictl" "$(printf '%s True ' "${apis[@]}" | xargs)" "$(table_of "$B/bin/apictl")"
	same "and that of the release's apictl" "$(table_of "$B/bin/apictl")" "$(table_of "$old/build/release/bin/apictl")"
	loads_check
}

# ---- quotas ----

header() { sed -n "s/^$1: \(.*\)\r/\1/Ip" "$TMP/headers"; }
no_month_ends_soon() { (($(date -u +%s -d "$(date -u +%Y-%m-01) +1 month") - EPOCHSECONDS > 900)); }

# quota_count API PATH KEY: makes a call, and prints how many calls its quota has counted.
quota_count() {
	request 200 "$1" "$2" -D "$TMP/headers" -H "api_key: $3" >"$TMP/said" || { cat "$TMP/said" && return; }
	echo $(($(header ratelimit-limit) - $(header ratelimit-remaining)))
}

is_alone_and_stored() { # API
	[[ $(pods_of "$1" | wc -l) == 1 ]] &&
		k get --raw "/api/v1/namespaces/$NS/pods/$(pods_of "$1" | cut -d/ -f2):9797/proxy/metrics" >"$TMP/metrics" &&
		grep -x 'gateway_quota_store_up 1' "$TMP/metrics" && grep -x 'gateway_limit_replicas{state="here"} 1' "$TMP/metrics" &&
		grep -x 'gateway_limit_replicas{state="away"} 0' "$TMP/metrics" && request 200 "$1" /health
}

# ---- the portal and the subscribers of events ----

# shellcheck source=tests/e2e/portal/rest.sh
. tests/e2e/portal/rest.sh
token_get() { portal /oauth2/token -u "$client" -d grant_type=client_credentials | jq -er .access_token; }
key_get() { store "applications/$application/api-keys/PRODUCTION/generate" -d '{}' | jq -er .apikey; }
calls_counted() { rest "/api/portal/v1/applications/$application/usage" | jq -e '[.rows[].calls.ok] | add // 0'; }
has_more_calls() { [[ $(calls_counted) -gt $1 ]]; }
token_gives() { request "$1" applied /applied/1.0.0/products -H "Authorization: Bearer $2"; }
key_gives() { request "$1" petstore-key /petstorekey/v1/pet/55 -H "X-Pet-Key: $2"; }

# subscriber_reads FILTER: jq's FILTER holds for the stored events, read with the credentials from before the upgrade.
subscriber_reads() {
	local url
	url=tls://$(grep -om1 '127.0.0.1:[0-9]*' "$TMP/forward")
	env "${subscriber[@]}" NATS_URL="$url" "$B/bin/apictl" events -o json | jq -es "$1"
}

# application_create API_ID...: subscribes a new application, and sets $application and $client.
application_create() {
	local id
	application=$(store applications -d '{"name": "till", "throttlingPolicy": "Unlimited"}' | jq -er .applicationId)
	for id in "$@"; do
		store subscriptions -d '{"applicationId": "'"$application"'", "apiId": "'"$id"'", "throttlingPolicy": "Unlimited"}' >/dev/null
	done
	client=$(store "applications/$application/generate-keys" -d '{"keyType": "PRODUCTION"}' | jq -er '.consumerKey + ":" + .consumerSecret')
}

# An application with a token and an API key, a revoked one of each, and usage; a subscriber. Sets $TOKEN to that token.
portal_use() {
	local api_ids
	portal_login apim:subscribe
	mapfile -t api_ids < <(store apis | jq -r '.list[].id')
	application_create "${api_ids[@]}"
	TOKEN=$(token_get) revoked_token=$(token_get) portal_key=$(key_get) revoked_key=$(key_get)
	within 60 "a token of the portal is accepted" token_gives 200 "$revoked_token"
	within 60 "an API key of the portal is accepted" key_gives 200 "$revoked_key"
	portal /oauth2/revoke -u "$client" -d "token=$revoked_token"
	store "applications/$application/api-keys/PRODUCTION/revoke" -d '{"apikey": "'"$revoked_key"'"}' >/dev/null
	within 30 "the revoked token is refused" token_gives 401 "$revoked_token"
	within 30 "the revoked key is refused" key_gives 401 "$revoked_key"
	within 90 "the portal counts the application's calls" has_more_calls 1
	calls_before=$(calls_counted)

	afterwards "kubectl delete eventsubscriber $NS"
	now "a team subscribes to its events" "$old/build/release/bin/apictl" events grant "$NS" --namespaces "$NS" -n "$NS"
	mapfile -d '' subscriber < <(k get secret "$NS-events" -o json | jq -j '.data | to_entries[] | "\(.key)=\(.value | @base64d)\u0000"')
	bus_forward
	within 30 "and reads them" subscriber_reads 'first.id'
	first_event=$(subscriber_reads 'first.id')
}

portal_check() {
	now "the token from before the upgrade is accepted" token_gives 200 "$TOKEN"
	now "so is the portal's API key" key_gives 200 "$portal_key"
	now "the revoked token is refused" token_gives 401 "$revoked_token"
	now "so is the revoked key" key_gives 401 "$revoked_key"
	now "the client's secret gives a token" token_gives 200 "$(token_get)"
	now "the calls from before and during the upgrade are counted" has_more_calls "$calls_before"
	portal /oauth2/revoke -u "$client" -d "token=$TOKEN"
	within 30 "the token from before the upgrade can be revoked" token_gives 401 "$TOKEN"
	bus_forward
	# If a reload of the restarted bus drops the first request of a mirror, NATS repeats it after 40 seconds.
	within 120 "the subscriber reads old and new events with its password" subscriber_reads "first.id == $first_event and any(.data.digest == \"$(digest applied)\")"
}
