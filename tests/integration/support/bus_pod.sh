# shellcheck shell=bash disable=SC2317,SC2034,SC2154 # called and read by tests; bin: of services.sh
# The pod of the bus as processes: the server with the shipped configuration, and bus-access with the rights of its manifest.
# Sourced after services.sh.
port=$(free_port)
bus=localhost:$port
export ACCESS_DIR=$TMP/nats-access STORE_DIR=$TMP/bus

entry() { k get secret "$1" -n "$2" -o json | jq -r --arg key "$3" '.data[$key] | @base64d'; }
prepare() { NATS_PASSWORD=$BUS_ACCESS_PASSWORD "$bin/bus-access" prepare --kubeconfig "$TMP/nats.kubeconfig"; }
has_ended() { ! ps -o stat= -p "$1" | grep -v Z; }
stop() { kill "$1" && eventually has_ended "$1"; }

start_server() {
	prepare
	entry apim-bus-tls wso2-system ca.crt >"$TMP/ca.crt"
	start nats nats-server -c "$TMP/nats/nats.conf"
	server=$!
}

start_sidecar() {
	start bus-access env LISTEN_PORT="${SIDECAR_PORT:--1}" NATS_URL="nats://$bus" NATS_PASSWORD="$BUS_ACCESS_PASSWORD" "$bin/bus-access" --kubeconfig "$TMP/nats.kubeconfig"
	sidecar=$!
}

nats_port_is_open() { [[ -n $(ss -Htln "sport = :$port") ]]; }

client() { nats --no-context -s "nats://$bus" --tlsca "$TMP/ca.crt" "$@"; }

install_bus_pod() {
	install_operator
	export_bus_passwords
	mkdir "$TMP/nats" "$ACCESS_DIR"
	sed "s|^listen:.*|listen: 127.0.0.1:$port|; /^http:/d; /^include.*monitoring/d; s|store_dir: /data|store_dir: $STORE_DIR|" deploy/bus/nats.conf >"$TMP/nats/nats.conf"
	sed "/client-certificate-data/d; s|client-key-data:.*|token: $(k create token nats -n wso2-system)|" "$KUBECONFIG" >"$TMP/nats.kubeconfig"
}
