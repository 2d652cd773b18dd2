#!/usr/bin/env bash
# test_subscribers.sh: bus-access with the rights of its manifest, a real API server and a real bus; apictl events; examples/events.
# STATIC_APICTL names the apictl of make dist, which has another version of cnats.
# full (integration): it needs the clients of three languages
# shellcheck disable=SC2317,SC2016,SC2030,SC2031 # tests are called by name, each in a subshell; subjects begin with $
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/bus_pod.sh
. tests/integration/support/bus_pod.sh
clients=$TREE/build/tools/clients

program=${STATIC_APICTL:-$bin/apictl}
apictl() { "$program" "$@"; }
configure() { k patch configmap bus-config -n wso2-system --type=merge -p "{\"data\": $1}"; }

# Each test has a pod of its own, without subscribers.
start_pod() {
	trap 'tail -n 5 "$TMP"/{nats,bus-access,watcher}.log || true' EXIT # shown if the test fails
	k delete eventsubscribers --all
	eventually fails nats_port_is_open
	start_server
	start_sidecar
	NATS_CA_PEM=$(entry apim-bus-credentials wso2-system ca.crt) start_service watcher
	watcher=$!
	eventually publish api.accepted nowhere probe
}

# publish EVENT NAMESPACE NAME: as the service does it, with the manual's example as data.
publish() {
	local user=api-svc password=$API_SVC_PASSWORD data
	[[ $1 != build.* ]] || user=builder-svc password=$BUILDER_SVC_PASSWORD
	data=$(sed -n "/^### .*$1/,/^\`\`\`\$/p" docs/reference/events.md | grep '^[{ ]' | jq -c --arg ns "$2" --arg name "$3" '.object += {namespace: $ns, name: $name}')
	client --user "$user" --password "$password" --inbox-prefix "_INBOX.$user" request --raw "evt.$1.$2.$3" "$data" \
		-H "ce-type:com.wso2.apim.$1" -H "ce-subject:$2/$3" -H "ce-id:$SRANDOM" | grep '"seq"'
}

# subscribe NAME [NAMESPACES]: namespace NAME gets the Secret, and this shell its variables.
subscribe() {
	k create namespace "$1" --dry-run=client -o json | k apply -f -
	eventually apictl events grant "$1" --namespaces "${2:-$1}" -n "$1"
	credentials_export "$1" "$1"
}
credentials_export() { # SUBSCRIBER NAMESPACE
	eval "$(k get secret "$1-events" -n "$2" -o json | jq -r '.data | to_entries[] | "export \(.key)=\(.value | @base64d | @sh)"')"
	NATS_URL=${NATS_URL/nats.wso2-system:4222/$bus}
}
sees() { same "$1" "$(apictl events -o json "${@:2}" | jq -r .subject | xargs)"; }
mirrors() { find "$STORE_DIR" -path '*/subscriber-*' -name EVT | wc -l; }
is_refused() { client --timeout 300ms request "$1" '{}' >/dev/null 2>&1 || true; eventually grep -F "Publish Violation - Subject \"$1\"" "$TMP/nats.log"; }
has_reason() { condition eventsubscriber "$1" Ready "$2" "$3"; }

test_a_subscriber_reads_its_namespaces_and_no_other() {
	start_pod
	publish deploy.ready one before
	publish deploy.ready other hidden
	subscribe one two,one
	same "tls://$bus" "$NATS_URL"
	publish deploy.ready other hidden
	publish deploy.ready two after
	eventually sees 'one/before two/after'
	sees two/after --api after
	sees one/before -n one
	sees '' --since "$(date -u -d '1 hour' +%FT%TZ)"
	[[ $(apictl events -n two) == ????-??-??T??:??:??Z'  deploy.ready        two/after  https://192.0.2.10:9095/store/v1' ]]
	sees two/after -n two --since "$(TZ=UTC-5 date -d '-10 min' +%FT%T.123%:z)"
	seq 40 | xargs -P 4 -I{} "$program" events >/dev/null # it crashed at its exit, when the processors were busy
	same EVT "$(client stream ls --names)"
	for subject in evt.deploy.ready.one.forged cr.api.one.x origin.CONSUMER.CREATE.EVT '$JS.API.STREAM.'{UPDATE,DELETE,CREATE}.EVT; do is_refused "$subject"; done

	start live nats --no-context --tlsca "$TMP/ca.crt" sub 'evt.>'
	arrives() { publish deploy.removed other hidden && publish deploy.removed two live && grep two.live "$TMP/live.log"; }
	eventually arrives
	fails grep hidden "$TMP/live.log"

	subscribe one
	eventually sees one/before
	subscribe one '*'
	eventually sees two/after --api after
}

