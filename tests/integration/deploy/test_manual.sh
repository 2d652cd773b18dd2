#!/usr/bin/env bash
# test_manual.sh: the manual's commands and values for Helm, and the README's examples, against a real API server. Tests run in order.
# full (features): it installs the chart several times
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/chart.sh
. "$(dirname "$0")/../support/chart.sh"

# block PAGE TEXT: the page's block of code that has the text.
block() { awk -v RS='```' -v text="$2" 'NR % 2 == 0 && index($0, text)' "$TREE/$1" | sed "1d; s|CHART|$chart|" | grep .; }
contents() { deploy/backup.sh | jq -S '.items[] | {kind, name: .metadata.name, data, spec}'; }

test_1_the_values_for_production_render() {
	block docs/how-to/go-to-production.md registry: >"$TMP/production.yaml"
	render -f "$TMP/production.yaml" | jq -e 'any(.kind == "PrometheusRule") and any(.data.gatewayName == "edge/public")
		and any(.kind == "StatefulSet" and .spec.replicas == 3)'
}

test_2_the_examples_of_the_readme_apply() {
	helm install apim "$chart" --set registry.address=r.example,config.hpaMaxReplicas=7
	crds_await crd --all
	block README.md 'name: shop' | kubectl apply -f -
	block README.md 'name: catalog' | sed "s/HASH/$(printf %064d 0)/" | kubectl apply -f -
}

uninstall() {
	helm uninstall apim
	# No controller runs that could delete a namespace.
	jq '.items[] | select(.kind != "Namespace")' "$TMP/backup.json" | kubectl delete --ignore-not-found -f -
	kubectl delete -f deploy/crds
}

# restores_and_upgrades FILTER REPLICAS: restores the filtered backup by the commands on standard input, and then sets hpaMaxReplicas.
restores_and_upgrades() {
	local before commands
	commands=$(cat)
	before=$(contents)
	deploy/backup.sh | jq "$1" >"$TMP/backup.json"
	(cd "$TMP" && block docs/backup.md 'helm get' | grep ^helm | bash -ex)
	uninstall
	(cd "$TMP" && bash -exc "${commands//deploy\//$TREE/deploy/}")
	same "$before" "$(contents)"
	helm upgrade apim "$chart" --reuse-values --set "config.hpaMaxReplicas=$2"
	expect "$2" kubectl get configmap controller-config -n wso2-system -o 'jsonpath={.data.hpaMaxReplicas}'
}

test_3_helm_restores_a_backup_and_still_upgrades() {
	kubectl create secret generic apim-api-keys -n wso2-system --from-literal=key=generated
	block docs/backup.md 'helm install' | restores_and_upgrades . 8
}

test_4_helm_restores_a_backup_in_the_format_of_earlier_releases() {
	block docs/backup.md 'helm install' | restores_and_upgrades 'del(.restore)' 9
}

test_5_the_commands_of_earlier_releases_restore_a_backup() {
	restores_and_upgrades . 10 <<-END
		kubectl apply --server-side --field-manager=helm -f deploy/crds/
		kubectl wait --for=condition=Established --timeout=${PATIENCE}s -f deploy/crds/
		kubectl apply --server-side --field-manager=helm --force-conflicts -f backup.json
		helm install apim $chart -f values.yaml --take-ownership
	END
}

test_6_helm_3_restores_a_backup_and_still_upgrades() {
	uninstall
	PATH=$TREE/build/tools/helm3/bin:$PATH
	[[ $(helm version --short) == v3.* ]]
	helm install apim "$chart" --set registry.address=r.example
	crds_await crd --all
	block docs/backup.md 'helm install' | restores_and_upgrades . 11
}

run_tests
