#!/usr/bin/env bash
# test_kubeconfigs.sh: kubeconfigs that work with kubectl work with apictl: credential plugins, tls-server-name, several files.
# full (wide): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"
apictl=$(readlink -f "${APICTL:-build/release/bin/apictl}")
export no_proxy='*'

# configure USER [CLUSTER]: members of both, as YAML.
configure() {
	echo "{current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}], users: [{name: u, user: {$1}}],
		clusters: [{name: c, cluster: {server: '$APISERVER', certificate-authority: $APISERVER_CA, ${2:-}}}]}" | tr -d '\n\t' |
		sed '1i # a comment, or kubectl takes it for JSON' >"$TMP/config"
}
use_plugin() { configure "exec: {apiVersion: client.authentication.k8s.io/v1beta1, $1}" "${2:-}"; }
both_work() { kubectl get apis -o name | grep store && "$apictl" get apis | grep store; }
is_refused() { fails "$apictl" get apis 2>"$TMP/error" </dev/null && cat "$TMP/error" && grep -q "$1" "$TMP/error"; }

test_a_plugin_gives_a_token() {
	use_plugin "command: ./plugin, args: ['{token: env.TOKEN}'], env: [{name: TOKEN, value: '$APISERVER_TOKEN'}], provideClusterInfo: true" \
		'extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: a}}]'
	rm -f "$TMP/info"
	TOKEN=inherited both_work </dev/null
	jq -es 'map(del(.spec.cluster["insecure-skip-tls-verify"])) | length > 1 and first == last' "$TMP/info"
}

test_a_plugin_on_the_path_gives_a_certificate() {
	use_plugin "command: plugin, args: ['{clientCertificateData: env.CRT, clientKeyData: env.KEY}'], env: null"
	PATH=$TMP:$PATH CRT=$(<"${APISERVER_CA%/*}/admin.crt") KEY=$(<"${APISERVER_CA%/*}/admin.key") both_work
}

test_a_plugin_that_fails_is_named() {
	local plugin message
	while IFS='|' read -r plugin message; do
		use_plugin "$plugin"
		is_refused "$message"
	done <<-'END'
		command: no-such-plugin, installHint: ask your cloud|no-such-plugin: No such file or directory: ask your cloud
		command: 'false'|the credential plugin failed
		command: echo, args: [secret]|echo: expected an ExecCredential
		command: echo, args: [1]|put it in quotes
		command: 'yes'|its output
		command: echo, interactiveMode: Always|in a terminal
		command: ./plugin, args: ['{token: "a\nb"}']|line break
	END
}

test_the_certificate_has_another_name_than_the_address() {
	configure "token: '$APISERVER_TOKEN'" 'tls-server-name: localhost'
	both_work
	configure "token: '$APISERVER_TOKEN'" 'tls-server-name: other.localhost'
	is_refused other.localhost
}

test_the_first_of_several_files_wins() {
	configure 'token: wrong'
	mkdir "$TMP/first"
	echo "$APISERVER_TOKEN" >"$TMP/first/token"
	echo 'users: [{name: u, user: {tokenFile: token}}]' >"$TMP/first/config"
	touch "$TMP/empty"
	KUBECONFIG=$TMP/missing::$TMP/empty:$TMP/first/config:$TMP/config both_work
	KUBECONFIG=$TMP/config:$TMP/first/config is_refused Unauthorized
}

cat >"$TMP/plugin" <<'END'
#!/bin/sh
echo "$KUBERNETES_EXEC_INFO" | tee -a "$HOME/info" | jq "{apiVersion, kind, status: $1}"
END
chmod +x "$TMP/plugin"
{
	kubectl apply -f deploy/crds/apis.yaml && kubectl wait --for=condition=Established --timeout="${PATIENCE}s" crd/apis.wso2.com &&
		kubectl apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {definition: {configmapName: x}, replicas: 1}}'
} >/dev/null || exit 1
export KUBECONFIG=$TMP/config
run_tests
