#!/usr/bin/env bash
# test_apictl_portal.sh: apictl's commands for portals, against a portal that records. APICTL names another binary.
# shellcheck disable=SC2317,SC2016,SC2012 # tests are called by name; $ is meant as it stands; names are plain
set -uo pipefail
APISERVER=none # no cluster is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"

apictl=$(readlink -f "${APICTL:-build/release/bin/apictl}")
[[ -x $apictl ]] || { echo "test_apictl_portal.sh: SKIPPED: $apictl is missing (make tools)" >&2; exit 77; }
export PATH=$TMP/bin:$PATH no_proxy='*'
unset KUBECONFIG
mkdir "$TMP/bin"
ln -s "$apictl" "$TMP/bin/apictl"
ln -s "$apictl" "$TMP/bin/apimcli"
sample=$TREE/deploy/samples/scenario-1/products_swagger.yaml
password='a&b#c$d+ e%ü='

port=$(free_port) secure_port=$(free_port)
portal=http://127.0.0.1:$port secure=https://127.0.0.1:$secure_port
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=portal \
	-addext 'subjectAltName=IP:127.0.0.1' -keyout "$TMP/tls.key" -out "$TMP/tls.pem" 2>/dev/null
setpriv --pdeathsig KILL -- python3 tests/integration/cli/apictl/portal_double.py "$port" "$TMP/log" 2>"$TMP/double.err" &
setpriv --pdeathsig KILL -- python3 tests/integration/cli/apictl/portal_double.py "$secure_port" "$TMP/log" "$TMP/tls.pem" "$TMP/tls.key" 2>>"$TMP/double.err" &
secure_pid=$!
for url in "$portal" "$secure"; do
	curl -sk --retry 100 --retry-delay 0 --retry-connrefused --max-time "$PATIENCE" "$url/reset" || { cat "$TMP/double.err"; exit 1; }
done

# fresh [QUERY]: a user who has never used apictl, and an empty portal.
fresh() {
	HOME=$(mktemp -d "$TMP/home.XXXX")
	curl -sf "$portal/reset?${1:-}"
	: >"$TMP/log"
	cd "$HOME"
}
# Each connection with TLS parses the system's certificates, which takes long on a busy machine.
patient() {
	fresh
	apictl set --http-request-timeout=$((PATIENCE * 1000))
}
signed_in() {
	fresh "$@"
	apictl add-env -e k8s --apim="$portal"
	apictl login k8s -u admin --password-stdin <<<"$password"
}
project() { apictl init online-store --oas="$sample" --initial-state=PUBLISHED; }
asked() { grep -qF -- "$1" "$TMP/log" || { echo "not asked: $1"; cat "$TMP/log"; return 1; }; }
never_asked() { fails grep -F -- "$1" "$TMP/log"; }
# refuses STATUS TEXT CMD…: fails so, and its message has the text.
refuses() {
	local rc=0
	"${@:3}" >"$TMP/said" 2>&1 || rc=$?
	cat "$TMP/said"
	same "$1" "$rc"
	grep -qF -- "$2" "$TMP/said"
}

# ---- files that are something else ----

test_what_is_no_project_is_refused() {
	signed_in
	mkdir none
	project
	refuses 1 'none: is empty, expected the folder of a project' apictl import-api -f none -e k8s
	refuses 1 "create one with 'apictl init" apictl import-api -f "$sample" -e k8s
	refuses 1 "create one with 'apictl init" apictl import-api -f /dev/null -e k8s
	echo words >words
	refuses 1 'words: has type string, expected environments' apictl import-api -f online-store -e k8s --params=words
	while IFS='|' read -r params message; do
		echo "$params" >params.yaml
		refuses 1 "$message" apictl import-api -f online-store -e k8s --params=params.yaml
	done <<-'END'
		environments: {k8s: {}}|params.yaml: environments has type object, expected a list
		environments: [{name: k8s, endpoints: "http://x"}]|params.yaml: endpoints has type string
		environments: [{name: k8s, endpoints: {production: {}}}]|endpoints.production has no url
		environments: [{name: k8s, certs: x.pem}]|params.yaml: certs has type string
	END
	sed -i "s/^endpointConfig: .*/endpointConfig: '7'/" online-store/Meta-information/api.yaml
	echo 'environments: [{name: k8s, endpoints: {production: {url: "http://x"}}}]' >params.yaml
	refuses 1 'endpointConfig has type' apictl import-api -f online-store -e k8s --params=params.yaml
	iconv -t UTF-16 "$sample" >online-store/Meta-information/swagger.yaml
	refuses 1 'Meta-information/swagger.yaml: is not UTF-8 text' apictl import-api -f online-store -e k8s
	same 'error: --definition: words' "$(apictl init x -d words 2>&1 | tail -1 | cut -d: -f-3)"
	refuses 1 '--definition: words: has type string, expected a mapping with fields of api.yaml' apictl init x -d words
	never_asked /import/
}

