#!/usr/bin/env bash
# up.sh [--minimal]: everything up to a running operator, in stages. CLUSTER=local (default) makes the cluster too;
# CLUSTER=existing takes the one that $KUBECONFIG names and the registry $REGISTRY.
set -euo pipefail
HERE=$(dirname "$(readlink -f "$0")")
REPO=$(readlink -f "$HERE/..")
cd "$REPO"
STAGE_LOGS=$REPO/build/logs
# shellcheck source=deploy/stage.sh
. "$REPO/deploy/stage.sh"
CLUSTER=${CLUSTER:-local}
[[ $CLUSTER != local ]] || export STAGES=${STAGES:-9}

case $CLUSTER in
local)
	deploy/local/preflight.sh cluster
	# shellcheck source=deploy/local/env.sh
	. "$REPO/deploy/local/env.sh"
	export LOAD_BALANCER_DELAY=${LOAD_BALANCER_DELAY-4} # its load balancer has no health checks
	export KUBECONFIG=$ADMIN_CONF KUBECTL=$TOOLS_BIN/kubectl
	export DOCKER_REGISTRY=${DOCKER_REGISTRY:-http://$REGISTRY} SAMPLE_TOKENS=${SAMPLE_TOKENS-1} NEW_DEFAULTS=${NEW_DEFAULTS-1}
	;;
existing) exec hack/existing.sh ;;
*)
	echo "CLUSTER: \"$CLUSTER\" is neither local nor existing" >&2
	exit 2
	;;
esac
export REGISTRY

storage_dns_nats() { deploy/local/images.sh nats && deploy/local/addons.sh storage dns; }

# The demo leaves out what its first answer does not need: metrics-server and the NATS CLI.
if [[ ${1:-} == --minimal ]]; then
	groups=(kaniko metallb) images=(toolbox kaniko) addons=(loadbalancer)
else
	groups=() images=() addons=() # all
fi
images_and_addons() { deploy/local/images.sh "${images[@]}" && deploy/local/addons.sh "${addons[@]}"; }

stage "Debian packages" deploy/local/apt.sh --cluster
stage_begin "operator, toolkit and gateway" make --no-print-directory all
stage "Kubernetes, etcd, CoreDNS and NATS" deploy/local/build.sh kubernetes etcd coredns nats
# What follows needs little of the processors, so the other programs are built beside it.
stage_begin "Kaniko and add-ons" deploy/local/build.sh "${groups[@]}"
stage "cluster" deploy/local/up.sh
stage "storage, DNS and NATS' image" storage_dns_nats
stage_join "operator, toolkit and gateway"
stage "images of the operator" deploy/images/build.sh "$REGISTRY"
IMAGES=$REPO/build/release/images.env stage "CRDs, bus and operator" deploy/install.sh
stage_join "Kaniko and add-ons"
stage "Kaniko's image and add-ons" images_and_addons
printf '  %-50s %5s\n' "in all" "$(minutes $((SECONDS - stages_started)))"
