#!/usr/bin/env bash
# Two APIs are stuck in moves of opposite directions. Their former gateways must still get every withdrawal of access.
# full (shared): it needs two builds and a policy
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/shared/members.sh
. "$E2E/shared/members.sh"
story "a move that never ends evades no policy, deny list or password"
backend
apis=(joining leaving)
k create secret generic ann --from-literal=username=ann --from-literal=password=first >/dev/null
k create secret generic bob --from-literal=username=bob --from-literal=password=first >/dev/null
resource Security users '{type: basic, securityConfig: [{credentials: ann}, {credentials: bob}]}'
resource SharedGateway shop '{}'
for name in "${apis[@]}"; do document "$name" /products '!/products/101' | give "$name-swagger"; done
api joining '{"security": ["users"]}'
member leaving '{"security": ["users"]}'

both_respond() { call "$1" joining "${@:2}" && call "$1" leaving "${@:2}"; }
both_are() { is joining "$@" && is leaving "$@"; }
within 180 "a dedicated API and a member are ready" both_are Ready 'True *'
within 30 "both admit a user" both_respond 200 /products -u bob:first
now "both have an open operation" both_respond 200 /products/101

k create quota no-pods --hard=pods=0 >/dev/null
k wait quota/no-pods --for=jsonpath='{.status.hard.pods}'=0 >/dev/null
resource SharedGateway market '{}'
edit joining '{"sharedGateway": "market"}'
edit leaving '{"sharedGateway": null}'
within 60 "their new gateways get no pods" both_are Programmed '[FU]*'
now "the former gateways keep serving" both_respond 200 /products -u ann:first

k patch secret ann -p '{"stringData": {"password": "second"}}' >/dev/null
within 60 "a new password arrives" both_respond 200 /products -u ann:second
now "the old one is refused" both_respond 401 /products -u ann:first
k patch security users --type=merge -p 'spec: {deny: [{claim: sub, values: [bob]}]}' >/dev/null
within 60 "a deny list arrives" both_respond 403 /products -u bob:first
afterwards "kubectl delete apipolicy $NS"
resource APIPolicy "$NS" "{namespaces: [$NS], openOperations: [], mode: enforce}"
within 60 "PolicyApplied reports a new policy" both_are PolicyApplied 'True Applied*'
now "the policy has closed the open operation by then" both_respond 401 /products/101

k delete quota no-pods >/dev/null
# The ReplicaSets would otherwise wait for their back-off.
k annotate replicasets --all retry=now >/dev/null
within 180 "the moves end when pods can start" both_are Ready 'True *'
within 60 "the former dedicated pods end" none pods -l app=joining
now "the new gateways have the password" both_respond 200 /products -u ann:second
now "the deny list" both_respond 403 /products -u bob:first
now "and the policy" both_respond 401 /products/101