test_a_folder_that_is_no_project_is_not_read_to_its_end() {
	signed_in
	mkdir big many
	truncate -s 60M big/{1..20}
	touch many/{1..1001}
	refuses 1 'big: has more than 1000 files or 8 MB' bash -c "$(is_sanitized || echo 'ulimit -v 900000;') apictl import-api -f big -e k8s"
	refuses 1 'many: has more than 1000 files or 8 MB' apictl import-api -f many -e k8s
}

test_what_is_no_certificate_is_refused() {
	fresh
	: >empty.pem
	refuses 1 '--ca-cert: empty.pem: has no certificate' apictl add-env -e k8s --apim="$secure" --ca-cert=empty.pem
	refuses 1 '--ca-cert: none: No such file' apictl add-env -e k8s --apim="$secure" --ca-cert=none
	same '' "$(apictl list envs --format '{{.Name}}')"
	apictl add-env -e k8s --apim="$secure" --ca-cert="$TMP/tls.pem"
	cp empty.pem .wso2apictl/certs/
	refuses 1 'certs/empty.pem: has no certificate' apictl login k8s -u admin -p "$password"
}

test_help_for_one_command_and_for_mistakes() {
	fresh
	same "$(apictl get-keys --help)" "$(apictl help get-keys)"
	same "$(apictl add api -h)" "$(apictl help add api)"
	same "$(apictl list --help)" "$(apictl --help list)"
	fails grep -e --insecure <(apictl help set)
	apictl help login | grep >/dev/null -e --insecure
	refuses 2 'unknown command "list": expected list envs, list apis, list apps' apictl list
	refuses 2 'unknown command "add pods": expected add api' apictl add pods
	refuses 2 "kubectl's commands work too" apictl get pods
	refuses 2 "kubectl's commands work too" apictl get apis -o yaml
	refuses 2 'unknown command "nonsense"' apictl help nonsense
	refuses 2 'expected a command before the flag --context' apictl --context x get apis
	refuses 1 '.kube/config: No such file or directory: name the cluster' apictl get apis
}

test_words_that_no_command_knows_are_refused() {
	signed_in
	refuses 2 'unexpected argument "Online-Store"' apictl list apis Online-Store -e k8s
	refuses 2 'unexpected argument "x"' apictl version x
	refuses 2 '"token": expected flags' apictl set token JWT
	refuses 2 '"token-type": expected flags' apictl set token-type
	project
	apictl import-api -f online-store -e k8s --preserve-provider false
	asked 'preserveProvider=false'
}

test_output_that_is_lost_is_an_error() {
	fresh
	fails apictl completion bash >/dev/full
	fails apictl version >&-
}

test_a_page_for_browsers_is_no_portal() {
	fresh
	apictl add-env -e k8s --apim="$portal/any" --registration="$portal" --token="$portal/oauth2/token"
	apictl login k8s -u admin -p "$password"
	refuses 1 "$portal/any/api/am/publisher/v1/apis sent no JSON object; check the URL" apictl list apis -e k8s
	refuses 1 'sent no JSON object' apictl export-apis -e k8s
	refuses 1 'portal k8s sent no archive' apictl export-app -n x -o admin -e k8s
	fails ls .wso2apictl/exported
}

test_an_unset_variable_is_no_name() {
	fresh
	refuses 2 'an argument is empty' apictl init ''
	refuses 2 'an argument is empty' apictl remove env ''
}

# ---- the tutorial ----

test_lines_of_the_tutorial_as_printed() {
	signed_in
	apictl remove env k8s
	expect "Successfully added environment 'k8s'" apimcli add-env -e k8s --registration "$portal/client-registration/v0.15/register" \
		--apim "$portal" --token "$portal/oauth2/token" --admin "$portal/api/am/admin/v0.15" \
		--api_list "$portal/api/am/publisher/v0.15/apis" --app_list "$portal/api/am/store/v0.15/application"
	expect "Initializing a new WSO2 API Manager project in $HOME/online-store
Project initialized
Open README file to learn more" apictl init online-store -oas="$sample"
	sed -i 's/^status: CREATED$/status: PUBLISHED/' online-store/Meta-information/api.yaml
	apictl login k8s -u admin --password-stdin <<<"$password"
	expect 'Successfully imported API' apimcli import-api -f online-store/ -e k8s -k
	expect 'Token type set to:  JWT' apictl set token-type JWT
	expect 'api-token:consumer-secret:read write' apictl get-keys -n OnlineStore -v v1.0.0 -e k8s — provider admin -k
	asked 'GET /api/am/publisher/v1/apis?query=name:"OnlineStore" version:"v1.0.0" provider:"admin"'
}

# ---- environments ----

