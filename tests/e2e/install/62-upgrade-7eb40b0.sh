#!/usr/bin/env bash
# Release 7eb40b0f serves an API with a policy, consumers, an overlay and monthly quotas, and is upgraded to this tree while requests run.
# full (upgrade): it builds that release
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=7eb40b0f
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "release $release is upgraded under load, and its quotas keep every call"
apis=(metered)
QUOTA=100000
OLD_MONTH_S=$((30 * 86400)) # counted from 1970

release_prepare operator portal toolkit gateway
# Its own bus writes the files that the present one has to read.
now "its NATS is built" in_release deploy/local/images.sh nats
sed -i "s|^nats=.*|$(grep '^nats=' "$old/build/release/images.env" | sed "s|/$release/|/|")|" "$TMP/images.env"
now "release $release is installed" operator_install "$old" "$TMP/images.env"
backend
document metered '!/products' '!/debug' | give metered-swagger
give fixes fixes.yaml <<<'{overlay: 1.1.0, info: {title: Fixes, version: "1"}, actions: [{target: $.paths, update: {"/products/{id}":
  {get: {parameters: [{name: id, in: path, required: true, schema: {type: string}}], responses: {"200": {description: fine}}}}}}]}'
consumer() { echo "{name: $1, keySha256: [\"$(printf %s "key-of-$1" | sha256sum | cut -c-64)\"]}"; }
afterwards "kubectl delete apipolicy $NS"
k apply -f - >/dev/null <<END
apiVersion: wso2.com/v1alpha1
kind: APIPolicy
metadata: {name: $NS}
spec: {namespaces: [$NS], openOperations: [GET /products], overrides: {headers: {response: {set: {X-Company: example}}}}}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: partners}
spec: {type: apiKey, consumers: [$(consumer busy), $(consumer idle), $(consumer new)]}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: monthly}
spec: {type: advance, timeUnit: month, unitTime: 1, requestCount: {limit: $QUOTA}, per: {claim: sub}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: for-all}
spec: {type: advance, timeUnit: month, unitTime: 1, requestCount: {limit: 100}}
END
# A plan turns on the headers RateLimit-*, which are exact with one pod.
api metered '{"definition": {"configmapName": "metered-swagger", "overlays": ["fixes"]}, "autoscaling": {"maxReplicas": 1},
	"security": ["partners"], "rateLimits": ["monthly"], "operations": [{"match": "GET /products", "rateLimits": ["for-all"]}],
	"portal": {"plans": [{"name": "Gold"}]}}'
within 600 "the API is ready" all_ready
first_digest[metered]=$(digest metered)

counted() { quota_count metered "/metered/1.0.0$1" "key-of-${2:-}"; } # PATH [CONSUMER]
window_end() { date -u +%F -d "@$((EPOCHSECONDS + $(header ratelimit-reset) + 60))"; }
no_window_ends_soon() { ((OLD_MONTH_S - EPOCHSECONDS % OLD_MONTH_S > 900 && $(next_month +%s) - EPOCHSECONDS > 900)); }
# counts_check NUMBER: each caller makes its call of that number, apart from the load.
counts_check() {
	within 180 "one pod serves, and reaches the store" is_alone_and_stored metered
	same "the open operation has $1 calls" "$1" "$(counted /products)"
	same "so has the idle consumer" "$1" "$(counted /products/101 idle)"
	same "the busy one has $loaded more" $(($1 + loaded)) "$(counted /products/101 busy)"
	same "its window ends where the release ends it" \
		"$(date -u +%F -d "@$((EPOCHSECONDS - EPOCHSECONDS % OLD_MONTH_S + OLD_MONTH_S))")" "$(window_end)"
}

quietly_within 1000 "no month ends during the upgrade" no_window_ends_soon
loaded=0
counts_check 1
load_run metered /metered/1.0.0/products/101 'api_key: key-of-busy'
now "this tree is installed over it" operator_install
within 480 "the gateway is built with the new images and rolled out" all_upgraded
within 180 "the old pod has ended" is_alone_and_stored metered
loads_check
loaded=$(grep -oP '\btotal=\K\d+' "$TMP/load-metered")
counts_check 2
same "the policy still sets its header" example "$(header x-company)"
now "and closes an operation" request 401 metered /metered/1.0.0/debug
same "a new caller begins to count" 1 "$(counted /products/101 new)"
same "until the calendar's month ends" "$(next_month +%F)" "$(window_end)"

# Without a successor there is no handover.
k create quota no-pods --hard=pods=0 >/dev/null
k wait quota/no-pods --for=jsonpath='{.status.hard.pods}'=0 >/dev/null
k delete pods -l app=metered >/dev/null
now "the gateway has no pod" none pods -l app=metered
k delete quota no-pods >/dev/null
counts_check 3
same "the new caller has kept its count, too" 2 "$(counted /products/101 new)"
