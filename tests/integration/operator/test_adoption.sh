#!/usr/bin/env bash
# test_adoption.sh: the services adopt their children after a restore, with a real API server and the rights of the manifests.
# full (system): unit tests and the simulation restore objects, too
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../support/services.sh"

roots=apis,securities,targetendpoints
diagnose() { k get "$roots" -A; tail -n 5 "$TMP"/*-svc.log; }
children() { k get deployments,services,secrets,configmaps,hpa,ingresses,portalapis -l apim.wso2.com/owner -n "$1" -o json; }
all_are_adopted() { same '' "$(children "$1" | jq -r '.items[] | select(.metadata.ownerReferences == null) | .kind + "/" + .metadata.name')"; }
identities() { children "$1" | jq -c '.items[] | select(.metadata.name | test("-stage-|store-hpa") | not)
	| [.metadata.name, .metadata.uid, .spec.clusterIP, .spec.ports[0].nodePort, .spec.replicas]'; }
credentials() { k get secret store-credentials-users -n "$1" -o 'jsonpath={.data}'; }
credentials_differ() { [[ $(credentials "$1") != "$2" ]]; }
late_objects() { k get ingresses,configmaps -A -o json | jq '[.items[] | select((.data.host // .spec.rules[0].host) == "late.example")]'; }
late_count() { late_objects | jq length; }
late_route_is_forgotten() { same false "$(k get api store -n late -o json | jq '.status | tojson | test("claim-|ingress-")')"; }

# restore NAMESPACE FILE [FILTER]: creates the objects of a backup as Velero does, without uids, owners, status and allocated addresses.
restore() {
	jq '.items[] | .metadata |= {name, labels, annotations} | del(.status)
		| if .kind == "Service" then del(.spec.clusterIP, .spec.clusterIPs, .spec.ports[].nodePort) else . end | '"${3:-.}" "$TMP/$2" |
		k create -n "$1" --field-manager=velero -f -
}

test_1_a_namespace_is_backed_up() {
	k create configmap portal -n wso2-system
	k create secret generic ann --from-literal=username=ann --from-literal=password=first
	k create configmap store --from-literal=api.yaml='{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, security: [{users: []}],
  x-wso2-production-endpoints: {urls: ["http://192.0.2.1"]}, paths: {/x: {get: {}}}}'
	k apply -f - <<-END
		---
		{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: users}, spec: {type: basic, securityConfig: [{credentials: ann}]}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: TargetEndpoint, metadata: {name: pets}, spec: {protocol: http, port: 80, deploy: {dockerImage: "pets:1"}}}
		---
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {definition: {configmapName: store}, ingressHostname: a.example,
		  image: "registry.example/store:1", service: {annotations: {example.com/temporary: "yes"}}}}
	END
	eventually exists deployment/store deployment/pets portalapi/store ingress/api-operator-ingress-store
	k scale deployment store pets --replicas=3
	children default | jq '.items[].metadata.annotations["apim.wso2.com/generation"] = "7"' >"$TMP/children"
	k get "$roots" -o json >"$TMP/roots"
	k get secret/ann configmap/store -o json >"$TMP/inputs"
	k delete api/store ingress/api-operator-ingress-store
}

test_2_adoption_replaces_contents_and_keeps_addresses() {
	local before
	k create namespace restored
	restore restored inputs
	restore restored children '
		if .kind == "Deployment" then .spec.template.spec.containers |= [.[0] + {args: ["stray"]}, {name: "stray", image: "stray"}]
		elif .kind == "Secret" then .data.stray = "eA=="
		elif .kind == "Ingress" then .spec.defaultBackend.service = {name: "stray", port: {number: 80}} | .metadata.annotations.rewrite = "stray"
		elif .kind == "PortalAPI" then .spec.category = "stray"
		elif .spec.type == "LoadBalancer" then .spec += {loadBalancerIP: "192.0.2.9", loadBalancerClass: "example.com/lb"}
			| .spec.ports += [{name: "stray", port: 1}]
		else . end'
	before=$(identities restored)
	restore restored roots
	# Another namespace means another pod template. The old pods' Secret is deleted after the rollout, which no controller ends here.
	eventually expect store k get deployment store -n restored -o 'jsonpath={.metadata.ownerReferences[0].name}'
	k patch deployment store -n restored --subresource=status --type=merge -p 'status: {observedGeneration: 100, replicas: 3, updatedReplicas: 3,
  readyReplicas: 3, availableReplicas: 3, conditions: [{type: Progressing, status: "True", reason: NewReplicaSetAvailable}]}'
	eventually all_are_adopted restored
	same "$before" "$(identities restored)"
	fails grep stray <(children restored)
	expect '192.0.2.9 example.com/lb' k get service store -n restored -o 'jsonpath={.spec.loadBalancerIP} {.spec.loadBalancerClass}'
}

test_3_later_edits_change_and_remove_fields() {
	local before
	before=$(credentials restored)
	k patch secret ann -n restored -p '{"stringData": {"password": "second"}}'
	eventually credentials_differ restored "$before"
	k patch api store -n restored --type=merge -p '{"spec": {"service": null}}'
	eventually expect '' k get service store -n restored -o 'jsonpath={.metadata.annotations.example\.com/temporary}'
	same 'api-svc/Apply endpoint-svc/Apply security-svc/Apply' "$(k get deployments,secrets -l apim.wso2.com/owner -n restored --show-managed-fields -o json |
		jq -r '[.items[].metadata.managedFields[] | select(.subresource == null) | .manager + "/" + .operation] | unique | join(" ")')"
}

test_4_children_are_adopted_although_the_status_still_lists_them() {
	k patch -n restored service/store hpa/pets-hpa secret/users-security --type=merge -p '{"metadata": {"ownerReferences": null}}'
	eventually all_are_adopted restored
}

test_5_a_new_password_reaches_the_gateway_of_an_api_without_its_document() {
	local before
	k create namespace broken
	restore broken inputs 'select(.kind == "Secret")'
	restore broken children
	restore broken roots
	eventually condition security users Ready True Ready broken
	eventually expect store k get secret store-credentials-users -n broken -o 'jsonpath={.metadata.ownerReferences[0].name}'
	before=$(credentials broken)
	k patch secret ann -n broken -p '{"stringData": {"password": "second"}}'
	eventually credentials_differ broken "$before"
}

test_6_the_debug_level_logs_each_write_without_its_contents() {
	grep 'level=debug .* verb=apply kind=Secret namespace=restored name=users-security\( \|$\)' "$TMP/security-svc.log"
	grep 'level=debug .* verb=apply-status kind=API namespace=restored name=store\( \|$\)' "$TMP/api-svc.log"
	grep 'level=debug .* verb=apply kind=Event namespace=restored' "$TMP/api-svc.log"
	grep 'level=debug .* verb=delete kind=.* namespace=restored name=store-' "$TMP/api-svc.log"
	grep 'level=debug .* verb=create kind=RoleBinding namespace=restored' "$TMP/watcher.log"
	fails grep level=debug "$TMP/endpoint-svc.log"
}

install_operator
k create configmap controller-config -n wso2-system --from-literal=imagesWithCredentials=registry.example/store >/dev/null || exit 1
# A paused replica may write children for a spec that has since changed, and can then not record them.
test_7_a_route_and_a_claim_that_no_status_records_are_deleted() { # full (features): it waits for two searches of the watcher
	k create namespace late
	k create configmap store -n late --from-literal=api.yaml='{openapi: 3.0.0, info: {title: t, version: v1}, x-wso2-basePath: /t, x-wso2-disable-security: true,
  x-wso2-production-endpoints: {urls: ["http://192.0.2.1"]}, paths: {/x: {get: {}}}}'
	k apply -n late -f - <<-END
		{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {definition: {configmapName: store}, ingressHostname: late.example,
		  image: "registry.example/store:1"}}
	END
	eventually expect 2 late_count
	late_objects >"$TMP/late"
	k patch api store -n late --type=merge -p '{"spec": {"ingressHostname": null}}'
	eventually expect 0 late_count
	eventually late_route_is_forgotten
	jq '.[] | del(.metadata.uid, .metadata.resourceVersion)' "$TMP/late" | k create -f -
	eventually expect 0 late_count
}

start_bus
start_service endpoint-svc
for service in api-svc security-svc watcher; do LOG_LEVEL=debug start_service "$service"; done
run_tests
