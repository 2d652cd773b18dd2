#!/bin/sh
# Installs apim-operator and a sample API into the current kubectl context, and makes a secured call.
# It needs kubectl, Helm and curl, and the packages in its own folder.
#
# Usage: quickstart.sh [OPTION...]
#
#   --yes                    Do not ask before changing the cluster.
#   --uninstall              Remove everything that this script added.
#   --registry-image IMAGE   Run the trial registry from this copy of the image registry:2.
#   --registry ADDRESS       Use this registry instead of a trial registry, such as http://kind-registry:5000/apim.
#                            Pods must reach it at that address, without a password.
#   --node-address ADDRESS   The address from which nodes pull, if it differs, such as localhost:5001/apim.
#   --push-address ADDRESS   The address at which this machine reaches the registry, if it differs from the nodes' address.
set -eu

# The namespace of the sample and of the Helm release. Only the namespaces that this script creates have the label.
NAMESPACE=apim-trial
LABEL=apim.wso2.com/quickstart
# trial-registry.yaml has the same namespace and ports.
REGISTRY_NAMESPACE=apim-trial-registry
TRIAL_ADDRESS=http://registry.$REGISTRY_NAMESPACE.svc:5000/apim
MIRROR_ADDRESS=127.0.0.1:5095/apim
SAMPLE_PATH=/store/v1.0.0/products
TIMEOUT=5m
PULL_SECONDS=60

registry_image=docker.io/library/registry:2.8.3@sha256:a3d8aaa63ed8681a604f1dea0aa03f100d5895b6a58ace528858a7b332415373
action=trial_install confirmed=false registry='' node_address='' push_address='' forward_pid=''

# ---- messages ----

fail() { # MESSAGE [EXIT-STATUS]
	printf 'quickstart: %s\n' "$1" >&2
	exit "${2:-1}"
}

# Runs a command, and prints its output only if it fails.
quietly() {
	"$@" >"$work/output" 2>&1 || { cat "$work/output" >&2 && return 1; }
}

# Prints its argument as one word for the user's shell.
shell_quote() {
	case $1 in
	*[!A-Za-z0-9_./@:-]*) printf "'%s'" "$(printf %s "$1" | sed "s/'/'\\\\''/g")" ;;
	*) printf %s "$1" ;;
	esac
}

confirm() {
	if $confirmed; then return; fi
	printf 'Continue? [y/N] '
	read -r answer || fail "there was no answer, so nothing was changed: add --yes to continue without one"
	case $answer in
	[Yy] | [Yy][Ee][Ss]) ;;
	*) fail "nothing was changed. To choose another cluster, run kubectl config use-context NAME" ;;
	esac
}

# ---- options ----

option_set() { # NAME VALUE
	case $2 in
	'' | -* | *[!A-Za-z0-9_./@:-]*) fail "$1 is \"$2\": give a value like registry.example:5000/name" 2 ;;
	esac
	case $1 in
	--registry-image) registry_image=$2 ;;
	--registry) registry=${2%/} ;;
	--node-address) node_address=${2%/} ;;
	--push-address) push_address=${2%/} ;;
	esac
}

options_read() {
	while [ $# -gt 0 ]; do
		case $1 in
		-h | --help) sed -n '2,/^set/s/^# \{0,1\}//p' "$0" && exit ;;
		-y | --yes) confirmed=true ;;
		--uninstall) action=trial_uninstall ;;
		--registry-image | --registry | --node-address | --push-address) option_set "$1" "${2:-}" && shift ;;
		--registry-image=* | --registry=* | --node-address=* | --push-address=*) option_set "${1%%=*}" "${1#*=}" ;;
		*) fail "there is no option \"$1\": --help lists the options" 2 ;;
		esac
		shift
	done
	[ -n "$registry" ] || [ -z "$node_address$push_address" ] ||
		fail "--node-address and --push-address describe your own registry: add --registry with the address that pods use" 2
}

# ---- the cluster ----

# Every command names the context, so that switching it in another terminal cannot redirect this script.
kube() { kubectl --context "$context" "$@"; }
helm_run() { helm --kube-context "$context" --namespace $NAMESPACE "$@"; }

namespace_create() { # NAME POD-SECURITY-LEVEL
	quietly kube apply -f - <<-END
		apiVersion: v1
		kind: Namespace
		metadata: {name: $1, labels: {$LABEL: "true", pod-security.kubernetes.io/enforce: $2}}
	END
}

