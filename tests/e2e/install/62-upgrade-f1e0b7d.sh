#!/usr/bin/env bash
# Release f1e0b7d5 serves an API that follows a Service and has a quota, and is upgraded to this tree while requests run.
# A second API is pinned to the release's image, and has to report that image's faults.
# full (upgrade): it builds that release
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=f1e0b7d5
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "release $release is upgraded under load, and keeps its fetched document and its quota"
apis=(followed)

release_prepare operator portal toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
k create configmap site --from-literal=orders='[]' --from-literal=openapi.yaml='{openapi: 3.0.3, info: {title: Orders, version: "1"}, paths: {/orders: {
  get: {responses: {"200": {description: fine}}},
  post: {requestBody: {content: {application/json: {schema: {type: object}}}}, responses: {"200": {description: fine}}}}}}' >/dev/null
k apply -f - >/dev/null <<END
apiVersion: v1
kind: Pod
metadata: {name: orders-app, labels: {app: orders-app}}
spec:
  terminationGracePeriodSeconds: 1
  volumes: [{name: site, configMap: {name: site}}]
  containers:
    - name: app
      image: $(image_of toolbox)
      command: [busybox, httpd, -f, -p, "8080", -h, /site]
      volumeMounts: [{name: site, mountPath: /site}]
---
apiVersion: v1
kind: Service
metadata: {name: orders-app, annotations: {apim.wso2.com/openapi: /openapi.yaml}}
spec: {selector: {app: orders-app}, ports: [{port: 8080}]}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: partners}
spec: {type: apiKey, consumers: [{name: shop, keySha256: ["$(printf key-of-shop | sha256sum | cut -c-64)"]}]}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: monthly}
spec: {type: advance, timeUnit: month, unitTime: 1, requestCount: {limit: 100000}, per: {claim: sub}}
END
settings='"definition": {"fromService": "orders-app"}, "publishedVersion": "v1", "security": ["partners"], "preserveHost": true,
	"validation": {"requests": "enforce"}, "autoscaling": {"maxReplicas": 1}'
# A plan turns on the headers RateLimit-*, which are exact with one pod.
api followed '{'"$settings"', "basePath": "/followed", "rateLimits": ["monthly"], "portal": {"plans": [{"name": "Gold"}]}}'
within 600 "the API is ready" all_ready
first_digest[followed]=$(digest followed)

built_image() { k get deployment followed -o 'jsonpath={.spec.template.spec.containers[0].image}'; }
fetched() { k get configmap followed-fetched -o 'jsonpath={.data}'; }
counted() { quota_count followed /followed/orders key-of-shop; }
no_month_ends_soon() { (($(next_month +%s) - EPOCHSECONDS > 900)); }

api pinned '{'"$settings"', "basePath": "/pinned", "image": "'"$(built_image)"'", "imageStageVersion": 4}'
within 180 "a second API runs the same image" request 200 pinned /pinned/orders -H 'api_key: key-of-shop'
document=$(fetched)
quietly_within 1000 "no month ends during the upgrade" no_month_ends_soon
within 180 "one pod serves, and reaches the store" is_alone_and_stored followed
same "the consumer has made one call" 1 "$(counted)"

load_run followed /followed/orders 'api_key: key-of-shop'
now "this tree is installed over it" operator_install
within 480 "the gateway is built with the new images and rolled out" all_upgraded
within 180 "the old pod has ended" is_alone_and_stored followed
loads_check
same "the quota has kept every call" $((2 + $(grep -oP '\btotal=\K\d+' "$TMP/load-followed"))) "$(counted)"
same "the fetched document is unchanged" "$document" "$(fetched)"
now "the rebuilt API has no known fault" is followed ImageOutdated ''

within 120 "the pinned API reports the fault of its image" is pinned ImageOutdated 'True KnownFaults: *HTTP/2 body*'
now "which fails no strict pipeline" "$B/bin/apictl" wait api/pinned --namespace "$NS" --strict --timeout "$PATIENCE"
now "and it still serves" request 200 pinned /pinned/orders -H 'api_key: key-of-shop'
edit pinned '{"image": "'"$(built_image)"'", "imageStageVersion": 6}'
within 180 "the pinned API takes the new image" ready pinned
now "whose runtime is unknown only for lack of a tag" is pinned ImageOutdated 'True RuntimeUnknown*'
