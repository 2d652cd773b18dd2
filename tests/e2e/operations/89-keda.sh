#!/usr/bin/env bash
# KEDA, installed by its own manifests, scales a service with deploy/autoscaling/keda.yaml.
# full (keda): it needs KEDA
# alone: it restarts the bus and stops security-svc
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it installs KEDA"
story "KEDA scales a service by its queue"

monitoring() {
	ks patch configmap bus-config --type=merge -p "{\"data\": {\"monitoring\": \"$1\"}}" &&
		ks delete pod nats-0 && asked 120 ks wait --for=condition=Ready --timeout=1s pod/nats-0
}
node_selector() { ks patch deployment security-svc --type=merge -p "{\"spec\": {\"template\": {\"spec\": {\"nodeSelector\": $1}}}}"; }
has_replicas() { ks get hpa keda-hpa-security-svc && [[ $(ks get deployment security-svc -o jsonpath='{.spec.replicas}') == "$1" ]]; }
all_are_read() {
	ks get hpa -o json | jq -e '[.items[] | select(.metadata.name | startswith("keda-hpa-")) | .status.conditions[]?
		| select(.type == "ScalingActive")] | ., (length == 5 and all(.status == "True"))'
}

now "KEDA's image is pushed" env HOME="$OWN_HOME" deploy/local/images.sh keda
kubectl kustomize build/tools/keda/config/default | sed "s|image: ghcr.io/kedacore/.*|image: $(image_of keda)|" >"$TMP/keda.yaml"
afterwards "kubectl delete --ignore-not-found --timeout=3m -f $TMP/keda.yaml"
now "KEDA is installed" kubectl apply --server-side -f "$TMP/keda.yaml"
within 240 "it runs" kubectl wait -n keda --for=condition=Available --timeout=1s deployments --all
within 120 "and serves metrics" kubectl wait --for=condition=Available --timeout=1s apiservice/v1beta1.external.metrics.k8s.io

afterwards "monitoring $(ks get configmap bus-config -o jsonpath='{.data.monitoring}')"
now "the bus opens its monitoring port" monitoring open
afterwards "kubectl delete --ignore-not-found --timeout=60s -f deploy/autoscaling/keda.yaml; ks scale deployment/security-svc --replicas=1"
within 30 "the ScaledObjects are accepted" kubectl apply -f deploy/autoscaling/keda.yaml
within 120 "KEDA reads the queues of all five services" all_are_read
now "an idle service has one replica" has_replicas 1

# No pod of the service may run, or the queue would be empty before KEDA reads it.
afterwards "node_selector null"
node_selector '{"apim.wso2.com/test": "no-node"}' >/dev/null
ks delete replicasets -l app.kubernetes.io/name=security-svc --cascade=foreground --timeout=60s >/dev/null
jq -n '{apiVersion: "v1", kind: "List", items: [range(500) | {apiVersion: "wso2.com/v1alpha1", kind: "Security", metadata: {name: "users-\(.)"},
	spec: {type: "basic", securityConfig: [{credentials: "users"}]}}]}' >"$TMP/securities.json"
k create secret generic users --from-literal=username=user --from-literal=password=secret >/dev/null
now "500 Securities wait in the queue" k create -f "$TMP/securities.json"
within 120 "the service gets one replica for 200 of them" has_replicas 3

node_selector null >/dev/null
all_are_ready() { k get securities -o json | jq -e '[.items[].status.conditions[]? | select(.type == "Ready" and .status == "True")] | length | ., . == 500'; }
within 180 "the replicas work the queue off" all_are_ready
within 360 "then the service has one replica again" has_replicas 1
