#!/usr/bin/env bash
# full (features): it needs builds and rollouts of its own
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "the services have rights only where they have work"

may() { kubectl auth can-i "$2" "$3" -n "$4" --as="system:serviceaccount:$SYSTEM:$1" -q; }
reads_no_secret_in() {
	local service
	for service in "${SERVICES[@]}" nats; do
		if may "$service" get secrets "$1" || may "$service" list secrets "$1"; then
			echo "$service can"
			return 1
		fi
	done
}
now "no service reads Secrets in kube-system" reads_no_secret_in kube-system
now "nor in a namespace without APIs" reads_no_secret_in "$NS"

backend
document store '!/products' | give store-swagger
api store
within 180 "the first API of a namespace becomes ready without a further step" ready store
same "the namespace has the RoleBindings for APIs" 'apim-api-svc apim-builder-svc apim-watcher' "$(k get rolebindings -o 'jsonpath={.items[*].metadata.name}')"

selected() { k get pods -o name -l "$(k get networkpolicy store-mgw -o json | jq -r '.spec.podSelector.matchLabels | to_entries | map("\(.key)=\(.value)") | join(",")')" | sort; }
same "a NetworkPolicy selects the gateway" "$(pods_of store)" "$(selected)"

monitoring=$(ks get configmap bus-config -o 'jsonpath={.data.monitoring}')
port_state() { if kubectl get --raw "/api/v1/namespaces/$SYSTEM/pods/nats-0:8222/proxy/healthz" >/dev/null 2>&1; then echo open; else echo local; fi; }
same "the monitoring port of the bus is as bus-config says: $monitoring" "$monitoring" "$(port_state)"

kubectl delete namespace "$NS" --wait=false >/dev/null
within 180 "the watcher does not hold up the deletion of the namespace" gone namespace "$NS"
