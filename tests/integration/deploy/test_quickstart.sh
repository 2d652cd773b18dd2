#!/usr/bin/env bash
# test_quickstart.sh: what quickstart.sh checks before it changes a cluster. tests/e2e/quickstart runs the installation.
# full (system): it needs Helm
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/chart.sh
. "$(dirname "$0")/../support/chart.sh"

# Of the images, the checks read only the operator's index.
layout=$TMP/dist/apim-images
mkdir -p "$layout/blobs/sha256"
cp deploy/quickstart/quickstart.sh "$chart" "$TMP/dist"
deploy/dist/version.sh >"$layout/VERSION"
echo "operator: $digest" >"$layout/digests.yaml"
echo '{"manifests":[{"platform":{"architecture":"amd64"}}]}' >"$layout/blobs/${digest/:/\/}"
touch "$layout/contents.txt"
kubectl create -f - >/dev/null <<<'{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: disks}, provisioner: example.com/disks}'
default_class_set() { kubectl annotate --overwrite storageclass disks "storageclass.kubernetes.io/is-default-class=$1" >/dev/null; }
default_class_set true

quickstart() { dash "$TMP/dist/quickstart.sh" "$@"; }
objects_list() { kubectl get namespaces,crds -o 'jsonpath={.items[*].metadata.resourceVersion}'; }

refuses() { # TEXT [OPTION…]
	local before
	before=$(objects_list)
	fails quickstart "${@:2}" 2>&1 | tee "$TMP/said"
	grep -F -e "$1" "$TMP/said"
	expect "$before" objects_list
}

test_it_names_the_context_and_changes_nothing_without_a_yes() {
	refuses 'add --yes' </dev/null
	refuses 'nothing was changed' <<<''
	grep -F "into the context \"$(kubectl config current-context)\"" "$TMP/said"
	grep -F 'any pod can push to it' "$TMP/said"
}

test_wrong_options_are_named() {
	refuses 'no option "--force"' --force
	refuses '--registry is "--yes"' --registry --yes
	refuses '--registry-image is "a|b"' '--registry-image=a|b'
	refuses 'add --registry' --node-address localhost:5001
	refuses 'a loopback address' --yes --registry localhost:5001/apim
	refuses 'with --push-address' --yes --registry http://kind-registry:5000 --node-address "localhost:$(free_port)"
}

test_a_missing_context_or_package_is_named() {
	KUBECONFIG=/dev/null fails quickstart --yes 2>&1 | grep -F 'kubectl has no current context'
	fails deploy/quickstart/quickstart.sh --yes 2>&1 | grep -F 'run docker build'
}

test_a_cluster_needs_a_default_storage_class() {
	trap 'default_class_set true' EXIT
	default_class_set false
	refuses 'microk8s enable hostpath-storage' --yes
}

test_the_volumes_of_minikube_need_a_single_node() {
	trap 'kubectl delete storageclass/standard node/first node/second; default_class_set true' EXIT
	default_class_set false
	kubectl create -f - <<-END
		apiVersion: storage.k8s.io/v1
		kind: StorageClass
		metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
		provisioner: k8s.io/minikube-hostpath
	END
	kubectl create -f - <<<'{apiVersion: v1, kind: Node, metadata: {name: first}}'
	refuses 'add --yes' </dev/null
	kubectl create -f - <<<'{apiVersion: v1, kind: Node, metadata: {name: second}}'
	refuses 'this minikube has several nodes' </dev/null
	kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class-
	default_class_set true
	refuses 'add --yes' </dev/null
}

test_the_images_must_fit_the_nodes() {
	trap 'kubectl delete node mac' EXIT
	kubectl create -f - <<<'{apiVersion: v1, kind: Node, metadata: {name: mac}, status: {nodeInfo: {architecture: arm64}}}'
	refuses 'no images for your arm64 nodes' --yes
}

test_another_installation_is_left_alone() {
	trap 'kubectl delete crd/apis.wso2.com' EXIT
	kubectl create -f deploy/crds/apis.yaml
	crds_await crd/apis.wso2.com
	refuses CustomResourceDefinition/apis.wso2.com --yes
	kubectl annotate crd/apis.wso2.com meta.helm.sh/release-name=apim meta.helm.sh/release-namespace=default
	refuses CustomResourceDefinition/apis.wso2.com --yes --uninstall
}

test_a_namespace_of_the_same_name_is_left_alone() {
	# Without a controller manager, a namespace cannot be deleted. The label makes it harmless for the other tests.
	trap 'kubectl label namespace apim-trial apim.wso2.com/quickstart=true' EXIT
	quickstart --uninstall | grep -F 'has no trial to remove'
	kubectl create namespace apim-trial
	refuses namespace/apim-trial --yes
	refuses namespace/apim-trial --yes --uninstall
}

run_tests
