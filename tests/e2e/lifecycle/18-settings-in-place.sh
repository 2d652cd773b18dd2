#!/usr/bin/env bash
# Edits of settings reach the one running pod, and an issuer without keys is not taken.
# full (system): conformance tests cover edits in place
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "settings apply in place"
backend

# issuers ENTRY: of Security staff.
issuers() {
	k apply -f - >/dev/null <<<"{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: staff}, spec: {type: JWT, securityConfig: [$1]}}"
}
# Shorter than the kubelet's own period, so the annotation must have worked.
awaited() { "$B/bin/apictl" wait api/store -n "$NS" --timeout="$PATIENCE"; }
is_refused() { { awaited 2>&1 || true; } | grep 'is refused (RevisionRefused).*misspelt'; }
has_header() { secured 200 store "$1" -i && grep -i "^$2" "$TMP/body"; }
products=/store/1.0.0/products
issuer=$(cut -d. -f2 <<<"$TOKEN" | tr _- /+ | jq -Rr '@base64d | fromjson | .iss')
good="{issuer: '$issuer', certificate: issuer}"

k create secret generic issuer --from-file=tests/data/wso2am300.pem >/dev/null
k create secret generic user --from-literal=username=u --from-literal=password=first >/dev/null
k apply -f - >/dev/null <<<'{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: users}, spec: {type: basic, credentials: user}}'
issuers "$good"
document store | give store-swagger
api store '{"security": ["staff", "users"], "rateLimits": []}'
quietly_within 180 "the API is ready" ready store
quietly_within 30 "it answers" secured 200 store $products
pod=$(pods_of store)
under_load store $products

edit store '{"headers": {"response": {"set": {"X-Edit": "one"}}}}'
now "apictl wait ends after an edit of a setting" awaited
now "the next call has it" has_header $products 'x-edit: one'
now "status.revision is the pod's" has_header /health "x-apim-revision: $(revision store)"
k patch secret user -p '{"stringData": {"password": "second"}}' >/dev/null
now "apictl wait ends after an edit of a password" awaited
now "the old password is refused" request 401 store $products -u u:first

accepted=$(revision store)
issuers "$good, {issuer: misspelt, jwksURL: 'http://products/absent'}"
now "an issuer whose keys cannot be fetched is refused" is_refused
same "the pod and its revision have stayed" "$pod $accepted" "$(pods_of store) $(revision store)"
no_request_failed "no call has failed"

k delete "$pod" >/dev/null
within 60 "a new pod serves the accepted stage, too" has_header $products 'x-edit: one'
edit store '{"drainSeconds": 5}'
now "a rollout does not bring the issuer in" is_refused
now "callers are still let in" secured 200 store $products
issuers "$good"
now "with the correction, the rollout ends" awaited
same "one Secret with a stage is left" 1 "$(k get secrets -o name | grep -c /store-stage-)"
