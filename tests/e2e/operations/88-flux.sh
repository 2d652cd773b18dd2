#!/usr/bin/env bash
# Flux's kustomize-controller follows the commits of a git repository with the manual's kustomization. It runs on the host.
# The scenario publishes each commit as an ExternalArtifact, in place of source-controller.
# full (flux): it needs Flux
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it installs Flux's definitions"
story "Flux deploys, edits and prunes an API"
flux=$TREE/build/tools/flux
repo=$TMP/repository
export no_proxy=127.0.0.1,$HOST_IP

block() { awk -v RS='```' -v text="$1" 'NR % 2 == 0 && index($0, text)' docs/how-to/from-staging-to-production.md | sed 1d; }
write_document() { document store "$@" | sed 's|"http://products[^"]*"|products|' >"$repo/apis/store.yaml"; }

commit() {
	local head file
	git -C "$repo" add --all
	git -C "$repo" -c user.name=test -c user.email=test@example.com commit -qm edit
	head=$(git -C "$repo" rev-parse HEAD)
	file=$head.tar.gz
	git -C "$repo" archive -o "$TMP/www/$file" HEAD
	k patch externalartifact store --subresource=status --type=merge -p "$(jq -n --arg url "http://$server/$file" --arg head "$head" \
		--arg digest "$(sha256sum <"$TMP/www/$file" | cut -c1-64)" '{status: {artifact: {url: $url, path: $head, revision: "main@sha1:\($head)",
		digest: "sha256:\($digest)", lastUpdateTime: (now | todate)}}}')" >/dev/null
}

# flux_reports FILTER: the Kustomization's status passes the jq filter, in which $head is the last commit.
flux_reports() {
	tail -n 3 "$TMP/controller.log"
	k get kustomizations.kustomize.toolkit.fluxcd.io store -o json | jq -e --arg head "main@sha1:$(git -C "$repo" rev-parse HEAD)" \
		'.status | ., (.ready = (.conditions[] | select(.type == "Ready")) | '"$1"') // false'
}
# shellcheck disable=SC2016 # variables of jq
is_applied() { flux_reports '.lastAppliedRevision == $head and .ready.status == "True"'; }
# shellcheck disable=SC2016
has_failed() { flux_reports '.lastAttemptedRevision == $head and .ready.reason == "HealthCheckFailed" and (.ready.message | test("API/.*/store.*Failed"))'; }

mkdir -p "$repo/apis" "$TMP/www"
git init -qb main "$repo"
block configMapGenerator >"$repo/kustomization.yaml"
cp deploy/team/references.yaml "$repo"
cat >"$repo/manifests.yaml" <<END
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store}
spec: {definition: {configmapName: store}, replicas: 1}
---
apiVersion: wso2.com/v1alpha1
kind: TargetEndpoint
metadata: {name: products}
spec: {port: 80, targetPort: 8080, deploy: {dockerImage: "$(image products)"}}
END
write_document '!/products'

server=127.0.0.1:$(free_port)
busybox httpd -f -p "$server" -h "$TMP/www" &
afterwards "kill $!"

definitions=$flux/config/crd/bases
afterwards "kubectl delete --timeout=60s -f $definitions"
now "Flux's definitions are installed" kubectl apply --server-side -f "$definitions"
crds_await -f "$definitions"
RUNTIME_NAMESPACE=$NS "$flux/bin/kustomize-controller" --watch-all-namespaces=false --metrics-addr=0 --health-addr=0 \
	--feature-gates=ExternalArtifact=true >"$TMP/controller.log" 2>&1 &
afterwards "kill $!"
afterwards "k delete kustomizations.kustomize.toolkit.fluxcd.io --all --timeout=60s" # while the controller can remove its finalizer

k apply -f - >/dev/null <<END
apiVersion: source.toolkit.fluxcd.io/v1
kind: ExternalArtifact
metadata: {name: store}
spec: {}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: store}
spec: {sourceRef: {kind: ExternalArtifact, name: store}, targetNamespace: $NS, interval: 10m, retryInterval: 30s, timeout: 4m, prune: true, wait: true}
END
commit
within 240 "Flux deploys the API and its backend" is_applied
now "when Flux is ready, the API is" ready store
within 30 "and it answers" request 200 store /store/1.0.0/products

backend_is() { k get deployment/products service/products -o jsonpath='{.items[*].metadata.uid}'; }
before=$(backend_is)
former=$(k get api store -o jsonpath='{.spec.definition.configmapName}')
write_document '!/products' '!/products/101'
commit
within 240 "Flux applies an edit" is_applied
always_new() { for _ in {1..10}; do request 200 store /store/1.0.0/products/101 || return; done; }
now "when Flux is ready, every call reaches the new version" always_new
within 30 "the former ConfigMap is pruned" gone configmap "$former"
same "the backend's objects are not" "$before" "$(backend_is)"

echo 'paths: [' >"$repo/apis/store.yaml"
commit
at_most 90 "a broken document fails in Flux, before its timeout" has_failed
now "and the former version answers" always_new

printf '%s\n' 'apiVersion: v1' 'kind: ConfigMap' 'metadata: {name: last}' >"$repo/manifests.yaml"
echo 'resources: [manifests.yaml]' >"$repo/kustomization.yaml"
commit
within 120 "Flux prunes the API and its backend" is_applied
nothing_is_left() { lacks 'store|products' k get apim,deployments,services,hpa,jobs,configmaps -o name; }
within 90 "nothing of them is left" nothing_is_left