namespace_explain() { # NAME
	kube -n "$1" get pods,persistentvolumeclaims >&2
	kube -n "$1" get events --field-selector type=Warning --sort-by .lastTimestamp | tail -n 10 >&2
}

rollout_wait() { # NAMESPACE WORKLOADS REMEDY
	if quietly kube -n "$1" rollout status "$2" --timeout $TIMEOUT; then return; fi
	namespace_explain "$1"
	fail "the pods in the namespace $1 did not start: $3, and run this script again"
}

forward_stop() {
	[ -n "$forward_pid" ] || return 0
	kill "$forward_pid" 2>/dev/null || true
	wait "$forward_pid" 2>/dev/null || true
	forward_pid=''
}

# Forwards a free local port to a Service, and sets $forwarded to its address.
forward_start() { # NAMESPACE SERVICE PORT
	forward_stop
	: >"$work/forward"
	kubectl --context "$context" -n "$1" port-forward --address 127.0.0.1 "service/$2" ":$3" >>"$work/forward" 2>&1 &
	forward_pid=$! forwarded=''
	while [ -z "$forwarded" ]; do
		kill -0 "$forward_pid" 2>/dev/null || { cat "$work/forward" >&2 && return 1; }
		sleep 1
		forwarded=$(sed -n 's/^Forwarding from \(127[0-9.:]*\) .*/\1/p' "$work/forward")
	done
}

# Repeats a command until it succeeds, and prints only the output of its last failure.
retry() { # ATTEMPTS COMMAND...
	attempts=$1
	shift
	while [ "$attempts" -gt 1 ]; do
		if "$@" >/dev/null 2>&1; then return; fi
		attempts=$((attempts - 1))
	done
	quietly "$@"
}

# ---- checks, which change nothing ----

version_is_at_least() { # vMAJOR.MINOR… MAJOR MINOR
	echo "${1#v}" | awk -F . -v major="$2" -v minor="$3" '{ exit !($1 * 1000 + $2 >= major * 1000 + minor) }'
}

tools_check() {
	command -v kubectl >/dev/null || fail "kubectl is missing: install it from https://kubernetes.io/docs/tasks/tools/"
	command -v helm >/dev/null || fail "Helm is missing: install it from https://helm.sh/docs/intro/install/"
	command -v curl >/dev/null || fail "curl is missing: install it with your package manager"
	found=$(helm version --template '{{.Version}}')
	version_is_at_least "$found" 3 14 || fail "Helm is $found: upgrade it to 3.14 or later"
}

# Sets $context and $server_version.
context_check() {
	context=$(kubectl config current-context 2>/dev/null) ||
		fail "kubectl has no current context: create a cluster, for example with kind create cluster, or set KUBECONFIG"
	found=$(kube get --raw /version --request-timeout 15s) ||
		fail "the cluster of the context \"$context\" does not answer: start it, or run kubectl config use-context NAME"
	server_version=$(echo "$found" | sed -n 's/.*"gitVersion": *"\([^"]*\)".*/\1/p')
	kube auth can-i --quiet '*' '*' --all-namespaces ||
		fail "the user of the context \"$context\" is not a cluster administrator: use a context that has the role cluster-admin"
}

# Prints a line "NAME RELEASE-NAMESPACE" for each object that exists. The second word is missing unless Helm installed the object.
owners_list() { # ARGUMENTS-OF-KUBECTL-GET
	kube get "$@" --ignore-not-found \
		-o 'jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.annotations.meta\.helm\.sh/release-namespace}{"\n"}{end}'
}

ownership_check() {
	owners_list crd/apis.wso2.com namespace/wso2-system namespace/wso2-builds namespace/wso2 >"$work/owners"
	kube get namespaces -l "!$LABEL" -o name >"$work/namespaces"
	foreign=$(
		awk -v ours=$NAMESPACE '$2 != ours { print $1 }' "$work/owners"
		grep -x -e namespace/$NAMESPACE -e namespace/$REGISTRY_NAMESPACE "$work/namespaces" || true
	)
	[ -z "$foreign" ] || fail "the context \"$context\" has objects that this script did not create, so nothing was changed:
$foreign
Use another cluster, or remove that installation first (docs/tutorial/remove.md)."
}

