#!/usr/bin/env bash
# An installation moves its builds to a namespace of their own, and the push password with them.
# alone: it changes the operator's registry
# full (registries): the other scenarios build in that namespace, too
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "a registry with a password"
story "only the build namespace has the push password"
kb() { kubectl -n wso2-builds "$@"; }
login() { ks create secret generic "$1" --from-literal=username="$2" --from-literal=password="$3" --dry-run=client -o yaml | ks apply --server-side --force-conflicts -f - >/dev/null; }
has_user() { [[ $(k get secret docker-registry-credentials -o jsonpath='{.data.\.dockerconfigjson}' | base64 -d | jq -r '.auths[].auth' | base64 -d) == "$1":* ]]; }
no_copies() { [[ $(kb get configmaps,secrets -o name) != *"/$NS."* ]]; }
same_document='{"definition": {"configmapName": "store-swagger"}}'

for object in configmap/controller-config secret/docker-secret; do
	ks get "$object" -o json | jq 'del(.metadata.resourceVersion, .metadata.uid, .metadata.managedFields)'
done >"$TMP/before"
afterwards "ks replace -f $TMP/before; ks delete secret docker-pull-secret; kb delete secret docker-registry-push
	unconfigure kaniko-arguments; deploy/local/auth-registry.sh stop"
deploy/local/auth-registry.sh start pusher open-sesame puller please >/dev/null
login docker-secret pusher open-sesame
ks patch configmap controller-config --type=merge -p "{\"data\": {\"dockerRegistry\": \"http://$AUTH_REGISTRY/gateways\"}}" >/dev/null
set_build_namespace ""
backend
document store '!/products' | give store-swagger
api old "$same_document"
within 120 "without buildNamespace, an API is built" ready old
now "and its namespace has the push password" has_user pusher
kubectl label namespace "$NS" pod-security.kubernetes.io/enforce=restricted >/dev/null 2>&1
api strict "$same_document"
within 120 "where root is refused, it is built without" ready strict
now "by builder append" is strict Built '*by builder append'

set_build_namespace wso2-builds
within 60 "with buildNamespace, that password is removed" gone secret docker-registry-credentials
api new "$same_document"
reports 30 "a new API names the missing pull password" new '*create Secret "wso2-system/docker-pull-secret"*'
login docker-pull-secret puller please
within 120 "with that Secret it is built and ready" ready new
within 10 "and answers" request 200 new /store/1.0.0/products
now "its namespace has the pull password" has_user puller
now "its Job is in the build namespace" kb get job "$NS.new-kaniko"
now "and not in its own" none jobs -l apim.wso2.com/owner=new
same "its image has the digest of Kaniko's first" "$(digest old)" "$(digest new)"
within 10 "the copies of its inputs are gone" no_copies

ks create configmap kaniko-arguments --from-literal=kanikoArguments=--label=broken >/dev/null
document store '!/products' /more | give more-swagger
api more
reports 60 "a failed build reaches the API" more '*key=value, got broken*'
k delete api new more >/dev/null
within 30 "a deleted API leaves no build" no_builds new
within 30 "nor does one whose build failed" no_builds more
within 30 "and no copies" no_copies

set_build_namespace "$NS-typo"
api lost '{"definition": {"configmapName": "more-swagger"}}'
reports 60 "a build namespace without rights is named" lost "*buildNamespace is \"$NS-typo\"*20-builds.yaml*"
