#!/usr/bin/env bash
# test_apictl.sh: apictl against a real API server, with the words that users see. APICTL names another binary.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"

apictl=$(readlink -f "${APICTL:-build/release/bin/apictl}")
[[ -x $apictl ]] || { echo "test_apictl.sh: SKIPPED: $apictl is missing (make tools)" >&2; exit 77; }
k() { kubectl "$@"; }
document() { printf 'openapi: 3.0.0\ninfo: {title: t, version: %s}\nx-wso2-basePath: /t\nx-wso2-production-endpoints: {urls: [products]}\npaths: {/x: {get: {responses: {200: {description: ok}}}}}\n' "$1"; }
document v1 >"$TMP/products_swagger.yaml"
document v2 >"$TMP/next.yaml"
document v2 | sed 's|basePath: /t|&2|' >"$TMP/second.yaml"

# new_namespace NAME: a test's own, also apictl's default.
new_namespace() {
	k create namespace "$1"
	k config set-context --current --namespace="$1"
}

spec() { k get api "$1" -o json | jq -Sc .spec; }

test_the_articles_lines() {
	new_namespace article
	expect 'Mode is set to: k8s' "$apictl" set --mode k8s
	expect 'creating configmap with swagger definition
configmap/online-store-swagger created
api.wso2.com/online-store created' "$apictl" add api -n online-store "--from-file=$TMP/products_swagger.yaml"
	same '{"definition":{"configmapName":"online-store-swagger","type":"swagger"},"replicas":1}' "$(spec online-store)"
	diff "$TMP/products_swagger.yaml" <(k get configmap online-store-swagger -o json | jq -rj '.data["products_swagger.yaml"]')
}

test_the_articles_command_as_it_is_copied_from_the_page() {
	new_namespace copied
	"$apictl" add api -n online-store — "from-file=$TMP/products_swagger.yaml"
	k get api online-store
}

test_a_second_add_changes_nothing() {
	new_namespace second
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	expect_failure 1 'Error from server (AlreadyExists): apis.wso2.com "store" already exists' \
		"$apictl" add api -n store "--from-file=$TMP/next.yaml"
	k delete api store
	expect_failure 1 'Error from server (AlreadyExists): configmaps "store-swagger" already exists' \
		"$apictl" add api -n store "--from-file=$TMP/next.yaml"
	fails k get api store
}

test_override_replaces() {
	new_namespace override
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	expect 'creating configmap with swagger definition
configmap/store-swagger configured
api.wso2.com/store configured' "$apictl" add api -n store "--from-file=$TMP/next.yaml" --override --replicas=2
	same '{"definition":{"configmapName":"store-swagger","type":"swagger"},"override":true,"replicas":2}' "$(spec store)"
	diff "$TMP/next.yaml" <(k get configmap store-swagger -o json | jq -rj '.data[]')
}

test_override_with_a_second_document_empties_the_former_field() {
	new_namespace longer
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml" "--from-file=$TMP/second.yaml" --override
	same '' "$(spec store | jq -r '.definition.configmapName // ""')"
}

test_several_documents_and_a_namespace() {
	k create namespace pets
	expect 'creating configmap with swagger definition
configmap/pets-1-swagger created
configmap/pets-2-swagger created
api.wso2.com/pets created' "$apictl" add api pets -n pets -f "$TMP/products_swagger.yaml" -f "$TMP/second.yaml" --mode=shared
	same '["pets-1-swagger","pets-2-swagger"]' "$(k get api pets -n pets -o json | jq -c .spec.definition.swaggerConfigmapNames)"
}

test_update_changes_the_document_alone() {
	new_namespace update
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	expect 'configmap/store-swagger configured' "$apictl" update api -n store "--from-file=$TMP/next.yaml"
	same '{"products_swagger.yaml"}' "{$(k get configmap store-swagger -o json | jq -c '.data | keys[]')}"
	diff "$TMP/next.yaml" <(k get configmap store-swagger -o json | jq -rj '.data[]')
	same 1 "$(k get api store -o 'jsonpath={.metadata.generation}')"
	expect 'configmap/store-swagger unchanged' "$apictl" update api -n store "--from-file=$TMP/next.yaml"
	expect 'configmap/store-swagger configured' "$apictl" update api -n store "--from-file=$TMP/products_swagger.yaml"
	expect_failure 1 'Error from server (NotFound): apis.wso2.com "nobody" not found' \
		"$apictl" update api -n nobody "--from-file=$TMP/next.yaml"
}

