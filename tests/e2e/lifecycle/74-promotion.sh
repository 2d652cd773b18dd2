#!/usr/bin/env bash
# An image of a test namespace runs in production with production's issuer, limit and backend.
# long: two builds and four rollouts
# full (features): it needs builds and rollouts of its own
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "one tested image runs in every stage"
staging=$NS production=$NS-prod
kubectl create namespace "$production" >/dev/null
afterwards "kubectl delete namespace $production $staging --wait=false"

store() {
	cat <<-END
		openapi: 3.0.0
		info: {title: store, version: 1.0.0}
		x-wso2-basePath: /store
		x-wso2-production-endpoints: stock
		security: [{partner: []}]
		paths:
		  /inventory/301: {get: {responses: {"200": {description: $1}}}}
		  /products: {get: {x-wso2-throttling-tier: plan, responses: {"200": {description: fine}}}}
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
# page_run N: the Nth block of commands of the page.
page_run() { awk -v n="$1" '/^```/ { fences++; next } fences == 2 * n - 1' docs/how-to/promote-an-image.md | bash -euo pipefail; }
export FROM=$staging TO=$production PATH=$TREE/$B/bin:$PATH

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
now "the page's commands promote the image" page_run 1
now "production runs staging's image" grep "/$staging.store:.*@$tested" <(k get deployment store -o yaml)
within 60 "production's token reaches production's backend" call 200 /inventory/301 "$production_token"
now "staging's token is refused" call 401 /inventory/301 "$staging_token"
call 404 /products "$production_token" >/dev/null || true
within 30 "production's limit counts" call 429 /products "$production_token"
same "no condition warns" "" "$(condition store DocumentWarnings)"
now "the page's smoke test finds the revision in /health" page_run 2

before=$(revision store)
k patch ratelimiting plan --type=merge -p '{"spec": {"requestCount": {"limit": 1000}}}' >/dev/null
within 90 "an edit in production reaches the promoted gateway" revised store "$before"

store tested | sed 's/inventory/private/' | give store-swagger
same "an image with other documents than the API's is refused" "refused ImageMismatch" \
	"$(apictl wait api/store --namespace "$NS" --timeout=180 -o json 2>/dev/null | jq -r '"\(.state) \(.reason)"')"
now "the running gateway goes on" call 200 /inventory/301 "$production_token"
