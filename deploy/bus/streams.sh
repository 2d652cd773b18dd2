#!/usr/bin/env bash
# streams.sh backup|restore FOLDER, or streams.sh info STREAM: the events, usage and quotas on the bus. It needs kubectl, jq and nats.
# restore replaces the streams, with a copy on each server, and restarts the bus.
set -euo pipefail
if (($# != 2)) || [[ ! $1 =~ ^(backup|restore|info)$ ]]; then
	sed -n '2,3s/^# //p' "$0" >&2
	exit 2
fi
# Calls go on during a backup. In this order, it has every event that its totals have counted, and the portal adds the others.
streams=(EVT TOTALS BILLS USAGE QUOTAS)
tmp=$(mktemp -d)
k() { kubectl -n wso2-system "$@"; }
secret() { k get secret "$1" -o "jsonpath={.data.$2}" | base64 -d; }

kubectl -n wso2-system port-forward "${POD:-service/nats}" :4222 >"$tmp/forward" &
forward=$!
trap 'kill "$forward" 2>/dev/null; rm -rf "$tmp"' EXIT
until address=$(grep -om1 '127.0.0.1:[0-9]*' "$tmp/forward"); do
	kill -0 "$forward"
	sleep 0.1
done
secret apim-bus-tls 'ca\.crt' >"$tmp/ca.crt"
NATS_PASSWORD=$(secret apim-bus-credentials backup)
export NATS_PASSWORD
bus() { # STREAM ARGUMENT...
	local user=backup
	[[ $1 != QUOTAS ]] || user=backup-quotas
	NATS_USER=$user nats --no-context --server "$address" --tlsca "$tmp/ca.crt" --inbox-prefix _INBOX.backup "${@:2}"
}

case $1 in
info) bus "$2" request --raw "\$JS.API.STREAM.INFO.$2" '' ;;
backup)
	mkdir -p "$2"
	names=$(bus BILLS request --raw "\$JS.API.STREAM.NAMES" '{}' | jq -ce .streams)
	[[ $names == *'"BILLS"'* ]] || streams=(EVT TOTALS USAGE QUOTAS) # the bus of an earlier release
	for stream in "${streams[@]}"; do bus "$stream" backup stream --no-progress --no-consumers --chunk-size 32KB "$stream" "$2/$stream"; done
	;;
restore)
	streams=(EVT TOTALS USAGE)
	for stream in BILLS QUOTAS; do # the backups of earlier releases lack these
		[[ ! -e $2/$stream ]] || streams+=("$stream")
	done
	for stream in "${streams[@]}"; do
		jq -e .config.name "$2/$stream/backup.json" >/dev/null
	done
	replicas=$(k get statefulset nats -o 'jsonpath={.spec.replicas}')
	# The watcher would create a deleted stream again.
	watchers=$(k get deployment watcher -o 'jsonpath={.spec.replicas}')
	trap 'k scale deployment/watcher --replicas="$watchers"; kill "$forward" 2>/dev/null; rm -rf "$tmp"' EXIT
	k scale deployment/watcher --replicas=0
	k wait --for=delete pod -l app.kubernetes.io/name=watcher --timeout=2m
	# All are deleted first, so that the portal never mixes present and restored data. It rebuilds a missing BILLS from TOTALS.
	for stream in BILLS "${streams[@]}"; do
		bus "$stream" request --raw "\$JS.API.STREAM.DELETE.$stream" '' >/dev/null
	done
	for stream in "${streams[@]}"; do
		bus "$stream" backup restore stream --no-progress --replicas "$replicas" "$2/$stream"
	done
	# Gateways and bus-access read the quotas again when they reconnect.
	k rollout restart statefulset/nats
	k rollout status statefulset/nats --timeout=10m
	;;
esac
