#!/usr/bin/env bash
# Only the build's pod can log in, as with a cloud's workload identity. A variable stands in for the cloud's token.
# alone: it changes the operator's registry
# full (registries): the settings of few installations
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "a registry with a password"
story "a build pushes with a login that builder-svc does not have"
kb() { kubectl -n wso2-builds "$@"; }

afterwards "kb delete serviceaccount $NS; deploy/local/auth-registry.sh stop"
deploy/local/auth-registry.sh start pusher open-sesame >/dev/null
kb create serviceaccount "$NS" >/dev/null
set_key dockerRegistry "http://$AUTH_REGISTRY/gateways"
document store | give store-swagger
api store '{"replicas": 0}'
within 60 "without an identity, the registry's refusal is reported" is store Built 'False RegistryDenied:*'

login=$(jq -nc --arg host "$AUTH_REGISTRY" '{auths: {($host): {auth: "pusher:open-sesame" | @base64}}}')
set_key buildPod "{labels: {team: platform}, env: [{name: DOCKER_AUTH_CONFIG, value: '${login//\"/\\\"}'}]}"
set_key buildServiceAccount "$NS"
within 180 "with it, the image is built" is store Built 'True BuildSucceeded:*'
same "by a pod with the administrator's account and label" "$NS" \
	"$(kb get pods -l "team=platform,apim.wso2.com/owner-namespace=$NS" -o jsonpath='{.items[0].spec.serviceAccountName}')"
