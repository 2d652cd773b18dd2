#!/usr/bin/env bash
# streams.sh backup FOLDER | restore [--replace] FOLDER | info STREAM: the events, usage and quotas on the bus. It needs kubectl, jq and nats.
# backup replaces the archives in FOLDER once all new ones are complete. restore replaces the streams, with a copy on each server, and restarts the bus.
# It stops if the bus has newer bills, usage or quotas than the backup. --replace deletes them.
set -euo pipefail
replace=false operands=()
for argument; do
	if [[ $argument == --replace ]]; then replace=true; else operands+=("$argument"); fi
done
set -- "${operands[@]}"
if (($# != 2)) || [[ ! $1 =~ ^(backup|restore|info)$ || $2 == -* || ($replace == true && $1 != restore) ]]; then
	sed -n '2,4s/^# //p' "$0" >&2
	exit 2
fi
tmp=$(mktemp -d)
partial='' watchers=''
fail() { echo "error: $*" >&2; exit 1; }
k() { kubectl -n wso2-system "$@"; }
secret() { k get secret "$1" -o "jsonpath={.data.$2}" | base64 -d; }

clean_up() {
	kill "$forward" 2>/dev/null || true
	rm -rf "$tmp" ${partial:+"$partial"}
	[[ -z $watchers ]] || k scale deployment/watcher --replicas="$watchers"
}

kubectl -n wso2-system port-forward "${POD:-service/nats}" :4222 >"$tmp/forward" &
forward=$!
trap clean_up EXIT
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
info() { bus "$1" request --raw "\$JS.API.STREAM.INFO.$1" ''; }

archive_is_whole() { # FOLDER STREAM
	[[ $(jq -r .config.name "$1/$2/backup.json") == "$2" ]] && bus "$2" backup validate --no-progress "$1/$2" >/dev/null
}

backup() { # FOLDER
	# Calls go on during a backup. In this order, it has every event that its totals have counted, and the portal adds the others.
	local streams=(EVT TOTALS BILLS USAGE QUOTAS) names stream
	mkdir -p "$1"
	partial=$(mktemp -d "$1/.partial.XXXXXX")
	names=$(bus BILLS request --raw "\$JS.API.STREAM.NAMES" '{}' | jq -ce .streams)
	[[ $names == *'"BILLS"'* ]] || streams=(EVT TOTALS USAGE QUOTAS) # the bus of an earlier release
	for stream in "${streams[@]}"; do
		bus "$stream" backup stream --no-progress --no-consumers --chunk-size 32KB "$stream" "$partial/$stream"
		archive_is_whole "$partial" "$stream" || fail "the new archive of $stream is damaged, so $1 is unchanged; run this command again"
	done
	trap '' HUP INT TERM # or the folder could have the archives of two backups
	for stream in BILLS "${streams[@]}"; do
		[[ ! -e $1/$stream ]] || mv "$1/$stream" "$partial/former-$stream"
	done
	for stream in "${streams[@]}"; do mv "$partial/$stream" "$1/"; done
}

# Fails if a stream that a restore deletes has changed since the backup. EVT is left out, because the installation itself adds events.
refuse_newer() { # FOLDER
	local stream saved present newer=()
	for stream in BILLS TOTALS USAGE QUOTAS; do
		saved=$1/$stream/backup.json
		[[ -e $saved || $stream != QUOTAS ]] || continue
		[[ -e $saved ]] || saved=$1/TOTALS/backup.json # which has the bills of an earlier release
		present=$(info "$stream" | jq -r 'if .error.err_code == 10059 or .state.messages == 0 then "0" else .state.last_ts // empty end')
		[[ -n $present ]] || fail "the bus does not report the state of $stream, so nothing was changed; wait until its pods are ready"
		# Without the Z, these times sort as text, however many decimals they have.
		jq -e --arg present "${present%Z}" '.state.last_ts | rtrimstr("Z") >= $present' "$saved" >/dev/null || newer+=("$stream")
	done
	((${#newer[@]} == 0)) || fail "the bus has newer data than the backup in ${newer[*]}, so nothing was changed; download the bills that you need, and add --replace to delete that data"
}

restore() { # FOLDER
	local streams=(TOTALS USAGE) stream replicas saved present
	for stream in BILLS QUOTAS; do # the backups of earlier releases lack these
		[[ ! -e $1/$stream ]] || streams+=("$stream")
	done
	for stream in EVT "${streams[@]}"; do
		archive_is_whole "$1" "$stream" || fail "the archive $1/$stream is missing or damaged, so nothing was changed; use another backup"
	done
	[[ $replace == true ]] || refuse_newer "$1"
	replicas=$(k get statefulset nats -o 'jsonpath={.spec.replicas}')
	# The watcher would create a deleted stream again.
	watchers=$(k get deployment watcher -o 'jsonpath={.spec.replicas}')
	k scale deployment/watcher --replicas=0
	k wait --for=delete pod -l app.kubernetes.io/name=watcher --timeout=2m
	# A subscriber's mirror skips the sequence numbers that it has seen, so EVT must never go back (ADR 194). Error 10059 is "not found".
	saved=$(jq .state.last_seq "$1/EVT/backup.json")
	present=$(info EVT | jq 'if .error.err_code == 10059 then -1 else .state.last_seq // empty end')
	[[ -n $present ]] || fail "the bus does not report the state of EVT, so nothing was changed; wait until its pods are ready"
	if ((present < saved)); then
		streams=(EVT "${streams[@]}")
	else
		echo "keeping the stream EVT, because it has reached event $present and the backup ends at event $saved"
	fi
	# All are deleted first, so that the portal never mixes present and restored data. It rebuilds a missing BILLS from TOTALS.
	for stream in BILLS "${streams[@]}"; do
		bus "$stream" request --raw "\$JS.API.STREAM.DELETE.$stream" '' >/dev/null
	done
	for stream in "${streams[@]}"; do
		bus "$stream" backup restore stream --no-progress --replicas "$replicas" "$1/$stream"
	done
	# Gateways and bus-access read the quotas again when they reconnect.
	k rollout restart statefulset/nats
	k rollout status statefulset/nats --timeout=10m
}

"$1" "$2"
