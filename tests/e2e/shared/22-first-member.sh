#!/usr/bin/env bash
# A SharedGateway and its first member, with the shipped defaults.
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/shared/members.sh
. "$E2E/shared/members.sh"
story "an API runs in a shared gateway"
document orders | sed /basePath/d | give orders-openapi
resource SharedGateway shop '{replicas: 2}'
resource API orders '{sharedGateway: shop, definition: {configmapName: orders-openapi}, basePath: /orders/v1}'
backend

now "apictl wait accepts the member" apictl wait api/orders --timeout="$(patience_for 180)"
within 60 "the SharedGateway is ready" gateway_is shop Ready True
same "the member has the gateway's address" "$(gateway_address shop)" "$(address orders)"
within 30 "a call with a token reaches the backend" has_body 200 orders /orders/v1/products Apples
within 30 "a call without one is refused, also through the member's Service" responds 401 "$(service_url orders)/orders/v1/products" --http1.1
now "a Job has built the member's image" has_job orders
now "the member has no Deployment or autoscaler" gone deployment/orders hpa/orders-hpa
same "its Service is a ClusterIP" ClusterIP "$(k get service orders -o jsonpath='{.spec.type}')"

pods=$(pod_histories shop)
k delete api orders >/dev/null
within 60 "a deleted member's path is unknown" responds 404 "$(service_url shop)/orders/v1/products"
now "the pods keep running" pods_are_undisturbed shop "$pods"