test_update_of_a_configmap_that_kubectl_made() {
	new_namespace bykubectl
	k create configmap text "--from-file=mine.yaml=$TMP/products_swagger.yaml"
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {definition: {configmapName: text}, replicas: 1}}'
	expect 'configmap/text configured' "$apictl" update api -n store "--from-file=$TMP/next.yaml"
	same '["mine.yaml"]' "$(k get configmap text -o json | jq -c '.data | keys')"
	expect 'api.wso2.com "store" deleted' "$apictl" delete api store
	k get configmap text
}

test_update_leaves_the_other_fields_to_git() {
	new_namespace gitops
	sync() {
		k apply --server-side --field-manager=gitops -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {$1}}"
	}
	sync 'definition: {configmapName: a}, ingressHostname: a.example, backends: [{url: "http://a"}], basePath: /a'
	"$apictl" update api store --replicas=3 --base-path=/a
	sync 'definition: {configmapName: b}, backends: [{url: "http://b"}]'
	same '{"backends":[{"url":"http://b"}],"definition":{"configmapName":"b"},"replicas":3}' "$(spec store | jq -c 'del(.definition.type)')"
}

test_update_unsets_the_shared_gateway() {
	new_namespace leaving
	"$apictl" add api store -f "$TMP/next.yaml" --shared-gateway=common
	expect 'api.wso2.com/store configured' "$apictl" update api store --shared-gateway -
	same false "$(spec store | jq 'has("sharedGateway")')"
	expect 'api.wso2.com/store unchanged' "$apictl" update api store --shared-gateway=-
}

test_delete_refuses_an_empty_or_ambiguous_target() {
	local mode
	new_namespace target
	"$apictl" add api store -f "$TMP/next.yaml"
	for mode in k8s default; do
		"$apictl" set --mode "$mode"
		fails "$apictl" delete api store --namespace ''
		fails "$apictl" delete api store --ignore-not-found --context=
		fails "$apictl" delete api/store -n ''
		fails "$apictl" -n '' delete api store
		fails "$apictl" delete api -n orders -n store
	done
	k get api store
}

test_check_takes_its_files_with_f_too() {
	expect "$("$apictl" check "$TMP/next.yaml" 2>&1)" "$apictl" check -f "$TMP/next.yaml"
	grep -v endpoints "$TMP/next.yaml" >"$TMP/bare.yaml"
	expect_failure 1 "$("$apictl" check "$TMP/bare.yaml" 2>&1)" "$apictl" check -f "$TMP/bare.yaml"
}

test_get_prints_a_table() {
	new_namespace table
	expect 'No resources found in table namespace.' "$apictl" get apis
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	k patch api store --subresource=status --type=merge -p '{"status": {"endpoint": "172.30.1.10", "conditions": [
		{"type": "Ready", "status": "False", "reason": "BuildRunning", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}'
	same 'NAME READY REASON ENDPOINT REPLICAS AGE
store False BuildRunning 172.30.1.10 1' "$("$apictl" get apis | sed -E 's/ +/ /g; s/ [0-9]+s$//')"
	"$apictl" get apis -A | grep >/dev/null '^NAMESPACE  *NAME '
	"$apictl" get api store
	expect_failure 1 'Error from server (NotFound): apis.wso2.com "nobody" not found' "$apictl" get api nobody
}

# conditions TYPE=STATUS:REASON…: what the operator would write.
conditions() {
	local c list=()
	for c; do list+=("$(sed -E 's/(.*)=(.*):(.*)/{"type": "\1", "status": "\2", "reason": "\3", "message": "said", "lastTransitionTime": "2026-01-01T00:00:00Z"}/' <<<"$c")"); done
	k patch api store --subresource=status --type=merge -p "{\"status\": {\"observedGeneration\": 1, \"endpoint\": \"172.30.1.10\", \"conditions\": [$(IFS=,; echo "${list[*]}")]}}"
}
test_status_ends_with_the_next_step() {
	new_namespace status
	expect_failure 1 'Error from server (NotFound): apis.wso2.com "store" not found' "$apictl" status store
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	fails "$apictl" status store 2>"$TMP/said"
	grep -q 'kubectl get pods -n wso2-system' "$TMP/said"
	conditions Accepted=True:Valid ResolvedRefs=True:Resolved Built=False:BuildFailed
	fails "$apictl" status store 2>"$TMP/said"
	grep -q 'apictl update api store -n status --from-file=FILE' "$TMP/said"
	conditions Accepted=True:Valid ResolvedRefs=True:Resolved Built=True:BuildSucceeded Programmed=True:Applied Exposed=True:AddressAssigned
	expect 'built       yes   said
deployed    yes   said
reachable   yes   172.30.1.10' "$apictl" status store
	"$apictl" status store -n status
}