test_environments_of_either_original_client() {
	fresh
	mkdir .wso2apictl
	cat >.wso2apictl/main_config.yaml <<-END
		config: {http_request_timeout: 10000, export_directory: $HOME/here, kubernetes_mode: false, token_type: JWT}
		environments:
		  old:
		    api_manager_endpoint: https://wso2apim:32001
		    registration_endpoint: https://wso2apim:32001/client-registration/v0.15/register
		    token_endpoint: https://wso2apim:32003/token
		    admin_endpoint: https://wso2apim:32001/api/am/admin/v0.15
		  new: {apim: 'https://portal:9443/', token: 'https://portal:8243/token', publisher: '', admin: ''}
	END
	same 'old https://wso2apim:32001 https://wso2apim:32003/token https://wso2apim:32001
new https://portal:9443 https://portal:8243/token https://portal:9443' "$(apictl list envs \
		--format '{{.Name}} {{.RegistrationEndpoint}} {{.TokenEndpoint}} {{.AdminEndpoint}}')"
	apictl list envs | head -1 | grep >/dev/null '^NAME  *API MANAGER ENDPOINT  *REGISTRATION ENDPOINT  *TOKEN ENDPOINT'
	refuses 1 'already exists' apictl add-env -e old --apim=https://wso2apim
	expect "Successfully removed environment 'old'
Execute 'apictl add-env --help' to see how to add a new environment" apictl remove-env -e old
	refuses 1 'not found' apictl remove env old
	same new "$(apictl list envs --format '{{.Name}}')"
}

test_damaged_settings_are_named_and_kept() {
	local text
	fresh
	mkdir .wso2apictl
	for text in '' '[]' 'environments: [{name: k8s}]' 'config: 7'; do
		echo "$text" >.wso2apictl/main_config.yaml
		refuses 1 "$HOME/.wso2apictl/main_config.yaml: " apictl list envs
		refuses 1 "$HOME/.wso2apictl/main_config.yaml: " apictl add-env -e k8s --apim="$portal"
		same "$text" "$(cat .wso2apictl/main_config.yaml)"
	done
	printf '%s\n' "environments: {k8s: {apim: '$portal'}}" 'config: {http_request_timeout: -1}' >.wso2apictl/main_config.yaml
	refuses 1 'config.http_request_timeout is -1' apictl login k8s -u admin -p "$password"
	echo 'environments: {k8s: {apim: "127.0.0.1:1"}}' >.wso2apictl/main_config.yaml
	refuses 1 'environment "k8s" has the URL "127.0.0.1:1' apictl login k8s -u a -p b
	rm .wso2apictl/main_config.yaml
	apictl add-env -e k8s --apim="$portal"
	echo '"x"' >.wso2apictl/keys.json
	refuses 1 'keys.json: has type string: remove it and run apictl login again' apictl login k8s -u admin -p "$password"
	echo '{"environments": {"k8s": {"clientId": "YQ=="}}}' >.wso2apictl/keys.json
	refuses 1 'not logged in to k8s' setsid -w "$apictl" list apis -e k8s
	apictl login k8s -u admin -p "$password"
}

test_wrong_usage_exits_with_2() {
	fresh
	refuses 2 '--environment is missing: add --environment=ENV' apictl add-env --apim=https://x
	refuses 2 '--apim is missing' apictl add-env -e k8s
	refuses 2 'does not begin with https://' apictl add-env -e k8s --apim=wso2apim:32001
	refuses 2 'does not begin with https://' apictl add-env -e k8s --apim=https://
	refuses 2 'expected one ENV' apictl login
	refuses 2 '--file is missing' apictl import-api -e k8s
	refuses 2 'Valid initial states: [CREATED PUBLISHED]' apictl init x --initial-state=DONE
	refuses 2 'expected bash or zsh' apictl completion fish
	refuses 2 '--name is missing' apictl status
	refuses 1 'apictl add-env -e nope' apictl login nope -u a -p b
}

test_environment_is_a_word_or_a_flag() {
	fresh
	apictl add-env k8s --apim="$portal"
	expect 'Logged into k8s environment' apictl login -e k8s -u admin --password-stdin <<<"$password"
	expect 'Logged out from k8s environment' apictl logout -e k8s
	apictl remove-env k8s
	apictl add-env -e k8s --apim="$portal"
	apictl remove env -e k8s
	same '' "$(apictl list envs --format '{{.Name}}')"
	refuses 2 '--environment is missing' apictl remove-env
	refuses 2 'expected one ENV' apictl login k8s -e other
}

test_setting_one_thing_changes_nothing_else() {
	fresh
	apictl set --mode k8s
	expect 'Token type set to:  OAUTH' apictl set --token-type OAUTH
	apictl set --http-request-timeout=5000 --export-directory=/tmp/x
	expect 'Mode is set to: k8s' apictl set
	same '[5000, "/tmp/x", "OAUTH"]' "$(python3 -c 'import json, yaml; c = yaml.safe_load(open(".wso2apictl/main_config.yaml"))["config"]
print(json.dumps([c["http_request_timeout"], c["export_directory"], c["token_type"]]))')"
	refuses 2 'expected JWT or OAUTH' apictl set --token-type=SAML
}

