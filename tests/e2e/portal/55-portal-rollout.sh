#!/usr/bin/env bash
# A rollout of the portal fails no request, so clients get their tokens during an upgrade.
# full (outages): it replaces pods
# alone: it replaces the portal's pod
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/portal/rest.sh
. tests/e2e/portal/rest.sh
only_locally "the name wso2apim leads to a node"
story "the portal's pod is replaced under load"

portal_pods() { kubectl get pods -n wso2 -l app.kubernetes.io/name=portal-svc -o name; }

# portal_replace: returns when the old pod is gone.
portal_replace() {
	local old
	old=$(portal_pods)
	kubectl rollout restart deployment wso2apim -n wso2 && kubectl wait -n wso2 --for=delete "$old" --timeout=180s
}

within 120 "the portal answers" portal /oauth2/jwks
# A kept HTTP/2 connection ends with GOAWAY, and this libcurl does not repeat a request that crosses that frame.
for flag in --http1.1 --reconnect; do
	"$B/tests/e2e/load" --rate=50 --seconds=300 "$flag" "https://$(node_ip 1):32001/oauth2/jwks" >"$TMP/load" 2>&1 &
	LOAD=$!
	afterwards "kill $LOAD"
	now "the pod is replaced during calls with $flag" portal_replace
	no_request_failed "none of them failed"
done
