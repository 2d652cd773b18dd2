#!/usr/bin/env bash
# A shared pod starts from its Secrets alone.
# alone: it stops the operator and the bus
# full (shared): the operator takes long to return
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/shared/members.sh
. "$E2E/shared/members.sh"
story "a shared pod starts without the operator and the bus"
resource SharedGateway shop '{}'
resource RateLimiting quota '{type: advance, timeUnit: year, unitTime: 1, requestCount: {limit: 1000}}'
document orders | give orders-swagger
member orders '{"rateLimits": ["quota"]}'
backend
within 180 "a member with a stored quota is ready" ready orders

afterwards "poll $PATIENCE $TMP/seen operator_ready"
while read -r workload replicas; do
	afterwards "ks scale $workload --replicas=$replicas"
	ks scale "$workload" --replicas=0 >/dev/null
done < <(ks get deployments,statefulsets -o json | jq -r '.items[] | "\(.kind)/\(.metadata.name) \(.spec.replicas)"')
within 120 "the operator and the bus are stopped" lacks . ks get pods --field-selector=status.phase=Running -o name
k delete pods -l app=shop >/dev/null
within 120 "a new pod serves the member without them" call 200 orders /products -H "Authorization: Bearer $TOKEN"
now "and still asks for a token" call 401 orders /products