test_status_shows_why_calls_fail() {
	local all=(Accepted=True:Valid ResolvedRefs=True:Resolved Built=True:BuildSucceeded Programmed=True:Applied Exposed=True:AddressAssigned)
	new_namespace calls
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	conditions "${all[@]}" PoliciesResolved=False:PolicyNotFound
	fails "$apictl" status store >"$TMP/said"
	grep -q '^policies  *no  *said$' "$TMP/said"
	conditions "${all[@]}" DocumentWarnings=True:UnknownExtension
	"$apictl" status store >"$TMP/said"
	grep -q '^warnings  *yes  *said; to change the document' "$TMP/said"
	conditions "${all[@]}"
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: store}, spec: {title: t, version: v1, api: store, state: PUBLISHED}}'
	"$apictl" status store
	k create namespace wso2
	k apply -n wso2 -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: import}, spec: {title: t, version: v1, state: BLOCKED}}'
	fails "$apictl" status store 2>"$TMP/said"
	grep -q 'apictl change-status api -a Re-Publish -n "t" -v "v1" -e ENV' "$TMP/said"
	k delete namespace wso2 --wait=false
}

test_delete_removes_what_add_made() {
	new_namespace delete
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	expect 'api.wso2.com "store" deleted' "$apictl" delete api -n store
	fails k get configmap store-swagger
	expect_failure 1 'Error from server (NotFound): apis.wso2.com "store" not found' "$apictl" delete api store
}

test_nothing_is_created_from_what_is_no_document() {
	new_namespace bad
	echo 'a: [' >"$TMP/bad.yaml"
	fails "$apictl" add api -n store "--from-file=$TMP/bad.yaml"
	echo 'a: b' >"$TMP/bad.yaml"
	expect_failure 1 "error: $TMP/bad.yaml: not an OpenAPI document: it has neither openapi nor swagger at the top level" \
		"$apictl" add api -n store "--from-file=$TMP/bad.yaml"
	expect_failure 1 "error: $TMP/missing.yaml: No such file or directory; check the path given with --from-file" \
		"$apictl" add api -n store "--from-file=$TMP/missing.yaml"
	same '' "$(k get configmaps,apis -o name)"
}

test_nothing_is_changed_by_what_the_operator_refuses() {
	new_namespace refused
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	printf 'openapi: 3.0.0\ninfo: {title: t, version: v3}\npaths: {x: {get: {responses: {200: {description: ok}}}}}\n' >"$TMP/bad.yaml"
	fails "$apictl" update api -n store "--from-file=$TMP/bad.yaml" 2>"$TMP/said"
	cat "$TMP/said"
	grep -q "^$TMP/bad.yaml:3: paths.x: " "$TMP/said"
	diff "$TMP/products_swagger.yaml" <(k get configmap store-swagger -o json | jq -rj '.data[]')
	sed 's/^paths/x-wso2-throtling-tier: gold\npaths/' "$TMP/next.yaml" >"$TMP/misspelt.yaml"
	"$apictl" update api -n store "--from-file=$TMP/misspelt.yaml" 2>"$TMP/said"
	grep -q "^$TMP/misspelt.yaml:5: warning: x-wso2-throtling-tier: unknown extension" "$TMP/said"
}

