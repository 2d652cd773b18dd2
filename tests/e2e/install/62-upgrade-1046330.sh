#!/usr/bin/env bash
# Release 10463301 matches imports by title, and documents by position. It is upgraded to this tree while requests run.
# Afterwards, its credentials must work at the APIs that they were issued for, and nowhere else.
# full (upgrade): it builds that release
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=10463301
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "release $release is upgraded under load, and its subscribers keep their APIs"
apis=(imported pair)

publisher() { rest "/api/am/publisher/v1/$1" "${@:2}"; }
listed() { store apis | jq -ec '[.list[] | {key: .name, value: .id}] | sort | from_entries'; }
id_of() { listed | jq -er --arg title "$1" '.[$title]'; }
gives() { request "$1" "$2" "/$3/1.0.0/products" -H "Authorization: Bearer ${4:-$TOKEN}"; } # STATUS API TITLE [TOKEN]

release_prepare operator portal toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
backend
for title in imported menu payroll; do document "$title" /products | give "$title-swagger"; done
api pair '{"definition": {"swaggerConfigmapNames": ["menu-swagger", "payroll-swagger"]}}'
within 600 "an API with two documents is ready" ready pair

# The token is issued before the imported API runs, so it names no gateway for it.
portal_login 'apim:subscribe apim:api_create apim:api_publish'
import=$(publisher apis -d '{"name": "imported", "version": "1.0.0", "context": "/imported"}' | jq -er .id)
now "an import is published" publisher "apis/change-lifecycle?apiId=$import&action=Publish" -X POST
within 60 "the portal lists the first document" id_of menu
application_create "$import" "$(id_of menu)"
TOKEN=$(token_get)
api imported
within 600 "the imported API is deployed" all_ready
for name in "${apis[@]}"; do first_digest[$name]=$(digest "$name"); done
ids=$(listed)
load_start imported /imported/1.0.0/products "Authorization: Bearer $TOKEN"
load_start pair /menu/1.0.0/products "Authorization: Bearer $TOKEN"

now "this tree is installed over it" operator_install
within 480 "both gateways are built with the new images and rolled out" all_upgraded
same "the portal lists the same IDs" "$ids" "$(listed)"

api namesake '{"definition": {"configmapName": "imported-swagger"}}'
within 300 "a namesake of the imported API is ready" ready namesake
within 60 "it refuses the token from before the upgrade" gives 403 namesake imported
now "and a new token" gives 403 namesake imported "$(token_get)"
now "the joined API accepts the token from before the upgrade" gives 200 imported imported
now "and a new token" gives 200 imported imported "$(token_get)"
loads_check

edit pair '{"definition": {"swaggerConfigmapNames": ["payroll-swagger"]}}'
within 300 "the first document is removed" gives 404 pair menu
menu_is_unlisted() { listed | jq -e 'has("menu") | not'; }
within 60 "the portal has noticed that" menu_is_unlisted
same "the second document has kept its ID" "$(jq -r .payroll <<<"$ids")" "$(id_of payroll)"
now "and refuses the subscriber of the first" gives 403 pair payroll "$(token_get)"
