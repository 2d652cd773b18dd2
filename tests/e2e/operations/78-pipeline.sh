#!/usr/bin/env bash
# The kustomization of docs/how-to/from-staging-to-production.md: hashed names, pruning, and what Ready and apictl wait promise.
# full (features): it needs builds and rollouts of its own
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "a pipeline applies, prunes and waits"
PATH=$(readlink -f "$B/bin"):$PATH
export NAMESPACE=$NS
repo=$TMP/repository
mkdir -p "$repo/apis"

# block TEXT: the page's block of code that has the text.
block() { awk -v RS='```' -v text="$1" 'NR % 2 == 0 && index($0, text)' docs/how-to/from-staging-to-production.md | sed 1d; }
# documented LINES: of the commands that deploy.
documented() { env -C "$repo" bash -eo pipefail -c "$(block KUBECTL_APPLYSET | sed -n "$1p")"; }
write_document() { document store "$@" | sed 's|"http://products[^"]*"|products|' >"$repo/apis/store.yaml"; }

block configMapGenerator >"$repo/kustomization.yaml"
cp deploy/team/references.yaml "$repo"
cat >"$repo/manifests.yaml" <<END
{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {definition: {configmapName: store}, replicas: 1}}
---
{apiVersion: wso2.com/v1alpha1, kind: TargetEndpoint, metadata: {name: products},
 spec: {port: 80, targetPort: 8080, deploy: {dockerImage: "$(image products)"}}}
END
write_document '!/products'
now "the first apply ends ready" documented 1,3
now "with an address" is store Exposed 'True *'
within 30 "and answers at the URL in its status" documented 3,4

backend_is() { k get deployment/products service/products -o jsonpath='{.items[*].metadata.uid}'; }
before=$(backend_is)
former=$(k get api store -o jsonpath='{.spec.definition.configmapName}')
write_document '!/products' '!/products/101'
now "an edit is applied" documented 2
now "it becomes Ready" k wait --for=condition=Ready api/store --timeout=240s
always_new() { for _ in {1..10}; do request 200 store /store/1.0.0/products/101 || return; done; }
now "then every new connection reaches the new version" always_new
now "apictl wait ends, too" documented 3,4
same "then no old pod can answer on an open connection" 0 "$(k get pods -l app=store -o json |
	jq '[.items[] | select(.metadata.deletionTimestamp) | .status.containerStatuses[] | select(.state.running)] | length')"
same "pruning has kept the backend" "$before" "$(backend_is)"
now "the former ConfigMap and its copy are gone" lacks "$former" k get configmaps -o name

k set env deployment/store GATEWAY_WORKERS=1 >/dev/null
now "a variable that was added by hand is refused" grep '"reason":"DeploymentEdited"' <(apictl wait api/store -n "$NS" --timeout=120 -o json)
k set env deployment/store GATEWAY_WORKERS- >/dev/null
now "until it is removed" documented 3

now "a rollback is awaited" apictl rollback store -n "$NS" --wait --timeout=120
now "then the former version answers" request 404 store /store/1.0.0/products/101
now "a later wait is refused, because edits are held back" grep '"state":"refused"' <(apictl wait api/store -n "$NS" --timeout=120 -o json)

echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: last}}' >"$repo/manifests.yaml"
echo 'resources: [manifests.yaml]' >"$repo/kustomization.yaml"
now "the API and the backend leave the manifests" documented 2
nothing_is_left() { lacks 'store|products' k get apim,deployments,services,hpa,jobs,configmaps -o name; }
within 90 "nothing of them is left" nothing_is_left
