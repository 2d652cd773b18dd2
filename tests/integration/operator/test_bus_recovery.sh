#!/usr/bin/env bash
# test_bus_recovery.sh: the bus after a full volume and after a restore, with bus-access, the operator and the portal. The test plays the kubelet.
# full (outages): it mounts a small volume, and restarts the bus
# shellcheck disable=SC2317,SC2119 # tests are called by name; one replica of the portal
set -uo pipefail
# bus-access asks the monitoring port of a pod, so the test also gets its own network.
[[ -n ${OWN_NETWORK:-} ]] || OWN_NETWORK=1 exec unshare --map-root-user --mount --net "$0"
ip link set lo up
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/bus_pod.sh
. tests/integration/support/bus_pod.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
SIDECAR_PORT=$(free_port)
volume=$TMP/volume
STORE_DIR=$volume/cluster # the folder of one of three servers

diagnose() { tail -n 5 "$TMP"/{nats,bus-access,watcher}.log; }
request() { # USER SUBJECT BODY [FLAG...]
	local password=${1^^}_PASSWORD
	password=${password//-/_}
	client --user "$1" --password "${!password}" --inbox-prefix "_INBOX.$1" request --raw "${@:2}" </dev/null
}
publish() { request api-svc "evt.deploy.ready.default.$1" "$1" --count "${2:-1}" | jq -e '.error == null'; }
stream() { request backup "\$JS.API.STREAM.INFO.$1" '' | jq -e "$2"; }
probe_get() { curl -s --noproxy '*' "http://127.0.0.1:$SIDECAR_PORT/readyz" "$@"; }
probe_says() { ! probe_get -f && probe_get | grep "$1"; }
volume_fill() { fails cp /dev/zero "$1"; }

start_pod() {
	eventually fails nats_port_is_open
	rm -rf "${volume:?}"/*
	start_server
	start_sidecar
	NATS_CA_PEM=$(<"$TMP/ca.crt")
	export NATS_CA_PEM
	start_service watcher
	watcher=$!
	eventually stream TOTALS .state
	eventually probe_get -f
}

# The kubelet restarts only the server's container.
restart_server() {
	stop "$server"
	start nats nats-server -c "$TMP/nats/nats.conf"
	server=$!
}

# Reports a call under this id. The padding needs a new block of the volume.
report() {
	request gateway evt.usage.default.store "$(jq -nc '{to: now | todate, padding: (" " * 9000), usage: [{api: "store", version: "v1", status: 200,
		count: 1, keyId: "P_BNV5HRCRYHI4T4HYUTJ4TPQ2Ua-k.0123456789abcdefghijkl"}]}')" -H ce-subject:default/store -H "Nats-Msg-Id:$1" | jq -e '.error == null'
}
billed() { ask GET "/api/portal/v1/usage/$(date -u +%Y-%m)" -b "$TMP/jar" | jq '[.rows[].calls] | add'; }

test_1_reconciling_and_billing_resume_after_a_full_volume() {
	start_pod
	start_service ratelimit-svc
	start_portal
	ask POST /auth/password -c "$TMP/jar" -H "Origin: $portal" -d user=admin --data-urlencode "password=$(admin_password)"
	report first
	eventually expect 1 billed

	# The volume has room again before bus-access can look at it.
	kill -STOP "$sidecar"
	volume_fill "$volume/other"
	fails report second
	rm "$volume/other"
	kill -CONT "$sidecar"
	eventually probe_says 'USAGE.* write error'

	volume_fill "$volume/other"
	restart_server
	eventually probe_says 'ran out of space'
	k create -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: gold}, spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 1}}}'
	rm "$volume/other"
	restart_server
	eventually probe_get -f
	for id in first second third; do eventually report "$id"; done
	expect 3 stream USAGE .state.messages
	eventually expect 3 billed
	k wait ratelimiting/gold --for=condition=Ready --timeout="${PATIENCE}s"
}

test_2_a_full_volume_loses_the_streams_of_the_former_single_server() {
	start_pod
	publish kept
	mkdir "$volume/jetstream"
	volume_fill "$volume/jetstream/streams"
	eventually probe_says 'ran out of space'
	restart_server
	eventually probe_get -f
	publish later
	expect 2 stream EVT .state.messages
}

# Runs deploy/bus/streams.sh. No controllers run, so the caller stops the watcher and restarts the server.
streams() (
	kubectl() {
		case $3 in
		port-forward) echo "127.0.0.1:$port" && exec sleep infinity ;;
		get) command kubectl "$@" ;;
		esac
	}
	export -f kubectl
	port=$port deploy/bus/streams.sh "$@" </dev/null
)
has_quotas() { [[ -e $STORE_DIR/jetstream/QUOTAS/streams/QUOTAS ]]; }

subscriber() { client --user subscriber-chat --password "$chat_password" "$@"; }
consumer_create() {
	eventually exists secret chat-events
	chat_password=$(entry chat-events default NATS_PASSWORD)
	eventually subscriber consumer add EVT chat --pull --deliver all --filter 'evt.*.*.*.after' --defaults
}
mirror_has() { subscriber stream info EVT -j | jq -e ".state.messages == $1"; }

consumer_survives_a_restore() {
	stop "$watcher"
	streams restore "$TMP/streams"
	restart_server
	eventually probe_get -f
	publish after 3
	same 3 "$(subscriber consumer next EVT chat --raw --count 3 --timeout "${PATIENCE}s" | grep -c after)"
}

test_3_a_consumer_gets_each_event_after_a_restore_of_an_older_backup() {
	k create -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: EventSubscriber, metadata: {name: chat}, spec: {namespaces: [default], secretNamespace: default}}'
	start_pod
	consumer_create
	eventually has_quotas
	streams backup "$TMP/streams"
	publish before 5
	streams backup "$TMP/streams"
	publish between 20
	eventually mirror_has 25
	consumer_survives_a_restore
}

test_4_a_consumer_gets_each_event_after_a_restore_into_a_new_bus() {
	start_pod
	consumer_create
	publish between 2
	eventually mirror_has 2
	consumer_survives_a_restore
	expect 8 stream EVT .state.messages
}

test_5_a_failed_backup_or_restore_destroys_nothing() {
	start_pod
	stop "$watcher"
	report first
	cp -r "$TMP/streams" "$TMP/copy"
	request backup "\$JS.API.STREAM.DELETE.TOTALS" ''
	fails streams backup "$TMP/streams"
	diff -r "$TMP/copy" "$TMP/streams"

	truncate -s -10 "$TMP"/copy/QUOTAS/*.s2
	fails streams restore "$TMP/copy" 2>"$TMP/said"
	grep 'QUOTAS is missing or damaged' "$TMP/said"
	expect 1 stream USAGE .state.messages

	fails streams restore "$TMP/streams" 2>"$TMP/said"
	grep 'newer data than the backup in USAGE,.*--replace' "$TMP/said"
	expect 1 stream USAGE .state.messages
	streams restore --replace "$TMP/streams"
	expect 0 stream USAGE .state.messages
	report second
	streams backup "$TMP/streams"
	streams restore "$TMP/streams"
	expect 1 stream USAGE .state.messages
}

install_bus_pod
mkdir "$volume"
mount -t tmpfs -o size=8m tmpfs "$volume" || exit 1
trap 'umount -l "$volume"; rm -rf "$TMP"' EXIT
k create -f - >/dev/null <<'END' || exit 1
---
{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: store}, spec: {title: store, version: v1, api: store}}
---
{apiVersion: wso2.com/v1alpha1, kind: PortalApplication, metadata: {namespace: wso2, name: 0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa}, spec: {name: till, owner: ann}}
END
run_tests
