#!/usr/bin/env bash
# test_chart.sh: the chart's values against a real API server, and what security-svc makes of its configuration. Tests run in order.
# full (features): it upgrades a release four times
# shellcheck disable=SC2317,SC2016 # tests are called by name; jq has variables
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../support/services.sh"
# shellcheck source=tests/integration/support/chart.sh
. "$(dirname "$0")/../support/chart.sh"
company=tests/integration/deploy/company-values.yaml

ks() { k -n wso2-system "$@"; }
upgrade() { helm upgrade apim "$chart" -n wso2-system --set registry.address=r.example "$@"; }
# refuses_without COUNT ARGUMENT...
refuses_without() { { fails upgrade --dry-run=server "${@:2}"; } 2>&1 | grep -F "set bus.confirmReplicas=$1"; }
status_has() { ks get configmap operator-status -o json | jq -e ".data | ., ($1)"; }
in_force() { ks get configmap operator-status -o json | jq '.data | with_entries(select(.key | contains(".")))'; }
# object_has OBJECT FILTER [NAMESPACE]
object_has() { k get "$1" -n "${3:-wso2-system}" -o json | jq -e "., ($2)"; }
is_valid='.ConfigurationValid == "True" and .EveryKeyHasEffect == "True"'

# One key is set by hand, and one is in force although it was deleted.
test_1_an_upgrade_changes_no_value_in_force() {
	local before
	ks patch configmap controller-config -p '{"data": {"toleratedTaints": "gpu", "trustedProxies": "3"}}'
	eventually status_has '.["controller-config.trustedProxies"] == "3"'
	ks patch configmap controller-config -p '{"data": {"trustedProxies": null}}'
	eventually status_has '.ConfigurationValid | contains("trustedProxies: is missing")'
	before=$(in_force)
	upgrade --reuse-values >"$TMP/notes"
	eventually status_has "$is_valid"
	same "$before" "$(in_force)"
	grep -F 'trustedProxies of ConfigMap controller-config stays "3"' "$TMP/notes"
	grep -F 'imagesWithCredentials of ConfigMap controller-config stays unset; a new installation has "own"' "$TMP/notes"
	fails ks get networkpolicy services
}

test_2_a_rollback_undoes_keys_and_config_maps() {
	local before
	before=$(in_force)
	upgrade --set config.builder=direct,config.tenantIsolation=true,gatewayConfig.jwtIssuer=me,configMaps.gateway-configs.host=api.example
	eventually status_has "$is_valid"' and .["controller-config.builder"] == "direct" and .["gateway-configs.host"] == "api.example"'
	helm rollback apim -n wso2-system
	eventually expect "$before" in_force
}

test_3_new_defaults_set_only_the_strict_keys() {
	refuses_without 3 -f "$company"
	upgrade --set newDefaults=true,bus.confirmReplicas=3 -f "$company"
	eventually status_has "$is_valid"' and .SecureDefaults == "True"'
	status_has '.["controller-config.toleratedTaints"] == "gpu" and .["controller-config.builder"] == null'
	object_has namespace/wso2-builds '.metadata.labels["pod-security.kubernetes.io/enforce"] == "restricted"'
	ks get networkpolicy services
}

test_4_values_reach_their_components() {
	k get deployments,statefulsets -A -o json | jq -e '.items | length == 8 and all(.metadata.labels.team == "platform" and (.spec.template
		| .metadata.annotations["example.com/logs"] == "json" and (.spec | .nodeSelector.pool and .tolerations[0].key == "system"
		and .priorityClassName == "platform" and .imagePullSecrets == [{name: "reader"}])))'
	object_has deployment/api-svc '.spec | .replicas == 3 and (.template.spec | .nodeSelector.pool == "large" and (.containers[0]
		| .resources.limits.memory == "2Gi" and .resources.requests.cpu and (.env | from_entries | .TZ == "UTC" and .https_proxy == null)))'
	object_has statefulset/nats '.spec.template.spec.containers | .[0].image == "mirror.example/nats:2" and .[1].resources.requests.cpu == "50m"
		and (.[0].env | map(select(.name == "GOMEMLIMIT").value)) == ["400MiB"]'
	object_has deployment/builder-svc '.spec.template.spec.containers[0].env | from_entries | .https_proxy and (.no_proxy | endswith(",.corp.example"))'
	object_has serviceaccount/builder-svc '.metadata.annotations["example.com/role"] == "lookup"'
	object_has serviceaccount/builds '.metadata.annotations["example.com/role"] == "push"' wso2-builds
	object_has networkpolicy/builds 'tojson | contains("169.254") | not' wso2-builds
	object_has hpa/endpoint-svc '.spec | .minReplicas == 2 and .maxReplicas == 6'
	object_has service/wso2apim '.spec.type == "ClusterIP"' wso2
	object_has ingress/wso2apim '.spec.rules[0].host == "portal.example.com"' wso2
	object_has httproute/wso2apim '.spec.hostnames == ["portal.example.com"]' wso2
	ks auth can-i get secret/pusher --as system:serviceaccount:wso2-system:builder-svc
	status_has 'with_entries(.key |= ltrimstr("controller-config.")) | .imagePushSecretName == "pusher" and .buildLimitCPU == "1"
		and .buildServiceAccount == "builds" and (.buildPod | fromjson | .labels.identity == "true" and .env[0].name == "https_proxy")
		and .resourceLimitMemory == "256Mi" and (.gatewayPod | fromjson | .nodeSelector.pool == "edge" and .env[0].name == "https_proxy")
		and (.serviceAnnotations | contains("internal"))'
}