# ---- signing in ----

test_login_keeps_credentials_for_the_user_alone() {
	fresh
	apictl add-env -e k8s --apim="$portal"
	expect 'Logged into k8s environment' apictl login k8s -u admin --password-stdin <<<"$password"
	same 600 "$(stat -c %a .wso2apictl/keys.json)"
	same "$password" "$(jq -r .environments.k8s.password .wso2apictl/keys.json | base64 -d)"
	asked '"clientName":"apictl_admin"'
	apictl list apis -e k8s
	expect 'Logged out from k8s environment' apictl logout k8s
	fails grep -q k8s .wso2apictl/keys.json
	refuses 1 'not logged in' apictl logout k8s
	apictl login k8s -u ann+shop@example.com -p secret
	chmod 755 .wso2apictl/keys.json # as the original client leaves it
	apictl -k --verbose list apis -e k8s
	same 600 "$(stat -c %a .wso2apictl/keys.json)"
}

test_wrong_password_and_missing_terminal_are_said() {
	fresh
	apictl add-env -e k8s --apim="$portal"
	refuses 1 'wrong password for user "admin"' apictl login k8s -u admin -p guess
	refuses 1 'apictl login k8s -u USER --password-stdin' setsid -w "$apictl" list apis -e k8s
	refuses 2 '--username' apictl login k8s --password-stdin
}

test_interrupted_password_leaves_the_terminal_as_it_was() {
	fresh
	apictl add-env -e k8s --apim="$portal"
	same '2 True' "$(timeout "$PATIENCE" python3 - "$apictl" <<-'END'
		import os, pty, sys, termios
		pid, terminal = pty.fork()
		if pid == 0:
		    os.execv(sys.argv[1], [sys.argv[1], "login", "k8s", "-u", "admin"])
		said = b""
		while b"Password:" not in said:
		    said += os.read(terminal, 1000)
		while termios.tcgetattr(terminal)[3] & termios.ECHO:
		    pass
		os.write(terminal, b"\x03")
		status = os.waitpid(pid, 0)[1]
		print(os.WTERMSIG(status), bool(termios.tcgetattr(terminal)[3] & termios.ECHO))
	END
	)"
}

test_password_is_asked_for_at_a_terminal() {
	fresh
	apictl add-env -e k8s --apim="$portal"
	python3 - "$apictl" "$password" >"$TMP/said" <<-'END'
		import os, pty, sys
		answers = {b"Username: ": b"admin\n", b"Password: ": sys.argv[2].encode() + b"\n"}
		def read(fd):
		    seen = os.read(fd, 1024)
		    for question, answer in answers.items():
		        if seen.endswith(question):
		            os.write(fd, answer)
		    return seen
		sys.exit(os.waitstatus_to_exitcode(pty.spawn([sys.argv[1], "list", "apis", "-e", "k8s"], read, lambda fd: b"")))
	END
	grep -q 'Login to k8s' "$TMP/said"
	grep -q 'Logged into k8s environment' "$TMP/said"
	grep -q '^ID .*PROVIDER' "$TMP/said"
	fails grep -F "$password" "$TMP/said"
}

test_portal_that_was_set_up_anew_is_joined_again() {
	signed_in
	curl -sf "$portal/reset"
	apictl list apis -e k8s
}

test_certificate_is_trusted_by_file_or_not_at_all() {
	patient
	apictl add-env -e k8s --apim="$secure"
	refuses 1 "--ca-cert=FILE" apictl login k8s -u admin -p "$password"
	apictl login k8s -u admin -p "$password" -k
	apictl remove-env -e k8s
	openssl x509 -in "$TMP/tls.pem" -outform DER -out tls.cer
	apictl add-env -e k8s --apim="$secure" --ca-cert=tls.cer
	apictl login k8s -u admin -p "$password"
	apictl remove-env -e k8s
	apictl add-env -e k8s --apim="$secure"
	refuses 1 "--ca-cert=FILE" apictl login k8s -u admin -p "$password"
}

test_certificate_of_another_portal_is_said() {
	patient
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=other -keyout /dev/null -out "$TMP/other.pem" 2>/dev/null
	apictl add-env -e k8s --apim="$secure" --ca-cert="$TMP/other.pem"
	refuses 1 'certificate does not match --ca-cert' apictl login k8s -u admin -p "$password"
}

test_trusted_certificate_for_another_host_is_said() {
	patient
	apictl add-env -e k8s --apim="https://localhost:$secure_port" --ca-cert="$TMP/tls.pem"
	refuses 1 "host name 'localhost'" apictl login k8s -u admin -p "$password"
	grep -q 'certificate is for the name wso2apim' "$TMP/said"
	grep -qF "'ADDRESS wso2apim' to /etc/hosts" "$TMP/said"
	fails grep -F -- --ca-cert=FILE "$TMP/said"
	apictl login k8s -u admin -p "$password" -k
}