test_deleting_a_subscriber_ends_its_access() {
	start_pod
	subscribe ended
	publish deploy.ready ended store
	start follow "$program" events --follow
	follower=$!
	eventually grep ended/store "$TMP/follow.log"
	same 1 "$(mirrors)"
	# Even while the settings are wrong.
	configure '{"externalAddress": "https://events"}'
	expect 'eventsubscriber.wso2.com/ended deleted' apictl events revoke ended
	eventually has_ended "$follower"
	configure '{"externalAddress": null}'
	grep 'access was revoked' "$TMP/follow.log"
	same 0 "$(mirrors)"
	k delete secret ended-events -n ended # as the garbage collector does
	(subscribe ended)
	fails apictl events
}

test_status_names_what_hinders_a_subscriber() {
	start_pod
	apictl events grant late --namespaces late --dry-run | k apply -f -
	k create secret generic taken-events --from-literal=mine=1
	apictl events grant taken --namespaces default --dry-run | k apply -f -
	eventually has_reason late False SecretNotCreated
	eventually has_reason taken False SecretNotCreated
	k get eventsubscriber late | grep 'namespace "late" does not exist.*kubectl create rolebinding apim-nats -n late'
	same 1 "$(entry taken-events default mine)"
	k create namespace late
	k delete secret taken-events
	eventually has_reason late True Granted
	eventually has_reason taken True Granted
	fails k patch eventsubscriber late --type=merge -p '{"spec": {"namespaces": ["a.>"]}}'
	for line in 'grant x' 'grant X --namespaces a' 'grant x --namespaces a.b' '--since 1' '--since 1w' '--since 2999-01-01' '-o yaml' '--api >' 'list'; do
		# shellcheck disable=SC2086 # several words
		same 2 "$(apictl events $line >&2 || echo $?)"
	done
}

test_the_secret_inherits_the_listed_labels() {
	start_pod
	k create configmap controller-config -n wso2-system --from-literal=inheritedLabels=team --dry-run=client -o json | k apply -f -
	apictl events grant labelled --namespaces default --dry-run | k label --local -f - team=shop other=1 -o json | k apply -f -
	eventually has_reason labelled True Granted
	same '{"apim.wso2.com/owner":"labelled","team":"shop"}' "$(k get secret labelled-events -o 'jsonpath={.metadata.labels}')"
}

test_an_external_address_gets_into_certificate_and_secrets() {
	start_pod
	subscribe outside
	fails nats --no-context -s "nats://$bus" stream ls
	configure '{"externalAddress": "events.example.com:4222"}'
	subscribe outside outside,more
	same tls://events.example.com:4222 "$NATS_EXTERNAL_URL"
	openssl x509 -noout -checkhost events.example.com <<<"$NATS_CA_PEM" | grep 'does match'
	apictl events
	# A service with the former CA exits, so that its restart reads the new one.
	stop "$server"
	start_server
	eventually has_ended "$watcher"
	grep 'TLS handshake failed' "$TMP/watcher.log"
	configure '{"externalAddress": null}'
}

test_an_expired_certificate_is_not_blamed_on_the_password() {
	local pem
	start_pod
	stop "$watcher"
	stop "$server"
	entry apim-bus-tls wso2-system tls.key >"$TMP/tls.key"
	pem=$(openssl x509 -in "$TMP/ca.crt" -signkey "$TMP/tls.key" -days 0 | base64 -w0)
	k patch secret apim-bus-tls -n wso2-system -p "{\"data\": {\"tls.crt\": \"$pem\", \"ca.crt\": \"$pem\"}}"
	start_server
	stop "$sidecar"
	k delete secret apim-bus-tls -n wso2-system # so that the next test gets a new one
	eventually nats_port_is_open
	eventually fails openssl verify -CAfile "$TMP/ca.crt" "$TMP/ca.crt"
	NATS_CA_PEM=$(<"$TMP/ca.crt") start_service watcher
	eventually has_ended $!
	grep 'TLS handshake failed.*expired' "$TMP/watcher.log"
	fails grep 'password are wrong' "$TMP/watcher.log"
}

