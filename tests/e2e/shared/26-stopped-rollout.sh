#!/usr/bin/env bash
# A rollout of shared pods stops if the new pods cannot load a member.
# long: it waits for the Deployment's progress deadline
# full (shared): it takes minutes
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/shared/members.sh
. "$E2E/shared/members.sh"
story "shared pods are replaced without losing a member"
no_limits
resource SharedGateway shop '{}'
mapfile -t reports < <(seq -f '/reports/%g/{id}' 3000)
document orders /products "${reports[@]}" | give orders-swagger
member orders
backend
token="Authorization: Bearer $TOKEN"
within 180 "a large member is ready" ready orders
quietly_within 30 "it responds" call 200 orders /products -H "$token"
packs_have_shared_files() { k get secrets shop.access-{0..3} -o json | jq -e 'any(.items[] | .data // {} | keys[]; startswith("_"))'; }
within 30 "its Security is packed for all members" packs_have_shared_files
pod=$(pods_of shop)
history=$(pod_histories shop)
clients_start orders /products --header="$token"

new_pod_refuses_member() {
	local new
	new=$(pods_of shop | grep -vx "$pod") &&
		k get --raw "/api/v1/namespaces/$NS/pods/${new#pod/}:9797/proxy/stage?api=orders" | jq -e '., (.refused and (.revision | not))'
}
gateway_edit shop '{resources: {requests: {memory: 16Mi}, limits: {memory: 16Mi}}}'
within 60 "a new pod with too little memory cannot load the member" new_pod_refuses_member
within 180 "the SharedGateway reports that its rollout has stopped" gateway_is shop Stalled True
sed 's/^/# /;q' "$TMP/seen"
now "the old pod keeps running" pods_are_undisturbed shop "$history"
edit orders '{"timeoutSeconds": 7}'
now "the new pod does not hold up an edit of the member" apictl wait api/orders --timeout="$PATIENCE"
gateway_edit shop '{resources: null, environmentVariables: [GATEWAY_REVISION_HEADER=1]}'
within 120 "a corrected rollout replaces it" gone "$pod"
within 60 "the SharedGateway is ready again" gateway_is shop Ready True
now "the new pod serves the revision in the member's status" response_has "x-apim-revision: $(revision orders)" orders /products -H "$token"
clients_finish "no call has failed"
