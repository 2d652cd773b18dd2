# shellcheck shell=bash
# What the stories share. A story is a script NN-name.sh that sources this, tells what happens and ends: it has a namespace
# of its own ($NS), deleted afterwards, and prints a line "ok - sentence" for each thing that it proves. The first thing that
# is not so ends the story with "not ok - sentence" and what was seen instead.
#
# Nothing sleeps for a fixed time in the hope that it is enough: everything is asked for until it is so, or its deadline is over.
set -euo pipefail

E2E=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
TREE=$(readlink -f "$E2E/../..")
STORY=$(basename "${BASH_SOURCE[1]}" .sh)
cd "$TREE"
# shellcheck source=tests/poll.sh
. tests/poll.sh
# shellcheck source=tests/port.sh
. tests/port.sh
# shellcheck source=tests/jq.sh
. tests/jq.sh

CLUSTER=${CLUSTER:-local}
B=${B:-build/release}
if [[ $CLUSTER == local ]]; then
	# shellcheck source=deploy/local/env.sh
	. deploy/local/env.sh
	cluster_require
	export KUBECONFIG=$ADMIN_CONF PATH=$TOOLS_BIN:$TREE/build/tools/helm/bin:$PATH APIM_CACHE=$CACHE # HOME is going to be another
fi
: "${KUBECONFIG:?names the cluster}"
SYSTEM=wso2-system
SERVICES=(watcher security-svc ratelimit-svc endpoint-svc api-svc builder-svc)
NS=e2e-$STORY-$$
TMP=$(mktemp -d)
TOKEN=$(tr -d '\n' <tests/data/sample-token.jwt)
export SAMPLE_TOKENS=1 LOAD_BALANCER_DELAY=4 # for scenarios that install the operator again
# OWN_HOME: where programs that were built are kept.
export OWN_HOME=$HOME KUBECACHEDIR=$TMP/kubectl-cache HOME=$TMP
CLEANUP=() # commands, run in reverse order however the story ends

# ---- the frame of a story ----

