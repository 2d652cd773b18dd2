# shellcheck shell=bash
# Calls the REST API of the local cluster's portal. Source this file after ../lib.sh.

portal() { curl -sSkf --max-time 10 --noproxy '*' --resolve "wso2apim:32001:$(node_ip 1)" "${@:2}" "https://wso2apim:32001$1"; }
rest() { portal "$1" -H "Authorization: Bearer $rest_token" -H 'Content-Type: application/json' "${@:2}"; }
store() { rest "/api/am/store/v1/$1" "${@:2}"; }

# portal_login SCOPES: sets $rest_token to a token of the administrator.
portal_login() {
	local password program
	password=$(kubectl get secret wso2apim-admin -n wso2 -o 'jsonpath={.data.password}' | base64 -d)
	program=$(portal /client-registration/v0.17/register -u "admin:$password" -H 'Content-Type: application/json' -d '{"clientName": "script"}' |
		jq -er '.clientId + ":" + .clientSecret')
	rest_token=$(portal /oauth2/token -u "$program" -d grant_type=password -d username=admin --data-urlencode "password=$password" --data-urlencode "scope=$1" |
		jq -er .access_token)
}

# Signs apictl in as the administrator. Its commands then need -k.
portal_apictl_login() {
	"$B/bin/apictl" add-env -e local --apim "https://$(node_ip 1):32001"
	kubectl get secret wso2apim-admin -n wso2 -o 'jsonpath={.data.password}' | base64 -d |
		"$B/bin/apictl" login local -u admin --password-stdin -k
}

# Waits until the month has more than half an hour left, so that all calls are on one bill.
month_await() { while [[ $(date -u +%m) != "$(date -ud '+30 minutes' +%m)" ]]; do sleep 10; done; }