test_example_chat_loses_nothing_over_restarts() {
	local hook
	hook=$(free_port)
	start_pod
	subscribe chat
	start hook "$clients/bin/python" -u -c '
import http.server, sys
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(204)
        self.end_headers()
server = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Hook)
print("listening")
server.serve_forever()' "$hook"
	eventually grep listening "$TMP/hook.log"
	start_chat() { start chat env no_proxy=127.0.0.1 WEBHOOK_URL="http://127.0.0.1:$hook/" "$clients/bin/python" examples/events/chat/chat.py; }
	is_acknowledged() { client consumer info EVT chat -j | jq -e '.ack_floor.consumer_seq == 1'; }
	start_chat
	eventually grep waiting "$TMP/chat.log"
	publish build.image-ready chat first
	eventually is_acknowledged
	stop $!
	stop "$server"
	start_server
	eventually publish build.image-ready chat second
	start_chat
	eventually grep 'image of second is ready: .*@sha256:' "$TMP/hook.log"
	same 1 "$(grep -c first "$TMP/hook.log")"
}

test_example_forward_delivers_once_to_a_server_that_was_down() { # full (outages): it waits for retries
	local target company
	target=$(free_port)
	start_company() { start company nats-server -js -sd "$TMP/company" -a 127.0.0.1 -p "$target" && company=$!; }
	company() { env -u NATS_USER -u NATS_PASSWORD nats --no-context -s "127.0.0.1:$target" "$@"; }
	has_stored() { company stream subjects APIM 'evt.*.*.sent.*' --json | jq -e --argjson n "$1" 'length == $n and all(. == 1)'; }
	start_pod
	k create namespace apim-events
	k apply -f examples/events/forward/forward.yaml
	eventually has_reason forward True Granted
	credentials_export forward apim-events
	start_company
	eventually company stream add APIM --subjects 'evt.>' --dupe-window 1h --defaults
	start forward env TARGET_URL="nats://127.0.0.1:$target" "$clients/bin/python" examples/events/forward/forward.py
	publish deploy.ready sent first
	eventually has_stored 1

	# The server gets this event twice, because its acknowledgement comes too late.
	kill -STOP "$company"
	publish api.problem sent second
	has_tried_twice() { (($(grep -c 'second not stored' "$TMP/forward.log") > 1)); }
	eventually has_tried_twice
	kill -CONT "$company"
	is_idle() { client consumer info EVT forward -j | jq -e '.num_ack_pending + .num_pending == 0'; }
	eventually is_idle

	stop "$company"
	publish api.resolved sent third
	publish deploy.removed sent fourth
	eventually grep 'third not stored' "$TMP/forward.log"
	start_company
	eventually is_idle
	has_stored 4
	company stream get APIM --last-for 'evt.>' -j | jq -r '.hdrs | @base64d' | grep 'ce-subject: sent/fourth'
}

test_example_forward_sends_its_password_only_over_tls() {
	local target scheme forwarder
	target=$(free_port)
	forward() { start "$1" env "${@:2}" "$clients/bin/python" examples/events/forward/forward.py && forwarder=$!; }
	start_pod
	subscribe careful
	start plain nats-server -DV -a 127.0.0.1 -p "$target" --user company --pass test-value
	for scheme in nats tls; do
		forward "forward-$scheme" "TARGET_URL=$scheme://company:test-value@127.0.0.1:$target"
		eventually grep -E 'SecureConnWantedError|\[CONNECT ' "$TMP/forward-$scheme.log" "$TMP/plain.log"
		stop "$forwarder"
		fails grep -F '[CONNECT ' "$TMP/plain.log"
	done
	# The operator's bus stands for a target with a private certificate authority.
	forward forward-ca "TARGET_URL=nats://$NATS_USER:$NATS_PASSWORD@$bus" "TARGET_CA_PEM=$NATS_CA_PEM"
	eventually client consumer info EVT forward
}

test_example_wait_ends_with_the_next_rollout() {
	export NAMESPACE=pipeline API=store SINCE
	start_pod
	publish api.rejected pipeline store
	SINCE=$(date -u +%FT%T.%NZ)
	subscribe pipeline
	publish deploy.progressing pipeline store
	publish deploy.ready pipeline store
	same 192.0.2.10 "$(timeout "$PATIENCE" build/examples/wait | jq -r .address)"
	SINCE=2000-01-01T00:00:00Z fails timeout "$PATIENCE" build/examples/wait 2>"$TMP/wait"
	grep api.rejected "$TMP/wait"
}