k() { kubectl -n "$NS" "$@"; }
ks() { kubectl -n "$SYSTEM" "$@"; }
# Deletes ConfigMaps of the operator and the record of their last valid values: the defaults are back.
unconfigure() {
	ks delete configmap "$@" operator-status --ignore-not-found --wait=false >/dev/null
	(($# == 0)) || poll 60 /dev/null record_forgets "$@"
}
# A reconcile that began before the deletion can write the old values again, and they would then stay.
record_forgets() {
	local is_stale
	is_stale=$(ks get configmap operator-status -o json | jq 'any(.data | keys[]; split(".")[0] | IN($ARGS.positional[]))' --args "$@") || return
	[[ $is_stale == true ]] || return 0
	ks delete configmap operator-status --ignore-not-found --wait=false
	return 1
}

finish() {
	local status=$? i
	set +e
	for ((i = ${#CLEANUP[@]} - 1; i >= 0; i--)); do eval "${CLEANUP[i]}" >/dev/null 2>&1; done
	kubectl delete namespace "$NS" --wait=false --ignore-not-found >/dev/null 2>&1
	rm -rf "$TMP"
	exit "$status"
}
trap finish EXIT
trap 'exit 1' INT TERM

# afterwards COMMAND: to be done however the story ends.
afterwards() { CLEANUP+=("$1"); }

story() {
	echo "# $STORY: $*"
	kubectl create namespace "$NS" >/dev/null
	[[ -z ${BUILDER:-} ]] || set_key builder "$BUILDER"
}

ok() { echo "ok - $*"; }

# not_ok SENTENCE: what was seen instead comes on standard input, if there is any.
not_ok() {
	echo "not ok - $*"
	[[ -t 0 ]] || sed 's/^/    /'
	picture
	exit 1
}

# What somebody needs who has to find out why.
picture() {
	{
		k get apis,jobs,pods,deployments,services,hpa -o wide
		k get sharedgateways -o wide --ignore-not-found || true # earlier releases lack the kind
		k get apis -o jsonpath='{range .items[*]}{.metadata.name}{"\n"}{range .status.conditions[*]}  {.type}={.status} {.reason}: {.message}{"\n"}{end}{end}'
		k get events --sort-by=.lastTimestamp | tail -n 25
		ks get pods -o wide
		kubectl get jobs,pods -A -l "apim.wso2.com/owner-namespace=$NS" -o wide
	} 2>&1 | sed 's/^/    /'
}

# asked SECONDS COMMAND…: the command succeeds in time.
asked() { poll "$1" "$TMP/seen" "${@:2}"; }

# within SECONDS SENTENCE COMMAND…: the command succeeds in time; proves the sentence or ends the story. It has at least $PATIENCE.
within() {
	quietly_within "$@"
	ok "$2"
}

# The same for what is only on the way to something.
quietly_within() { quietly_at_most "$(patience_for "$1")" "${@:2}"; }

# at_most SECONDS SENTENCE COMMAND…: as within, for a time that the product promises. Only for scenarios of the full run.
at_most() {
	quietly_at_most "$@"
	ok "$2"
}
quietly_at_most() { asked "$1" "${@:3}" || not_ok "$2 (waited $1 s for: ${*:3})" <"$TMP/seen"; }

# now SENTENCE COMMAND…: it is so at once.
now() {
	local sentence=$1
	shift
	"$@" >"$TMP/seen" 2>&1 || not_ok "$sentence ($*)" <"$TMP/seen"
	ok "$sentence"
}

# same SENTENCE WANT HAVE
same() {
	[[ $2 == "$3" ]] || not_ok "$1" < <(printf 'expected: %s\nfound:    %s\n' "$2" "$3")
	ok "$1"
}

# ---- backend and documents ----

image() { sed -n "s/^$1=//p" "$B/images.env"; }

# The backend of the article: Service products.
backend() {
	k create deployment products --image="$(image products)" --port=8080 --dry-run=client -o json |
		jq '.spec.template.spec.containers[0] += {imagePullPolicy: "IfNotPresent"} | .spec.strategy = {rollingUpdate: {maxUnavailable: 0}}' |
		k apply -f - >/dev/null
	k expose deployment products --port=80 --target-port=8080 >/dev/null
	quietly_within 60 "the backend runs" k rollout status deployment/products --timeout=1s
}

# serve_on_host SERVICE PORT COMMAND…: the command listens on the cluster's machine, behind a Service with port 8000.
serve_on_host() {
	"${@:3}" >"$TMP/$1.log" 2>&1 &
	afterwards "kill $!"
	k apply -f - >/dev/null <<-END
		{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {ports: [{port: 8000}]}}
		---
		{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: $1, labels: {kubernetes.io/service-name: $1}},
		  addressType: IPv4, ports: [{name: "", port: $2}], endpoints: [{addresses: [$HOST_IP]}]}
	END
	quietly_within 60 "$1 runs" curl -s "http://$HOST_IP:$2/"
}

# document TITLE [PATH…]: an API at /TITLE/1.0.0; a path with "!" in front of it is open to everybody.
document() {
	local title=$1 path open
	shift
	printf 'openapi: 3.0.0\ninfo: {title: %s, version: 1.0.0}\n' "$title"
	printf 'x-wso2-basePath: /%s/1.0.0\n' "$title"
	printf 'x-wso2-production-endpoints: {urls: ["http://products.%s.svc.cluster.local"]}\npaths:\n' "$NS"
	for path in "${@:-/products}"; do
		open=
		[[ $path != !* ]] || open='x-wso2-disable-security: true, '
		path=${path#!}
		printf '  %s:\n    get: {%sresponses: {"200": {description: fine}}' "$path" "$open"
		[[ $path != *'{id}'* ]] || printf ', parameters: [{name: id, in: path, required: true, schema: {type: string}}]'
		printf '}\n'
	done
}

# give CONFIGMAP [KEY]: the document on standard input becomes (the content of) a ConfigMap.
give() {
	k create configmap "$1" --from-file="${2:-swagger.yaml}"=/dev/stdin --dry-run=client -o json | k apply --server-side --force-conflicts -f - >/dev/null
}

# api NAME [JSON]: an API with the document of ConfigMap NAME-swagger; JSON is merged into its spec.
api() {
	jq -n --arg name "$1" --argjson more "${2:-{\}}" '{apiVersion: "wso2.com/v1alpha1", kind: "API", metadata: {name: $name},
		spec: ({definition: {type: "swagger", configmapName: ($name + "-swagger")}, replicas: 1} + $more)}' | k apply -f - >/dev/null
}

# edit API JSON: merged into its spec.
edit() { k patch api "$1" --type=merge -p "{\"spec\": $2}" >/dev/null; }

# set_key KEY VALUE: in controller-config, until the story ends.
set_key() {
	local restore
	restore=$(ks get configmap controller-config -o json | jq -c --arg key "$1" '{data: {($key): .data[$key]}}')
	afterwards "ks patch configmap controller-config --type=merge -p ${restore@Q}; unconfigure"
	ks patch configmap controller-config --type=merge -p "{\"data\": {\"$1\": \"$2\"}}" >/dev/null
}

# sample FILE: a manifest of deploy/samples with the images that were built.
sample() { sed -E "s#172.30.0.1:5000/products:latest#$(image products)#; s#172.30.0.1:5000/samples:latest#$(image samples)#" "deploy/samples/$1"; }

# again IMAGE: the same one under another name.
again() { echo "${1%@*}:again@${1#*@}"; }

# target NAME JSON: merged into the spec of a TargetEndpoint.
target() { k patch targetendpoint "$1" --type=merge -p "{\"spec\": $2}" >/dev/null; }
# no_limits: for stories that make more requests than the tiers of those who name none allow, 500 per minute.
no_limits() {
	local name
	for name in default unauthenticated; do
		k apply -f - >/dev/null <<-END
			apiVersion: wso2.com/v1alpha1
			kind: RateLimiting
			metadata: {name: $name}
			spec: {type: subscription, timeUnit: min, unitTime: 1, requestCount: {limit: 1000000}}
		END
	done
}

# ---- looking ----

# condition API TYPE: "True BuildSucceeded: message"
condition() {
	k get api "$1" -o json | jq -r --arg type "$2" '.metadata.generation as $g | .status.conditions[]? | select(.type == $type) |
		if .observedGeneration == $g then "\(.status) \(.reason): \(.message)" else "stale" end'
}

# is API TYPE PATTERN: the condition matches (bash pattern).
is() {
	local seen
	seen=$(condition "$1" "$2")
	echo "$2: $seen"
	# shellcheck disable=SC2053
	[[ $seen == $3 ]]
}

ready() { is "$1" Ready 'True *'; }

# has_problem API PATTERN: column PROBLEM of kubectl get apis matches.
has_problem() {
	local seen
	seen=$(k get api "$1" -o jsonpath='{.status.problem}')
	echo "# $1: $seen"
	# shellcheck disable=SC2053
	[[ $seen == $2 ]]
}

# reports SECONDS SENTENCE API PATTERN: within and has_problem; prints the message and how long it took.
reports() {
	local began=$SECONDS
	within "$1" "$2" has_problem "$3" "$4"
	echo "$(<"$TMP/seen") ($((SECONDS - began)) s)"
}

target_ready() { k wait --for=condition=Ready --timeout=1s "targetendpoint/$1"; }

# template_of DEPLOYMENT: what its pods are made from; a rollout changes it, scaling does not.
template_of() { k get deployment "$1" -o json | jq -c .spec.template | sha256sum; }

# looked_at API CONFIGMAP: the API's status was written with the ConfigMap as it now is.
looked_at() {
	local version recorded
	version=$(k get configmap "$2" -o jsonpath='{.metadata.resourceVersion}')
	recorded=$(k get api "$1" -o json | jq -r --arg name "$2" '.status.dependencies[]? | select(.kind == "ConfigMap" and .name == $name) | .resourceVersion')
	echo "$2: version $version, looked at $recorded"
	[[ $version == "$recorded" ]]
}

digest() { k get api "$1" -o jsonpath='{.status.image.digest}'; }
# builds KINDS [API]: the names of the Jobs or pods that build for this namespace, without the prefix that they have in buildNamespace.
builds() { kubectl get "$1" -A -l "apim.wso2.com/owner-namespace=$NS${2:+,apim.wso2.com/owner=$2}" -o name | sed "s|/$NS\.|/|" | sort; }
jobs_of() { builds jobs "$1"; }
has_job() { [[ -n $(jobs_of "$1") ]]; }
no_builds() { lacks . builds jobs,pods "$@"; }
build_namespace() { ks get configmap controller-config -o jsonpath='{.data.buildNamespace}'; }
# build_in NAMESPACE: sets buildNamespace until the story ends; "" removes it.
build_in() {
	afterwards "set_build_namespace '$(build_namespace)'"
	set_build_namespace "$1"
}
set_build_namespace() {
	ks patch configmap controller-config --type=merge -p "$(jq -n --arg ns "$1" '{data: {buildNamespace: (if $ns == "" then null else $ns end)}}')" >/dev/null
	[[ -n $1 ]] || ks delete configmap operator-status --ignore-not-found >/dev/null # a removed key keeps its last value
}
revision() { k get api "$1" -o jsonpath='{.status.revision}'; }
# revised API REVISION: all pods have another one.
revised() { [[ $(revision "$1") != "$2" ]] && ready "$1"; }
pods_of() { k get pods -l "app=$1" -o name | sort; }
# All of it but the replicas, which the autoscaler changes; its generation counts those, too.
rollout_of() {
	k get deployment "$1" -o json | jq -c '[.metadata.uid, .metadata.annotations["deployment.kubernetes.io/revision"], (.spec | del(.replicas))]' |
		sha256sum | cut -c1-16
}
address() { k get api "$1" -o jsonpath='{.status.endpoint}'; }

# request CODE API PATH [CURL…]: the gateway answers so. $TMP/body holds the answer.
request() {
	local want=$1 name=$2 path=$3 got at
	shift 3
	at=$(address "$name")
	got=$(curl -sk --max-time $((5 * PATIENCE_SCALE)) -o "$TMP/body" -w '%{http_code}' "$@" "https://$at:9095$path") || true
	echo "https://$at:9095$path: $got"
	cat "$TMP/body" 2>/dev/null || true
	[[ $got == "$want" ]]
}

# secured CODE API PATH: with the article's token.
secured() { request "$@" -H "Authorization: Bearer $TOKEN"; }

# fault CODE NUMBER API PATH [CURL…]: the answer is a fault with that number.
fault() {
	local code=$1 number=$2
	shift 2
	request "$code" "$@" && [[ $(jq -r '.fault.code' "$TMP/body") == "$number" ]]
}

has_body() { request "$1" "$2" "$3" -H "Authorization: Bearer $TOKEN" "${@:5}" && grep -q "$4" "$TMP/body"; }

# under_load API PATH [LOAD…]: requests by the article's token, or the credentials in LOAD, until no_request_failed. Tokens' tiers allow 500 a minute.
under_load() {
	local name=$1 path=$2 token="--header=Authorization: Bearer $TOKEN"
	shift 2
	[[ $* != *--header=Authorization:* ]] || token=
	"$B/tests/e2e/load" --rate=8 --seconds=300 --connections=2 ${token:+"$token"} "$@" \
		"https://$(address "$name"):9095$path" >"$TMP/load" 2>&1 &
	LOAD=$!
	afterwards "kill $LOAD"
}

none_of_the_load_failed() { cat "$TMP/load" && grep -q failed=0 "$TMP/load"; }

no_request_failed() {
	kill -TERM "$LOAD"
	wait "$LOAD" || true
	echo "# $(tail -n 1 "$TMP/load")"
	now "$1" none_of_the_load_failed
}

# crds_await ARGUMENT…: waits until these CRDs are served. Each attempt checks them once, because kubectl's timeout covers all of them together.
crds_await() { quietly_within 60 "the new kinds are served" kubectl wait --for=condition=Established --timeout=0 "$@"; }

# prints PATTERN COMMAND…: the command succeeds, and a line of its output matches.
prints() { "${@:2}" | tee /dev/stderr | grep -E -- "$1"; }

# lacks PATTERN COMMAND…: the command succeeds, and no line of its output matches. "! COMMAND | grep" also passes if it fails.
lacks() {
	local output
	output=$("${@:2}") && ! grep -E -- "$1" <<<"$output"
}

gone() { lacks . k get "$@" --ignore-not-found -o name; }
none() { lacks . k get "$@" -o name; }

# events API REASON: how many times it was told.
events() {
	k get events -o json | jq --arg name "$1" --arg reason "$2" '[.items[] | select(.involvedObject.kind == "API" and .involvedObject.name == $name and .reason == $reason) | .count // 1] | add // 0'
}

# told API REASON TIMES: at least so often.
told() { (($(events "$1" "$2") >= $3)); }

# ---- the operator ----

operator_ready() {
	local s
	for s in "${SERVICES[@]}"; do
		ks rollout status "deployment/$s" --timeout=1s || return 1
	done
}

# operator_install [TREE IMAGES]: from the manifests of this tree, or of another.
operator_install() {
	REGISTRY=$LOCAL_REGISTRY DOCKER_REGISTRY=http://$LOCAL_REGISTRY IMAGES=${2:-$B/images.env} OUT=$TMP/deploy "${1:-$TREE}/deploy/install.sh"
}

# Leaves no definition, namespace or right of the operator, however it was installed, and no message of its bus.
operator_remove() {
	kubectl delete apis.wso2.com --all --all-namespaces --cascade=foreground --timeout=2m || true
	helm uninstall apim --namespace "$NS" --ignore-not-found &&
		kubectl delete namespaces,clusterroles,clusterrolebindings,validatingadmissionpolicies,validatingadmissionpolicybindings \
			-l app.kubernetes.io/part-of=apim-operator --timeout=3m &&
		kubectl delete -f deploy/crds --ignore-not-found &&
		find "$NATS_VOLUME" -mindepth 1 -delete &&
		kubectl patch pv nats-data --type=merge -p '{"spec": {"claimRef": null}}'
}

scale_operator() {
	ks scale --replicas="$1" "${SERVICES[@]/#/deployment/}" >/dev/null
}

nodes_remove() {
	kubectl drain node{2,3} --ignore-daemonsets --delete-emptydir-data --force --disable-eviction --timeout=2m
	deploy/local/node.sh stop 2
	deploy/local/node.sh stop 3
	kubectl delete nodes node{2,3}
	operator_ready
}

# Until the story ends.
nodes_add() {
	afterwards nodes_remove
	now "two more nodes join" env HOME="$OWN_HOME" NODES=3 deploy/local/up.sh
}

only_locally() {
	[[ $CLUSTER == local ]] || { echo "skip - $STORY: it needs the local cluster: $*"; exit 0; }
}

# Forwards a local port to the present pod of the bus. $TMP/forward names it.
bus_forward() {
	rm -f "$TMP/forward"
	kubectl -n "$SYSTEM" port-forward service/nats :4222 >"$TMP/forward" 2>&1 &
	afterwards "kill $!"
	quietly_within 30 "the bus can be reached" grep 'Forwarding from 127' "$TMP/forward"
}

# observe SUBJECT: from now on, nats sub writes these events to $TMP/events.
observe() {
	local password
	password=$(ks get secret apim-bus-credentials -o jsonpath='{.data.observer}' | base64 -d)
	ks get secret apim-bus-tls -o jsonpath='{.data.ca\.crt}' | base64 -d >"$TMP/ca.crt"
	# nats sub connects only once, and on a busy machine the bus may end the handshake first.
	for _ in 1 2 3; do
		bus_forward
		nats --no-context -s "$(grep -om1 '127.0.0.1:[0-9]*' "$TMP/forward")" --tlsca "$TMP/ca.crt" --user observer --password "$password" \
			sub "$1" >"$TMP/events" 2>&1 &
		afterwards "kill $!"
		! asked 20 grep -i subscrib "$TMP/events" || return 0
	done
	not_ok "nats sub listens" < <(cat "$TMP/events" "$TMP/forward")
}
