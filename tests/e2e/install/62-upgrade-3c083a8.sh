#!/usr/bin/env bash
# Release 3c083a84 is installed from its manifests and used, then upgraded to this tree while requests run.
# full (upgrade): it builds that release, and every gateway twice
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=3c083a84
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "release $release is upgraded under load without a failed request"

release_prepare operator portal toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
document fields /products /products/101 '/products/{id}' | give fields-swagger
api fields '{"basePath": "/shop", "headers": {"response": {"set": {"X-Team": "red"}}},
	"operations": [{"match": "GET /products", "open": true}, {"match": "GET /products/101", "hidden": true}]}'
mapfile -t apis < <(printf '%s\n' "${apis[@]}" fields | sort)
apis_add
portal_use

loads_start
load_start fields /shop/products 'Accept: */*'
now "this tree is installed over it" operator_install
upgrade_check
now "the hidden operation stays hidden" secured 404 fields /shop/products/101
now "the closed one stays closed" request 401 fields /shop/products/151
team_is() { request 200 fields /shop/products -D "$TMP/headers" && grep -i "^x-team: $1" "$TMP/headers"; }
now "the rule for headers stays" team_is red
edit fields '{"headers": {"response": {"set": {"X-Team": "blue"}}}}'
within 60 "and can be edited" team_is blue
portal_check
