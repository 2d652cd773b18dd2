#!/usr/bin/env bash
# test_quotas.sh: the store of quotas, with the logins that api-svc gives to gateways and the requests that they send.
# full (integration): conformance tests cover stored quotas
# shellcheck disable=SC2317,SC2016 # tests are called by name; subjects begin with $
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/bus_pod.sh
. tests/integration/support/bus_pod.sh
declare -A password
EXPECTED=Nats-Expected-Last-Subject-Sequence

diagnose() { tail -n 5 "$TMP"/{nats,bus-access}.log; }
as() { client --user "quotas-$1" --password "${password[$1]}" --inbox-prefix _INBOX.gateway --timeout 10s "${@:2}"; }
# write NAMESPACE API TEXT [AFTER [FLAG...]]: prints the reply.
write() { as "$1" request --raw "quotas.$2" "$3" -H "$EXPECTED:${4:-0}" "${@:5}"; }
writes() { write "$@" | jq -e .seq; }
oldest() { as "$1" request --raw '$JS.API.DIRECT.GET.QUOTAS' "{\"seq\": ${3:-1}, \"next_by_subj\": \"quotas.$2\"}"; } # NAMESPACE API [FROM]
stored() { # the subjects of the stream, with their numbers of messages
	client --user backup-quotas --password "$BACKUP_PASSWORD" --inbox-prefix _INBOX.backup \
		request --raw '$JS.API.STREAM.INFO.QUOTAS' '{"subjects_filter": ">"}' | jq -c .state.subjects
}
is_served() { write "$1" probe text 999999 | grep 10071; }

begin() {
	eventually fails nats_port_is_open
	rm -rf "$STORE_DIR"
	for ns in red blue; do "$bin/apictl" add api -n store --namespace "$ns" --override "--from-file=$TMP/api.yaml"; done
}

start_pod() {
	start_server
	start_sidecar
	for service in watcher api-svc; do NATS_CA_PEM=$(entry apim-bus-credentials wso2-system ca.crt) start_service "$service"; done
	for ns in red blue; do
		eventually expect "quotas-$ns" entry mgw-replicas "$ns" username
		password[$ns]=$(entry mgw-replicas "$ns" password)
		eventually is_served "$ns"
	done
}

test_a_namespace_reads_and_writes_only_its_own_counts() {
	begin
	start_pod
	red=$(writes red store of-red)
	writes blue store of-blue
	expect of-red oldest red store
	expect of-blue oldest blue store
	write red store late | grep 10071
	for api in '>' '*.store' blue.store; do oldest red "$api" 2>&1 | fails grep of-; done
	as red request --raw '$JS.API.DIRECT.GET.QUOTAS' '{"multi_last": ["quotas.>"]}' 2>&1 | fails grep of-
	writes red blue.store forged
	for subject in quotas.blue.other store.blue.quotas.other; do as red publish quotas.store late --reply "$subject"; done
	as red publish store.blue.quotas.other forged || true
	eventually grep -F 'Publish Violation - Subject "store.blue.quotas.other"' "$TMP/nats.log"
	writes red store second "$red" -H Nats-Rollup:all -H "$EXPECTED-Subject:quotas.blue.store"
	same '{"quotas.blue.store":1}' "$(stored | jq -c 'with_entries(select(.key | startswith("quotas.red.") | not))')"
}

test_a_namespace_that_fills_its_part_stops_no_other_and_no_work() {
	begin
	probe_port=$(free_port)
	QUOTA_STORE_MIB=1 SIDECAR_PORT=$probe_port start_pod
	large=$(printf '%16000s' large)
	for ((i = 0; i < 64; i++)); do writes red "api-$i" "$large" || break; done
	((i > 16 && i < 32))
	write red more "$large" | grep 'store of quotas is full'
	is_reported() { curl -s "http://127.0.0.1:$probe_port/metrics" | grep -F 'apim_store_used_ratio{store="quotas"} 0.9'; }
	eventually is_reported
	writes blue store "$large"
	k patch api store -n red --type=merge -p '{"spec": {"retries": 2}}'
	is_reconciled() { k get api store -n red -o json | jq -e '.status.observedGeneration == .metadata.generation'; }
	eventually is_reconciled

	for pid in "$sidecar" "$server"; do stop "$pid"; done
	k delete api store -n blue
	start_server
	QUOTA_STORE_MIB=1 start_sidecar
	is_full() { write red more "$large" | grep 'is full'; }
	eventually is_full
	expect "$large" oldest red api-0
}

restart_pod() {
	for pid in "$sidecar" "$server"; do stop "$pid"; done
	start_server
	start_sidecar
}
marker() { echo "$STORE_DIR/deleted-quotas.$1.mgw-replicas"; }
create_api() { k create -n "$1" -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: $2}, spec: {definition: {configmapName: none}}}"; }

