#!/usr/bin/env bash
# try.sh: a first look without a cluster: builds the toolkit and the gateway, starts the API of scenario 1 with its backend on
# loopback, and calls it with a token and without.
# try.sh stop: stops both.
#
#   API       another OpenAPI document, from the top of the clone; or a folder of manifests, which is served and watched until Ctrl-C
#   FLAGS     for a folder: flags of gateway, such as --backend http://localhost:8000
#   B         the folder of the built programs (default build/release)
#   TRY_DIR   the folder for configuration, logs and process ids (default build/try)
set -euo pipefail
[[ $OSTYPE == linux* ]] || { echo "try: the gateway runs only on Linux: run deploy/container.sh try instead" >&2 && exit 1; }
cd "$(dirname "$(readlink -f "$0")")/.."
B=${B:-build/release}
dir=$(readlink -m "${TRY_DIR:-build/try}")
sample=$PWD/deploy/samples/scenario-1
document=${API:-deploy/samples/scenario-1/products_swagger.yaml}
export no_proxy=127.0.0.1

die() {
	echo "try: $1" >&2
	exit 1
}

# After a reboot a process id may belong to another program. Gateway and backend have the folder on their command line.
is_ours() { tr '\0' ' ' 2>/dev/null <"/proc/$1/cmdline" | grep -qF -- "$dir/"; }

stop_previous() {
	local pid
	[[ -f $dir/pids ]] || return 0
	while read -r pid; do
		while is_ours "$pid" && kill -INT "$pid" 2>/dev/null; do sleep 0.1; done
	done <"$dir/pids"
	rm -f "$dir/pids"
}

# A job that was just forked ignores SIGINT until its program runs: repeat it.
stop_jobs() {
	# shellcheck disable=SC2046 # one word per job
	while [[ -n $(jobs -pr) ]]; do
		kill -INT $(jobs -pr) 2>/dev/null || true
		sleep 0.1
	done
}

case ${1:-} in
'') ;;
stop)
	[[ ! -e $dir/lock ]] || flock -n "$dir/lock" true || die "'make try' is still running: stop it with Ctrl-C"
	stop_previous
	echo "try: gateway and backend are stopped"
	exit
	;;
*) die "\"$1\" is no command: use hack/try.sh or hack/try.sh stop" ;;
esac

[[ $PWD$dir =~ ^[A-Za-z0-9/._-]+$ ]] ||
	die "the path $PWD has characters that nginx.conf cannot contain: move the clone to a path of letters, digits and /._-"
[[ -e $document ]] || die "there is no file $document: name an OpenAPI document or a folder of manifests, as in 'make try API=openapi.yaml'"
mkdir -p "$dir"
exec 9>"$dir/lock"
flock -n 9 || die "another 'make try' is running in this clone: wait for its end, or stop it with Ctrl-C"

STAGE_LOGS=$dir/logs STAGE_INTERVAL=5
# shellcheck source=deploy/stage.sh
. deploy/stage.sh
trap 'stages_stop; stop_jobs' EXIT

is_in_use() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

free_port() { # PREFERRED
	local port
	for port in $(seq "$1" 1000 65535); do
		is_in_use "$port" || { echo "$port" && return; }
	done
	die "port $1 and every 1000th after it are in use: stop one of the programs that listen there"
}

