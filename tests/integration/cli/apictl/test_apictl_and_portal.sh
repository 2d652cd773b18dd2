#!/usr/bin/env bash
# test_apictl_and_portal.sh: apictl against portal-svc, as the tutorial has it.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317,SC2119 # tests are called by name; one replica
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
start_portal
PATH=$bin:$PATH
sample=$TREE/deploy/samples/scenario-1/products_swagger.yaml

password() { k get secret wso2apim-admin -n wso2 -o 'jsonpath={.data.password}' | base64 -d; }
# signed_in: a person whose folder is empty, at the portal as environment k8s.
signed_in() {
	HOME=$(mktemp -d "$TMP/home.XXXX")
	cd "$HOME"
	apictl add-env -e k8s --apim="$portal"
	eventually password
	password | apictl login k8s -u admin --password-stdin
}

test_lines_of_the_tutorial() {
	signed_in
	apictl delete api -n Online-Store -v v1.0.0 -e k8s || true # of another test
	apictl init online-store --oas="$sample"
	apictl import-api -f online-store/ -e k8s
	fails apictl get-keys -n online-store -v v1.0.0 -e k8s
	sed -i 's/^status: CREATED$/status: PUBLISHED/' online-store/Meta-information/api.yaml
	fails apictl import-api -f online-store/ -e k8s
	apictl import-api -f online-store/ -e k8s --update
	same 'Online-Store v1.0.0 PUBLISHED admin' "$(apictl list apis -e k8s --format '{{.Name}} {{.Version}} {{.LifeCycleStatus}} {{.Provider}}')"
	apictl get-keys -n online-store -v v1.0.0 -e k8s | jq -R 'split(".")[1] | gsub("-"; "+") | gsub("_"; "/") | @base64d | fromjson' >"$TMP/claims"
	cat "$TMP/claims"
	same 'Online-Store v1.0.0' "$(jq -r '.subscribedAPIs[] | "\(.name) \(.version)"' "$TMP/claims")"
	apictl get-keys -n OnlineStore -v v1.0.0 -e k8s --provider admin
}

test_commands_that_move_apis_and_applications() {
	signed_in
	apictl init online-store --oas="$sample" --initial-state=PUBLISHED
	apictl import-api -f online-store/ -e k8s --update
	apictl get-keys -n Online-Store -e k8s
	same 'default-apictl-app admin' "$(apictl list apps -e k8s --format '{{.Name}} {{.Owner}}')"
	apictl export-app -n default-apictl-app -o admin -e k8s --withKeys
	apictl export-api -n Online-Store -v v1.0.0 -e k8s
	apictl export-apis -e k8s
	apictl change-status api -a Block -n Online-Store -v v1.0.0 -e k8s
	fails apictl change-status api -a Retire -n Online-Store -v v1.0.0 -e k8s
	apictl change-status api -a Re-Publish -n Online-Store -v v1.0.0 -e k8s
	apictl set --token-type=OAUTH
	apictl get-keys -n Online-Store -e k8s
	apictl delete app -n default-apictl-app -e k8s
	apictl import-app -f .wso2apictl/exported/apps/k8s/admin_default-apictl-app.zip -e k8s
	apictl import-app -f .wso2apictl/exported/apps/k8s/admin_default-apictl-app.zip -o acme -e k8s
	apictl delete app -n default-apictl-app -o acme -e k8s
	same 'default-apictl-app admin' "$(apictl list apps -e k8s --format '{{.Name}} {{.Owner}}')"
	apictl delete app -n default-apictl-app -e k8s
	apictl delete api -n Online-Store -v v1.0.0 -e k8s
	apictl import-api -f k8s/Online-Store_v1.0.0.zip -e k8s
	apictl delete api -n Online-Store -v v1.0.0 -e k8s
	same '' "$(apictl list apis -e k8s --format '{{.Name}}')"
	apictl logout k8s
}

# What kubectl apply and api-svc write. NAMESPACE ADDRESS
running_api() {
	k create namespace "$1"
	k apply -n "$1" -f - <<-END
		apiVersion: wso2.com/v1alpha1
		kind: API
		metadata: {name: travel}
		spec: {definition: {configmapName: travel, type: swagger}, replicas: 1}
		---
		apiVersion: wso2.com/v1alpha1
		kind: PortalAPI
		metadata: {name: travel}
		spec: {title: Train Travel API, version: 1.1.0, context: /travel, api: travel}
	END
	k patch api travel -n "$1" --subresource=status --type=merge -p "{\"status\":{\"endpoint\":\"$2\"}}"
}
lists_both() { [[ $(apictl list apis -e k8s -q 'name:"Train Travel API"' --format '{{.Id}}' | wc -l) == 2 ]]; }

test_running_apis_of_the_same_name_are_told_apart_by_id() {
	local id
	signed_in
	running_api test 192.0.2.1
	running_api production 192.0.2.2
	eventually lists_both
	fails apictl get-keys -n 'Train Travel API' -v 1.1.0 -r admin -e k8s 2>"$TMP/said"
	cat "$TMP/said"
	id=$(sed -n 's|^  \(.*\) 1.1.0 of admin, https://192.0.2.2[:0-9]*/travel$|\1|p' "$TMP/said")
	apictl get-keys -n "$id" -e k8s >"$TMP/token" 2>"$TMP/warnings"
	same '' "$(<"$TMP/warnings")"
	same production/travel "$(jq -rR 'split(".")[1] | gsub("-"; "+") | gsub("_"; "/") | @base64d | fromjson | .subscribedAPIs[].gateway // empty' "$TMP/token")"
	apictl export-api -n "$id" -e k8s
	unzip -p '.wso2apictl/exported/apis/k8s/Train Travel API_1.1.0.zip' '*/Meta-information/api.yaml' | grep >/dev/null 'context: /travel'
	apictl export-apis -e k8s
	same 2 "$(find .wso2apictl/exported/migration -name 'Train Travel API_1.1.0*.zip' | wc -l)"
	apictl change-status api -a Block -n "$id" -e k8s
	same "$id BLOCKED" "$(apictl list apis -e k8s --format '{{.Id}} {{.LifeCycleStatus}}' | grep BLOCKED)"
	grep 'what=api.state user=admin api=production/travel .*BLOCKED' "$TMP/portal.log"
	grep 'what=subscription.created user=admin api=production/travel' "$TMP/portal.log"
	apictl get-keys -n "$id" -e k8s 2>&1 >"$TMP/token" | grep 'is blocked'
}

run_tests
