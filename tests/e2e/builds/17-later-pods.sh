#!/usr/bin/env bash
# Pods start on a new node after the pull password has changed and the registry has pruned their images.
# alone: it changes the operator's registry, and adds nodes
# full (registries): it needs four builds and more nodes
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "a registry with a password"
story "a new password and pruned images cause no outage"
login() { ks create secret generic "$1" --from-literal=username="$2" --from-literal=password="$3" --dry-run=client -o yaml | ks apply --server-side --force-conflicts -f - >/dev/null; }
has_login() { [[ $(k get secret docker-registry-credentials -o jsonpath='{.data.\.dockerconfigjson}' | base64 -d | jq -r '.auths[].auth' | base64 -d) == "$1" ]]; }
has_pods() { [[ $(k get deployment "$1" -o jsonpath='{.status.availableReplicas}') == "$2" ]]; }
is_on_two_nodes() { k get pods -l "app=$1" -o json | jq -e '[.items[].spec.nodeName | values] | unique | length == 2'; }

for object in configmap/controller-config secret/docker-secret; do
	ks get "$object" -o json | jq 'del(.metadata.resourceVersion, .metadata.uid, .metadata.managedFields)'
done >"$TMP/before"
afterwards "ks replace -f $TMP/before; ks delete secret docker-pull-secret; kubectl delete secret -n wso2-builds docker-registry-push
	deploy/local/auth-registry.sh stop"
deploy/local/auth-registry.sh start pusher open-sesame puller old >/dev/null
login docker-secret pusher open-sesame
login docker-pull-secret puller old
ks patch configmap controller-config --type=merge -p "{\"data\": {\"dockerRegistry\": \"http://$AUTH_REGISTRY/gateways\"}}" >/dev/null
backend
apis=(valid invalid)
for name in "${apis[@]}"; do
	document "$name" '!/products' | give "$name-swagger"
	api "$name" '{"replicas": 2}'
done
for name in "${apis[@]}"; do within 180 "API $name is ready" ready "$name"; done
for name in "${apis[@]}"; do quietly_within 60 "both pods are available" has_pods "$name" 2; done
echo 'paths: [' | give invalid-swagger
within 30 "the last edit of one is refused" is invalid Accepted 'False *'
rollouts=$(rollout_of valid && rollout_of invalid)

htpasswd -bB -C 5 "$STATE/auth-registry.htpasswd" puller new 2>/dev/null
ks delete secret docker-pull-secret >/dev/null
login docker-pull-secret puller new
within 30 "the namespace gets the new password" has_login puller:new

# The first node has the images, so the new pods must go to another one.
first=$(kubectl get nodes -o name)
nodes_add
afterwards "kubectl uncordon $first"
kubectl cordon "$first" >/dev/null
for name in "${apis[@]}"; do
	curl -fsS -u pusher:open-sesame -X DELETE "http://$AUTH_REGISTRY/v2/gateways/$NS.$name/manifests/$(digest "$name")"
	k delete --wait=false "$(pods_of "$name" | sed -n 1p)" >/dev/null
done
for name in "${apis[@]}"; do quietly_within 60 "the second pod is scheduled" is_on_two_nodes "$name"; done
kubectl uncordon "$first" >/dev/null
for name in "${apis[@]}"; do
	within 120 "API $name reports its missing image" told "$name" ImageMissing 1
	within 30 "while its first pod serves" request 200 "$name" "/$name/1.0.0/products"
done
for name in "${apis[@]}"; do
	within 300 "the second pod of API $name pulls the rebuilt image with the new password" has_pods "$name" 2
	within 30 "which ends the condition" is "$name" ReplicasAvailable ''
done
same "no gateway was rolled out" "$rollouts" "$(rollout_of valid && rollout_of invalid)"
