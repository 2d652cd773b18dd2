#!/usr/bin/env bash
# A quota outlives the only pod of a gateway, with the shipped configuration.
# full (gateways): it waits for two pods in turn
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "a quota outlives its pod"
backend
k apply -f - >/dev/null <<<'{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: five}, spec: {type: advance, timeUnit: year, unitTime: 1, requestCount: {limit: 5}}}'
document store '!/products' | give store-swagger
api store '{"rateLimits": ["five"]}'
within 180 "the API is ready" ready store

is_stored() { k get --raw "/api/v1/namespaces/$NS/pods/$(pods_of store | cut -d/ -f2):9797/proxy/metrics" | grep -x 'gateway_quota_store_up 1'; }
statuses() { curl -sk --max-time 10 -o /dev/null -w '%{http_code}\n' "https://$(address store):9095/store/1.0.0/products?n=[1-3]" | xargs; }
within 60 "its pod reaches the store" is_stored
quietly_within 60 "it responds" request 200 store /health
same "three calls pass" "200 200 200" "$(statuses)"

# Without a successor there is no handover.
k create quota no-pods --hard=pods=0 >/dev/null
k wait quota/no-pods --for=jsonpath='{.status.hard.pods}'=0 >/dev/null
k delete "$(pods_of store)" >/dev/null
now "the gateway has no pod" none pods -l app=store
k delete quota no-pods >/dev/null
within 180 "a new pod reaches the store" is_stored
quietly_within 60 "it responds" request 200 store /health
same "two calls are left" "200 200 429" "$(statuses)"
