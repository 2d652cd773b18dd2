#!/usr/bin/env bash
# The commands of the manual's pages on installing, in a folder that has only the packages, on a cluster without the operator.
# full (helm): it builds the packages and installs the operator four times
# alone: it removes the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it installs other operators"
story "each way to install leads to an API that answers"
registry=$LOCAL_REGISTRY/packages
values=

now "the packages are built" env -u MAKEFLAGS HOME="$OWN_HOME" make dist build/examples/wait build/tools/clients
mkdir "$TMP/empty" "$TMP/bin" "$TMP/repository"
cp build/dist/apim-{images-*.tar,operator-*.tgz} "$TMP/empty"
cp build/dist/apictl-linux-amd64 "$TMP/bin/apictl"
cp -r deploy "$TMP/repository"
(cd "$TMP/repository" && git init -qb main && git add . && git -c user.name=test -c user.email=test@example.com commit -qm tree)
kubectl config view --flatten --minify >"$TMP/kubeconfig"
export KUBECONFIG=$TMP/kubeconfig PATH=$TMP/bin:$TREE/build/tools/helm/bin:$PATH
kubectl config set-context --current --namespace="$NS" >/dev/null

# block PATTERN: the manual's blocks of code that match, with our registries and repository.
block() {
	awk -v RS='```' -v text="$1" 'FNR % 2 == 0 && $0 ~ text { sub(/^[a-z]*/, ""); print }' "$TREE"/docs/{install,how-to/install-in-other-ways}.md | sed -E "
		s|https://git.example/apim-operator.git|file://$TMP/repository|
		s|oci://registry.example|--plain-http oci://$LOCAL_REGISTRY|
		s|registry.example/apim/|$LOCAL_REGISTRY/packages/|
		s|registry.example/apim|http://$registry|
		s|--wait|& $values|"
}
type_in() { block "$1" | grep . >"$TMP/commands" && (cd "$TMP/empty" && bash -exo pipefail "$TMP/commands"); }

remove_operator() {
	kubectl delete apis.wso2.com --all --cascade=foreground --timeout=2m || true
	helm uninstall apim --ignore-not-found &&
		kubectl delete namespaces,clusterroles,clusterrolebindings,validatingadmissionpolicies,validatingadmissionpolicybindings -l app.kubernetes.io/part-of=apim-operator --timeout=3m &&
		kubectl delete -f deploy/crds --ignore-not-found &&
		k delete secrets,configmaps --all &&
		find "$NATS_VOLUME" -mindepth 1 -delete &&
		kubectl patch pv nats-data --type=merge -p '{"spec": {"claimRef": null}}'
}
restore() { remove_operator && REGISTRY=$LOCAL_REGISTRY DOCKER_REGISTRY=http://$LOCAL_REGISTRY IMAGES=$B/images.env OUT=$TMP/deploy deploy/install.sh; }
restored=
restore_after_failure() { [[ -n $restored ]] || restore; }
afterwards restore_after_failure

sample_answers() { type_in 'kind: API|port-forward' | tee /dev/stderr | grep Apples; }
install_by() { # WAY TEXT
	now "$1: the cluster has no operator" remove_operator
	now "$1: the operator is installed" type_in "$2"
	now "$1: the sample API answers" sample_answers
	within 60 "$1: the portal answers" curl -skf --max-time 5 "https://$(node_ip 1):32001/openapi.json"
}

now "the archive's images are pushed" type_in push.sh
install_by "Helm from a registry" 'helm push'
block resources: >"$TMP/empty/kustomization.yaml"
install_by "kustomize from git" 'apply -k'

deploy/local/auth-registry.sh start team secret >/dev/null
afterwards "deploy/local/auth-registry.sh stop"
registry=$AUTH_REGISTRY/packages values='--set registry.username=team,registry.password=secret,registry.pullUsername=team,registry.pullPassword=secret'
export REGISTRY_AUTH_FILE=$TMP/auth.json # only now: the registry takes REGISTRY_* for its settings
skopeo login --tls-verify=false -u team -p secret "$AUTH_REGISTRY" >/dev/null
now "they are pushed to a registry with a password" type_in push.sh
install_by "Helm from a file" 'install apim apim-operator'
now "the operator of this tree is back" restore
restored=1

# ---- without a cluster ----

now "apictl for arm64 runs" qemu-aarch64-static build/dist/apictl-linux-arm64 events grant "$NS" --namespaces "$NS"
kubectl delete eventsubscriber "$NS" >/dev/null
now "apictl needs no other file" chroot "$TMP/bin" /apictl version
now "and reads events" apictl events
now "it passes the tests of subscribers" env STATIC_APICTL="$TMP/bin/apictl" tests/integration/operator/test_subscribers.sh

# In the node's network, which has free ports and reaches the sample's backend.
podman() { command podman --root "$TMP/podman" --runroot "$TMP/podman-run" --tmpdir "$TMP/podman-tmp" --storage-driver vfs --runtime runc --events-backend none \
	--cgroup-manager cgroupfs "$@"; }
document alone '!/products' | sed "s|products.$NS.svc.cluster.local|$(k get service products -o jsonpath='{.spec.clusterIP}')|" >"$TMP/openapi.yaml"
chmod 644 "$TMP/openapi.yaml"
run_gateway() {
	podman run --rm --name gateway --tls-verify=false --cgroup-parent "/$CGROUP/podman" --ulimit nofile=4096 --ulimit nproc=1024 \
		--network "ns:/run/netns/${NETNS_PREFIX}1" \
		-v "$TMP/openapi.yaml:/openapi.yaml:ro" "$@" "$LOCAL_REGISTRY/packages/gateway:$(deploy/dist/version.sh)" /openapi.yaml
}
afterwards "podman rm -f gateway"
now "podman runs the gateway's image with a document" run_gateway --detach
within 60 "the API answers" curl -sf --max-time 5 "http://$(node_ip 1):9090/alone/1.0.0/products"
now "it stops" podman rm -f gateway
echo 'paths: [' >"$TMP/openapi.yaml"
names_the_file() { ! run_gateway --quiet 2>"$TMP/error" && grep ' /openapi.yaml: line 2, ' "$TMP/error"; }
now "a broken document is refused with its name" names_the_file
