# shellcheck shell=bash disable=SC2016,SC2154 # programs of jq; variables of record_servers.sh
# The last part of record_servers.sh: a gateway serves the recorded image of platform.yaml, and stores its counts with the login
# that api-svc gives it. Writes FOLDER/quotas.json.

k create configmap controller-config -n wso2-system --from-literal=dockerRegistry=registry.example
k apply -n wso2-system -f - <<<'{apiVersion: v1, kind: Secret, metadata: {name: apim-api-keys}, stringData: {key: test-value-that-api-keys-are-signed-with}}'
k create namespace team
k apply -f deploy/controller-configs/default_security_cr.yaml -f tests/released/platform.yaml
for service in security-svc ratelimit-svc api-svc; do start_service "$service"; done
stream=$STORE_DIR/jetstream/QUOTAS/streams/QUOTAS
eventually exists secret mgw-replicas -n team
eventually test -s "$stream/meta.inf"

entries() { k get secret "$1" -n "$2" -o json | jq '.data | map_values(@base64d)'; }
login=$(entries mgw-replicas team | jq '{username, password, key}')
credentials=$(jq '[.objects[].object | select(.metadata.name | startswith("metered-credentials-")) |
	{key: .metadata.name | ltrimstr("metered-credentials-"), value: .data."security.json" | @base64d}] | from_entries' "$out/settled.json")
mkdir "$TMP"/{replicas,credentials,stage}
for name in username password key; do jq -j ".$name" <<<"$login" >"$TMP/replicas/$name"; done
for name in $(jq -r 'keys[]' <<<"$credentials"); do jq -j --arg name "$name" '.[$name]' <<<"$credentials" >"$TMP/credentials/$name.json"; done
cp "$out/images/metered.stage" "$TMP/stage/conf"
replicas=metered.mgw-replicas http=$(free_port) metrics=$(free_port)
echo "nameserver 127.0.0.1:$(free_port)" >"$TMP/resolv.conf" # it has no other replica to find

is_stored() { curl -s "http://127.0.0.1:$metrics/metrics" | grep -x 'gateway_quota_store_up 1'; }
gateway_start() {
	run_gateway "$http" GATEWAY_BUNDLE="$PWD/$out/images/metered.jsonl" GATEWAY_STAGE_DIR="$TMP/stage" GATEWAY_TOOLKIT="$bin/toolkit" \
		GATEWAY_METRICS_PORT="$metrics" GATEWAY_WORKERS=1 GATEWAY_USAGE_PROGRAM="$bin/gateway-usage" GATEWAY_QUOTAS_URL="nats://$bus" \
		GATEWAY_REPLICAS="$replicas" GATEWAY_REPLICAS_KEY="$TMP/replicas/key" GATEWAY_REPLICAS_ADDRESS=127.0.0.1 \
		GATEWAY_REPLICAS_PORT="$(free_port)" GATEWAY_RESOLV_CONF="$TMP/resolv.conf" API_NAMESPACE=team API_NAME=metered
	eventually is_stored
}
gateway_stop() { kill "$gateway" && wait "$gateway"; }

# callers COMMAND: runs it with CALLS PATH HEADER VALUE.
callers() {
	local token
	token="Bearer $(<tests/data/sample-token.jwt)"
	"$1" 2 /status accept '*/*'
	"$1" 3 /news accept '*/*'
	"$1" 4 /prices accept '*/*'
	"$1" 5 /orders/1 api_key test-value-of-partners-job
	"$1" 6 /orders/1 api_key test-value-of-staff-job
	"$1" 7 /orders/1 api_key test-value-of-partners-shop
	"$1" 8 /orders/1 authorization "$token"
	"$1" 9 /invoices/1 api_key test-value-of-partners-shop
	"$1" 10 /reports api_key test-value-of-partners-shop
	"$1" 11 /orders api_key test-value-of-partners-shop
	"$1" 12 /orders authorization "$token"
	"$1" 13 /orders api_key test-value-of-partners-gold
}
calls_make() { curl -sS --fail-with-body -H "$3: $4" "http://127.0.0.1:$http/metered$2#[1-$1]"; }
next_call() {
	curl -sSf -o /dev/null -w '%{header_json}' -H "$3: $4" "http://127.0.0.1:$http/metered$2" |
		jq --argjson calls "$1" --arg path "/metered$2" --arg header "$3" --arg value "$4" 'map_values(first) |
			{$path, $header, $value, $calls, now: .date | strptime("%a, %d %b %Y %T GMT") | mktime,
			 remaining: ."ratelimit-remaining" | tonumber, reset: ."ratelimit-reset" | tonumber}'
}
# The client ends a message with three line feeds.
batch() { # LOG SEQUENCE
	nats --no-context -s "nats://$bus" --user "$(<"$TMP/replicas/username")" --password "$(<"$TMP/replicas/password")" \
		--inbox-prefix _INBOX.gateway request --raw '$JS.API.DIRECT.GET.QUOTAS' "{\"seq\": $2, \"next_by_subj\": \"quotas.$1\"}" | head -c -3 | base64 -w0
}
batches() { # LOG
	local text all=()
	while text=$(batch "$1" $((${#all[@]} + 1))) && [[ $text == QVBR* ]]; do all+=("$text"); done
	jq -ne '$ARGS.positional | select(length > 0)' --args "${all[@]}"
}

gateway_start
callers calls_make
gateway_stop
batches=$(batches "$replicas")
plan_batches=$(batches mgw-plans)
files=$(tar -C "$stream" -cz . | base64 -w0)
gateway_start
callers next_call >"$TMP/callers"
gateway_stop
jq -n --arg files "$files" --arg replicas "$replicas" --argjson login "$login" --argjson credentials "$credentials" --slurpfile callers "$TMP/callers" \
	--argjson bus "$(entries apim-bus-credentials wso2-system)" --arg path ".${stream#"$STORE_DIR"}" --argjson config "$(<"$stream/meta.inf")" \
	'{namespace: "team", gatewayKey: $bus."gateway-key", $login, stream: {$path, $config, $files}, $replicas, $batches, $planBatches, $credentials, $callers}' \
	--argjson batches "$batches" --argjson planBatches "$plan_batches" >"$out/quotas.json"