test_request_timeout_applies_to_a_slow_handshake() {
	patient
	apictl add-env -e k8s --apim="$secure" --ca-cert="$TMP/tls.pem"
	kill -STOP "$secure_pid"
	{ sleep 3 && kill -CONT "$secure_pid"; } &
	apictl login k8s -u admin -p "$password"
}

test_unknown_host_needs_a_line_in_hosts() {
	local host
	host=$(printf 'x%.0s' {1..64}) # too long for a name server to be asked
	fresh
	apictl add-env -e k8s --apim="https://$host:32001"
	refuses 1 "'ADDRESS $host' to /etc/hosts" apictl login k8s -u admin -p "$password"
}

test_errors_name_url_status_reason_and_remedy() {
	signed_in
	for path in moved page down; do
		apictl add-env -e "$path" --apim="$portal" --token="$portal/$path/token"
		apictl login "$path" -u admin -p "$password"
	done
	refuses 1 "$portal/moved/token answered 302: redirects to https://elsewhere.example/; the URL is not that of a portal" apictl list apis -e moved
	refuses 1 "$portal/page/token answered 404 Not Found; check the URL: apictl list envs" apictl get-keys -n x -e page
	refuses 1 "$portal/down/token answered 503 Service Unavailable; try again later" apictl list apps -e down
	apictl add-env -e off --apim=http://127.0.0.1:1
	refuses 1 'http://127.0.0.1:1/client-registration/v0.16/register cannot be reached' apictl login off -u a -p b
}

# ---- projects ----

test_project_of_a_document() {
	fresh
	project
	same 'id description type context contextTemplate availableTiers status transports endpointConfig isDefaultVersion' \
		"$(grep -o '^[a-zA-Z]*' online-store/Meta-information/api.yaml | paste -sd' ')"
	same '["Online-Store", "v1.0.0", "/store/v1.0.0/v1.0.0", "/store/v1.0.0/{version}", "PUBLISHED", "{\"endpoint_type\":\"http\",\"production_endpoints\":{\"url\":\"http://products\",\"config\":null}}"]' \
		"$(python3 -c 'import json, yaml; a = yaml.safe_load(open("online-store/Meta-information/api.yaml"))
print(json.dumps([a["id"]["apiName"], a["id"]["version"], a["context"], a["contextTemplate"], a["status"], a["endpointConfig"]]))')"
	cmp "$sample" online-store/Meta-information/swagger.yaml
	same 'Docs/FileContents Image Interceptors Meta-information README.md Sequences/fault-sequence Sequences/in-sequence Sequences/out-sequence api_params.yaml libs' \
		"$(cd online-store && LC_ALL=C ls -d Docs/* Image Interceptors Meta-information README.md Sequences/* api_params.yaml libs | paste -sd' ')"
	refuses 1 'Run with -f or --force to overwrite directory and create project' apictl init online-store
	apictl init online-store -f
}

test_documents_as_pipes_and_in_other_encodings() {
	fresh
	apictl init piped --oas=<(cat "$sample")
	cmp "$sample" piped/Meta-information/swagger.yaml
	iconv -t UTF-16 "$sample" >windows.yaml
	refuses 1 'windows.yaml: is not UTF-8 text: save it as UTF-8' apictl init windows --oas=windows.yaml
	same piped "$(ls -d -- */ | tr -d /)"
}

context_of() { grep '^context:' "$1/Meta-information/api.yaml"; }
test_context_comes_from_what_the_document_has() {
	fresh
	printf 'openapi: 3.0.0\ninfo: {title: My Shop & More, version: 1.10}\npaths: {}\n' >a.yaml
	printf 'openapi: 3.0.0\ninfo: {title: t, version: v1}\nservers: [{url: "https://shop.example/pets/"}]\npaths: {}\n' >b.yaml
	printf '{"swagger": "2.0", "info": {"title": "t", "version": "v1"}, "basePath": "/{version}/x", "paths": {}}' >c.json
	printf 'swagger: "2.0"\ninfo: {title: t, version: v1}\nbasePath: pets//\npaths: {}\n' >e.yaml
	for name in a.yaml b.yaml c.json e.yaml; do apictl init "${name%.*}" "--oas=$name"; done
	same 'context: /My-Shop-More/1.10' "$(context_of a)"
	grep -q 'apiName: My Shop & More' a/Meta-information/api.yaml
	same 'context: /pets/v1' "$(context_of b)"
	apictl init plain
	same 'context: /plain/1.0.0' "$(context_of plain)"
	same 'context: /v1/x' "$(context_of c)"
	same 'context: /pets/v1' "$(context_of e)"
	grep -q '^swagger: ' c/Meta-information/swagger.yaml
	port=$(free_port)
	python3 -m http.server -d "$HOME" --bind 127.0.0.1 "$port" >/dev/null 2>&1 &
	curl -s --retry 100 --retry-delay 0 --retry-connrefused "http://127.0.0.1:$port/b.yaml" >/dev/null
	apictl init d "--oas=http://127.0.0.1:$port/b.yaml"
	kill %%
	same 'context: /pets/v1' "$(context_of d)"
}

