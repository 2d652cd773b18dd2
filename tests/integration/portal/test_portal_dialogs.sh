#!/usr/bin/env bash
# test_portal_dialogs.sh: the requests of the original's clients in their order, and what these clients can read. The requests are in dialogs/.
# full (system): it starts an API server, and unit tests cover the same features
# shellcheck disable=SC2317,SC2154 # tests are called by name; variables of portal.sh
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

password() { k get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}' | base64 -d; }
has_password() { [[ -n $(password) ]]; }

# What api-svc writes for an API that kubectl apply made.
k apply -f - >"$TMP/api.log" 2>&1 <<END || { cat "$TMP/api.log"; exit 1; }
apiVersion: wso2.com/v1alpha1
kind: PortalAPI
metadata: {name: online-store, namespace: default}
spec: {title: Online-Store, version: v1, context: /store/v1, api: online-store, scopes: [{name: read, description: look}, {name: write, roles: [staff]}]}
END

# play CLIENT: at a portal that has nothing but the running API.
play() {
	k delete portalapplications,portalapis -n wso2 --all
	start_portal "$1"
	eventually has_password
	python3 tests/integration/portal/dialogs/play.py "$portal" "tests/integration/portal/dialogs/$1" user=admin "password=$(password)"
	kill "$portal_pid"
}

test_apictl_3_0() { play apictl-3.0; }
test_apictl_3_1() { play apictl-3.1; }

run_tests