test_a_document_in_several_files_becomes_one_configmap() {
	new_namespace split
	mkdir -p "$TMP/split/paths"
	document v1 | sed "s|^paths.*|paths: {/x: {\$ref: paths/x.yaml}}|" >"$TMP/split/api.yaml"
	echo 'get: {}' >"$TMP/split/paths/x.yaml"
	"$apictl" add api -n store -f "$TMP/split"
	same '["api.yaml","paths_x.yaml"]' "$(k get configmap store-swagger -o json | jq -c '.data | keys')"
	fails "$apictl" update api -n store --base-path /health
	"$apictl" update api -n store --base-path /store
	echo 'get: {x-wso2-production-endpoints: 5}' >"$TMP/split/paths/x.yaml"
	fails "$apictl" update api -n store -f "$TMP/split/api.yaml" 2>"$TMP/said"
	grep -q "^$TMP/split/paths/x.yaml:1: " "$TMP/said"
	"$apictl" update api -n store -f "$TMP/next.yaml"
	same 1 "$(k get configmap store-swagger -o json | jq '.data | length')"
}

test_an_update_is_checked_with_the_policies() {
	new_namespace governed
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	k patch api store --type=merge -p '{"spec": {"operations": [{"match": "GET /x", "open": true, "claims": {"role": ["admin"]}}]}}'
	fails "$apictl" update api -n store -f "$TMP/next.yaml" --dry-run
	k apply -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: APIPolicy, metadata: {name: closed}, spec: {namespaces: [governed], openOperations: []}}'
	"$apictl" update api -n store -f "$TMP/next.yaml" --dry-run
}

test_add_and_update_refuse_what_toolkit_check_refuses() {
	local flag
	new_namespace checked
	grep -v endpoints "$TMP/next.yaml" >"$TMP/bare.yaml"
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	k get configmaps,apis -o json >"$TMP/before"
	for flag in --dry-run=false --dry-run; do
		expect_failure 1 "$TMP/bare.yaml:1: no operation has an endpoint; add x-wso2-production-endpoints: {urls: [http://…]} at the root, or set spec.backends of the API
error: the operator would reject this API: correct the 1 error above; nothing was changed" \
			"$apictl" update api -n store "--from-file=$TMP/bare.yaml" --replicas=2 "$flag"
		fails "$apictl" add api -n other "--from-file=$TMP/bare.yaml" "$flag"
		fails "$apictl" add api -n twice -f "$TMP/products_swagger.yaml" -f "$TMP/next.yaml" "$flag"
	done
	diff "$TMP/before" <(k get configmaps,apis -o json)
}

test_a_generated_document_gets_backend_and_base_path_from_flags() {
	new_namespace generated
	echo '{"openapi": "3.1.0", "info": {"title": "Orders", "version": "0.1.0"}, "paths": {"/status": {"get": {"operationId": "status"}}}}' >"$TMP/openapi.json"
	fails "$apictl" add api -n orders -f "$TMP/openapi.json" --backend orders:8000
	"$apictl" add api -n orders -f "$TMP/openapi.json" --backend http://orders:8000 --backend orders-next --base-path /orders/v1
	expect '/orders/v1 [{"url":"http://orders:8000"},{"targetEndpoint":"orders-next"}]' k get api orders -o jsonpath='{.spec.basePath} {.spec.backends}'
	k patch api orders --type merge -p '{"spec": {"operations": [{"match": "status", "open": true}]}}'
	fails "$apictl" update api -n orders --base-path /health 2>"$TMP/said"
	grep -q '^spec.basePath: "/health" is reserved' "$TMP/said"
	"$apictl" update api -n orders --base-path /orders/v2
	expect '/orders/v2 http://orders:8000 status' k get api orders -o jsonpath='{.spec.basePath} {.spec.backends[0].url} {.spec.operations[0].match}'
	sed -i 's/"status"}/"state"}/' "$TMP/openapi.json"
	fails "$apictl" update api -n orders -f "$TMP/openapi.json" 2>"$TMP/said"
	grep -q '^spec.operations\[0\].match: "status" matches no operation' "$TMP/said"
}

test_objects_that_a_document_names_may_come_later() {
	new_namespace later
	sed 's/^paths/security: [{staff: []}]\nx-wso2-throttling-tier: gold\nx-apim-request-hook: tenant.lua\npaths/' "$TMP/next.yaml" >"$TMP/names.yaml"
	"$apictl" add api -n store "--from-file=$TMP/names.yaml"
}

test_documents_of_a_given_image_need_no_backend() {
	new_namespace image
	grep -v endpoints "$TMP/next.yaml" >"$TMP/bare.yaml"
	"$apictl" add api -n store "--from-file=$TMP/bare.yaml" -i registry.example/store:1
	"$apictl" update api -n store "--from-file=$TMP/bare.yaml"
}