test_definition_and_own_defaults_change_the_api() {
	fresh
	mkdir .wso2apictl
	echo 'visibility: private' >.wso2apictl/default_api.yaml
	echo 'id: {providerName: ann}' >more.yaml
	apictl init x -d more.yaml
	grep -q '^visibility: private' x/Meta-information/api.yaml
	grep -q 'providerName: ann' x/Meta-information/api.yaml
	grep -q 'apiName: x' x/Meta-information/api.yaml
}

test_bad_document_leaves_no_folder() {
	fresh
	echo 'a: b' >bad.yaml
	refuses 1 'expected an OpenAPI document' apictl init x --oas=bad.yaml
	refuses 1 'missing.yaml: No such file or directory' apictl init x --oas=missing.yaml
	[[ ! -e x ]]
}

# ---- import and export ----

test_import_creates_or_updates() {
	signed_in
	project
	expect 'The specified API was not found.
Creating: Online-Store v1.0.0
Successfully imported API' apictl import-api -f online-store -e k8s --update
	refuses 1 'answered 409 Conflict: Online-Store-v1.0.0 exists already' apictl import-api -f online-store -e k8s
	expect 'Existing API found, attempting to update it...
API ID: Online-Store-v1.0.0
Successfully imported API' apictl import-api -f online-store -e k8s --update --preserve-provider=false
	asked 'POST /api/am/admin/v0.16/import/api?overwrite=true&preserveProvider=false (file)'
	apictl init made-without-a-document
	apictl import-api -f made-without-a-document -e k8s
	apictl init ' Ünï & b'
	grep -q 'apiName: n-b$' ' Ünï & b/Meta-information/api.yaml'
	apictl import-api -f ' Ünï & b' -e k8s
	mkdir -p "$TMP/empty"; touch "$TMP/empty/file"
	refuses 1 'Meta-information/api.yaml' apictl import-api -f "$TMP/empty" -e k8s
	refuses 1 'nothing: No such file or directory' apictl import-api -f nothing -e k8s
}

# sent FILE: a file of the last archive that was imported.
sent() {
	apictl export-api -n Online-Store -v v1.0.0 -e k8s >&2
	python3 -c 'import sys, zipfile; sys.stdout.buffer.write(zipfile.ZipFile(sys.argv[1]).read("online-store/" + sys.argv[2]))' \
		.wso2apictl/exported/apis/k8s/Online-Store_v1.0.0.zip "$1"
}

test_values_of_the_environment_are_merged() {
	signed_in
	cat >params.yaml <<-'END'
		environments:
		  - name: other
		    endpoints: {production: {url: '${NOT_SET_HERE}'}}
		  - name: k8s
		    endpoints: {production: {url: 'http://right', config: {retryDelay: 1}}}
		    security: {enabled: true, type: digest, username: u, password: $BACKEND_PASSWORD}
		    certs: [{hostName: 'https://right', alias: a, path: ../tls.pem}]
	END
	cp "$TMP/tls.pem" .
	printf '%s\n' 'description: for ${STAGE}' 'context: /${STAGE}' >more.yaml
	apictl init online-store -f --oas="$sample" -d more.yaml
	mv params.yaml online-store/api_params.yaml
	refuses 1 '${STAGE} is required, please set the environment variable' apictl import-api -f online-store -e k8s
	export STAGE=tests
	refuses 1 'api_params.yaml: $BACKEND_PASSWORD is required' apictl import-api -f online-store -e k8s
	BACKEND_PASSWORD='se${cret}' apictl import-api -f online-store -e k8s
	sent Meta-information/api.yaml >api.yaml
	same '["for ${STAGE}", "/tests", "{\"endpoint_type\":\"http\",\"production_endpoints\":{\"url\":\"http://right\",\"config\":{\"retryDelay\":1}}}", true, "se${cret}"]' \
		"$(python3 -c 'import json, yaml; a = yaml.safe_load(open("api.yaml"))
print(json.dumps([a["description"], a["context"], a["endpointConfig"], a["endpointAuthDigest"], a["endpointUTPassword"]]))')"
	sent Meta-information/endpoint_certificates.yaml | grep >/dev/null 'certificate: MII'
	fails sent api_params.yaml
}

