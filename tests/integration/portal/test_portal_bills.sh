#!/usr/bin/env bash
# test_portal_bills.sh: bills survive full streams, an upgrade, a restore and an outage, on a real bus with its permissions.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

# All calls must be in one month.
while [[ $(date -ud '-2 minutes' +%m) != "$(date -ud '+5 minutes' +%m)" ]]; do sleep 10; done
month=$(date -u +%Y-%m)
application=0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa
months_ago() { date -ud "$month-01 -$1 months" +%Y-%m; }

k apply -f - >/dev/null <<END || exit 1
---
{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: store}, spec: {title: store, version: v1, api: store}}
---
{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: news}, spec: {title: news, version: v1, api: news}}
---
{apiVersion: wso2.com/v1alpha1, kind: PortalApplication, metadata: {namespace: wso2, name: $application},
 spec: {name: till, owner: ann}}
END
export_bus_passwords

# request USER SUBJECT [BODY]
request() {
	local password=${1^^}_PASSWORD
	password=${password//-/_}
	nats --no-context -s "nats://$bus" --user "$1" --password "${!password}" --inbox-prefix "_INBOX.$1" request --raw "$2" "${3:-}" </dev/null
}
stream() { request backup "\$JS.API.STREAM.INFO.$1" | jq -ce "$2"; }
limit() { request watcher "\$JS.API.STREAM.UPDATE.$1" "$(stream "$1" ".config.max_bytes = $2 | .config")" | jq -e .config; }
bulk() { BUS=$bus python3 -B tests/integration/portal/bills.py "$@"; }
stop() { kill "$1" && wait "$1"; }

# Lets a watcher create and measure the streams. It is then stopped, because it would undo `limit`.
run_watcher() {
	local port pid
	port=$(free_port)
	start watcher env NATS_URL="nats://$bus" NATS_USER=watcher NATS_PASSWORD="$WATCHER_PASSWORD" POD_NAME=watcher-0 LISTEN_PORT="$port" "$bin/watcher"
	pid=$!
	measured() { curl -s "http://127.0.0.1:$port/metrics" | grep ^apim_store_used_ratio >"$TMP/gauges"; }
	eventually measured
	stop "$pid"
}
gauge_is() { grep "\"$1\"" "$TMP/gauges" | tee /dev/stderr | cut -d' ' -f2 | jq -e "$2"; }

# Each test has its own bus, which does not wait for the disk.
new_bus() {
	bus=127.0.0.1:$(free_port)
	sed "s|^listen:.*|listen: $bus|; /^http:/d; /include \.\./d; s|/data|$(mktemp -dp "$TMP")|; s|, sync_interval: always||
		s|max_file: 900|max_file: $((900 * ${BUS_VOLUME_GIB:-1}))|" deploy/bus/nats.conf >"$TMP/nats.conf"
	start nats env GOGC=40 nats-server -c "$TMP/nats.conf"
	bus_pid=$!
	run_watcher
}
new_portal() {
	start_portal
	ask POST /auth/password -c "$TMP/jar" -H "Origin: $portal" -d user=admin --data-urlencode "password=$(admin_password)"
}
get() { curl -sSf -b "$TMP/jar" "${@:2}" "$portal/api/portal/v1/$1"; }
bill() { get "usage/$1" | jq -c "$2"; }
calls_of_ann() { bill "$month" '[.rows[] | select(.owner == "ann").calls] | add'; }
ann_has() { expect "$1" calls_of_ann; }
ann_has_at_least() { calls_of_ann | jq -e ". >= $1"; }
# Leaves out the note about consumers, which each legacy_cursor causes.
rows_and_notes() { bill "$(months_ago "$1")" '[.rows, (.missing | map(select(contains("consumers") | not))) | length]'; }
legacy_cursor() { request portal-svc totals.cursor "{\"month\": \"$month\", \"after\": ${1:-0}, \"until\": ${2:-0}}"; }

test_1_statistics_do_not_evict_the_bill() {
	new_bus
	limit TOTALS 100000
	new_portal
	bulk events 70
	eventually ann_has 70
	# A new installation has lost nothing.
	bill "$month" .missing | fails grep -E 'may be missing|consumers|no longer exists'
	# The first events expire, so they cannot be counted again.
	request watcher "\$JS.API.STREAM.UPDATE.USAGE" "$(stream USAGE '.config.max_msgs = 5 | .config')"
	bulk statistics 200
	bulk events 5
	eventually ann_has 75
	get "customers?month=$month" | jq -e '.customers[0].calls == 75'
}

test_2_the_oldest_closed_month_goes_and_then_only_new_rows_are_refused() { # full (outages): it waits for several rounds
	new_bus
	for n in 1 2 0; do bulk legacy "$(months_ago "$n")" 20; done
	legacy_cursor
	new_portal
	eventually expect '[100,0]' rows_and_notes 2
	limit BILLS .state.bytes
	bulk events 1
	eventually ann_has 1
	expect '[0,2]' rows_and_notes 2
	expect '[100,0]' rows_and_notes 1
	limit BILLS .state.bytes
	bulk events 1
	eventually ann_has 2
	expect '[101,0]' rows_and_notes 0

	limit BILLS '.state.bytes + 1000'
	bulk events 1 news
	bulk events 100
	eventually ann_has 102
	expect '[101,1]' rows_and_notes 0
	grep 'raise bus.volumeSize' "$TMP/portal.log"
}

test_3_no_bill_is_sent_while_an_earlier_release_counts() { # full (outages): it waits for several rounds
	new_bus
	bulk legacy "$month" 1
	legacy_cursor 0 $((EPOCHSECONDS + 3600))
	new_portal
	ask GET "/api/portal/v1/usage/$month" -b "$TMP/jar" | grep 'being migrated'
	status_is 503
	legacy_cursor
	eventually expect '[5,0]' rows_and_notes 0
}

# Runs deploy/bus/streams.sh against this test's bus, which has no TLS.
streams() (
	kubectl() {
		case $3 in
		port-forward) echo "$bus" && exec sleep infinity ;;
		get) if [[ $4 == secret ]]; then printf %s "$BACKUP_PASSWORD" | base64; else echo 1; fi ;;
		esac
	}
	nats() { command nats "${@:1:3}" "${@:6}"; }
	export -f kubectl nats
	bus=$bus deploy/bus/streams.sh "$@" </dev/null
)