# Sets $images, $version and $chart. A release has the images as an archive, and a build also has them as a folder.
packages_find() {
	packages=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
	images=$packages/apim-images
	if [ ! -d "$images" ]; then
		set -- "$packages"/apim-images-*.tar
		[ -f "$1" ] || fail "$packages has no packages: run docker build --output build/dist . in the clone, and then build/dist/quickstart.sh"
		[ $# = 1 ] || fail "$packages has the images of several versions: keep only one"
		tar -C "$work" -xf "$1" || fail "$1 cannot be unpacked: download it again"
		images=$work/apim-images
	fi
	[ -f "$images/contents.txt" ] || fail "$images is incomplete or from an earlier version: delete that folder"
	version=$(cat "$images/VERSION")
	chart=$packages/apim-operator-$version.tgz
	[ -f "$chart" ] || fail "$chart is missing: copy it from the release or the build that the images come from"
}

digest_of() { sed -n "s/^$1: //p" "$images/digests.yaml"; } # IMAGE
blob_path() { printf '%s\n' "$images/blobs/sha256/${1#sha256:}"; } # DIGEST

storage_check() {
	found=$(kube get storageclasses --sort-by .metadata.creationTimestamp --no-headers --ignore-not-found)
	echo "$found" | grep -qF '(default)' || fail "the cluster has no default StorageClass, which the operator needs for its volumes.
On MicroK8s, run microk8s enable hostpath-storage. Elsewhere, install a provisioner if there is none, and run
  kubectl annotate --overwrite storageclass NAME storageclass.kubernetes.io/is-default-class=true"
	# If several classes are the default, Kubernetes uses the newest.
	provisioner=$(echo "$found" | awk '$2 == "(default)" { print $3 }' | tail -n 1)
	[ "$provisioner" != k8s.io/minikube-hostpath ] || [ "$(kube get nodes -o name | grep -c .)" -le 1 ] ||
		fail "this minikube has several nodes, but its default StorageClass creates writable volumes only on the first.
Use a cluster with one node, or run minikube addons enable storage-provisioner-rancher."
}

cluster_check() {
	version_is_at_least "$server_version" 1 27 || fail "the cluster runs Kubernetes $server_version: use one with 1.27 or later"
	storage_check
	index=$(blob_path "$(digest_of operator)")
	found=$(kube get nodes -o 'jsonpath={.items[*].status.nodeInfo.architecture}')
	for architecture in $found; do
		grep -q "\"architecture\": *\"$architecture\"" "$index" ||
			fail "the packages have no images for your $architecture nodes: add --build-arg ARCHITECTURES='amd64 arm64' to docker build"
	done
}

# ---- pushing images, with the OCI distribution protocol ----

registry_call() { curl -q --silent --show-error --fail --connect-timeout 10 --max-time 600 --output /dev/null "$@"; }

# Sets $push_origin and $push_prefix. As in Docker, a loopback address needs no TLS.
push_address_split() { # ADDRESS
	case $1 in
	*://*) ;;
	localhost[:/]* | *.localhost[:/]* | 127.*) set -- "http://$1" ;;
	*) set -- "https://$1" ;;
	esac
	push_origin=$(echo "$1" | cut -d / -f 1-3)
	push_prefix=${1#"$push_origin"}
}

