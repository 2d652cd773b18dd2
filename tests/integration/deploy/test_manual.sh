#!/usr/bin/env bash
# test_manual.sh: the manual's commands and values for Helm, and the README's example, against a real API server. Tests run in order.
# full (features): it installs the chart twice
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

test_2_the_example_of_the_readme_applies() {
	helm install apim "$chart" --set registry.address=r.example,config.hpaMaxReplicas=7
	kubectl wait --for=condition=Established --timeout="${PATIENCE}s" crd --all
	block README.md 'kind: API' >"$TMP/orders.yaml"
	echo '{}' >"$TMP/openapi.json"
	(cd "$TMP" && block README.md 'apply -f orders.yaml' | grep ^kubectl | bash -ex)
}

test_3_helm_restores_a_backup_and_still_upgrades() {
	local before
	kubectl create secret generic apim-api-keys -n wso2-system --from-literal=key=generated
	before=$(contents)
	deploy/backup.sh >"$TMP/backup.json"
	(cd "$TMP" && block docs/backup.md 'helm get' | grep ^helm | bash -ex)
	helm uninstall apim
	# No controller runs that could delete a namespace.
	jq '.items[] | select(.kind != "Namespace")' "$TMP/backup.json" | kubectl delete --ignore-not-found -f -
	kubectl delete -f deploy/crds

	(cd "$TMP" && block docs/backup.md 'helm install' | bash -ex)
	same "$before" "$(contents)"
	helm upgrade apim "$chart" --reuse-values --set config.hpaMaxReplicas=8
	expect 8 kubectl get configmap controller-config -n wso2-system -o 'jsonpath={.data.hpaMaxReplicas}'
}

run_tests