test_flags_set_variables_image_version_and_host() {
	local fields='[.environmentVariables, .image, .version, .ingressHostname, .mode]'
	new_namespace flags
	"$apictl" add api -n store "--from-file=$TMP/next.yaml" --env A=1,2 -e 'B=x=y z' --image registry.example/store:1 --version v2 --hostname a.example
	same '[["A=1,2","B=x=y z"],"registry.example/store:1","v2","a.example",null]' "$(spec store | jq -c "$fields")"
	"$apictl" update api -n store --env C=3 --image registry.example/store:2 -v v3 --mode sidecar
	"$apictl" update api -n store --hostname b.example
	"$apictl" update api -n store --replicas 2
	same '[["C=3"],"registry.example/store:2","v3","b.example","sidecar"]' "$(spec store | jq -c "$fields")"
}

test_a_flag_that_the_operator_would_refuse_changes_nothing() {
	local flag field
	new_namespace values
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml"
	k patch api store --type=merge -p '{"spec": {"autoscaling": {"maxReplicas": 3}}}'
	k get configmaps,apis -o json >"$TMP/before"
	while read -r flag field; do
		fails "$apictl" update api -n store "--from-file=$TMP/next.yaml" "$flag" 2>"$TMP/said"
		cat "$TMP/said"
		grep -qF "error: the operator would reject this API: spec.$field" "$TMP/said"
	done <<-END
		--env=NOVALUE environmentVariables[0]: has no "="
		--env=GATEWAY_LOG_LEVEL=loud environmentVariables: GATEWAY_LOG_LEVEL
		--image=store;1 image: is not an image
		--hostname=https://a.example ingressHostname: "https://a.example" is not a host name
		--replicas=4 autoscaling.maxReplicas: is 3
	END
	fails "$apictl" add api -n other "--from-file=$TMP/next.yaml" --hostname=A_B
	diff "$TMP/before" <(k get configmaps,apis -o json)
}

# advice WORD…: the commands that apictl prints instead of running the words.
advice() {
	local rc=0
	"$apictl" "$@" 2>"$TMP/said" || rc=$?
	same 2 "$rc"
	sed -n 's/^  //p' "$TMP/said" >"$TMP/advice"
}

test_the_originals_installer_commands_print_their_replacements() {
	local mode
	for mode in default k8s; do
		"$apictl" set --mode "$mode"
		advice install api-operator -R HTTP -r registry.example/apim
		grep -q '^helm install apim ' "$TMP/advice"
		advice uninstall api-operator --force
		grep -qx 'helm uninstall apim' "$TMP/advice"
		advice change registry
	done
	new_namespace registry
	sed 's/wso2-system/registry/' "$TMP/advice" | bash -eo pipefail
	same registry.example/gateways "$(k get configmap docker-registry-config -o 'jsonpath={.data.repositoryName}')"
	k get secret docker-registry-credentials -o json | jq -e '.data[".dockerconfigjson"]'
}

test_a_terminal_shows_the_next_step() {
	new_namespace next
	script -qec "$apictl add api -n store --from-file=$TMP/products_swagger.yaml" /dev/null </dev/null | tr -d '\r' >"$TMP/said"
	same 'check its progress: apictl status store -n next' "$(tail -n1 "$TMP/said")"
	expect 'configmap/store-swagger configured' "$apictl" update api -n store "--from-file=$TMP/next.yaml"
}

test_a_cluster_without_the_kinds_is_told_how_to_get_them() {
	local rc=0
	new_namespace nokinds
	k delete crd apis.wso2.com
	"$apictl" add api -n store "--from-file=$TMP/products_swagger.yaml" >"$TMP/said" 2>&1 || rc=$?
	# Before anything can fail: the other tests need it.
	k apply -f deploy/crds/
	crds_await crd/apis.wso2.com
	same 1 "$rc"
	cat "$TMP/said"
	grep -q 'kubectl apply -f deploy/crds/' "$TMP/said"
	same '' "$(k get configmaps -o name)"
}