blob_push() { # REPOSITORY-URL DIGEST
	if registry_call --head "$1/blobs/$2" 2>/dev/null; then return; fi
	headers=$(registry_call --data '' --dump-header - "$1/blobs/uploads/") || return
	location=$(echo "$headers" | tr -d '\r' | awk 'tolower($1) == "location:" { print $2 }')
	case $location in
	/*) location=$push_origin$location ;;
	esac
	case $location in
	*\?*) location="$location&digest=$2" ;;
	*) location="$location?digest=$2" ;;
	esac
	registry_call -X PUT -H 'Content-Type: application/octet-stream' --data-binary @- "$location" <"$(blob_path "$2")"
}

manifest_push() { # URL DIGEST MEDIA-TYPE
	registry_call -X PUT -H "Content-Type: $3" --data-binary @- "$1" <"$(blob_path "$2")"
}

# The tag differs from that of a real installation, whose images may be in the same registry.
images_push() {
	while read -r image kind digest media_type; do
		repository=$push_origin/v2$push_prefix/$image
		case $kind in
		blob) blob_push "$repository" "$digest" ;;
		manifest) manifest_push "$repository/manifests/$digest" "$digest" "$media_type" ;;
		index) manifest_push "$repository/manifests/$version-trial" "$digest" "$media_type" ;;
		esac || return
	done <"$images/contents.txt"
}

own_registry_check() {
	push_address_split "${push_address:-${node_address:-$registry}}"
	registry_call "$push_origin/v2/" || fail "this machine cannot use the registry at $push_origin.
Add http:// if it has no TLS, or give another address with --push-address. If it needs a password, follow docs/install.md instead."
}

# ---- the trial registry ----

trial_registry_apply() { # SELECTOR
	sed "s|REGISTRY_IMAGE|$registry_image|" "$images/trial-registry.yaml" | quietly kube -n $REGISTRY_NAMESPACE apply -l "$1" -f -
}

trial_registry_push() {
	forward_start $REGISTRY_NAMESPACE registry 5000 && push_address_split "$forwarded/apim" && images_push
}

trial_registry_start() {
	echo "Starting the trial registry"
	namespace_create $REGISTRY_NAMESPACE privileged # the mirrors use the nodes' network
	trial_registry_apply app.kubernetes.io/name!=mirror
	rollout_wait $REGISTRY_NAMESPACE deployment/registry \
		"check that its volume is bound, or use --registry-image if the nodes cannot pull ${registry_image%@*}"
	echo "Pushing the images"
	# kubectl ends a port forward when one of its connections breaks.
	retry 3 trial_registry_push || fail "the images were not pushed: see kubectl logs -n $REGISTRY_NAMESPACE deployment/registry"
	forward_stop
	# A mirror exits if it starts before the registry answers.
	trial_registry_apply app.kubernetes.io/name=mirror
	rollout_wait $REGISTRY_NAMESPACE daemonset/mirror "check that every node is ready and has ${MIRROR_ADDRESS%/*} free, or use --registry"
}

# ---- a test pull ----

pull_pod_delete() { quietly kube -n $NAMESPACE delete pod/pull-test --ignore-not-found; }

pull_pod_create() {
	quietly kube -n $NAMESPACE create -f - <<-END
		apiVersion: v1
		kind: Pod
		metadata: {name: pull-test}
		spec:
		  restartPolicy: Never
		  terminationGracePeriodSeconds: 0
		  automountServiceAccountToken: false
		  nodeSelector: {kubernetes.io/os: linux}
		  containers: [{name: nginx, image: "$pull_address/products@$(digest_of products)", imagePullPolicy: Always, args: [-v]}]
	END
}

# Fails only if a node reports a failed pull. A pod that is refused or slow proves nothing, and is left to the later steps to explain.
pull_try() {
	pull_pod_delete && pull_pod_create || return 0
	seconds=0
	while [ $seconds -lt $PULL_SECONDS ]; do
		found=$(kube -n $NAMESPACE get pod/pull-test -o 'jsonpath={.status.phase} {..waiting.reason}: {..waiting.message}') || return 0
		case $found in
		*ErrImagePull* | *ImagePullBackOff* | *RegistryUnavailable*) printf '%s\n' "${found#* }" && return 1 ;;
		Pending*) sleep 1 ;;
		*) return 0 ;;
		esac
		seconds=$((seconds + 1))
	done
}

pull_remedy() {
	if kube get node desktop-control-plane >/dev/null 2>&1; then
		echo "In kind mode, Docker Desktop sends pulls through its own mirror, which may not reach this registry."
		echo "Choose kubeadm in Docker Desktop's Kubernetes settings, or create a cluster with kind, k3d or minikube."
	elif $uses_trial_registry; then
		echo "Allow that address without TLS in the nodes' container runtime, or name another registry with --registry."
	else
		echo "Give the address at which the nodes reach the registry with --node-address."
	fi
}

pull_check() {
	echo "Checking that a node can pull the images"
	can_pull=true
	retry 3 pull_try || can_pull=false
	pull_pod_delete
	$can_pull || fail "a node could not pull from $pull_address.
$(pull_remedy)
To remove the trial from this cluster, run $(shell_quote "$0") --uninstall"
}

# ---- the operator and the sample ----

# The sample token is public, so no Service may be reachable from outside the cluster.
values_write() { # REGISTRY-NAMESPACE
	cat >"$work/values.yaml" <<-END
		registry: {address: "$registry", nodeAddress: "${node_address#*://}", namespace: "$1"}
		config: {operatorMode: clusterIP}
		portal: {url: "https://localhost:9443", service: {type: ClusterIP}}
	END
}

# Early releases of Kubernetes 1.35 never update a StatefulSet's pod that is not ready, so a second run could not repair NATS.
broken_bus_pods_delete() {
	generation=$(kube -n wso2-system get statefulset/nats -o 'jsonpath={.metadata.generation}')
	quietly kube -n wso2-system wait statefulset/nats --for "jsonpath={.status.observedGeneration}=$generation" --timeout $TIMEOUT
	revision=$(kube -n wso2-system get statefulset/nats -o 'jsonpath={.status.updateRevision}')
	found=$(kube -n wso2-system get pods -l "app.kubernetes.io/name=nats,controller-revision-hash!=$revision" \
		-o 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}')
	for pod in $(echo "$found" | awk '$2 != "True" { print $1 }'); do
		quietly kube -n wso2-system delete "pod/$pod" --ignore-not-found --wait=false
	done
}

operator_install() {
	echo "Installing the operator"
	quietly helm_run upgrade --install apim "$chart" --reset-then-reuse-values --values - <"$work/values.yaml" ||
		fail "Helm failed: correct the error above and run this script again, or start over with --uninstall"
	broken_bus_pods_delete
	remedy="check that the nodes have free CPU and can pull from $pull_address (docs/how-to/troubleshoot.md)"
	rollout_wait wso2-system statefulsets,deployments "$remedy"
	rollout_wait wso2 deployments "$remedy"
}

# The API accepts the sample token, and through the default Security also the portal's tokens.
sample_print() {
	sed "s|image: .*|image: $pull_address/products@$(digest_of products)|" "$images/sample/products_dep.yaml"
	echo ---
	cat "$images/sample/sample_security.yaml"
	cat <<-END
		---
		apiVersion: v1
		kind: ConfigMap
		metadata: {name: online-store-swagger}
		data:
		  products_swagger.yaml: |
		$(sed 's/^/    /' "$images/sample/products_swagger.yaml")
		---
		apiVersion: wso2.com/v1alpha1
		kind: API
		metadata: {name: online-store}
		spec:
		  definition: {configmapName: online-store-swagger}
		  security: [sample-token, default-security-jwt]
		---
		apiVersion: v1
		kind: ConfigMap
		metadata: {name: sample-token}
		data: {token: $token}
	END
}

sample_install() {
	echo "Building and starting the gateway of the sample API"
	token=$(tr -d '\r\n' <"$images/sample/sample-token.jwt")
	sample_print | quietly kube -n $NAMESPACE apply -f -
	rollout_wait $NAMESPACE deployment/products-deployment "correct the problem that the events above show"
	if quietly kube -n $NAMESPACE wait --for condition=Ready api.wso2.com/online-store --timeout $TIMEOUT; then return; fi
	kube -n $NAMESPACE get api.wso2.com/online-store >&2
	fail "the sample API is not ready: look up its problem in docs/how-to/troubleshoot.md, and run this script again"
}

# Sets $response to the status and the start of the body. Succeeds if the status is the expected one.
sample_call() { # STATUS [CURL-OPTION...]
	expected=$1 response='no response'
	shift
	forward_start $NAMESPACE online-store 9095 || return
	found=$(curl -q -sSk --max-time 20 --write-out '\n%{http_code}' "$@" "https://$forwarded$SAMPLE_PATH") || return
	status=$(printf '%s\n' "$found" | tail -n 1)
	response="$status $(printf '%s\n' "$found" | sed -n '1s/^\(.\{90\}\).*/\1.../;1p')"
	[ "$status" = "$expected" ]
}

