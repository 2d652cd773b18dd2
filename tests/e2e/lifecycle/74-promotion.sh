#!/usr/bin/env bash
# The guide from staging to production: a tested image runs with production's issuer, limit and backend, and is rolled back.
# long: four builds and ten rollouts
# full (features): it needs builds and rollouts of its own
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "one tested image runs in every stage"
staging=$NS production=$NS-prod
kubectl create namespace "$production" >/dev/null
afterwards "kubectl delete namespace $production $staging --wait=false"

store() { # DESCRIPTION [FURTHER_PATH]
	local further=${2:+$2': {get: {responses: {"200": {description: fine}}}}'}
	cat <<-END
		openapi: 3.0.0
		info: {title: store, version: 1.0.0}
		x-wso2-basePath: /store
		x-wso2-production-endpoints: stock
		security: [{partner: []}]
		paths:
		  /inventory/301: {get: {responses: {"200": {description: $1}}}}
		  /products: {get: {x-wso2-throttling-tier: plan, responses: {"200": {description: fine}}}}
		  $further
	END
}

# stage_create SAMPLE LIMIT: backend, issuer and limit of $NS. Prints a token of that issuer.
stage_create() {
	sample "$1.yaml" | sed "s/${1#*/}/stock/; s/minReplicas: 2/minReplicas: 1/" | k apply -f - >/dev/null
	mkdir "$TMP/$NS"
	(cd "$TMP/$NS" && "$TREE/deploy/samples/scenario-16/partner.sh")
	k create secret generic partner-certificate --from-file="$TMP/$NS/partner.crt" >/dev/null
	k apply -f deploy/samples/scenario-16/partner-security.yaml -f - >/dev/null <<-END
		{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: plan},
		 spec: {type: advance, timeUnit: day, unitTime: 1, requestCount: {limit: $2}}}
	END
}
call() { request "$1" store "/store$2" -H "Authorization: Bearer $3"; }
# labels_of API: the labels of its image, as the registry has them.
labels_of() {
	local ref url config
	ref=$(k get api "$1" -o jsonpath='{.status.image.ref}')
	url=${ref%:*}
	url=http://${url/\//\/v2\/}
	config=$(curl -fsS -H 'Accept: application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json' \
		"$url/manifests/$(digest "$1")" | jq -r .config.digest)
	curl -fsS "$url/blobs/$config" | jq '.config.Labels | with_entries(.key |= ltrimstr("org.opencontainers.image."))'
}
# page_run N: runs the Nth block of commands of the page in $TMP.
page_run() {
	awk -v n="$1" '/^```$/ { inside = 0 } inside; $0 == "```sh" && ++seen == n { inside = 1 }' docs/how-to/from-staging-to-production.md |
		sed -E "s/\<staging\>/$staging/; s/\<production\>/$production/" >"$TMP/block.sh"
	env -C "$TMP" bash -euo pipefail block.sh
}
# has_operation PATH: production's gateway knows the path, and therefore asks for a token.
has_operation() { request 401 store "/store$1"; }
lacks_operation() { request 404 store "/store$1"; }
smoke_test_exits() { printf '#!/bin/sh\nexit %d\n' "$1" >"$TMP/smoke-test" && chmod +x "$TMP/smoke-test"; }
PATH=$TREE/$B/bin:$PATH

staging_token=$(stage_create scenario-7/products-privatejet 1000)
store tested | give store-swagger
api store
NS=$production
production_token=$(stage_create scenario-8/inventory-sidecar 1)
NS=$staging
within 180 "the API is ready in staging" ready store
within 60 "staging's token and backend work there" call 200 /products "$staging_token"
tested=$(digest store)

NS=$production
store "described in other words" | give store-swagger
api store
within 180 "production builds the same documents" ready store
same "and gets the same digest" "$tested" "$(digest store)"
same "the status names document, version and builder" "store 1.0.0 apim-operator" \
	"$(k get api store -o json | jq -r '.status.image | "\(.title) \(.version) \(.builtBy | split(" ")[0])"')"
same "and so do the image's labels" "store 1.0.0 apim-operator" \
	"$(labels_of store | jq -r '"\(.title) \(.version) \(.vendor | split(" ")[0])"')"
now "the page's commands promote the image" page_run 2
now "production runs staging's image" grep "/$staging.store:.*@$tested" <(k get deployment store -o yaml)
within 60 "production's token reaches production's backend" call 200 /inventory/301 "$production_token"
now "staging's token is refused" call 401 /inventory/301 "$staging_token"
call 404 /products "$production_token" >/dev/null || true
within 30 "production's limit counts" call 429 /products "$production_token"
same "no condition warns" "" "$(condition store DocumentWarnings)"
now "the page's smoke test finds the revision in /health" page_run 4
now "and apictl top shows the calls" grep /inventory/301 <(page_run 3)

before=$(revision store)
k patch ratelimiting plan --type=merge -p '{"spec": {"requestCount": {"limit": 1000}}}' >/dev/null
within 90 "an edit in production reaches the promoted gateway" revised store "$before"

store tested /second >"$TMP/store.yaml"
echo '{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {definition: {configmapName: store-swagger}}}' >"$TMP/api.yaml"
now "the page's commands check a second release, and deploy it to staging" page_run 1
now "production does not have it yet" lacks_operation /second
now "it is promoted" page_run 2
now "and serves when the command returns" has_operation /second
now "production has rejected nothing on the way" lacks 'ImageMismatch' k get events
now "the page's commands roll production back" page_run 5
now "which serves the first release again" lacks_operation /second
now "and says so" is store RolledBack 'True *'

smoke_test_exits 0
now "a pipeline promotes the second release again" page_run 6
now "which ends the rollback" has_operation /second
store tested /third >"$TMP/store.yaml"
now "staging gets a third release" apictl update api store --from-file="$TMP/store.yaml" -n "$staging" --wait
smoke_test_exits 1
same "a pipeline fails with its smoke test" 1 "$(page_run 6 >&2 || echo $?)"
now "and has rolled back" has_operation /second
now "the rollback is ended" apictl rollback store -n "$production" --end
now "so the third release serves" has_operation /third

store tested /fourth >"$TMP/store.yaml"
now "staging gets a fourth release" apictl update api store --from-file="$TMP/store.yaml" -n "$staging" --wait
now "a dry run prints it for git" page_run 7
now "and changes nothing" lacks_operation /fourth
k apply -f "$TMP/release.yaml" >/dev/null
now "the printed objects are accepted" apictl wait api/store -n "$production" --strict --timeout=240
now "and serve" has_operation /fourth

store tested | sed 's/inventory/private/' | give store-swagger
same "an image with other documents than the API's is refused" "refused ImageMismatch" \
	"$(apictl wait api/store --namespace "$NS" --timeout=180 -o json 2>/dev/null | jq -r '"\(.state) \(.reason)"')"
now "the running gateway goes on" call 200 /inventory/301 "$production_token"
