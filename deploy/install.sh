#!/usr/bin/env bash
# install.sh: puts CRDs, bus and operator into the cluster that $KUBECONFIG names, and waits until they work.
#
#   REGISTRY      where the operator's images are (pushed by deploy/images/build.sh)
#   IMAGES        file with NAME=IMAGE lines (images by digest)
#   NO_PORTAL     set: without the API portal
#   DOCKER_REGISTRY, DOCKER_USERNAME, DOCKER_PASSWORD   where gateway images go; default: REGISTRY
set -euo pipefail
HERE=$(dirname "$(readlink -f "$0")")
: "${REGISTRY:?which registry holds the operator\'s images}"
kubectl=${KUBECTL:-kubectl}
out=${OUT:-$HERE/../build/deploy}

"$HERE/render.sh" "$REGISTRY" "${IMAGES:-}" "$out"
apply() { "$kubectl" apply -f "$out/$1" | sed '/unchanged$/d'; }
apply crds
"$kubectl" wait --for=condition=Established --timeout=60s crd/apis.wso2.com crd/targetendpoints.wso2.com crd/securities.wso2.com crd/ratelimitings.wso2.com \
	crd/portalapis.wso2.com crd/portalapplications.wso2.com crd/eventsubscribers.wso2.com >/dev/null
apply controller-artifacts
# APIs of an installation from before this key may use images of any repository, and keep their credentials.
if before=$("$kubectl" get configmap controller-config -n wso2-system -o json 2>/dev/null) && [[ $before != *imagesWithCredentials* ]]; then
	sed -i '/^  imagesWithCredentials:/d' "$out/controller-configs/controller_conf.yaml"
fi
apply controller-configs
"$kubectl" -n wso2-system rollout status --timeout=180s statefulset/nats
for service in watcher security-svc ratelimit-svc endpoint-svc api-svc builder-svc; do
	"$kubectl" -n wso2-system rollout status --timeout=180s "deployment/$service"
done

# WSO2 API Manager has the same names: who runs it keeps it.
is_foreign() {
	local labels
	labels=$("$kubectl" get service wso2apim -n wso2 --ignore-not-found -o 'jsonpath={.metadata.labels} there') || exit 1
	[[ $labels == *there && $labels != *'"app.kubernetes.io/part-of":"apim-operator"'* ]]
}
[[ -z ${NO_PORTAL:-} ]] || exit 0
if is_foreign; then
	echo "install: Service wso2apim of namespace wso2 is not ours, so the API portal is left out. To have it: delete that Service, and run this again."
	exit 0
fi
apply api-portal
"$kubectl" -n wso2 rollout status --timeout=180s deployment/wso2apim
