#!/usr/bin/env bash
# test_crds.sh: deploy/crds over the definitions that version 1.x of the operator left in a cluster.
# full (features): a step of few installations
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"

k() { kubectl "$@"; }
etcd() { curl -sf --noproxy '*' -d "$2" "$ETCD/v3/kv/$1"; }
key_of() { printf '/registry/apiextensions.k8s.io/customresourcedefinitions/%s' "$1" | base64 -w0; }

# As apiextensions v1beta1 stored it: v1 shows the field and lets nobody set it.
as_of_v1beta1() { # NAME
	local key value
	key=$(key_of "$1")
	value=$(etcd range "{\"key\":\"$key\"}" | jq -er '.kvs[0].value' | base64 -d | jq -c '.spec.preserveUnknownFields = true' | base64 -w0)
	etcd put "{\"key\":\"$key\",\"value\":\"$value\"}"
}
keeps_unknown_fields() { [[ $(k get crd "$1" -o 'jsonpath={.spec.preserveUnknownFields}') == true ]]; }

old_definition() { # KIND PLURAL SINGULAR
	k apply -f - <<-END
		apiVersion: apiextensions.k8s.io/v1
		kind: CustomResourceDefinition
		metadata: {name: $2.wso2.com}
		spec:
		  group: wso2.com
		  scope: Namespaced
		  names: {kind: $1, listKind: $1List, plural: $2, singular: $3}
		  versions:
		  - name: v1alpha1
		    served: true
		    storage: true
		    subresources: {status: {}}
		    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
	END
	crds_await crd "$2.wso2.com"
	as_of_v1beta1 "$2.wso2.com"
	eventually keeps_unknown_fields "$2.wso2.com"
}

test_definitions_of_version_1_are_replaced_and_their_objects_stay() {
	old_definition API apis api
	old_definition TargetEndpoint targetendpoints targetendpoint
	old_definition Security securities security
	old_definition RateLimiting ratelimitings ratelimiting
	k apply -f - <<-'END'
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: petstore},
		 spec: {definition: {swaggerConfigmapNames: [petstore-swagger], type: swagger}, replicas: 1, mode: privateJet}}
	END
	k apply -f deploy/crds
	crds_await crd --all
	fails keeps_unknown_fields apis.wso2.com
	same privateJet "$(k get api petstore -o 'jsonpath={.spec.mode}')"
}

# FIELD KIND SPEC: the operator never ran these, but earlier definitions stored them.
wrong='spec.type Security {type: JTW}
spec.mode API {definition: {configmapName: x}, replicas: 1, mode: privatJet}
spec.replicas API {definition: {configmapName: x}, replicas: -1}
spec.retries API {definition: {configmapName: x}, retries: 11}
spec.mode TargetEndpoint {deploy: {}, mode: shared}
spec.applicationProtocol TargetEndpoint {deploy: {}, applicationProtocol: tcp}
spec.port TargetEndpoint {deploy: {}, port: -80}
spec.type RateLimiting {type: advanced, timeUnit: min, unitTime: 1, requestCount: {limit: 5}}
spec.timeUnit RateLimiting {type: advance, timeUnit: fortnight, unitTime: 1, requestCount: {limit: 5}}
spec.unitTime RateLimiting {type: advance, timeUnit: min, unitTime: 0, requestCount: {limit: 5}}
spec.overrides[0].limit RateLimiting {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 5}, per: {claim: sub}, overrides: [{value: a, limit: 0}]}
spec.requestCount.limit RateLimiting {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: -5}}'

object() { echo "{apiVersion: wso2.com/v1alpha1, kind: $1, metadata: {name: $2}, spec: $3}"; }
stores() { object "$@" | k apply -f -; }
refuses() { [[ $(object "$2" new "$3" | k apply --dry-run=server -f - 2>&1) == *" $1: Invalid value"* ]]; }

test_wrong_values_are_refused_unless_they_are_stored_already() {
	local field kind spec n=0
	sed -sE '1i---
		s/ maximum: [0-9]+,//
		/^ +(pattern|minimum|maximum):/d' deploy/crds/{apis,securities,targetendpoints,ratelimitings}.yaml | k apply -f -
	while read -r field kind spec; do
		n=$((n + 1))
		eventually stores "$kind" "stored-$n" "$spec"
	done <<<"$wrong"
	k apply -f deploy/crds
	while read -r field kind spec; do eventually refuses "$field" "$kind" "$spec"; done <<<"$wrong"
	k label apis,securities,targetendpoints,ratelimitings --all team=shop
	k patch api stored-2 --type=merge -p '{"spec": {"replicas": 2}}'
	k patch api stored-4 --type=merge -p '{"spec": {"timeoutSeconds": 2}}'
	k patch security stored-1 --subresource=status --type=merge -p '{"status": {"observedGeneration": 1}}'
	stores Security any-case '{type: oAUTH}'
	stores API no-mode '{definition: {configmapName: x}, replicas: 0, mode: ""}'
	stores TargetEndpoint negative-count '{deploy: {count: -1}, mode: SIDECAR}'
}

run_tests
