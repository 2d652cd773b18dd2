#!/usr/bin/env bash
# Backup, and restore into an empty cluster.
# alone: it removes the operator
# full (registries): it installs the operator again
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/lib.sh"
only_locally "the volume of the bus"
story "a backup is restored into an empty cluster"
here=$TREE/deploy/samples/scenario-19
sample scenario-6/petstore-backend.yaml | k apply -f - -f "$here/apikey-security.yaml" >/dev/null
"$B/bin/apictl" add api -n pets --from-file="$here/swagger.yaml" --namespace "$NS" --override >/dev/null
document store | give store-swagger
api store
for name in pets store; do quietly_within 180 "the API is ready" ready "$name"; done
within 60 "an API key is issued" request 200 pets /apikey -u 'keeper:of pets'
key=$(<"$TMP/body")
before="$(digest pets) $(digest store)"
deploy/backup.sh | jq --arg ns "$NS" '.items |= map(select(.metadata | .namespace // .name | startswith("e2e-") and . != $ns | not))' >"$TMP/backup.json"

empty_the_cluster() {
	kubectl delete namespace "$NS" wso2 "$SYSTEM" --timeout=3m && kubectl delete -f deploy/crds/ &&
		rm -rf "${NATS_VOLUME:?}"/* && kubectl patch pv nats-data --type=json -p '[{"op": "remove", "path": "/spec/claimRef"}]'
}
restore() { awk -v RS='```' '/-f backup.json/' docs/backup.md | sed "1d; s|backup.json|$TMP/&|; s|deploy/|build/&|g" | bash -ex; }
now "the cluster is emptied" empty_the_cluster
now "the commands of the manual restore it" restore
sample scenario-6/petstore-backend.yaml | k apply -f - >/dev/null 2>&1
for name in pets store; do within 180 "API $name is ready again" ready "$name"; done
within 60 "the API key still works" request 200 pets /petstorekey/v1/pet/55 -H "X-Pet-Key: $key"
same "nothing was built" "$before 0" "$(digest pets) $(digest store) $(($(events pets BuildStarted) + $(events store BuildStarted)))"
within 120 "the portal runs" kubectl rollout status -n wso2 deployment/wso2apim --timeout=1s
portal=$(kubectl get pods -n wso2 -o jsonpath='{.items[0].metadata.name}')
now "its nginx listens on IPv6, too" grep -F 'listen [::]:9443' <(kubectl exec -n wso2 "$portal" -c nginx -- /usr/sbin/nginx -T -c /etc/portal/nginx.conf -e stderr 2>&1)
