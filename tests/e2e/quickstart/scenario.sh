#!/usr/bin/env bash
# scenario.sh PACKAGES: an ordinary user runs quickstart.sh under dash, on a cluster that is as bare as kind.
# It replaces the local cluster, so make test FULL=quickstart runs it apart from the numbered scenarios.
set -euo pipefail
packages=$(readlink -e "${1:?usage: scenario.sh PACKAGES}")
cd "$(dirname "$(readlink -f "$0")")/../../.."
deploy/local/down.sh
export APIM_STATE=$PWD/build/bare-cluster # whose nodes have never pulled an image
trap 'deploy/local/down.sh --wipe' EXIT   # until lib.sh sets its own
tests/e2e/quickstart/cluster.sh
# shellcheck source=tests/e2e/lib.sh
. tests/e2e/lib.sh
# shellcheck source=tests/e2e/manual.sh
. tests/e2e/manual.sh
NS=apim-trial
USER_ID=4242
home=$TMP/a\ newcomer

afterwards 'deploy/local/down.sh --wipe'

# Besides the three tools, the user has only BusyBox's versions of the standard commands, which lack most of GNU's options.
mkdir -p "$home"/{bin,.kube,release}
cp "$(type -P kubectl)" "$(type -P helm)" /usr/bin/curl "$home/bin"
for name in awk cat cut date dirname grep mktemp rm sed sleep tail tar tr; do ln -s /bin/busybox "$home/bin/$name"; done
cp -r "$packages" "$home/dist"
cp tests/e2e/quickstart/edit.sh "$home"
ln "$home"/dist/{quickstart.sh,apim-images-*.tar,apim-operator-*.tgz} "$home/release"
kubectl config view --flatten --minify >"$home/.kube/config"
chown -R $USER_ID "$home"
chmod 711 "$TMP"
as_user() { setpriv --reuid $USER_ID --regid $USER_ID --clear-groups env -i -C "$home" HOME="$home" PATH="$home/bin" /bin/dash "$@"; }
quickstart() { as_user "$1/quickstart.sh" --registry-image "$(image_of registry)" "${@:2}" 2>&1 | tee "$TMP/said"; } # FOLDER [OPTION…]

objects_list() {
	kubectl get -A -o name \
		namespaces,crds,clusterroles,clusterrolebindings,validatingadmissionpolicies,validatingadmissionpolicybindings,roles,rolebindings,secrets,services,pvc
}
objects_list >"$TMP/before"
is_as_before() { objects_list | diff "$TMP/before" -; }

# ---- the first run ----

began=$SECONDS
now "quickstart.sh installs after the user has agreed" quickstart dist <<<y
echo "# it took $((SECONDS - began)) s"
sed 's/^/#   /' "$TMP/said"
now "it prints the backend's response" grep '^  200 .*Apples' "$TMP/said"
now "and the refusal of a call without a token" grep '^  401 .*900902' "$TMP/said"
same "every Service is a ClusterIP" ClusterIP "$(kubectl get services -A -o json | jq -r '[.items[].spec.type] | unique[]')"
same "both nodes run images from their mirror" 'node1 node2' \
	"$(kubectl get pods -A -o json | jq -r '[.items[].spec | select(.containers[0].image | startswith("127.0.0.1:")).nodeName] | unique | join(" ")')"

printed() { sed -n 's/^  //p' "$TMP/said" | grep -E "$1"; }
printed_forward_start() { # SERVICE
	bash -c "exec $(printed "port-forward .*$1")" >"$TMP/forward-$1" 2>&1 &
	forward=$!
	afterwards "kill $forward"
	quietly_within 30 "the port of $1 is forwarded" grep Forwarding "$TMP/forward-$1"
}
printed_call_works() { as_user -c "$(printed TOKEN)" | grep Apples; }
portal_token_works() {
	local apictl=$packages/apictl-linux-amd64 token
	"$apictl" add-env -e trial --apim https://localhost:9443 --token https://localhost:9443/oauth2/token
	as_user -c "$(printed wso2apim-admin)" | "$apictl" login trial -u admin --password-stdin -k &&
		token=$("$apictl" get-keys -n Online-Store -v v1.0.0 -e trial -k) &&
		curl -sSk https://localhost:9095/store/v1.0.0/products -H "Authorization: Bearer $token" | tee /dev/stderr | grep Apples
}
printed_forward_start online-store
gateway_forward=$forward
now "the printed commands call the API" printed_call_works
printed_forward_start wso2apim
now "the portal opens at the printed address" curl -sSfk https://localhost:9443/devportal/
within 60 "the printed password leads to a token of the portal, which the API accepts" portal_token_works
kill "$gateway_forward" "$forward"

# ---- the containers ----

