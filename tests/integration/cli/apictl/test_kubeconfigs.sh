#!/usr/bin/env bash
# test_kubeconfigs.sh: kubeconfigs that work with kubectl work with apictl: credential plugins, tls-server-name, several files.
# full (system): it starts an API server, and unit tests cover the same features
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

test_impersonation_is_refused() {
	local fields
	for fields in 'as: nobody' 'as-groups: [nobody]'; do
		configure "token: '$APISERVER_TOKEN', $fields"
		fails kubectl get apis
		is_refused "user.${fields%:*} is set"
	done
}

# chosen_by COMMAND…: runs it with $TMP/account as the pod's service account. No account here has rights, so the refusal names the chosen one.
chosen_by() {
	# shellcheck disable=SC2016 # for the inner shell
	unshare -rm sh -c 'mount -t tmpfs none /var/run/ && mkdir -p /var/run/secrets/kubernetes.io &&
		cp -r "$0" /var/run/secrets/kubernetes.io/serviceaccount && exec "$@"' "$TMP/account" "$@" >"$TMP/said" 2>&1 </dev/null || true
	grep -oP 'system:serviceaccount:default:\K[a-z-]+' "$TMP/said" || echo none
}

test_the_identity_is_that_which_kubectl_chooses() {
	local name flag variable home context host line want seen=()
	configure "token: '$APISERVER_TOKEN'"
	for name in pod {flag,variable,home}{,-other}; do kubectl create serviceaccount "$name"; done
	mkdir -p "$TMP"/{account,{flag,variable,home,undecided}/.kube}
	kubectl create token pod >"$TMP/account/token"
	cp "$APISERVER_CA" "$TMP/account/ca.crt"
	for name in flag variable home; do
		kubectl config view --flatten -o json | jq --arg first "$(kubectl create token "$name")" --arg other "$(kubectl create token "$name-other")" '
			.users = [{name: "u", user: {token: $first}}, {name: "other", user: {token: $other}}]
			| .contexts += [{name: "other", context: {cluster: "c", user: "other"}}]' >"$TMP/$name/.kube/config"
	done
	jq 'del(.["current-context"])' "$TMP/home/.kube/config" >"$TMP/undecided/.kube/config"
	# Without any configuration, kubectl calls KUBERNETES_MASTER, where nothing listens.
	KUBERNETES_MASTER=http://127.0.0.1:$(free_port)
	export KUBERNETES_SERVICE_PORT=${APISERVER##*:} KUBERNETES_MASTER
	for line in {,flag}:{,variable}:{nowhere,undecided,home}:{,other,unknown}:{,127.0.0.1}; do
		IFS=: read -r flag variable home context host <<<"$line"
		export KUBECONFIG=${variable:+$TMP/variable/.kube/config} HOME=$TMP/$home KUBERNETES_SERVICE_HOST=$host
		set -- ${flag:+"--kubeconfig=$TMP/flag/.kube/config"} ${context:+"--context=$context"}
		want=$(chosen_by kubectl get --raw /apis/wso2.com/v1alpha1/apis "$@")
		same "$line $want" "$line $(chosen_by "$apictl" get apis "$@")"
		seen+=("$want")
	done
	same 'flag flag-other home home-other none pod variable variable-other' "$(printf '%s\n' "${seen[@]}" | sort -u | xargs)"
	# Here kubectl would fall back to the pod's own cluster.
	KUBECONFIG=$TMP/missing expect none chosen_by "$apictl" get apis
}

cat >"$TMP/plugin" <<'END'
#!/bin/sh
echo "$KUBERNETES_EXEC_INFO" | tee -a "$HOME/info" | jq "{apiVersion, kind, status: $1}"
END
chmod +x "$TMP/plugin"
{
	kubectl apply -f deploy/crds/apis.yaml && crds_await crd/apis.wso2.com &&
		kubectl apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {definition: {configmapName: x}, replicas: 1}}'
} >/dev/null || exit 1
export KUBECONFIG=$TMP/config
run_tests
