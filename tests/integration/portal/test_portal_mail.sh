#!/usr/bin/env bash
# test_portal_mail.sh: the portal's mail, at a real SMTP server.
# full (features): it waits for the pauses between attempts
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
# shellcheck source=tests/integration/support/browser.sh
. tests/integration/support/browser.sh

provider=$(free_port) smtp=$(free_port) relay=$(free_port)
PROVIDER_CA=$TMP/tls.crt
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=test -addext 'subjectAltName=IP:127.0.0.1' -keyout "$TMP/tls.key" -out "$TMP/tls.crt" 2>/dev/null
setpriv --pdeathsig KILL -- python3 tests/integration/support/openid_double.py "$provider" "$TMP/tls.crt" "$TMP/tls.key" --email 2>"$TMP/provider.log" &
setpriv --pdeathsig KILL -- build/tools/smtp/bin/python tests/integration/support/mail_server.py "$smtp" "$TMP" "$TMP/tls.crt" "$TMP/tls.key" 2>"$TMP/smtp.log" &
setpriv --pdeathsig KILL -- build/tools/smtp/bin/python tests/integration/support/mail_server.py "$relay" "$TMP" 2>"$TMP/relay.log" &
start_portal two
start_portal one
diagnose() { tail -n 5 "$TMP"/{one.log,two.log,smtp.log,mails}; }

{
	k create secret generic portal-people -n wso2 --from-literal='clientSecret=s&cret'
	k create secret generic login -n wso2 --from-literal=username=portal --from-literal='password=s&cret'
	k create secret generic wrong -n wso2 --from-literal=username=portal --from-literal=password=wrong
	connect "issuer=https://127.0.0.1:$provider" clientId=portal "ca.crt=$(cat "$TMP/tls.crt")" publishers=api-makers defaultRole=customer
	eventually curl -sf --cacert "$TMP/tls.crt" "https://127.0.0.1:$provider/keys"
	for person in ann bob cat dan; do sign_in "$person" "$person"; done
} >"$TMP/people.log" 2>&1

# configure ENTRY=VALUE…
configure() {
	k create configmap portal-mail -n wso2 --from-literal=from=apis@example.com "${@/#/--from-literal=}" --dry-run=client -o yaml | k apply -f -
}
with_server() { configure "server=smtp://127.0.0.1:$smtp" "ca.crt=$(cat "$TMP/tls.crt")" "$@"; }

# send PERSON PATH JSON
send() { browse "$1" "$portal/api/am/$2" --fail --max-time "$PATIENCE" -H "Origin: $portal" -H 'X-Requested-With: test' -H 'Content-Type: application/json' -d "$3"; }
api_id() { browse ann "$portal/api/portal/v1/apis?q=$1" | jq -er '.apis[0].id'; }

# offer TITLE
offer() {
	k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: PortalAPI, metadata: {name: ${1,,}}, spec: {title: $1, version: v1, context: /a, api: a,
		plans: [{name: Gold, approval: true, customers: true}]}}"
	eventually api_id "$1"
}

# request PERSON TITLE [REASON]: prints the subscription's id.
request() {
	local application
	application=$(send "$1" store/v1/applications "{\"name\": \"$2 $RANDOM$RANDOM\", \"contact\": \"other@example.com\"}" | jq -r .applicationId)
	send "$1" store/v1/subscriptions "$(jq -n --arg app "$application" --arg api "$(api_id "$2")" --arg reason "${3:-}" \
		'{applicationId: $app, apiId: $api, $reason}')" | jq -er .subscriptionId
}

# mails SUBJECT MEMBER: of each mail whose subject begins so.
mails() { jq -secr --arg subject "$1" ".[] | select(.subject | startswith(\$subject)) | .$2" "$TMP/mails"; }