test_4_a_restore_brings_back_the_bill_of_its_backup() { # full (outages): it waits for leases
	new_bus
	nats --no-context -s "nats://$bus" --user quota-store --password "$BUS_ACCESS_PASSWORD" stream add QUOTAS --subjects 'quotas.>' --defaults
	# An earlier release saved USAGE first, so its cursor is ahead of the saved events, which it has counted.
	bulk legacy "$month" 3
	bulk events 10
	local written=$((EPOCHSECONDS + 1))
	legacy_cursor 12 $((written + 20))
	request backup "\$JS.API.STREAM.DELETE.BILLS"
	streams backup "$TMP/released"
	run_watcher
	new_portal
	eventually expect '[15,1]' rows_and_notes 0
	bulk events 7
	eventually ann_has 7
	streams backup "$TMP/current"

	streams restore --replace "$TMP/released"
	run_watcher
	eventually expect '[15,1]' rows_and_notes 0
	bulk events 1
	eventually ann_has 1

	streams restore --replace "$TMP/current"
	bulk events 1
	eventually ann_has 8
}

test_5_an_hour_of_240_pods_waits_for_the_portal() { # full (outages): it adds up 172,800 events
	local calls
	new_bus
	legacy_cursor
	bulk events $((240 * 3600 / 5))
	run_watcher
	gauge_is usage-events '. > 0.5 and . < 0.8'
	new_portal
	# Each step has its own deadline, so that the test does not depend on the machine's speed.
	for calls in {20000..160000..20000}; do eventually ann_has_at_least "$calls"; done
	eventually ann_has 172800
	run_watcher
	gauge_is usage-events '. == 0'
}