test_a_change_needs_the_version_if_there_are_several() {
	signed_in
	apictl init plain
	apictl import-api -f plain -e k8s
	sed -i 's/1\.0\.0/2.0.0/' plain/Meta-information/*.yaml
	apictl import-api -f plain -e k8s
	refuses 1 '2 APIs match "plain"' apictl change-status api -a Publish -n plain -e k8s
	refuses 1 '2 APIs match "plain"' apictl delete api -n plain -e k8s
	apictl export-api -n plain -e k8s
	apictl delete api -n plain -v 1.0.0 -e k8s
	apictl delete api -n plain -e k8s
}

test_deleting_an_application_needs_the_owner_if_there_are_several() {
	signed_in sharers=ann+bob
	refuses 1 '2 applications are named "shared"' apictl delete app -n shared -e k8s
	apictl delete app -n shared -o ann -e k8s
	apictl delete app -n shared -e k8s
}

test_values_that_are_empty_change_nothing() {
	signed_in
	apictl init plain
	echo 'environments: [{name: k8s, endpoints: , security: }]' >params.yaml
	apictl import-api -f plain -e k8s --params=params.yaml
	apictl export-api -n plain -e k8s
	unzip -p .wso2apictl/exported/apis/k8s/plain_1.0.0.zip plain/Meta-information/api.yaml >sent.yaml
	grep -q '^productionUrl: ' sent.yaml
	fails grep endpointSecured sent.yaml
}

test_exported_apis_can_be_imported() {
	signed_in
	expect 'No APIs available to be exported..!' apictl export-apis -e k8s
	project
	apictl import-api -f online-store -e k8s
	expect "Successfully exported API!
Find the exported API at $HOME/.wso2apictl/exported/apis/k8s/Online-Store_v1.0.0.zip" apictl export-api -n online-store -e k8s
	expect "Batch of 1 APIs exported successfully..!
Total number of APIs exported: 1
API export path: $HOME/.wso2apictl/exported/migration/k8s/tenant-default/apis
Command: export-apis execution completed !" apictl export-apis -e k8s
	expect 'No APIs available to be exported..!' apictl export-apis -e k8s
	apictl export-apis -e k8s --force | grep >/dev/null 'exported: 1'
	expect 'Online-Store API deleted successfully!' apictl delete api -n Online-Store -v v1.0.0 -e k8s
	apictl import-api -f k8s/Online-Store_v1.0.0.zip -e k8s
	refuses 1 'API "Nothing" is not in portal k8s' apictl export-api -n Nothing -e k8s
}

# ---- APIs and applications ----

test_lists_and_states() {
	signed_in
	apictl init online-store --oas="$sample"
	apictl import-api -f online-store -e k8s
	expect 'ID                    NAME                VERSION             CONTEXT                STATUS              PROVIDER
Online-Store-v1.0.0   Online-Store        v1.0.0              /store/v1.0.0/v1.0.0   CREATED             admin' apictl list apis -e k8s
	refuses 1 'answered 409 Conflict: allowed are Publish' apictl change-status api -a Retire -n Online-Store -v v1.0.0 -e k8s
	expect 'Online-Store API state changed successfully!' apictl change-status api -a Publish -n Online-Store -v v1.0.0 -e k8s
	same PUBLISHED "$(apictl list apis -e k8s --format '{{jsonPretty .}}' | jq -r .LifeCycleStatus)"
	same 'NAME VERSION
Online-Store v1.0.0' "$(apictl list apis -e k8s --format 'table {{.Name}}\t{{.Version}}' | tr -s ' ')"
	refuses 2 '{{.Nme}} is not known' apictl list apis -e k8s --format '{{.Nme}}'
	refuses 1 'API "Store" is not in portal k8s' apictl delete api -n Store -e k8s
	refuses 1 'API "Online-Store", version v1 is not in portal k8s' apictl delete api -n Online-Store -v v1 -e k8s
	apictl list apis -e k8s -q name:Online-Store -q version:v1.0.0
	asked 'apis?limit=25&query=name:Online-Store version:v1.0.0'
}

test_api_of_a_name_that_several_have() {
	local first=11111111-1111-4111-8111-111111111111 second=22222222-2222-4222-8222-222222222222
	signed_in twins=1
	refuses 1 'use -n ID' apictl get-keys -n 'Train Travel API' -v 1.1.0 -r admin -e k8s
	grep -q "$first 1.1.0 of admin, https://gateway.example/test" "$TMP/said"
	grep -q "$second 1.1.0 of admin, https://gateway.example/production" "$TMP/said"
	apictl get-keys -n "$second" -e k8s
	asked "\"apiId\":\"$second\""
	apictl change-status api -a Block -n "$second" -v 1.1.0 -e k8s
	asked "apiId=$second"
	refuses 1 "API \"$second\", version 7 is not in portal k8s" apictl delete api -n "$second" -v 7 -e k8s
	refuses 1 'exports by name and version' apictl export-api -n "$second" -e k8s
	apictl delete api -n "$second" -e k8s
	same "$first" "$(apictl list apis -e k8s --format '{{.Id}}')"
	refuses 1 "API \"$second\" is not in portal k8s" apictl delete api -n "$second" -e k8s
	apictl export-api -n "$first" -e k8s
}

test_import_beside_several_of_its_name() {
	signed_in twins=1
	printf 'openapi: 3.0.0\ninfo: {title: Train Travel API, version: 1.1.0}\npaths: {}\n' >a.yaml
	apictl init a --oas=a.yaml
	apictl import-api -f a -e k8s --update
	apictl import-api -f a -e k8s --update
	same 3 "$(apictl list apis -e k8s --format '{{.Id}}' | wc -l)"
}

test_token_that_no_gateway_accepts_comes_with_a_warning() {
	signed_in idle=1
	project
	apictl import-api -f online-store -e k8s >"$TMP/out" 2>"$TMP/said"
	same 'Successfully imported API' "$(<"$TMP/out")"
	grep -F 'apictl add api -n NAME --from-file=online-store' "$TMP/said"
	same 'api-token:consumer-secret:read write' "$(apictl get-keys -n online-store -e k8s 2>"$TMP/said")"
	grep -F 'apictl add api -n NAME --from-file=FILE' "$TMP/said"
	signed_in
	project
	expect 'Successfully imported API' apictl import-api -f online-store -e k8s
	apictl change-status api -a Block -n online-store -e k8s
	same 'api-token:consumer-secret:read write' "$(apictl get-keys -n online-store -e k8s 2>"$TMP/said")"
	grep -F 'is blocked' "$TMP/said"
	grep -F -- '-a Re-Publish' "$TMP/said"
}

test_keys_of_any_tier_and_again() {
	signed_in
	project
	apictl import-api -f online-store -e k8s
	same 'api-token:consumer-secret:read write' "$(apictl get-keys -n online-store -v v1.0.0 -e k8s)"
	asked '"throttlingPolicy":"Unlimited"'
	asked '"apiId":"Online-Store-v1.0.0","throttlingPolicy":"Gold"'
	same 'api-token:consumer-secret:read write' "$(apictl get-keys -n online-store -e k8s)"
	never_asked regenerate-secret
	same 1 "$(grep -c 'POST /api/am/store/v1/subscriptions' "$TMP/log")"
	apictl set --token-type=OAUTH
	apictl get-keys -n online-store -e k8s
	asked 'PUT /api/am/store/v1/applications/app-0'
	same default-apictl-app "$(apictl list apps -e k8s --format '{{.Name}}')"
	expect 'default-apictl-app Application deleted successfully!' apictl delete app -n default-apictl-app -e k8s
	refuses 1 'is not in portal k8s' apictl delete app -n default-apictl-app -e k8s
}

test_subscription_is_found_among_many() {
	signed_in strangers=40
	project
	apictl import-api -f online-store -e k8s
	apictl get-keys -n online-store -e k8s
	apictl get-keys -n online-store -e k8s
}

test_attribute_that_the_portal_demands() {
	signed_in attribute=cost-centre
	project
	apictl import-api -f online-store -e k8s
	refuses 1 'attribute cost-centre is required' apictl get-keys -n online-store -e k8s
	apictl get-keys -n online-store -e k8s --attribute cost-centre=7
}

test_applications_move() {
	signed_in
	expect "Successfully exported Application!
Find the exported Application at $HOME/.wso2apictl/exported/apps/k8s/ann#corp_App.zip" apictl export-app -n App -o ann/corp -e k8s --withKeys
	expect "ZipFilePath: $HOME/a.zip

Completed importing the Application '$HOME/a.zip'
Successfully imported Application!" apictl import-app -f "$(cp .wso2apictl/exported/apps/k8s/* a.zip && echo "$HOME/a.zip")" -e k8s --preserveOwner
	asked 'import/applications?preserveOwner=true&skipSubscriptions=false&skipApplicationKeys=false&update=false'
}

# ---- the rest ----

test_kubectl_gets_what_is_not_ours_unchanged() {
	fresh
	printf '#!/bin/sh\necho "kubectl $*"\nexit 7\n' >"$HOME/kubectl"
	chmod +x "$HOME/kubectl"
	PATH=$HOME:$PATH
	apictl set --mode k8s
	refuses 7 'kubectl delete -f x.yaml --wait=false' apictl delete -f x.yaml --wait=false
	same 1 "$(wc -l <"$TMP/said")"
	refuses 7 'kubectl get apis -o yaml' apictl get apis -o yaml
	refuses 2 'unknown command "list pods"' apictl list pods
}

# complete_with WORD…: what bash offers for the last word.
complete_with() { bash -c 'eval "$(apictl completion bash)"; COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)); _apictl; echo "${COMPREPLY[*]}"' bash "$@"; }
test_completion() {
	fresh
	apictl add-env -e k8s --apim="$portal"
	same 'get get-keys' "$(complete_with apictl get)"
	same 'envs apis apps' "$(complete_with apictl list '')"
	same '--environment' "$(complete_with apictl get-keys --e)"
	same k8s "$(complete_with apictl login '')"
	same k8s "$(complete_with apictl get-keys -e k)"
}

test_manual_page_has_every_command() {
	fresh
	apictl manual >apictl.1
	same "$(apictl --help | grep -c '^  ')" "$(grep -c '^\.SS ' apictl.1)"
	fails grep -nE '^[.]($|[^TSPBnf])' apictl.1
}

run_tests
