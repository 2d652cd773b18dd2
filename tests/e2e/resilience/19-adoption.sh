#!/usr/bin/env bash
# The children of an API, a Security and a TargetEndpoint lose their owners, as in a restore by Velero.
# full (registries): the simulation and an integration test cover the same adoption
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "orphaned children are adopted without an outage, and a replaced password is refused"
here=$TREE/deploy/samples/scenario-3
create() {
	sample scenario-6/petstore-backend.yaml | k apply -f - -f "$here/petstore-basic.yaml" >/dev/null
	api pets
	now "the API is rolled out" "$B/bin/apictl" wait api/pets -n "$NS" --timeout="$(patience_for 150)"
}
by() { request "$1" pets /petstorebasic/v1/pet/55 -u "$2"; }
children() { k get deployments,services,secrets,configmaps,hpa,networkpolicies,portalapis -l apim.wso2.com/owner -o json; }
orphans() { children | jq -r '.items[] | select(.metadata.ownerReferences == null) | .metadata.name'; }
serving() { address pets && k get pods --field-selector=status.phase=Running -o name; }

k apply -f "$here/secret-basic.yaml" >/dev/null
give pets-swagger <"$here/swagger.yaml"
create
within 60 "the first password is accepted" by 200 admin:admin
under_load pets /petstorebasic/v1/pet/55 --rate=4 --header="Authorization: Basic $(printf 'keeper:of pets' | base64)"
before=$(serving)

k delete api/pets security/petstorebasic targetendpoint/petstore-backend --cascade=orphan >/dev/null
now "the children have lost their owners" test -n "$(orphans)"
k patch secret petstorebasic-admin -p '{"stringData":{"password":"better"}}' >/dev/null
create
now "the replaced password is refused" by 401 admin:admin
now "the new password is accepted" by 200 admin:better
same "every child has an owner again" "" "$(orphans)"
same "the address and the pods are the same" "$before" "$(serving)"
no_request_failed "no request failed meanwhile"

k delete api pets >/dev/null
within 60 "the adopted gateway is deleted with its API" gone deployment pets
