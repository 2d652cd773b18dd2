#!/usr/bin/env bash
# Backup, and restore into an empty cluster.
# alone: it removes the operator
# full (registries): it installs the operator again
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "the volume of the bus"
story "a backup is restored into an empty cluster"
here=$TREE/deploy/samples/scenario-19
sample scenario-6/petstore-backend.yaml | k apply -f - -f "$here/apikey-security.yaml" >/dev/null
"$B/bin/apictl" add api -n pets --from-file="$here/swagger.yaml" --namespace "$NS" --override >/dev/null
backend
k apply -f - >/dev/null <<<'{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: once}, spec: {type: advance, timeUnit: year, unitTime: 2, requestCount: {limit: 1}}}'
document store | give store-swagger
api store '{"rateLimits": ["once"]}'
# Each consumer's key is its name.
consumers() {
	for name; do jq -n --arg name "$name" --arg hash "$(printf %s "$name" | sha256sum)" '{$name, keySha256: [$hash[:64]]}'; done |
		jq -s '{apiVersion: "wso2.com/v1alpha1", kind: "Security", metadata: {name: "partners"}, spec: {type: "apiKey", consumers: .}}' |
		k apply --server-side --field-manager=gitops -f - >/dev/null
}
partner_gets() { request "$2" "$3" "/$3/1.0.0/products" -H "api_key: $1"; } # KEY CODE API
staying=billing-department-of-the-shop-000 leaving=contractor-of-the-shop-00000000000
consumers "$staying" "$leaving"
k apply -f - >/dev/null <<<'{apiVersion: wso2.com/v1alpha1, kind: SharedGateway, metadata: {name: common}}'
for name in back broken member; do document "$name" | give "$name-swagger"; done
for name in back broken; do api "$name" '{"security": ["partners"]}'; done
api member '{"security": ["partners"], "sharedGateway": "common"}'
for name in pets store back broken member; do quietly_within 180 "the API is ready" ready "$name"; done
document back /other | give back-swagger
now "a bad release is rolled out" "$B/bin/apictl" wait back -n "$NS"
now "and rolled back" "$B/bin/apictl" rollback back -n "$NS" --wait
echo 'paths: [' | give broken-swagger
within 60 "another API's edit is refused" is broken Accepted 'False *'
for name in back broken member; do within 60 "API $name serves a partner" partner_gets "$leaving" 200 "$name"; done
within 60 "an API key is issued" request 200 pets /apikey -u 'keeper:of pets'
key=$(<"$TMP/body")
within 60 "a quota is used up" secured 429 store /store/1.0.0/products
has_messages() { deploy/bus/streams.sh info "$1" | jq -e '.state.messages > 0'; }
for name in QUOTAS TOTALS; do quietly_within 60 "$name has the call" has_messages "$name"; done
now "the streams are backed up" deploy/bus/streams.sh backup "$TMP/streams"
before="$(digest pets) $(digest store)"
deploy/backup.sh | jq --arg ns "$NS" '.items |= map(select(.metadata | .namespace // .name | startswith("e2e-") and . != $ns | not))' >"$TMP/backup.json"

empty_the_cluster() {
	kubectl delete namespace "$NS" wso2 "$SYSTEM" --timeout=3m && kubectl delete -f deploy/crds/ -f deploy/admission/ &&
		rm -rf "${NATS_VOLUME:?}"/* && kubectl patch pv nats-data --type=json -p '[{"op": "remove", "path": "/spec/claimRef"}]'
}
restore() { awk -v RS='```' '/controller-artifacts/' docs/backup.md | sed "1d; s|backup.json|$TMP/&|" | bash -ex; }
now "the cluster is emptied" empty_the_cluster
now "the commands of the manual restore it" restore
now "with its protections" kubectl get -f deploy/admission/ -f deploy/controller-configs/network_policy.yaml
restore_streams() { awk -v RS='```' '/restore streams/' docs/backup.md | sed "1d; s| streams\$| $TMP/streams|" | bash -ex; }
now "and the streams" restore_streams
now "the usage totals are back" has_messages TOTALS
sample scenario-6/petstore-backend.yaml | k apply -f - >/dev/null 2>&1
backend
for name in pets store; do within 180 "API $name is ready again" ready "$name"; done
within 60 "the API key still works" request 200 pets /petstorekey/v1/pet/55 -H "X-Pet-Key: $key"
is_stored() { k get --raw "/api/v1/namespaces/$NS/pods/$(pods_of store | cut -d/ -f2):9797/proxy/metrics" | grep -x 'gateway_quota_store_up 1'; }
quietly_within 60 "the gateway has read the store" is_stored
quietly_within 60 "it responds" request 200 store /health
now "the quota is still used up" secured 429 store /store/1.0.0/products
same "nothing was built" "$before 0" "$(digest pets) $(digest store) $(($(events pets BuildStarted) + $(events store BuildStarted)))"
for name in back broken member; do within 180 "API $name serves the partner again" partner_gets "$leaving" 200 "$name"; done
consumers "$staying"
for name in back broken member; do
	within 120 "API $name refuses a key that is removed from git" partner_gets "$leaving" 401 "$name"
	now "and admits the other" partner_gets "$staying" 200 "$name"
done
now "the rollback is ended" "$B/bin/apictl" rollback back -n "$NS" --end
within 180 "the later release serves" partner_gets "$staying" 404 back
k delete api broken >/dev/null
within 60 "deleting the refused API removes its gateway" gone deployment broken
within 120 "the portal runs" kubectl rollout status -n wso2 deployment/wso2apim --timeout=1s
portal=$(kubectl get pods -n wso2 --sort-by=.metadata.creationTimestamp -o jsonpath='{.items[-1].metadata.name}')
now "its nginx listens on IPv6, too" grep -F 'listen [::]:9443' <(kubectl exec -n wso2 "$portal" -c nginx -- /usr/sbin/nginx -T -c /etc/portal/nginx.conf -e stderr 2>&1)
