# shellcheck shell=bash
# Helpers for the scenarios of shared gateways. Source this file after ../lib.sh.

apictl() { "$B/bin/apictl" "$@" --namespace "$NS"; }

# resource KIND NAME SPEC: applies one of the operator's objects. The spec is YAML.
resource() { k apply -f - >/dev/null <<<"{apiVersion: wso2.com/v1alpha1, kind: $1, metadata: {name: $2}, spec: $3}"; }

# member NAME [JSON]: works like api, for a member of the SharedGateway shop.
member() { api "$1" "$(jq '{sharedGateway: "shop"} + .' <<<"${2:-{\}}")"; }

gateway_edit() { k patch sharedgateway "$1" --type=merge -p "spec: $2" >/dev/null; }
gateway_address() { k get sharedgateway "$1" -o jsonpath='{.status.endpoint}'; }

# gateway_is NAME TYPE PATTERN: the SharedGateway's current condition matches the regular expression.
gateway_is() {
	k get sharedgateway "$1" -o json | jq -r --arg type "$2" '.metadata.generation as $g | .status.conditions[]? |
		select(.type == $type and .observedGeneration == $g) | "\(.status) \(.reason): \(.message)"' | prints "^$3" cat
}

# Prints a line for each pod of a gateway, which changes if the pod is replaced or restarted, or has been unready.
pod_histories() {
	k get pods -l "app=$1" -o json | jq -r '.items[] | [.metadata.name, .status.containerStatuses[0].restartCount,
		(.status.conditions[] | select(.type == "Ready") | .lastTransitionTime)] | join(" ")'
}

# Compares the pods with an earlier output of pod_histories. The autoscaler may have added others.
pods_are_undisturbed() { [[ -n $2 ]] && lacks . comm -13 <(pod_histories "$1") <(echo "$2"); }

service_url() { echo "https://$(k get service "$1" -o jsonpath='{.spec.clusterIP}'):9095"; }

# responds STATUS URL [CURL…]: $TMP/body gets the response's body.
responds() { prints "^$1\$" curl -sk --max-time $((5 * PATIENCE_SCALE)) -o "$TMP/body" -w '%{http_code}\n' "${@:2}"; }

# call STATUS API PATH [CURL…]: calls a path below the API's base path, through the API's Service.
call() { responds "$1" "$(service_url "$2")/$2/1.0.0$3" "${@:4}"; }

# response_has PATTERN API PATH [CURL…]: the call succeeds, and its headers or body match.
response_has() { call 200 "${@:2}" -i && prints "$1" cat "$TMP/body"; }

# clients_start API PATH [LOAD…]: calls through the API's Service, with each kind of connection, until clients_finish.
clients_start() {
	local url flag
	url=$(service_url "$1")/$1/1.0.0$2
	CLIENTS=()
	for flag in '' --http1.1 --reconnect; do
		"$B/tests/e2e/load" --rate=5 --seconds=1500 --connections=1 ${flag:+"$flag"} "${@:3}" "$url" >"$TMP/client$flag" 2>&1 &
		CLIENTS+=($!)
		afterwards "kill $!"
	done
}

clients_finish() { # SENTENCE
	kill "${CLIENTS[@]}"
	wait "${CLIENTS[@]}" || true
	(cd "$TMP" && grep . client*) | sed 's/^/# /'
	same "$1" 3 "$(cat "$TMP"/client* | grep -c '^total=[1-9][0-9]* failed=0 ')"
}
