#!/usr/bin/env bash
# existing.sh: make up CLUSTER=existing. Builds the packages, pushes their images to $REGISTRY, and installs their chart in the cluster
# of $KUBECONFIG. deploy/README.md lists the variables.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
STAGE_LOGS=$PWD/build/logs
# shellcheck source=deploy/stage.sh
. deploy/stage.sh
# shellcheck source=deploy/local/lib/say.sh
. deploy/local/lib/say.sh
packages=${PACKAGES:-build/dist} kubectl=${KUBECTL:-kubectl}
PATH=$PWD/build/tools/helm/bin:$PATH

check_variables() {
	local name
	[[ -n ${KUBECONFIG:-} ]] || die "KUBECONFIG is missing: set it to the cluster's file, such as \$HOME/.kube/config"
	[[ -n ${REGISTRY:-} ]] || die "REGISTRY is missing: name one that this machine and the cluster reach, such as registry.example/apim"
	for name in DOCKER_PASSWORD DOCKER_PULL_USERNAME DOCKER_PULL_PASSWORD; do
		[[ -z ${DOCKER_USERNAME:-} || -n ${!name:-} ]] ||
			die "$name is missing: a registry with a password needs a user who pushes, and one who can only pull"
	done
	[[ -z ${VALUES:-} || -f $VALUES ]] || die "VALUES is \"$VALUES\": name a file with values of the chart"
	[[ -z ${PACKAGES:-} || -f $PACKAGES/apim-images/push.sh ]] ||
		die "PACKAGES is \"$PACKAGES\": name a folder with the chart and the unpacked archive of images"
	command -v "$kubectl" >/dev/null || die "$kubectl is missing: install it, or set KUBECTL"
}

missing_tools() {
	local tool
	for tool in helm skopeo jq curl; do command -v $tool >/dev/null || echo $tool; done | xargs
}

install_tools() { deploy/local/apt.sh --gateway skopeo jq zstd && deploy/local/counterparts.sh helm; }

# Only a build needs Debian. With packages, the user's own tools are enough.
check_machine() {
	if [[ -z ${PACKAGES:-} ]]; then
		deploy/local/preflight.sh packages
	elif [[ -n $(missing_tools) ]]; then
		{ ((EUID == 0)) && deploy/local/preflight.sh packages 2>/dev/null; } ||
			die "these programs are missing: $(missing_tools). Install them, or run $PACKAGES/quickstart.sh"
	fi
}

# A redirect to https is no sign of a registry without TLS, and a password goes without TLS only on request.
is_plain() {
	[[ $REGISTRY != *://* && -z ${DOCKER_USERNAME:-} && $(curl -s --max-time 5 -o /dev/null -w '%{http_code}' "http://$host/v2/") == 200 ]]
}

log_in() {
	local verify=true
	[[ $REGISTRY != http://* ]] || verify=false
	skopeo login --tls-verify=$verify --username "$DOCKER_USERNAME" --password-stdin "$host" <<<"$DOCKER_PASSWORD"
}

# The demo and the scenarios read the images' names from images.env.
push_images() {
	"$packages/apim-images/push.sh" "$REGISTRY"
	mkdir -p build/release
	awk -F ': ' -v at="$repository" '{ print $1 "=" at "/" $1 "@" $2 }' "$packages/apim-images/digests.yaml" >build/release/images.env
}

# Through a pipe: other users can read a command line.
values() {
	jq -n 'env | with_entries(select(.value != "")) | {
		registry: {address: .REGISTRY, username: .DOCKER_USERNAME, password: .DOCKER_PASSWORD,
			pullUsername: .DOCKER_PULL_USERNAME, pullPassword: .DOCKER_PULL_PASSWORD},
		config: {dockerRegistry: .DOCKER_REGISTRY, trustSampleCertificate: (if .SAMPLE_TOKENS then "true" else null end)},
		portal: {enabled: (.NO_PORTAL | not)}, newDefaults: has("NEW_DEFAULTS"), bindNamespaces: (if .NO_BINDER then false else null end)
	} | del(.. | nulls)'
}

install_chart() {
	values | helm upgrade --install apim "$packages/apim-operator-$(<"$packages/apim-images/VERSION").tgz" \
		--reset-then-reuse-values --values - ${VALUES:+--values "$VALUES"} --wait --timeout 10m
}

check_variables
check_machine
repository=${REGISTRY#*://} repository=${repository%/} host=${repository%%/*}
of_nodes=$("$kubectl" get nodes --request-timeout=20s -o 'jsonpath={.items[*].status.nodeInfo.architecture}' | xargs -n 1 | sort -u | xargs) ||
	die "the nodes cannot be listed: check KUBECONFIG, which is \"$KUBECONFIG\""
echo "It pushes images to $repository, and installs the Helm release apim in context $("$kubectl" config current-context)."

[[ -n ${PACKAGES:-} && -z $(missing_tools) ]] || stage "Debian packages and Helm" install_tools
! is_plain || REGISTRY=http://$REGISTRY
if [[ -n ${DOCKER_USERNAME:-} ]]; then
	logins=$(mktemp -d)
	trap 'stages_stop; rm -r "$logins"' EXIT
	export REGISTRY_AUTH_FILE=$logins/auth.json
	stage "login at the registry" log_in
fi
[[ -n ${PACKAGES:-} ]] || stage "images and chart" make --no-print-directory dist-images ARCHITECTURES="${of_nodes:-amd64 arm64}"
stage "push" push_images
stage "helm install" install_chart
