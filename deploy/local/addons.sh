#!/usr/bin/env bash
# addons.sh [dns|metrics|loadbalancer|storage...]: puts what a cluster usually has into this one, and waits for it.
# Only if it is named: ingress, a controller for Ingresses of class "contour"; policies, which enforces NetworkPolicies
# until no-policies; traefik, a controller for Gateways and Ingresses of class "traefik".
set -euo pipefail
# shellcheck source=env.sh
LOCAL=$(dirname "$(readlink -f "$0")") && . "$LOCAL/env.sh"
# shellcheck source=lib/say.sh
. "$LOCAL/lib/say.sh"
# shellcheck source=lib/wait.sh
. "$LOCAL/lib/wait.sh"
# shellcheck source=lib/policies.sh
. "$LOCAL/lib/policies.sh"
kubectl=$LOCAL/kubectl
all=(storage dns loadbalancer metrics)
known=("${all[@]}" ingress traefik policies no-policies)

render() {
	local name edits=(-e "s|@DNS_IP@|$DNS_IP|" -e "s|@LB_RANGE@|$LB_RANGE|" -e "s|@NATS_VOLUME@|$NATS_VOLUME|")
	for name in coredns metallb-controller metrics-server contour envoy traefik; do edits+=(-e "s|@$name@|$(image_of "$name")|"); done
	sed "${edits[@]}" "$LOCAL/addons/$1.yaml"
}

apply() { "$kubectl" apply --server-side --force-conflicts -f "$@" >/dev/null; }

image_for() {
	case $1 in
	dns) echo coredns ;;
	loadbalancer) echo metallb-controller ;;
	metrics) echo metrics-server ;;
	ingress) printf '%s\n' contour envoy ;;
	traefik) echo traefik ;;
	esac
}

# A volume whose claim is gone may be claimed anew.
release_volume() {
	[[ $("$kubectl" get pv nats-data -o 'jsonpath={.status.phase}') != Released ]] ||
		"$kubectl" patch pv nats-data --type=json -p '[{"op": "remove", "path": "/spec/claimRef"}]' >/dev/null
}

# What a module has beside its code.
module_dir() { (cd "$LOCAL/tools" && GOWORK=off go mod download -json "$1" | jq -r .Dir); }

install() {
	local module
	case $1 in
	policies) policies_start; return ;;
	no-policies) policies_stop; return ;;
	loadbalancer) apply "$(module_dir go.universe.tf/metallb)/config/crd/bases" ;;
	traefik)
		"$LOCAL/counterparts.sh" gateway-api
		apply "$REPO/build/tools/gateway-api/"
		wait_for 60 "its kinds are served" "" "$kubectl" wait --for=condition=Established --timeout=0 -f "$REPO/build/tools/gateway-api/"
		;;
	ingress)
		module=$(module_dir github.com/projectcontour/contour)/examples/contour
		apply "$module/00-common.yaml" -f "$module/01-crds.yaml" -f "$module/02-rbac.yaml" -f "$module/02-role-contour.yaml"
		wait_for 30 "its kinds are served" "" "$kubectl" wait --for=condition=Established --timeout=0 crd/httpproxies.projectcontour.io
		;;
	esac
	render "$1" | apply -
}

await() {
	case $1 in
	storage) release_volume ;;
	dns) rolled_out kube-system coredns ;;
	metrics)
		rolled_out kube-system metrics-server
		wait_for 90 "kubectl top nodes answers" '' "$kubectl" top nodes
		;;
	ingress) rolled_out projectcontour contour ;;
	traefik) rolled_out traefik traefik ;;
	loadbalancer)
		wait_for 30 "its kinds are served" "" "$kubectl" wait --for=condition=Established --timeout=0 crd/ipaddresspools.metallb.io
		render address-pool | apply -
		rolled_out metallb-system controller
		;;
	esac
	say "$1 is ready"
}

rolled_out() {
	"$kubectl" -n "$1" rollout status "deployment/$2" --timeout=120s >/dev/null ||
		die "$1/$2 does not get ready; see: deploy/local/kubectl -n $1 describe pods"
}

names=("$@")
((${#names[@]})) || names=("${all[@]}")
images=()
for name in "${names[@]}"; do
	[[ " ${known[*]} " == *" $name "* ]] || die "no such add-on: $name (there are: ${known[*]})"
	mapfile -t -O "${#images[@]}" images < <(image_for "$name")
done
cluster_require
((${#images[@]} == 0)) || "$LOCAL/images.sh" "${images[@]}"
for name in "${names[@]}"; do install "$name"; done
for name in "${names[@]}"; do await "$name"; done