test_example_inventory_has_the_live_apis() {
	start_pod
	publish deploy.ready stock old
	subscribe stock
	cp examples/events/inventory/inventory.mjs "$TMP"
	ln -s "$clients/node_modules" "$TMP"
	start inventory node "$TMP/inventory.mjs" "$TMP/inventory.json"
	eventually jq -e 'keys == ["stock/old"]' "$TMP/inventory.json"
	publish deploy.ready stock new
	publish deploy.removed stock old
	eventually jq -e 'keys == ["stock/new"] and .[].urls == ["https://192.0.2.10:9095/store/v1"]' "$TMP/inventory.json"
}

test_gateways_report_usage_of_their_namespace_only() {
	start_pod
	subscribe shop
	k apply -n wso2-system -f - <<<'{apiVersion: v1, kind: ConfigMap, metadata: {name: apim-config}, data: {usageEvents: "true"}}'
	k apply -n wso2-system -f - <<<'{apiVersion: v1, kind: ConfigMap, metadata: {name: controller-config}, data: {dockerRegistry: registry.example}}'
	printf 'openapi: 3.0.0\ninfo: {title: t, version: v1}\nx-wso2-basePath: /t\nx-wso2-disable-security: true\nx-wso2-production-endpoints: {urls: [http://products]}\npaths: {/x: {get: {responses: {200: {description: ok}}}}}\n' >"$TMP/api.yaml"
	NATS_CA_PEM=$(entry apim-bus-credentials wso2-system ca.crt) start_service api-svc
	apictl add api -n store --namespace shop "--from-file=$TMP/api.yaml"
	eventually exists secret store-usage -n shop
	local user password
	user=$(entry store-usage shop username) password=$(entry store-usage shop password)
	same gateway-shop "$user"
	report() { client --user "$user" --password "$password" --inbox-prefix _INBOX.gateway --timeout 1s request --raw "evt.usage.$1.store" '{}' | grep '"stream":"USAGE"'; }
	start live nats --no-context -s "$NATS_URL" --tlsca "$TMP/ca.crt" subscribe 'evt.usage.>'
	start observed nats --no-context -s "nats://$bus" --tlsca "$TMP/ca.crt" --user observer --password "$OBSERVER_PASSWORD" subscribe 'evt.>'
	is_heard() { report shop && grep 'Received on "evt.usage.shop.store"' "$TMP/$1.log"; }
	eventually is_heard live
	eventually is_heard observed
	(subscribe all '*') # the server accepts its imports
	fails report other
	eventually grep -F 'Publish Violation - Subject "evt.usage.other.store"' "$TMP/nats.log"
	user=gateway fails report shop
	k delete api store -n shop
}

test_examples_of_the_manual_follow_the_schemas() {
	tests/event_schemas.py --manual
	fails tests/event_schemas.py deploy.ready <<<'{}'
}

# Last: it replaces the settings.
test_upgrade_keeps_streams_and_clients_without_tls() {
	eventually fails nats_port_is_open
	rm -r "$STORE_DIR"
	k delete configmap bus-config -n wso2-system
	k annotate secret apim-bus-credentials -n wso2-system apim.wso2.com/default-tls-
	plain() { nats --no-context -s "nats://$bus" "$@"; }
	start_released() { start released nats-server -js -sd "$STORE_DIR" -a 127.0.0.1 -p "$port"; }
	start_released
	eventually plain stream add EVT --subjects 'evt.deploy.>' --defaults
	plain request evt.deploy.ready.kept.store '{}' -H ce-subject:kept/store
	stop $!
	same '' "$(<"$ACCESS_DIR/monitoring.conf")"
	start_pod
	same 'http: 0.0.0.0:8222' "$(<"$ACCESS_DIR/monitoring.conf")"
	NATS_URL=nats://$bus NATS_USER=observer NATS_PASSWORD=$OBSERVER_PASSWORD sees kept/store -n kept
	(subscribe kept && eventually sees kept/store)
	# Back, and forward again.
	for pid in "$watcher" "$sidecar" "$server"; do stop "$pid"; done
	start_released
	eventually plain stream add EVT --subjects 'evt.deploy.>' --defaults
	stop $!
	start_server
	NATS_URL=nats://$bus NATS_USER=observer NATS_PASSWORD=$OBSERVER_PASSWORD eventually sees kept/store -n kept
	configure '{"tls": "yes"}'
	fails prepare 2>"$TMP/prepare"
	grep 'tls is \\"yes\\": use' "$TMP/prepare"
	configure '{"tls": "optional", "monitoring": "yes"}'
	fails prepare 2>"$TMP/prepare"
	grep 'monitoring is \\"yes\\": use' "$TMP/prepare"
}

install_bus_pod
run_tests
