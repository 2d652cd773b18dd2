#!/usr/bin/env bash
# A publisher's block reaches the API's status, and holds in pods that start while the portal is down.
# full (outages): it replaces pods
# alone: it stops the portal
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/portal/rest.sh
. tests/e2e/portal/rest.sh
# shellcheck source=tests/e2e/shared/members.sh
. tests/e2e/shared/members.sh
only_locally "the name wso2apim leads to a node"
story "a block holds while the portal is down"
blocked=(orders dedicated)
key=test-value-of-job

admits() { call 200 "$1" /products -H "api_key: $key"; }
refuses() { call 401 "$1" /products -H "api_key: $key" && grep 900907 "$TMP/body"; }
id_of() { rest /api/portal/v1/managed-apis | jq -er --arg api "$NS/$1" '.apis[] | select(.gateway == $api).id'; }
state_change() { rest "/api/am/publisher/v1/apis/change-lifecycle?apiId=$(id_of "$1")&action=$2" -X POST; }
reports_block() { k get api "$1" -o json | jq -e '.status.portal.documents[0] | .state == "BLOCKED" and .overriddenBy.state == "admin"'; }
portal_scale() { kubectl scale deployment wso2apim -n wso2 --replicas="$1" >/dev/null; }

backend
resource SharedGateway shop '{}'
resource Security keys "{type: apiKey, consumers: [{name: job, keySha256: [$(printf %s "$key" | sha256sum | cut -d' ' -f1)]}]}"
for name in "${blocked[@]}" stock; do document "$name" /products | give "$name-swagger"; done
for name in orders stock; do member "$name" '{"security": ["keys"]}'; done
api dedicated '{"security": ["keys"]}'
for name in "${blocked[@]}" stock; do within 300 "API $name admits a consumer" admits "$name"; done

portal_login 'apim:api_view apim:api_publish'
for name in "${blocked[@]}"; do
	within 60 "a publisher blocks API $name" state_change "$name" Block
	within 30 "it refuses the consumer" refuses "$name"
	within 60 "and its status names the publisher" reports_block "$name"
done

afterwards 'portal_scale 1; kubectl rollout status deployment wso2apim -n wso2 --timeout=120s'
portal_scale 0
within 120 "the portal stops" lacks pod/wso2apim kubectl get pods -n wso2 -o name
now "the gateways' pods are deleted" k delete pods -l 'app in (shop, dedicated)' --grace-period=1
within 120 "a new pod serves the member that is not blocked" admits stock
for name in "${blocked[@]}"; do within 120 "the new pod of API $name refuses the consumer" refuses "$name"; done

portal_scale 1
for name in "${blocked[@]}"; do
	within 120 "the block of API $name is lifted" state_change "$name" Re-Publish
	within 60 "and it admits the consumer again" admits "$name"
done
