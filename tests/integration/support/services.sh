# shellcheck shell=bash disable=SC2317 # called by tests
# The operator's services, with the accounts and the bus users that the manifests give them, for tests against a real API server
# and a real bus. Sourced after shell.sh. APICTL names another apictl; the services stand beside it.

bin=$(readlink -f "$(dirname "${APICTL:-build/release/bin/apictl}")")
services=(security-svc ratelimit-svc endpoint-svc api-svc builder-svc watcher)
for program in "${services[@]}" apictl; do
	[[ -x $bin/$program ]] || { echo "$(basename "$0"): SKIPPED: $bin/$program is missing (make)" >&2; exit 77; }
done
command -v nats-server >/dev/null || { echo "$(basename "$0"): SKIPPED: nats-server is missing" >&2; exit 77; }
k() { kubectl "$@"; }
# With us, even if we are killed.
start() {
	local log=$1
	shift
	setpriv --pdeathsig KILL -- "$@" >"$TMP/$log.log" 2>&1 &
}
condition() { # KIND NAME TYPE STATUS REASON [NAMESPACE]
	[[ $(k get "$1" "$2" -n "${6:-default}" -o "jsonpath={.status.conditions[?(@.type=='$3')].status} {.status.conditions[?(@.type=='$3')].reason}") == "$4 $5" ]]
}
exists() { k get "$@"; }
gone() { ! k get "$@"; }

# definition MODULE FILE: prints the path of a file of a Go module that tests/data/crds pins.
definition() {
	local dir
	dir=$(cd tests/data/crds && HOME=$(getent passwd "$(id -u)" | cut -d: -f6) go mod download -json "$1" | jq -r .Dir) && echo "$dir/$2"
}

export_bus_passwords() {
	local user name=
	"$bin/apictl" system init >/dev/null
	for user in "${services[@]}" portal-svc gateway observer bus-access backup; do
		name=${user^^}
		export "${name//-/_}_PASSWORD=$(k get secret -n wso2-system apim-bus-credentials -o json | jq -r --arg user "$user" '.data[$user] | @base64d')"
	done
}

# Without bus-access: no TLS and no subscribers.
start_bus() {
	export_bus_passwords
	bus=127.0.0.1:$(free_port)
	sed "s|^listen:.*|listen: $bus|; /^http:/d; /include \.\./d; s|store_dir: /data|store_dir: $TMP/bus|" deploy/bus/nats.conf >"$TMP/nats.conf"
	start nats env GOGC=40 nats-server -c "$TMP/nats.conf" # as in the manifest
}

start_service() {
	local name=${1^^} password
	password=${name//-/_}_PASSWORD
	sed "/client-certificate-data/d; s|client-key-data:.*|token: $(k create token "$1" -n wso2-system --duration=12h)|" "$KUBECONFIG" >"$TMP/$1.kubeconfig"
	start "$1" env KUBECONFIG="$TMP/$1.kubeconfig" NATS_URL="nats://$bus" NATS_USER="$1" NATS_PASSWORD="${!password}" POD_NAME="$1-0" LISTEN_PORT="${LISTEN_PORT:--1}" \
		TOOLKIT_IMAGE=registry.example/toolkit:1 RUNTIME_IMAGE=registry.example/gateway:1 KANIKO_IMAGE=registry.example/kaniko:1 "$bin/$1"
}

# Creates an empty controller-config, whose keys have their unset values. Without the ConfigMap, the strict ones would apply.
configure_unset_keys() { k create configmap controller-config -n wso2-system --save-config >/dev/null || exit 1; }

install_operator() {
	{
		k apply -f deploy/crds/ && crds_await crd/apis.wso2.com
		k apply -f deploy/controller-artifacts/00-namespace.yaml && k apply -f deploy/controller-artifacts/
		k create configmap apim-config -n wso2-system --save-config
	} >"$TMP/setup.log" 2>&1 || { cat "$TMP/setup.log"; exit 1; }
}