test_6_a_large_bill_needs_little_memory_and_delays_no_other_request() { # full (outages): it has 70,000 rows
	local json status=0
	new_bus
	bulk legacy "$month" 14000
	legacy_cursor
	new_portal
	eventually get "usage/$(months_ago 1)"
	# These rows equal 14 months of 1,000 customers. Four months of 10,000 must fit without an alert, too.
	run_watcher
	gauge_is bills '. > 0 and . / 14000 * 40000 < 0.8'

	# This client stops reading after one byte, until the other requests have been answered.
	exec {json}< <(get "usage/$month")
	read -rn1 -u "$json"
	curl -sf "$portal/oauth2/jwks"
	same "70000 $((70000 * 12360))" "$(get "usage/$month.csv" | awk -F, 'NR > 1 && $8 { rows++; n += $8 } END { print rows, n }')"
	same 70000 "$({ echo '{' && cat <&"$json"; } | jq '.rows | length')"
	is_sanitized || awk '/VmHWM/ { print; exit $2 > 48 * 1024 }' "/proc/$portal_pid/status"

	# Clients that leave free their places, and a download that loses the bus fails.
	for _ in {1..10}; do get "usage/$month" | head -c1 || true; done
	eventually expect '[0,2]' rows_and_notes 1
	get "usage/$month" | { read -rn1 && kill -KILL "$bus_pid" && cat >/dev/null; } || status=$?
	same 18 "$status" # curl's status for a partial file
}

test_7_the_streams_grow_with_the_volume() { # full (outages): it starts another bus
	BUS_VOLUME_GIB=2 new_bus
	expect 256 stream BILLS '.config.max_bytes / 1048576'
	expect 384 stream USAGE '.config.max_bytes / 1048576'
}

test_8_a_report_covers_only_the_days_that_the_bus_still_has() {
	period() { get "applications/$application/usage?days=$1" | jq -c '[.days, (.series | length), (.series | map(.ok) | add)]'; }
	new_bus
	new_portal
	while [[ $(date -u +%H%M) == 2359 ]]; do sleep 1; done # the test needs one day
	expect '[1,1,0]' period 90
	bulk days "$application" 40
	expect '[40,40,40]' period 90
	expect '[7,7,7]' period 7
	# Half of the days remain, and the oldest of them may be incomplete.
	limit TOTALS '.state.bytes / 2'
	expect '[19,19,19]' period 90
}

test_9_apictl_prints_the_bill_and_the_callers_of_consumers() {
	local apictl=$bin/apictl password
	usage() { "$apictl" usage "$@" 2>"$TMP/notes" | tr -s " "; }
	has_orphan_note() { bill "$month" .missing | grep 'their application no longer exists'; }
	refuses() { { fails "$apictl" usage "${@:2}"; } 2>&1 | grep -F -- "$1"; }
	new_bus
	legacy_cursor
	new_portal
	password=$(admin_password)
	HOME=$(mktemp -dp "$TMP")
	refuses 'apictl add-env' --month "$month"
	"$apictl" add-env -e k8s --apim="$portal"
	"$apictl" login k8s -u admin --password-stdin <<<"$password"
	bulk events 1
	bulk consumer ann 2
	bulk consumer bolt 4 news
	bulk orphan news
	eventually expect "OWNER KIND API VERSION PLAN CALLS SUCCEEDED 4XX 5XX REFUSED SANDBOX COST ESTIMATED SECURITY
ann consumer default/store v1 pro 2 2 0 0 0 0 0 0 partners
ann portal default/store v1 Business 1 1 0 0 0 0 0 0 <none>
bolt consumer default/news v1 pro 4 4 0 0 0 0 0 0 partners" usage --month "$month"
	grep '^Note: The totals of consumers are incomplete' "$TMP/notes"
	eventually has_orphan_note
	same 1 "$(curl -sf "$portal/gateway/live/v2" | grep -c ' suspended$')"
	same "$(get "usage/$month.csv")" "$("$apictl" usage --month "$month" -o csv -e k8s)"
	eventually expect "CALLER KIND OWNER SECURITY API VERSION CALLS
ann consumer <none> partners default/store v1 2
till application ann <none> default/store v1 1" usage store --days 30
	usage store -n default
	grep '^Note: The portal has only . of the last 30 days' "$TMP/notes"
	refuses 'API "store" is not among' store -n other
	refuses 'expected a month such as' --month ../apis
	refuses 'or an earlier one' --month 2999-01
	refuses 'use 1 to 90' store --days 91
	refuses 'give either' store --month "$month"
}

run_tests