test_request_decision_and_deprecation_reach_verified_addresses() {
	local id action
	with_server secretName=login
	offer Shop
	request dan Shop >"$TMP/dan"
	eventually mails 'Shop v1: request' to
	id=$(request bob Shop $'Café <b>\r\n.\r\nRCPT TO:<x@example.com>\nBcc: x@example.com')
	eventually grep -q 'Bcc' "$TMP/mails"
	expect $'["ann@example.com"]\n["ann@example.com"]' mails 'Shop v1: request' to
	same $'> Café <b> \n> . \n> RCPT TO:<x@example.com>\n> Bcc: x@example.com' "$(mails 'Shop v1: request' body | grep '^>')"
	same text/plain "$(mails Shop type | sort -u)"

	send ann "publisher/v1/subscriptions/unblock-subscription?subscriptionId=$(cat "$TMP/dan")" '{}'
	send ann "publisher/v1/subscriptions/unblock-subscription?subscriptionId=$id&reason=Welcome" '{}'
	eventually expect '["bob@example.com"]' mails 'Shop v1: the plan Gold was approved' to
	mails 'Shop v1: the plan' body | grep -x '> Welcome'

	# The second block changes nothing, and neither does the second unblock.
	for action in block block unblock unblock; do send ann "publisher/v1/subscriptions/$action-subscription?subscriptionId=$id" '{}'; done
	eventually mails 'Shop v1: your subscription is unblocked' to

	# Both replicas see the change.
	k patch portalapi shop --type=merge -p '{"spec": {"state": "DEPRECATED", "sunset": "2099-01-01"}}'
	eventually mails 'Shop v1 is deprecated' to
	k patch portalapi shop --type=merge -p '{"spec": {"state": "PUBLISHED"}}'
	eventually mails 'Shop v1 is not deprecated' to
	expect '["bob@example.com"]' mails 'Shop v1 is deprecated' to
	expect '["bob@example.com"]' mails 'Shop v1: your subscription is blocked' to
	expect '["bob@example.com"]' mails 'Shop v1: your subscription is unblocked' to
	mails 'Shop v1 is deprecated' body | grep 'ends on 2099-01-01'
	fails grep -e '\["dan@' -e other@ "$TMP/mails"
}

test_server_that_does_not_reply_holds_up_no_request() {
	with_server secretName=login
	offer Stall
	touch "$TMP/stall"
	request cat Stall first
	eventually test -e "$TMP/stalled"
	request cat Stall second
	fails mails Stall to
	rm "$TMP/stall"
	eventually expect $'["ann@example.com"]\n["ann@example.com"]' mails Stall to
}

test_mail_waits_for_the_right_password_and_a_refused_recipient_stops_no_other() {
	with_server secretName=wrong $'requestsTo=gone@example.com\nteam@example.com'
	offer Login
	request bob Login
	eventually grep 'mail not sent, will retry.*535' "$TMP/one.log"
	with_server secretName=login
	eventually expect '["team@example.com"]' mails Login to
	eventually grep 'mail refused.*550 no such user' "$TMP/one.log"
}

test_server_without_tls_gets_mail_only_if_that_is_allowed() {
	configure "server=smtp://127.0.0.1:$relay"
	offer Relay
	request bob Relay
	eventually grep 'mail not sent, will retry.*STARTTLS' "$TMP/one.log"
	configure "server=smtp://127.0.0.1:$relay" tls=none
	eventually mails Relay to
}

test_slow_server_gets_a_mail_once_and_a_daily_limit_loses_none() {
	with_server secretName=login $'requestsTo=slow@example.com\nlimit@example.com'
	offer Slow
	request dan Slow
	eventually expect $'slow@example.com\nlimit@example.com' mails Slow 'to[0]'
	same '[127.0.0.1]' "$(mails Slow ehlo | sort -u)"
	fails grep -i 'timed out\|timeout' "$TMP/one.log"
}

test_stalled_server_does_not_keep_the_portal_from_ending() {
	with_server secretName=login
	offer End
	rm -f "$TMP/stalled"
	touch "$TMP/stall"
	request dan End
	eventually test -e "$TMP/stalled"
	kill "$portal_pid"
	eventually grep 'mail lost at shutdown' "$TMP/one.log"
	eventually fails kill -0 "$portal_pid"
}

run_tests