test_the_counts_of_a_missing_api_are_kept_for_seven_days() {
	begin
	start_pod
	create_api red retired
	for api in red.store red.retired blue.store; do writes "${api%.*}" "${api#*.}.mgw-replicas" counts; done
	writes red named.example counts
	k delete api retired -n red
	k delete api store -n blue
	for api in red.retired blue.store; do eventually test -e "$(marker "$api")"; done
	touch -d '169 hours ago' "$(marker red.retired)"
	touch -d '167 hours ago' "$(marker blue.store)"
	# As in a restore, the bus starts before the API of namespace blue exists.
	restart_pod
	eventually expect '{"quotas.blue.store.mgw-replicas":1,"quotas.red.named.example":1,"quotas.red.store.mgw-replicas":1}' stored
	create_api blue store
	eventually expect counts oldest blue store.mgw-replicas
	eventually fails compgen -G "$STORE_DIR/deleted-*"
}

test_deleted_apis_make_room_for_a_new_one() {
	begin
	QUOTA_STORE_MIB=1 start_pod
	large=$(printf '%16000s' large)
	for ns in red blue; do writes "$ns" store.mgw-replicas counts; done
	k delete api store -n blue
	for ((i = 0; i < 30; i++)); do
		create_api red "preview-$i"
		writes red "preview-$i.mgw-replicas" "$large"
		k delete api "preview-$i" -n red
	done
	# Namespace red is at its own limit, so it gains nothing from the log of blue.
	same '[1,1,null,1]' "$(stored | jq -c '[.["quotas.\("red.store", "blue.store", "red.preview-0", "red.preview-20").mgw-replicas"]]')"
}

test_a_namespace_with_only_a_shared_gateway_has_rights_and_a_bus_user() {
	begin
	start_pod
	k create namespace green
	k create -n green -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: SharedGateway, metadata: {name: common}}'
	eventually expect quotas-green entry mgw-replicas green username
	password[green]=$(entry mgw-replicas green password)
	eventually is_served green
	"$bin/apictl" add api -n store --namespace green --shared-gateway common "--from-file=$TMP/api.yaml"
	writes green store.mgw-replicas of-green
	k delete api store -n green
	eventually test -e "$(marker green.store)"
	is_served green
}

test_the_streams_of_a_killed_earlier_bus_are_moved() {
	begin
	cat >"$TMP/earlier.conf" <<-END
		listen: 127.0.0.1:$port
		jetstream { store_dir: "$STORE_DIR", sync_interval: always }
		accounts { quotas-red: { jetstream: enabled, users: [{ user: red, password: red }] } }
	END
	start earlier nats-server -c "$TMP/earlier.conf"
	earlier() { nats --no-context -s "nats://red:red@$bus" "$@"; }
	eventually earlier stream add QUOTAS --subjects 'quotas.>' --allow-direct --max-msgs 4096 --max-msgs-per-subject 32 --max-msg-size 16384 --defaults
	earlier request quotas.store 'batch {{Count}}' --count 40
	earlier request quotas.other only
	kill -KILL $!
	eventually fails nats_port_is_open
	start_pod
	expect '{"quotas.red.other":1,"quotas.red.store":32}' stored
	expect 'batch 9' oldest red store
	expect 'batch 40' oldest red store 32
	writes red store next 32
	expect 'batch 10' oldest red store
	eventually fails test -e "$STORE_DIR/jetstream/quotas-red/streams/QUOTAS"
}

test_the_shared_stream_of_a_release_keeps_its_batches() {
	recording=tests/released/5-f1e0b7d/quotas.json
	begin
	k create namespace team
	"$bin/apictl" add api -n metered --namespace team "--from-file=$TMP/api.yaml"
	stream=$STORE_DIR/$(jq -r .stream.path "$recording")
	mkdir -p "$stream"
	jq -r .stream.files "$recording" | base64 -d | tar -xz -C "$stream"
	start_pod
	eventually expect quotas-team entry mgw-replicas team username
	password[team]=$(entry mgw-replicas team password)
	eventually is_served team
	sequence=0
	for batch in $(jq -r '.batches[]' "$recording"); do
		sequence=$((sequence + 1))
		same "$batch" "$(oldest team metered.mgw-replicas "$sequence" | head -c -3 | base64 -w0)"
	done
	expect $((sequence + 1)) writes team metered.mgw-replicas next "$sequence"
}

install_bus_pod
{
	k create configmap controller-config -n wso2-system --from-literal=dockerRegistry=registry.example
	k create secret generic apim-api-keys -n wso2-system "--from-literal=key=$(openssl rand -hex 32)"
	for ns in red blue; do k create namespace "$ns"; done
} >/dev/null
printf 'openapi: 3.0.0\ninfo: {title: t, version: v1}\nx-wso2-basePath: /t\nx-wso2-disable-security: true\nx-wso2-production-endpoints: {urls: [http://products]}\npaths: {/x: {get: {responses: {200: {description: ok}}}}}\n' >"$TMP/api.yaml"
run_tests
