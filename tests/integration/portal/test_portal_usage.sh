#!/usr/bin/env bash
# test_portal_usage.sh: replicas add up usage on a real bus, each event once, whatever happens to them or to it.
# full (outages): it waits for leases
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

for name in one two three many{0..9}; do
	echo "{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: $name}, spec: {title: $name, version: v1, api: store}}" | sed '1i ---'
done | k apply -f - >"$TMP/objects.log" || exit 1
start_streams

sign_in() {
	eventually admin_password
	ask POST /auth/password -c "$TMP/jar" -H "Origin: $portal" -d user=admin --data-urlencode "password=$(admin_password)"
}
as_user() { nats --no-context -s "nats://$bus" --user "$1" --password "$2" --inbox-prefix "_INBOX.$1" "${@:3}"; }
# publish TEXT [OPTION…]: as the gateway of API default/store.
publish() { as_user gateway "$GATEWAY_PASSWORD" request evt.usage.default.store -H ce-subject:default/store --raw "${@:2}" "$1" | grep -c '"seq"'; }
# event TITLE [DAYS_AGO]: three calls.
event() { printf '{"to": "%s", "usage": [{"api": "%s", "version": "v1", "status": 200, "count": 3}]}' "$(date -u -d "-${2:-0} days" +%FT%TZ)" "$1"; }
usage() { ask GET "/api/portal/v1/apis/$(ask GET "/api/portal/v1/apis?q=$1" -b "$TMP/jar" | jq -r '.apis[0].id')/usage?days=90" -b "$TMP/jar"; }
has_calls() { same "$2" "$(usage "$1" | jq '[.rows[].calls.ok] | add')"; }
cursor() { as_user portal-svc "$PORTAL_SVC_PASSWORD" publish totals.cursor "$1"; }
has_wakes() { as_user security-svc "$SECURITY_SVC_PASSWORD" request --raw "\$JS.API.CONSUMER.INFO.WORK.security-svc" '' </dev/null | jq -e '.num_pending > 0'; }
eventually publish 'no JSON' || exit 1

start_portal first
first=$portal_pid
start_portal second
disown "$first" "$portal_pid" # a test kills them
sign_in >/dev/null

test_1_two_replicas_count_each_event_once() {
	# A gateway of another namespace cannot report for it.
	as_user gateway "$GATEWAY_PASSWORD" request evt.usage.other.store -H ce-subject:default/store "$(event one)"
	publish "$(event one)" -H Nats-Sequence:999999 # not the server's: it must not move the cursor
	eventually has_calls one 3
	publish "$(event one)" --count 49
	publish "$(event one 80)"
	eventually has_calls one 153
}

# As after a crash between the totals and the cursor.
test_2_events_that_are_read_again_count_once() {
	cursor '{"after": 0}'
	publish "$(event two)"
	eventually has_calls two 3
	has_calls one 153
}

test_3_a_bus_that_hangs_delays_no_other_request() {
	kill -STOP "$bus_pid"
	trap 'kill -CONT "$bus_pid"' EXIT
	eventually fails grep -v ') T ' /proc/"$bus_pid"/task/*/stat # a thread that still runs would answer
	usage one >"$TMP/hanging" &
	for _ in {1..50}; do
		curl -sf --max-time 4 -o /dev/null "$portal/oauth2/jwks"
	done
	wait $!
	grep 'usage cannot be read now: try again' "$TMP/hanging"
	kill -CONT "$bus_pid"
	eventually has_calls one 153
}

test_4_replicas_that_are_killed_lose_nothing() {
	publish "$(event three)" --count 20
	kill -KILL "$first" "$portal_pid"
	publish "$(event three)" --count 20
	start_portal third
	eventually has_calls three 120
}

# More events than one round reads, and more totals than one batch writes.
test_5_a_backlog_is_added_up_in_parts() {
	local days
	cursor '{"after": 90}' # without a lease to wait for
	for days in {1..45}; do
		publish "$(event many "$days" | jq -c '.usage |= [range(1000) as $i | .[0] | .api += "\($i % 10)"]')"
	done
	start_portal fourth
	eventually has_calls many0 13500
	eventually has_calls many9 13500
}

test_6_counting_goes_on_when_the_stream_of_events_is_lost() {
	cursor '{"after": 90}'
	kill "$bus_pid"
	eventually grep 'Server Exiting' "$TMP/nats.log"
	rm -r "$TMP"/bus/jetstream/*/streams/USAGE
	start nats nats-server -c "$TMP/nats.conf"
	eventually publish "$(event one)"
	start_portal fifth
	eventually has_calls one 156
}

test_7_a_bus_without_room_for_totals_serves_the_operator() {
	local bus
	bus=127.0.0.1:$(free_port)
	sed "s|^listen:.*|listen: $bus|; s|$TMP/bus|$TMP/small|; s|max_file: [0-9]*MB|max_file: 450MB|" "$TMP/nats.conf" >"$TMP/small.conf"
	start small nats-server -c "$TMP/small.conf"
	# The second watcher finds the streams of the first.
	for name in first second; do
		k create namespace "$name"
		start "watcher-$name" env NATS_URL="nats://$bus" NATS_USER=watcher NATS_PASSWORD="$WATCHER_PASSWORD" POD_NAME=watcher SYSTEM_NAMESPACE="$name" LISTEN_PORT=-1 "$bin/watcher"
		eventually grep 'stream TOTALS, without which' "$TMP/watcher-$name.log"
	done
	k apply -f deploy/samples/scenario-19/apikey-security.yaml
	eventually has_wakes
}

run_tests