sample_show() { # TITLE STATUS [CURL-OPTION...]
	title=$1
	shift
	# In a second run, the API may still be Ready with a document that the user had edited.
	retry 60 sample_call "$@" || fail "expected $1, but got $response: see kubectl logs -n $NAMESPACE deployment/online-store"
	printf '\nGET %s %s:\n  %s\n' $SAMPLE_PATH "$title" "$response"
}

next_steps_print() {
	cat <<-END

		To call the API yourself, keep the first command running, and enter the others in a second terminal:
		  kubectl port-forward -n $NAMESPACE service/online-store 9095
		  TOKEN=\$(kubectl get -n $NAMESPACE configmap/sample-token -o jsonpath='{.data.token}')
		  curl -k https://localhost:9095$SAMPLE_PATH -H "Authorization: Bearer \$TOKEN"

		To open the portal, print the password of the user admin, and forward the portal's port:
		  kubectl get -n wso2 secret/wso2apim-admin -o go-template='{{.data.password | base64decode | println}}'
		  kubectl port-forward -n wso2 service/wso2apim 9443
		Then visit https://localhost:9443/devportal/ and accept its self-signed certificate.
		Its code samples use the API's address in the cluster. From this machine, use localhost:9095 instead.

		Continue with docs/tutorial/first-api.md. To remove the trial, run $(shell_quote "$0") --uninstall
	END
}