# processes_of KUBECTL-ARGUMENT…: prints the folders in /proc of all processes of the selected pods.
processes_of() {
	kubectl get pods "$@" -o json | jq -r '.items[].status.containerStatuses[].containerID | sub(".*//"; "")' >"$TMP/containers"
	{ grep -lsFf "$TMP/containers" /proc/[0-9]*/cgroup || true; } | sed 's|/cgroup||'
}
backend_process=$(processes_of -n $NS -l app=products | sed -n 1p)
same "containers have the three mounts of kind" 3 "$(grep -c ' /product_' "$backend_process/mountinfo")"
if [[ -d /proc/sys/net/ipv6 ]]; then
	now "the sample's backend answers over IPv6" nsenter --net="$backend_process/ns/net" curl -fsS --noproxy '*' 'http://[::1]:8080/health'
fi
portal_file_limits() {
	local process
	for process in $(processes_of -n wso2); do
		! grep -q 'nginx: worker' "$process/cmdline" || awk '/open files/ { print $4 }' "$process/limits"
	done | sort -u
}
same "the portal's workers can open enough files for their connections" 8192 "$(portal_file_limits)"

# ---- the trial registry ----

registry_ip=$(kubectl get -n apim-trial-registry service/registry -o 'jsonpath={.spec.clusterIP}')
upload_status() { # NETWORK-NAMESPACE ADDRESS
	nsenter --net="$1" curl -s --max-time 5 -o /dev/null -w '%{http_code}' -d '' "http://$2/v2/apim/gateway/blobs/uploads/" || true
}
same "a node cannot push through its mirror" 405 "$(upload_status "/run/netns/${NETNS_PREFIX}2" 127.0.0.1:5095)"
same "a pod cannot push to the read-only port" 405 "$(upload_status "$backend_process/ns/net" "$registry_ip:5001")"
same "and does not reach the writable port" 000 "$(upload_status "$backend_process/ns/net" "$registry_ip:5000")"

# ---- working with it ----

kubectl get jobs -n wso2-builds --watch-only -o json >"$TMP/jobs" &
afterwards "kill $!"
now "an edit is built and served" as_user edit.sh dist
now "Kaniko has built it" grep -F -e --dockerfile "$TMP/jobs"
tutorial_run

pods=$(ks get pods -o name)
now "the script runs again, from the files of a release" quickstart release --yes
same "which restarts no pod of the operator" "$pods" "$(ks get pods -o name)"

document elsewhere | NS=default give elsewhere-swagger
NS=default api elsewhere
NS=default within 120 "an API in another namespace is ready" ready elsewhere
NS=default within 120 "it points out that metrics-server is missing" is elsewhere AutoscalerInactive 'True *metrics-server*'
now "which does not fail --strict" "$packages/apictl-linux-amd64" wait api/elsewhere --namespace default --strict
now "--uninstall runs" quickstart dist --uninstall --yes
now "it has named that API" grep -F default/elsewhere "$TMP/said"
within 60 "and leaves the cluster as it was" is_as_before
now "apart from the user's own document" kubectl get -n default configmap/elsewhere-swagger

# ---- a registry with two names, set up as in kind's manual ----

deploy/local/registry.sh start >/dev/null
mv "$STATE/certs.d/$LOCAL_REGISTRY" "$STATE/certs.d/localhost:5001"
with_node_address() { quickstart dist --yes --registry "http://$LOCAL_REGISTRY/apim" --push-address "http://$LOCAL_REGISTRY/apim" --node-address "$1"; }
failed_pull_names() { ! with_node_address localhost:5002/apim && grep 'connection refused' "$TMP/said" && grep -F -e "$1" "$TMP/said"; } # REMEDY

now "a wrong address stops the script with the node's error" failed_pull_names 'with --node-address'
now "before the operator is installed" gone namespace/wso2-system
kubectl create -f - >/dev/null <<<'{apiVersion: v1, kind: Node, metadata: {name: desktop-control-plane}}'
now "on Docker Desktop, a failed pull names the alternatives" failed_pull_names 'Choose kubeadm'
now "if the pull works, quickstart.sh uses the cluster's own registry" with_node_address localhost:5001/apim
now "and starts no other" gone namespace/apim-trial-registry

# ---- a broken pod of NATS that Kubernetes does not replace ----

# With a partition, the controller leaves the pod alone, as that of Kubernetes 1.35.0 does.
bus_patch() { ks patch statefulset/nats -p "{\"spec\": $1}" >/dev/null; }
bus_is_unschedulable() { ks get pod/nats-0 -o 'jsonpath={.spec.nodeSelector.missing}' | grep label; }
bus_patch '{"template": {"spec": {"nodeSelector": {"missing": "label"}}}}'
quietly_within 120 "the pod of NATS is broken" bus_is_unschedulable
bus_patch '{"template": {"spec": {"nodeSelector": {"missing": null}}}, "updateStrategy": {"rollingUpdate": {"partition": 1}}}'
now "another run replaces a broken, outdated pod of NATS" with_node_address localhost:5001/apim
