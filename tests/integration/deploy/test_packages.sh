#!/usr/bin/env bash
# test_packages.sh: the Helm chart and the kustomizations against a real API server. tests/e2e/install/66-packages.sh runs what they install.
# full (integration): it needs Helm
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. "$(dirname "$0")/../support/services.sh"
# shellcheck source=tests/integration/support/chart.sh
. "$(dirname "$0")/../support/chart.sh"

plain_manifests() {
	for name in "${images[@]}"; do echo "$name=registry.example/apim/$name@$digest"; done >"$TMP/images.env"
	deploy/render.sh registry.example/apim "$TMP/images.env" "$TMP/plain" >&2
	rm -r "$TMP/plain/admission" # only for Kubernetes 1.30 or later
	awk 'FNR == 1 { print "---" } 1' "$TMP"/plain/*/*.yaml | normalize
}

test_the_chart_has_the_plain_manifests() {
	DOCKER_REGISTRY=registry.example/apim plain_manifests | jq 'del(.[].spec.preserveUnknownFields, (.[].data.hpaTargetAverageUtilizationCPU | select(. == "default")))' >"$TMP/wanted"
	helm template apim "$chart" --kube-version 1.27.0 --set registry.address=https://registry.example/apim/ | normalize |
		jq -S '. + [.. | objects | select(.name == "INITIAL_SECURITY").value | fromjson] | del(.[].metadata.annotations | select(tojson | test("helm.sh/|/inherited")))
			| (.[] | select(.kind == "ConfigMap").data) |= with_entries(select(.key == "operatorMode" or (.value | IN("", "default") | not)))
			| del(.. | objects | select(.name | IN("BUILD_PARALLELISM", "INITIAL_SECURITY")))' | jq -S 'sort_by(.kind, .metadata.namespace, .metadata.name)' |
		diff "$TMP/wanted" -
}

test_the_memory_request_of_the_bus_follows_its_volume_and_fits_its_limit() {
	request() { render --set "bus.volumeSize=4Gi,components.nats.resources.limits.memory=$1" | jq -r '.[] | select(.kind == "StatefulSet").spec.template.spec.containers[0].resources.requests.memory'; }
	expect 1280Mi request 1.5Gi
	expect 1G request 1G
}

# Helm skips a hook after a failed wait, and Argo CD deletes and creates its object at every sync.
test_the_chart_has_no_hook() {
	helm template apim "$chart" --set registry.address=r.example >"$TMP/rendered"
	fails grep helm.sh/hook "$TMP/rendered"
}

test_neither_helm_nor_argo_cd_deletes_namespaces_and_definitions() {
	render >"$TMP/rendered"
	expect 'keep Prune=false,Delete=false' jq -r 'map(select(.kind | IN("Namespace", "CustomResourceDefinition")).metadata.annotations
		| "\(.["helm.sh/resource-policy"]) \(.["argocd.argoproj.io/sync-options"])") | unique[]' "$TMP/rendered"
}

test_an_overlay_has_the_plain_manifests() {
	plain_manifests >"$TMP/wanted"
	mkdir "$TMP/overlay"
	cp -r deploy "$TMP/overlay"
	printf '%s\n' "${images[@]}" | jq -Rn --arg digest "$digest" '{resources: ["deploy", "deploy/api-portal"],
		images: [inputs | {name: "172.30.0.1:5000/\(.)", newName: "registry.example/apim/\(.)", $digest}]}' >"$TMP/overlay/kustomization.yaml"
	kubectl kustomize "$TMP/overlay" | normalize | diff "$TMP/wanted" -
}

test_an_overlay_keeps_the_earlier_defaults() {
	mkdir "$TMP/earlier"
	cp -r deploy "$TMP/earlier"
	echo '{resources: [deploy], components: [deploy/earlier-defaults]}' >"$TMP/earlier/kustomization.yaml"
	settings() { normalize | jq -S 'map(select(.metadata.name | IN("controller-config", "apim-config")).data)'; }
	diff <(settings <tests/data/released-configuration.yaml | jq -S '.[0].verifyHostname = "true" | .[1].trustSampleCertificate = "false"') \
		<(kubectl kustomize "$TMP/earlier" | settings)
	fails grep -E '^  name: services$|enforce: baseline' <(kubectl kustomize "$TMP/earlier")
}

test_the_chart_has_the_files_for_monitoring() {
	helm template apim "$chart" --set registry.address=r.example -s templates/monitoring.yaml \
		--set monitoring.podMonitors=true,monitoring.rules=true,monitoring.dashboards=true,monitoring.labels.release=mine | normalize >"$TMP/rendered"
	expect 'ConfigMap mine 1,PodMonitor mine ,PodMonitor mine ,PrometheusRule mine ' \
		jq -r 'map([.kind, (.metadata.labels | .release, .grafana_dashboard)] | join(" ")) | join(",")' "$TMP/rendered"
	diff <(normalize <deploy/monitoring/rules.yaml) <(jq -S '[.[3].spec]' "$TMP/rendered")
	jq -j '.[0].data["apim-traffic.json"]' "$TMP/rendered" | diff deploy/monitoring/dashboards/traffic.json -
}

test_chart_and_component_make_the_same_bus_of_three() {
	mkdir "$TMP/three"
	cp -r deploy "$TMP/three"
	echo '{resources: [deploy, deploy/api-portal], components: [deploy/bus/three, deploy/bus/three/portal]}' >"$TMP/three/kustomization.yaml"
	workloads() {
		normalize | jq -S 'map(select((.kind | IN("Deployment", "StatefulSet", "PodDisruptionBudget")) or .metadata.name == "nats-config"))
			| del(.. | objects | (.image, select(.name | IN("BUILD_PARALLELISM", "INITIAL_SECURITY")), select((.name // "" | endswith("_IMAGE")))))'
	}
	helm template apim "$chart" --set registry.address=r.example,bus.replicas=3 | workloads >"$TMP/rendered"
	kubectl kustomize "$TMP/three" | workloads | diff - "$TMP/rendered"
	expect '[2,2,2,2,2,2,2,3]' jq -c 'map(.spec.replicas | values)' "$TMP/rendered"
}

test_every_key_of_the_operator_is_rendered() {
	tar -xOf "$chart" apim-operator/keys.yaml | jq '{configMaps: (del(.["controller-config", "apim-config"]) | map_values({}))}' >"$TMP/all.yaml"
	render -f "$TMP/all.yaml" -s templates/config.yaml >"$TMP/rendered"
	expect "$(sed -n '/conf_keys\[\] = {/,/^};/p' lib/conf/keys.c | grep -cP '^\t(?!IGNORED)[A-Z{]')" jq 'map(.data | length) | add' "$TMP/rendered"
}

test_it_works_as_a_subchart() {
	mkdir -p "$TMP/parent/charts"
	cp "$chart" "$TMP/parent/charts"
	echo '{apiVersion: v2, name: platform, version: 1.0.0, dependencies: [{name: apim-operator, version: "*", alias: apim, condition: apim.enabled}]}' >"$TMP/parent/Chart.yaml"
	helm template apim "$TMP/parent" -n wso2-system --set apim.enabled=true,apim.registry.address=r.example,global.region=eu | normalize | diff - <(render)
}

test_keda_takes_the_replicas_of_its_services() {
	render --set bus.replicas=3,components.api-svc.autoscaling.type=keda,components.builder-svc.autoscaling.type=keda,components.api-svc.autoscaling.queueLength=50 >"$TMP/rendered"
	expect '["50","200"] 1 null' jq -j '[.[].spec.triggers[0].metadata.lagThreshold | values], " ", (map(select(.metadata.name == "nats-keda")) | length), " ",
		(.[] | select(.kind == "Deployment" and .metadata.name == "api-svc").spec.replicas)' -c "$TMP/rendered"
}

test_nodes_pull_from_the_node_address_and_builds_do_not() {
	render --set registry.address=http://reg:5000/apim,registry.nodeAddress=127.0.0.1:5001/apim/ \
		--set registry.username=u,registry.password=p,images.nats=other.example/nats:2,bus.replicas=3 >"$TMP/rendered"
	hosts() { jq -r "[$1"' | split("/")[0]] | unique | join(" ")' "$TMP/rendered"; }
	expect '127.0.0.1:5001 other.example' hosts '.[].spec.template | .. | .image? | strings'
	expect reg:5000 hosts '.[].spec.template.spec.containers[]?.env[]? | select(.name | endswith("_IMAGE")).value'
	expect '127.0.0.1:5001 reg:5000' hosts '.[].data[".dockerconfigjson"] | values | @base64d | fromjson.auths | keys[]'
	expect reg:5000=127.0.0.1:5001 jq -r '.[].data.registryHostOnNodes | values' "$TMP/rendered"
}

test_builds_may_reach_the_namespace_of_the_registry() {
	render --set registry.namespace=harbor,components.builds.allowMetadataServer=true >"$TMP/rendered"
	expect '[{"cidr":"0.0.0.0/0"},{"cidr":"::/0"},{"matchLabels":{"kubernetes.io/metadata.name":"harbor"}}]' \
		jq -c 'map(select(.metadata.name == "builds").spec.egress[].to[]?[])' "$TMP/rendered"
}

test_wrong_values_are_named() {
	local value named
	while read -r value named; do
		fails helm template apim "$chart" --set registry.address=r.example --set "$value" 2>"$TMP/error"
		grep "$named" "$TMP/error"
	done <<-'END'
		registry.address= registry.address is missing
		registry.adress=x adress
		registry.username=u registry.password is missing
		registry.pullUsername=u registry.pullPassword is missing
		portal.enabled=yes enabled
		buildParallelism=0 buildParallelism
		components.apisvc.replicas=2 apisvc
		components.builds.replicas=2 replicas
		components.api-svc.autoscaling.type=hpa,components.api-svc.autoscaling.minReplicas=5 autoscaling.maxReplicas is 4
		configMaps.gateway-configs.hots=a configMaps.gateway-configs.hots is unknown
		components.gateways.priorityClassName=a,config.gatewayPod=b config.gatewayPod also follows
		portal.ingress.enabled=true portal.url is "https://wso2apim:32001"
		registry.address=localhost:5001/apim registry.address is "localhost:5001/apim", a loopback address
		registry.address=http://127.0.0.1:5001 registry.address is "http://127.0.0.1:5001", a loopback address
		registry.address=localhost:5001/apim put this one in registry.nodeAddress
		registry.nodeAddress=node registry.nodeAddress is "node": begin it with the registry's host
		registry.nodeAddress=localhost:port registry.nodeAddress is "localhost:port"
		registry.address=reg:5000/apim,registry.nodeAddress=localhost:5001 use localhost:5001/apim
		registry.dockerHubRepositories=yes dockerHubRepositories
		registry.namespace=harbor.svc namespace.*harbor.svc
		config.dockerRegistry=k3d.localhost/apim config.dockerRegistry is "k3d.localhost/apim", a loopback address
	END
	helm template apim "$chart" --set registry.address=localhost.example/apim >/dev/null
	helm template apim "$chart" --set registry.address=localhost:5001/apim,config.allowLoopbackRegistry=true >/dev/null
}

test_a_new_installation_on_docker_hub_needs_a_statement() {
	local value new_form=configMaps.docker-registry-config
	local render=(helm template apim "$chart" --set registry.address=r.example)
	for value in registry.address={me,docker.io/me,https://index.docker.io/me/,registry-1.docker.io/me} config.dockerRegistry=me/gateways \
		"$new_form.repositoryName=me" "$new_form.repositoryName=docker.io/me,$new_form.registryType=HTTPS" "registry.address=me,$new_form.registryType=QUAY"; do
		fails "${render[@]}" --set "$value" 2>"$TMP/error"
		grep 'on Docker Hub, .* registry.dockerHubRepositories=private' "$TMP/error"
	done
	for value in registry.address=me,{registry.dockerHubRepositories={private,public},config.dockerRegistry=r.example/gateways} \
		registry.address=docker.io.example/me "$new_form.repositoryName=me,$new_form.registryType=quay"; do
		"${render[@]}" --set "$value" >/dev/null
	done
	"${render[@]}" --set registry.address=me --is-upgrade >/dev/null
}

# Runs security-svc with the account and the variable of its Deployment, until it has started.
restart_security_svc() {
	local pid
	INITIAL_SECURITY=$(kubectl get deployment security-svc -n wso2-system -o 'jsonpath={..env[?(@.name=="INITIAL_SECURITY")].value}') \
	SECURITY_SVC_PASSWORD=unused bus=127.0.0.1:$(free_port) start_service security-svc
	pid=$!
	eventually grep -q '"started"' "$TMP/security-svc.log" || cat "$TMP/security-svc.log"
	kill -KILL "$pid"
	rm "$TMP/security-svc.log"
}

issuer() { kubectl get security default-security-jwt -n wso2-system -o 'jsonpath={.spec.issuer}'; }

# No pod starts here, so that --wait fails.
test_a_failed_installation_is_mended_by_an_upgrade() { # full (features): a rare fault
	local shipped=https://wso2apim:32001/oauth2/token
	fails helm install apim "$chart" -n wso2-system --create-namespace --set registry.address=r.example,portal.enabled=false --wait --timeout 2s
	helm upgrade apim "$chart" -n wso2-system --reuse-values --set registry.username=u,registry.password=p
	restart_security_svc
	expect "$shipped" issuer
	# A pod gets the pull secrets of its ServiceAccount only when it is created.
	expect apim-registry kubectl get statefulset nats -n wso2-system -o 'jsonpath={..imagePullSecrets[0].name}'
	expect apim-registry kubectl get deployment watcher -n wso2-system -o 'jsonpath={..imagePullSecrets[0].name}'

	kubectl patch security default-security-jwt -n wso2-system --type=merge -p '{"spec": {"issuer": "https://mine.example"}}'
	restart_security_svc
	expect https://mine.example issuer

	kubectl create configmap operator-status -n wso2-system # as the first reconcile of that Security does
	kubectl delete security default-security-jwt -n wso2-system
	restart_security_svc
	fails issuer
	helm uninstall apim -n wso2-system
}

test_helm_installs_upgrades_and_uninstalls() {
	tar -xf "$chart" -C "$TMP"
	sed -i 's/name: Message,/name: Former,/' "$TMP/apim-operator/manifests/crds/eventsubscribers.yaml"
	columns() { kubectl get crd eventsubscribers.wso2.com -o 'jsonpath={..additionalPrinterColumns[2].name}'; }
	# The released chart created the default Security by a hook.
	sed '/^---/,$d; /^  namespace:/a\  annotations: {helm.sh/hook: post-install}' deploy/controller-configs/default_security_cr.yaml >"$TMP/apim-operator/templates/hook.yaml"
	helm install apim "$TMP/apim-operator" -n wso2-system --create-namespace --set registry.address=r.example,portal.enabled=false,storageClass=fast,bindNamespaces=false
	expect Former columns
	kubectl patch security default-security-jwt -n wso2-system --type=merge -p '{"spec": {"issuer": "https://mine.example"}}'
	fails kubectl get namespace wso2
	fails kubectl get clusterrolebinding apim-binder
	kubectl get validatingadmissionpolicy apim-binder
	helm template apim "$chart" --set registry.address=r.example,bus.volumeSize=4Gi,bus.replicas=3 >"$TMP/large.yaml"
	expect 5 grep -cE 'storage: 4Gi|memory: 2304Mi|max_file: 3600MB|value: "512"' "$TMP/large.yaml"
	grep -A1 BUS_VOLUME_GIB "$TMP/large.yaml" | grep 'value: "4"'
	expect fast kubectl get statefulset nats -n wso2-system -o 'jsonpath={..storageClassName}'
	kubectl scale deployment api-svc -n wso2-system --replicas=3

	helm upgrade apim "$chart" -n wso2-system --reuse-values -f - <<<'{portal: {enabled: true, url: "https://p.example", preserveClientAddress: true,
		brand: {name: "Rail: <b>", logo.png: "YQD/\n"},
		mail: {server: "smtp://mail:587", from: a@example.com, secretName: login, requestsTo: [b@example.com, c@example.com]}}, config: {hpaMaxReplicas: 2000000}}'
	expect Message columns
	expect https://mine.example issuer
	expect 3 kubectl get deployment api-svc -n wso2-system -o 'jsonpath={.spec.replicas}'
	expect 2000000 kubectl get configmap controller-config -n wso2-system -o 'jsonpath={.data.hpaMaxReplicas}'
	expect https://p.example kubectl get deployment wso2apim -n wso2 -o 'jsonpath={..env[?(@.name=="PORTAL_URL")].value}'
	expect Local kubectl get service wso2apim -n wso2 -o 'jsonpath={.spec.externalTrafficPolicy}'
	expect $'smtp://mail:587 login b@example.com\nc@example.com' kubectl get configmap portal-mail -n wso2 -o 'jsonpath={.data.server} {.data.secretName} {.data.requestsTo}'
	expect 'Rail: <b> YQD/' kubectl get configmap portal-brand -n wso2 -o 'jsonpath={.data.name} {.binaryData.logo\.png}'

	helm uninstall apim -n wso2-system
	fails kubectl get deployment api-svc -n wso2-system
	expect Message columns
	expect Active kubectl get namespace wso2 -o 'jsonpath={.status.phase}'
}

test_scaling_outlasts_kubectl_apply() {
	kubectl apply -f deploy/controller-artifacts -f deploy/api-portal
	kubectl scale deployments -n wso2-system -l app.kubernetes.io/name!=watcher --replicas=3
	kubectl scale deployment wso2apim -n wso2 --replicas=3
	kubectl apply -f deploy/controller-artifacts -f deploy/api-portal
	expect '3 3 3 3 3 3' kubectl get deployments -A -l app.kubernetes.io/name!=watcher -o 'jsonpath={.items[*].spec.replicas}'
	kubectl apply --dry-run=server -f deploy/autoscaling/hpa.yaml
}

# After the test of scaling, which installs with kubectl.
test_taking_over_with_helm_keeps_the_replicas() {
	helm install other "$chart" --set registry.address=r.example --take-ownership --force-conflicts
	expect "3 r.example/operator@$digest" kubectl get deployment api-svc -n wso2-system -o 'jsonpath={.spec.replicas} {..image}'
}

test_paths_of_the_original_tutorial_exist() {
	ls scenarios/scenario-1/products_{dep,swagger}.yaml k8s-artifacts/api-portal/portal.yaml
}

run_tests