# ---- the two actions ----

plan_print() {
	cat <<-END
		This installs apim-operator $version into the context "$context" (Kubernetes $server_version):
		  - the operator, its CRDs and its portal, in the namespaces wso2-system, wso2-builds and wso2
		  - a sample API that accepts a public token, in the namespace $NAMESPACE
	END
	if $uses_trial_registry; then
		echo "  - a registry, in the namespace $REGISTRY_NAMESPACE"
		echo "That registry is for trials only: where NetworkPolicies are not enforced, any pod can push to it."
	else
		echo "The images are pushed to $push_origin$push_prefix."
	fi
}

trial_install() {
	packages_find
	cluster_check
	if [ -z "$registry" ]; then
		uses_trial_registry=true registry=$TRIAL_ADDRESS node_address=$MIRROR_ADDRESS
		values_write $REGISTRY_NAMESPACE
	else
		uses_trial_registry=false
		values_write ''
		helm_run template apim "$chart" --kube-version "$server_version" --values - <"$work/values.yaml" >/dev/null ||
			fail "the chart refuses these addresses: --registry sets its value registry.address, and --node-address sets registry.nodeAddress" 2
		own_registry_check
	fi
	pull_address=${node_address:-$registry}
	pull_address=${pull_address#*://}
	plan_print
	confirm
	echo

	# The namespace comes first, so that it has its ServiceAccount before the test pull needs it.
	namespace_create $NAMESPACE baseline
	if $uses_trial_registry; then
		trial_registry_start
	else
		echo "Pushing the images"
		images_push || fail "the images were not pushed to $push_origin$push_prefix: check that the registry allows pushes without a password"
	fi
	pull_check
	operator_install
	sample_install
	sample_show "with the sample token" 200 -H "Authorization: Bearer $token"
	sample_show "without a token" 401
	next_steps_print
}

trial_uninstall() {
	# Helm keeps a release's CRDs and namespaces, so they are deleted by name.
	owners_list crds,namespaces -l app.kubernetes.io/part-of=apim-operator >"$work/owners"
	objects=$(awk -v ours=$NAMESPACE '$2 == ours { print tolower($1) }' "$work/owners" && kube get namespaces -l $LABEL -o name)
	if [ -z "$objects" ]; then
		printf 'The context "%s" has no trial to remove.\n' "$context"
		return
	fi
	printf 'This removes the operator from the context "%s", and deletes these objects with all their contents:\n' "$context"
	echo "$objects" | sed 's/^/  /'
	apis=$(kube get apis.wso2.com -A -o 'jsonpath={range .items[*]}  {.metadata.namespace}/{.metadata.name}{"\n"}{end}' 2>/dev/null) || true
	[ -z "$apis" ] || printf 'That includes these APIs and their gateways:\n%s\n' "$apis"
	confirm

	# The gateways and APIs go first, so that the operator can still clean up their namespaces.
	[ -z "$(kube get sharedgateways.wso2.com -A -o name 2>/dev/null)" ] ||
		quietly kube delete sharedgateways.wso2.com --all -A --cascade=foreground --timeout $TIMEOUT
	[ -z "$apis" ] || quietly kube delete apis.wso2.com --all -A --cascade=foreground --timeout $TIMEOUT
	quietly helm_run uninstall apim --ignore-not-found
	# shellcheck disable=SC2086 # one argument for each object
	quietly kube delete $objects --ignore-not-found --timeout $TIMEOUT ||
		fail "some objects are still there: kubectl describe shows why. Then run this command again"
	echo "The trial is removed."
}

options_read "$@"
tools_check
work=$(mktemp -d "${TMPDIR:-/tmp}/quickstart.XXXXXX")
trap 'forward_stop; rm -rf "$work"' EXIT
trap 'exit 130' HUP INT TERM
# No proxy can reach a forwarded port.
no_proxy=${no_proxy:-${NO_PROXY:-}}
[ "$no_proxy" = '*' ] || no_proxy=${no_proxy:+$no_proxy,}localhost,127.0.0.1
export no_proxy
context_check
ownership_check
$action