# As Argo CD compares: the server has each rendered value, and has added nothing to the lists of a custom resource.
test_5_a_second_render_equals_the_live_objects() {
	render --set newDefaults=true -f "$company" --dry-run=server --is-upgrade | jq '{apiVersion: "v1", kind: "List", items: .}' >"$TMP/rendered"
	k get -f "$TMP/rendered" -o json >"$TMP/live"
	expect '' jq -rs 'map(.items) | transpose[] as [$wanted, $live] | $wanted | (.apiVersion | test("gateway|coreos")) as $is_custom
		| paths(type != "object" and (type != "array" or $is_custom)) as $path
		| select(getpath($path) != ($live | getpath($path))) | "\(.kind)/\(.metadata.name): \($path | join("."))"' "$TMP"/{rendered,live}
}

test_6_the_values_for_clouds_are_valid() {
	local file
	for file in deploy/helm/clouds/*.yaml; do
		helm template apim "$chart" -f "$file" | normalize | jq '.[] | select((.kind | IN("ConfigMap", "Service", "Ingress")) or .metadata.name == "builds")' |
			k apply --server-side --field-manager=helm --force-conflicts -f -
		eventually status_has "$is_valid and .[\"controller-config.dockerRegistry\"] == $(normalize <"$file" | jq '.[0].registry.address')"
	done
}

test_7_an_existing_installation_on_docker_hub_needs_no_statement() {
	upgrade --set registry.address=docker.io/me,bus.replicas=3 --dry-run=server >/dev/null
	render --set registry.address=docker.io/me,bus.replicas=3 --dry-run=server --take-ownership >/dev/null
}

test_8_an_upgrade_that_omits_the_three_bus_servers_needs_a_confirmation() {
	ks scale statefulset/nats --replicas=0
	refuses_without 1
	refuses_without 1 --set bus.confirmReplicas=3
	upgrade --dry-run=server --set bus.confirmReplicas=1 >/dev/null
}

# An earlier chart with only the configuration, and what security-svc and the watcher need.
install_earlier() {
	mkdir -p "$TMP/earlier/templates"
	echo '{apiVersion: v2, name: apim-operator, version: 0.1.0}' >"$TMP/earlier/Chart.yaml"
	sed 's/^  dockerRegistry:.*/  dockerRegistry: r.example/' tests/data/released-configuration.yaml >"$TMP/earlier/templates/config.yaml"
	cp tests/data/released-values.yaml "$TMP/earlier/values.yaml"
	cp deploy/crds/*.yaml deploy/controller-artifacts/{30-binder,security-svc,watcher}.yaml "$TMP/earlier/templates"
	helm install apim "$TMP/earlier" -n wso2-system --create-namespace &&
		k create -f "$(definition github.com/prometheus-operator/prometheus-operator example/prometheus-operator-crd/monitoring.coreos.com_podmonitors.yaml)" \
			-f build/tools/gateway-api/gateway.networking.k8s.io_httproutes.yaml -f build/tools/gateway-api/gateway.networking.k8s.io_backendtlspolicies.yaml &&
		crds_await crd --all &&
		sed '/^---/,$d' deploy/controller-configs/default_security_cr.yaml | k apply -f -
}

install_earlier >"$TMP/setup.log" 2>&1 || { cat "$TMP/setup.log"; exit 1; }
start_bus
for service in watcher security-svc; do start_service "$service"; done
run_tests