# nginx-dev depends on many packages for building Debian packages. Its headers are enough.
headers=$dir/headers
download() { (cd "$headers.new" && apt-get -q download nginx-dev); }
packages() {
	deploy/local/apt.sh --gateway
	[[ -d /usr/share/nginx/src ]] || [[ -d $headers ]] || {
		rm -rf "$headers.new" && mkdir "$headers.new"
		download || { apt-get -q update && download; } || die "apt-get cannot download nginx-dev: its messages are above"
		for package in "$headers.new"/*.deb; do dpkg-deb -x "$package" "$headers.new"; done
		mv "$headers.new" "$headers"
	}
}

build() {
	[[ ! -d $headers ]] || export NGINX_DEV=$headers/usr/share/nginx/src
	# The module first: nginx' configure then runs beside the compiler.
	make --no-print-directory -j"$(nproc)" "$B/gateway/ngx_http_apim_module.so" "$B/bin/gateway" "$B/bin/toolkit" "$@"
}

write_conf() {
	cat >"$dir/conf.yaml" <<-END
		securities:
		  - name: default-security-jwt
		    type: JWT
		    issuers:
		      - issuer: https://wso2apim:32001/oauth2/token
		        audience: http://org.wso2.apimgt/gateway
		        keys:
		          - pem: |
		$(sed 's/^/              /' tests/data/wso2am300.pem)
	END
}

serve_folder() {
	stage "toolkit and gateway" build "$B/bin/gateway-local"
	stages_stop
	write_conf
	# shellcheck disable=SC2086 # several words
	GATEWAY_BIND=${GATEWAY_BIND:-127.0.0.1} GATEWAY_CONF=${GATEWAY_CONF:-$dir/conf.yaml} GATEWAY_WORKERS=1 GATEWAY_HTTP_PORT=$(free_port 9090) \
		GATEWAY_HTTPS_PORT=$(free_port 9095) GATEWAY_METRICS_PORT=$(free_port 9797) exec "$B/bin/gateway" "$document" --watch ${FLAGS:-}
}

compile_api() {
	rm -rf "$dir/documents" "$dir/api" "$dir/backend"
	mkdir -p "$dir/documents" "$dir/backend"
	cp "$document" "$dir/documents/"
	write_conf
	"$B/bin/toolkit" build "$dir/documents" "$dir/api" --conf "$dir/conf.yaml"
}

# One change per line (t): a path that was put in may contain /tmp/. Requests that the sample does not know are answered with
# themselves: another document has other paths.
start_backend() {
	sed "s|listen 8080|listen 127.0.0.1:$backend|; t; s|/srv/products|$sample/backend/data|; t; s|/tmp/|$dir/backend/|; t
		s|return 40[45];|return 200 '{\"request\":\"\$request_method \$request_uri\"}';|" \
		"$sample/backend/nginx.conf" >"$dir/backend/nginx.conf"
	((EUID != 0)) || echo "user root;" >>"$dir/backend/nginx.conf" # only root may be able to read the clone
	setsid /usr/sbin/nginx -e stderr -c "$dir/backend/nginx.conf" >"$dir/logs/backend.log" 2>&1 </dev/null 9>&- &
}

start_gateway() {
	local name urls=()
	while read -r name; do # of an endpoint, which has up to 32 URLs
		urls+=("${name%)}_endpoint_"{0..31}"=http://127.0.0.1:$backend")
	done < <(grep -oE '[A-Za-z0-9_.-]+_(prod|sand)\)' <<<"$contract" | sort -u)
	GATEWAY_BIND=${GATEWAY_BIND:-127.0.0.1} GATEWAY_HTTP_PORT=$http GATEWAY_HTTPS_PORT=$https GATEWAY_METRICS_PORT=$metrics \
		GATEWAY_MODULE=$(readlink -f "$B/gateway/ngx_http_apim_module.so") GATEWAY_WORKERS=1 \
		setsid env "${urls[@]}" "$B/bin/gateway" "$dir/api" >"$dir/logs/gateway.log" 2>&1 </dev/null 9>&- &
}

# nginx writes its pid file when it has its ports, so another program's answer is not taken for the gateway's.
is_up() { [[ -s $dir/backend/nginx.pid && -s $dir/api/run/nginx.pid ]] && curl -sf -o /dev/null "http://127.0.0.1:$http/health/"; }

# False if one of the programs ended before both were up.
start() {
	local end=$((SECONDS + 60))
	backend=$(free_port 8080) http=$(free_port 9090) https=$(free_port 9095) metrics=$(free_port 9797)
	start_backend
	start_gateway
	jobs -pr >"$dir/pids" # for 'make try-stop', however this script ends
	until is_up; do
		(($(jobs -pr | wc -l) == 2)) || return 1
		((SECONDS < end)) || die "the gateway does not answer after 60 s: see $dir/logs/gateway.log"
		sleep 0.1
	done
}

[[ -x $B/bin/gateway ]] || echo "The first run installs packages and builds the gateway: about two minutes."
stop_previous
stage "Debian packages" packages
[[ ! -d $document ]] || serve_folder
stage "toolkit and gateway" build
stage "OpenAPI document" compile_api
grep ': warning: ' "$(stage_log "OpenAPI document")" >&2 || true
contract=$("$B/bin/toolkit" show "$dir/api/contract.json")
until start; do
	# Another program took a port between the look for a free one and the start.
	grep -q 'Address already in use' "$dir"/logs/{backend,gateway}.log || {
		tail -n 5 "$dir"/logs/{backend,gateway}.log >&2
		die "the gateway or its backend ended: their logs are above and in $dir/logs"
	}
	stop_jobs
	rm -f "$dir/backend/nginx.pid" "$dir/api/run/nginx.pid"
done

# "TITLE VERSION at BASE/ (credentials in HEADER)", then lines "    GET PATH SECURITY -> BACKEND". Called is the first GET without
# parameters.
[[ $contract =~ .*\ at\ (.*)/\ \(credentials\ in\ ([^\)]*) ]]
base=${BASH_REMATCH[1]} header=${BASH_REMATCH[2]^}
read -r _ path security _ < <(grep -E '^    GET +/[A-Za-z0-9/._~-]* ' <<<"$contract") || true
[[ $base != *[^A-Za-z0-9/._~-]* ]] || path='' # a shell or curl may take it for something else
url=https://127.0.0.1:$https$base$path
[[ $contract != *$'\n    http only'* ]] || url=http://127.0.0.1:$http$base$path

call() { # CURL-ARGUMENT...
	local answer
	answer=$(curl -sk -w '\n%{http_code}' "$url" "$@") || true
	printf '\n  %s\n' "${answer##*$'\n'} ${answer%$'\n'*}"
}

printf '\nThe API answers at %s\n' "$url"
if [[ $path && $security != open ]]; then
	printf '\n  %s\n' "curl -k $url -H \"$header: Bearer \$(cat tests/data/sample-token.jwt)\""
	call -H "$header: Bearer $(cat tests/data/sample-token.jwt)"
	printf '\nand without a token:\n'
fi
if [[ $path ]]; then
	printf '\n  curl -k %s\n' "$url"
	call
fi
cat <<EOF

Its OpenAPI document is $document: change it and run 'make try${API:+ API=$API}' again.
A sample backend on this machine answers in place of the document's.
'make try-stop' stops the gateway and its backend.
EOF
trap - EXIT
