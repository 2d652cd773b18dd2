#!/usr/bin/env bash
# The rules of OpenShift's SCC restricted-v2: a policy refuses what it refuses, and a webhook assigns ids as it does.
# alone: it changes the operator's configuration
# full (exposure): the setting of few installations
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "a webhook on the host"
story "builds, gateways and the operator's pods name no user"
build_in "" # the policy is bound to this namespace
backend
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=scc -addext "subjectAltName=IP:$HOST_IP" -keyout "$TMP/tls.key" -out "$TMP/tls.crt" 2>/dev/null
python3 "$E2E/scc.py" "$HOST_IP" "$TMP/tls.crt" "$TMP/tls.key" >"$TMP/port" 2>/dev/null &
afterwards "kill $!; kubectl delete -f $TMP/scc.yaml"
quietly_within 10 "the webhook listens" test -s "$TMP/port"
sed "s|@NS@|$NS|; s|@URL@|https://$HOST_IP:$(<"$TMP/port")|; s|@CA@|$(base64 -w0 "$TMP/tls.crt")|" "$E2E/scc.yaml" | tee "$TMP/scc.yaml" | kubectl apply -f - >/dev/null

# admitted: the pods of the manifests on standard input.
admitted() {
	kubectl create --dry-run=client -o json -f - | jq '.spec.template.spec // empty | del(.serviceAccountName, (.containers[], .initContainers[]?).volumeMounts) |
		{apiVersion: "v1", kind: "Pod", metadata: {generateName: "pod-"}, spec: .}' | k create --dry-run=server -f -
}
fixed_ids_are_refused() { grep 'security context constraint' <(admitted <deploy/controller-artifacts/api-svc.yaml 2>&1); }
within 30 "fixed user ids are refused" fixed_ids_are_refused
echo 'operator: sha256:0' >"$TMP/digests.yaml"
deploy/dist/chart.sh "$TMP/digests.yaml" "$TMP" >/dev/null
same "the chart's eight pods are admitted with openshift=true" 8 \
	"$(build/tools/helm/bin/helm template "$TMP"/*.tgz --set registry.address=registry.example,openshift=true | admitted | wc -l)"

document store '!/products' | give store-swagger
api store
reports 60 "without the setting, the API names it" store '*clusterAssignsUserIds*'
set_key clusterAssignsUserIds true
within 180 "with it the API is built and ready" ready store
within 30 "and answers" request 200 store /store/1.0.0/products
same "as the user that the cluster has assigned" 1000650000 "$(k get pods -l app=store -o jsonpath='{.items[0].spec.securityContext.runAsUser}')"
edit store "{\"rollbackTo\": \"$(digest store)\"}"
within 120 "the init containers of a pinned image are admitted, too" ready store
now "and have copied the documents" prints Completed k get pods -l app=store -o jsonpath='{..initContainerStatuses[1].state.terminated.reason}'
