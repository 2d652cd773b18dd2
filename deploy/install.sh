#!/usr/bin/env bash
# install.sh: puts CRDs, bus and operator into the cluster that $KUBECONFIG names, and waits until they work.
#
#   REGISTRY      where the operator's images are (pushed by deploy/images/build.sh)
#   IMAGES        file with NAME=IMAGE lines (images by digest)
#   NO_PORTAL     set: without the API portal
#   NO_BINDER     set: administrators create the services' RoleBindings (docs/rights.md); an upgrade remembers it
#   NEW_DEFAULTS  set: an upgrade also sets the keys of earlier-defaults/ and the Pod Security of builds as in a new installation
#   SAMPLE_TOKENS set: the default Security accepts the public sample token. For demos and tests only
#   DOCKER_REGISTRY, DOCKER_USERNAME, DOCKER_PASSWORD   where gateway images go; default: REGISTRY
#   DOCKER_PULL_USERNAME, DOCKER_PULL_PASSWORD          a user who can only pull them
set -euo pipefail
HERE=$(dirname "$(readlink -f "$0")")
: "${REGISTRY:?which registry holds the operator\'s images}"
kubectl=${KUBECTL:-kubectl}
out=${OUT:-$HERE/../build/deploy}

"$HERE/render.sh" "$REGISTRY" "${IMAGES:-}" "$out"
apply() { "$kubectl" apply -f "$out/$1" | sed '/unchanged$/d'; }

# live_value CONFIGMAP KEY: in quotes, or nothing if the cluster lacks the key.
live_value() {
	"$kubectl" get configmap "$1" -n wso2-system --ignore-not-found \
		-o "go-template={{range \$key, \$value := .data}}{{if eq \$key \"$2\"}}{{printf \"%q\" \$value}}{{end}}{{end}}"
}

# A stricter value could stop APIs that run. Rewrites the rendered configuration, and prints what differs from it.
keep_keys() {
	local file=$out/controller-configs/controller_conf.yaml map key shipped live
	while read -r map key; do
		shipped=$(sed -n "s/^  $key: *//p" "$file")
		[[ -n $shipped ]] || continue
		live=$(live_value "$map" "$key")
		[[ ${live//\"/} != "${shipped//\"/}" ]] || continue
		LIVE=$live awk -v key="  $key:" 'index($0, key) != 1 { print; next } ENVIRON["LIVE"] { print key, ENVIRON["LIVE"] }' "$file" >"$out/kept"
		mv "$out/kept" "$file"
		echo "install: $key of ConfigMap $map stays ${live:-unset}; a new installation has $shipped. See docs/security.md#defaults"
	done < <(awk -F '[ :]+' 'FNR == 1 { is_key = 0 } /^  name:/ { map = $3 } /^(data:|---)/ { is_key = /^data/; next } is_key { print map, $2 }' "$HERE"/earlier-defaults/{keys,unsafe}.yaml)
}

# Whether builds may run as root is the administrator's choice.
keep_pod_security() {
	local live
	live=$("$kubectl" get namespace wso2-builds --ignore-not-found -o 'jsonpath={.metadata.labels.pod-security\.kubernetes\.io/enforce}')
	sed -i "s|/enforce: baseline|/enforce: ${live:-restricted}|" "$out/controller-artifacts/20-builds.yaml"
}

upgrades=$("$kubectl" get configmap controller-config -n wso2-system --ignore-not-found -o name)
apply crds
crds_await() {
	"$kubectl" wait --for=condition=Established --timeout=60s crd/apis.wso2.com crd/targetendpoints.wso2.com crd/securities.wso2.com crd/ratelimitings.wso2.com \
		crd/portalapis.wso2.com crd/portalapplications.wso2.com crd/eventsubscribers.wso2.com crd/apipolicies.wso2.com crd/sharedgateways.wso2.com >/dev/null
}
# kubectl wait fails at once for a CRD that has no conditions yet.
crds_await 2>/dev/null || { sleep 2 && crds_await; }
binder=$("$kubectl" get clusterrole/apim-binder clusterrolebinding/apim-binder --ignore-not-found -o name)
if [[ -n ${NO_BINDER:-} || ( -n $binder && $binder != *clusterrolebinding* ) ]]; then
	"$kubectl" delete --ignore-not-found -f "$out/controller-artifacts/30-binder.yaml"
	rm "$out/controller-artifacts/30-binder.yaml"
	echo "install: administrators create the RoleBindings of the services. See docs/rights.md"
fi
if [[ $("$kubectl" get --raw /apis/admissionregistration.k8s.io/v1) == *validatingadmissionpolicies* ]]; then
	apply admission
else
	echo "install: before Kubernetes 1.30, no policy limits the RoleBindings that the watcher can create. See docs/rights.md"
fi
if [[ -n $upgrades && -z ${NEW_DEFAULTS:-} ]]; then
	keep_keys
	keep_pod_security
fi
apply controller-artifacts
if ! grep -qiE '^  networkPolicies: "?true' "$out/controller-configs/controller_conf.yaml"; then
	"$kubectl" delete --ignore-not-found -f "$out/controller-configs/network_policy.yaml"
	rm "$out/controller-configs/network_policy.yaml"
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