test_mistakes_on_the_command_line_end_with_2() {
	expect_failure 2 "error: unknown flag --frmo-file
See 'apictl add api --help'." "$apictl" add api -n store --frmo-file=x
	fails "$apictl" nonsense
	"$apictl" --help | grep -A1 '^APIs on a cluster:' | grep >/dev/null 'add *api'
	"$apictl" --help | grep -A1 '^Applications in a portal:' | grep >/dev/null 'list *apps'
	"$apictl" add api --help | grep >/dev/null -- --from-file=FILE
	"$apictl" version | grep >/dev/null '^apictl '
	expect_failure 1 'error: no OpenAPI document is given; name one with --from-file=FILE' "$apictl" add api -n store
}

test_an_api_server_that_is_down_is_named() {
	expect_failure 1 "error: $TMP/none: No such file or directory" "$apictl" get apis "--kubeconfig=$TMP/none"
	sed "s|$APISERVER|https://127.0.0.1:1|" "$KUBECONFIG" >"$TMP/down"
	fails "$apictl" get apis "--kubeconfig=$TMP/down" 2>"$TMP/said"
	cat "$TMP/said"
	grep -q '^error: the API server cannot be reached: .*127.0.0.1' "$TMP/said"
}

test_in_mode_k8s_the_rest_is_for_kubectl() {
	rm -rf "$HOME/.wso2apictl"
	fails "$apictl" get namespaces
	"$apictl" set --mode k8s
	same "$(k get namespace default -o name)" "$("$apictl" get namespace default -o name)"
	same '' "$("$apictl" get apis -o name -n default)"
	"$apictl" delete api nobody -n default --ignore-not-found
	"$apictl" set --mode default
	fails "$apictl" get namespaces
	fails "$apictl" get apis -o name
	expect_failure 1 'error: --mode: expected k8s or default, not "fast"' "$apictl" set --mode fast
}

test_kubectl_finds_it_as_a_plugin() {
	local name
	new_namespace plugin
	mkdir -p "$TMP/plugins"
	for name in apim add update; do ln -s "$apictl" "$TMP/plugins/kubectl-$name"; done
	PATH=$TMP/plugins:$PATH
	expect 'creating configmap with swagger definition
configmap/store-swagger created
api.wso2.com/store created' kubectl add api store "--from-file=$TMP/products_swagger.yaml" -n plugin
	expect 'configmap/store-swagger configured' kubectl update api store "--from-file=$TMP/next.yaml"
	kubectl apim get apis | grep >/dev/null '^store '
}

test_the_bus_gets_passwords_with_the_rights_of_its_own_account() {
	k apply -f deploy/controller-artifacts/00-namespace.yaml
	k apply -f deploy/controller-artifacts/10-nats.yaml
	sed "/client-certificate-data/d; s|client-key-data:.*|token: $(k create token nats -n wso2-system)|" "$KUBECONFIG" >"$TMP/nats"
	expect 'secret/apim-bus-credentials created' "$apictl" system init "--kubeconfig=$TMP/nats"
	expect 'secret/apim-bus-credentials unchanged' "$apictl" system init "--kubeconfig=$TMP/nats"
	k get secret -n wso2-system apim-bus-credentials -o json | jq -S .data >"$TMP/before"
	k patch secret -n wso2-system apim-bus-credentials --type=json -p '[{"op": "remove", "path": "/data/api-svc"}]'
	expect 'secret/apim-bus-credentials configured' "$apictl" system init "--kubeconfig=$TMP/nats"
	same '["api-svc"]' "$(k get secret -n wso2-system apim-bus-credentials -o json | jq -c --slurpfile before "$TMP/before" \
		'.data as $now | [$now | keys[] | select($now[.] != $before[0][.])]')"
	# Each user of the bus' configuration has a password, and each password a user.
	diff <(grep -ohP 'password: .\K\w+(?=_PASSWORD)' deploy/bus/{nats,three/cluster}.conf | tr 'A-Z_' 'a-z-' | sort -u) <(jq -r 'keys[]' "$TMP/before")
}

test_two_at_once_make_the_passwords_once() {
	local i pids=()
	k create namespace race
	for i in 1 2 3 4; do
		"$apictl" system init --namespace=race >"$TMP/race.$i" &
		pids+=($!)
	done
	for i in "${pids[@]}"; do wait "$i"; done
	same 1 "$(cat "$TMP"/race.? | grep -c ' created$')"
	same 3 "$(cat "$TMP"/race.? | grep -c ' unchanged$')"
}

kubectl apply -f deploy/crds/ >/dev/null || exit 1
crds_await crd/apis.wso2.com >/dev/null || exit 1
run_tests
