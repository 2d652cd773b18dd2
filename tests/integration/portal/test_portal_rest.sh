#!/usr/bin/env bash
# test_portal_rest.sh: APIs and applications over HTTP, stored in a real API server, with two replicas.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317,SC2154 # tests are called by name; variables of portal.sh
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
start_portal one
one=$portal
start_portal two
two=$portal

json() { jq -r "$1" "$TMP/body"; }

# A token as apictl gets it: a client for the user, then the password grant.
login() {
	local password client
	password=$(k get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}' | base64 -d)
	client=$(ask POST /client-registration/v0.16/register -u "admin:$password" -H 'Content-Type: application/json' \
		-d '{"clientName":"rest_api_import_export","grantType":"password refresh_token","owner":"admin","saasApp":true}' |
		jq -r '.clientId + ":" + .clientSecret')
	ask POST /oauth2/token -u "$client" --data-urlencode grant_type=password --data-urlencode username=admin \
		--data-urlencode "password=$password" --data-urlencode \
		'scope=apim:api_delete apim:api_view apim:app_import_export apim:subscribe apim:api_publish apim:api_import_export' |
		jq -r .access_token
}
has_password() { [[ -n $(k get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}') ]]; }
eventually has_password
token=$(login)

# rest METHOD PATH [CURL OPTION…]: with the token, at replica $portal.
rest() { ask "$1" "/api/am/$2" -H "Authorization: Bearer $token" "${@:3}" >/dev/null; }
post() { rest POST "$1" -H 'Content-Type: application/json' -d "$2"; }

# project NAME VERSION: an archive as apictl sends it.
project() {
	python3 - "$TMP/$1.zip" "$1" "$2" <<-'PYTHON'
		import sys, zipfile
		path, name, version = sys.argv[1:]
		with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as z:
		    z.writestr(f"{name}/", "")
		    z.writestr(f"{name}/README.md", "kept")
		    z.writestr(f"{name}/Meta-information/api.yaml",
		               f"id: {{apiName: {name}, providerName: admin, version: {version}}}\ncontext: /{name}\nstatus: PUBLISHED\n")
		    z.writestr(f"{name}/Meta-information/swagger.yaml",
		               f"swagger: '2.0'\ninfo: {{title: {name}, version: {version}}}\npaths: {{/a: {{get: {{}}}}}}\n")
	PYTHON
}
import() { rest POST "admin/v0.16/import/api?$2" -F "file=@$TMP/$1.zip;type=application/octet-stream"; }

projects() { k get configmap -n wso2 -l app.kubernetes.io/part-of=apim.wso2.com -o name | grep -c portal-project- || true; }

test_project_is_imported_by_one_replica_and_exported_by_the_other() {
	local before
	before=$(projects)
	project Größe v1
	portal=$one import Größe preserveProvider=true
	status_is 200
	portal=$one import Größe preserveProvider=true
	status_is 409
	is_listed() { portal=$two rest GET "publisher/v1/apis?query=name:gr*" && [[ $(json .count) == 1 ]]; }
	eventually is_listed
	same PUBLISHED "$(json '.list[0].lifeCycleStatus')"
	portal=$two rest GET "admin/v0.16/export/api?name=Gr%C3%B6%C3%9Fe&version=v1"
	status_is 200
	same kept "$(python3 -c 'import sys, zipfile; print(zipfile.ZipFile(sys.argv[1]).read("Größe-v1/README.md").decode())' "$TMP/body")"
	same $((before + 1)) "$(projects)"
}

test_get_keys_at_two_replicas_in_turn() {
	local api app
	project Shop v1
	portal=$one import Shop preserveProvider=true
	status_is 200
	portal=$one rest GET 'publisher/v1/apis?query=name:shop'
	api=$(json '.list[0].id')
	portal=$one post store/v1/applications '{"name":"default-apictl-app","throttlingPolicy":"Unlimited"}'
	status_is 201
	app=$(json .applicationId)
	portal=$two post store/v1/subscriptions "{\"applicationId\":\"$app\",\"apiId\":\"$api\"}"
	status_is 201
	portal=$one post "store/v1/applications/$app/generate-keys" '{"keyType":"PRODUCTION"}'
	status_is 200
	[[ $(json .token.accessToken) == *.*.* ]]
	portal=$two post "store/v1/applications/$app/keys/PRODUCTION/regenerate-secret" '{}'
	status_is 200
	portal=$one rest DELETE "store/v1/applications/$app"
	status_is 200
	portal=$two rest GET "store/v1/applications/$app"
	status_is 404
}

# running UID STATE: what api-svc lists of API default/store.
running() {
	k apply -f - <<-YAML
		apiVersion: wso2.com/v1alpha1
		kind: PortalAPI
		metadata:
		  name: store
		  namespace: default
		  ownerReferences: [{apiVersion: wso2.com/v1alpha1, kind: API, name: store, uid: $1}]
		spec: {title: Store, version: v1, context: /store, api: store, state: $2}
	YAML
}

test_state_of_the_portal_ends_with_the_api() {
	local id
	has_state() { portal=$two rest GET 'publisher/v1/apis?query=name:store' && [[ $(json '.list[0].lifeCycleStatus') == "$1" ]]; }
	running first PUBLISHED
	eventually has_state PUBLISHED
	id=$(json '.list[0].id')
	portal=$two rest POST "publisher/v1/apis/change-lifecycle?action=Deprecate&apiId=$id"
	status_is 200
	has_state DEPRECATED
	k delete portalapi store -n default
	running second BLOCKED
	eventually has_state BLOCKED
}

test_numbers_of_applications_differ_when_replicas_race() {
	local i pids=()
	for i in {1..10}; do
		(TMP=$(mktemp -d -p "$TMP") portal=$one post store/v1/applications "{\"name\":\"a$i\"}") & pids+=($!)
		(TMP=$(mktemp -d -p "$TMP") portal=$two post store/v1/applications "{\"name\":\"b$i\"}") & pids+=($!)
	done
	wait "${pids[@]}"
	same 20 "$(k get portalapplications -n wso2 -o json | jq '[.items[] | select(.spec.name | test("^[ab][0-9]")) | .spec.number] | unique | length')"
}

test_archive_of_10000_files_is_refused() {
	python3 -c '
import sys, zipfile
with zipfile.ZipFile(sys.argv[1], "w") as z:
    for i in range(10000): z.writestr(f"x/{i}", "")' "$TMP/many.zip"
	portal=$one import many preserveProvider=true
	status_is 413
}

run_tests
