#!/usr/bin/env bash
# test_portal_input.sh: requests that are too large, too slow, guessed or from elsewhere, at the portal as it runs in its pod. Each gets a clear
# refusal, and others notice nothing.
# full (outages): it waits for timeouts
# shellcheck disable=SC2317,SC2154 # tests are called by name; variables of portal.sh
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

mkdir "$TMP/run"
port=$(free_port)
start_portal one "$TMP/run/http.sock" "https://localhost:$port"
portal=https://localhost:$port
start_nginx "$TMP/run" "$port" "$(free_port)"
k get secret wso2apim-tls -n wso2 -o 'jsonpath={.data.ca\.crt}' | base64 -d >"$TMP/ca.crt"
export CURL_CA_BUNDLE=$TMP/ca.crt
eventually curl -sf "$portal/openapi.json"
password() { k get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}' | base64 -d; }
has_password() { [[ -n $(password) ]]; }
eventually has_password
import=/api/am/admin/v0.16/import/api

# Soon, while something else goes on.
others_are_served() {
	local _
	for _ in {1..20}; do curl -sSf --max-time 10 -o "$TMP/other" "$portal/openapi.json"; done
}
memory_mb() { awk '/^VmHWM/ { print int($2 / 1024) }' "/proc/$portal_pid/status"; }

test_body_of_100_mb_is_refused_at_once() {
	truncate -s 100M "$TMP/large"
	ask POST "$import" -F "file=@$TMP/large" >/dev/null
	status_is 413
	ask POST "$import" -H 'Transfer-Encoding: chunked' -F "file=@$TMP/large" >/dev/null
	status_is 413
	is_sanitized || (($(memory_mb) < 64))
}

test_parallel_uploads_without_credentials_take_little_memory() {
	local pids=() _
	truncate -s 8900K "$TMP/allowed"
	for _ in {1..40}; do
		curl -sS -o /dev/null -w '%{http_code}\n' -F "file=@$TMP/allowed" "$portal$import" >>"$TMP/uploads" & pids+=($!)
	done
	others_are_served
	wait "${pids[@]}"
	sort "$TMP/uploads" | uniq -c
	fails grep -vE '401|429|503' "$TMP/uploads"
	grep 401 "$TMP/uploads"
	is_sanitized || (($(memory_mb) < 128)) || { echo "$(memory_mb) MB"; return 1; }
	# What they held is free again.
	ask POST "$import" -F "file=@$TMP/allowed" >/dev/null
	status_is 401
}

test_form_of_many_fields_is_refused() {
	python3 -c 'print("&".join(f"{i:x}=" for i in range(11000)), end="")' >"$TMP/form"
	ask POST /oauth2/token --data-binary "@$TMP/form" >/dev/null
	status_is 400
	same 'the body does not match its Content-Type, or has more than 200 fields or more than one file' "$(jq -r .description "$TMP/body")"
}

test_one_byte_a_second_harms_nobody() {
	python3 tests/integration/portal/dialogs/slow.py "$port" >"$TMP/slow" 2>&1 &
	eventually grep slow "$TMP/slow"
	others_are_served
	eventually grep -xE '408|closed' "$TMP/slow"
}

# guess ADDRESS PASSWORD
guess() {
	ask POST /client-registration/v0.16/register --interface "$1" -u "admin:$2" -H "X-Real-IP: 10.0.0.$RANDOM" -H 'Content-Type: application/json' \
		-d '{"clientName":"guess"}' -D "$TMP/headers" >/dev/null
}
test_guesses_have_to_wait_whatever_address_they_name() {
	local right
	right=$(password)
	# Long enough for a slow machine: each wrong password makes it longer.
	has_to_wait() { guess 127.0.0.2 wrong && (($(sed -n 's/^retry-after: \([0-9]*\).*/\1/ip' "$TMP/headers") >= 4)); }
	eventually has_to_wait
	guess 127.0.0.2 wrong
	status_is 429
	grep -i '^retry-after: [1-9]' "$TMP/headers"
	guess 127.0.0.1 wrong
	status_is 401
	# The generated password is too long to be guessed.
	guess 127.0.0.2 "$right"
	status_is 200
}

# sign_in TO
sign_in() {
	ask POST /auth/password -H "Origin: $portal" -d user=admin --data-urlencode "password=$(password)" --data-urlencode "to=$1" \
		-c "$TMP/cookies" -D "$TMP/headers" >/dev/null
	status_is 303
}
test_sign_in_leads_to_no_other_host() {
	local to
	for to in https://elsewhere.example //elsewhere.example '/\elsewhere.example' $'/\t/elsewhere.example' $'/a\r\nSet-Cookie: a=b' elsewhere.example; do
		sign_in "$to"
		same 'location: /' "$(grep -i ^location: "$TMP/headers" | tr -d '\r')"
		ask GET "/auth/login" -G --data-urlencode "to=$to" -D "$TMP/headers" >/dev/null
		same 'location: /auth/password?to=%2F' "$(grep -i ^location: "$TMP/headers" | tr -d '\r')"
	done
}

test_other_site_cannot_act_for_a_person() {
	local from
	sign_in /
	for from in 'Origin: https://elsewhere.example' 'Origin: null' 'Referer: https://elsewhere.example/'; do
		ask POST /api/am/store/v1/applications -b "$TMP/cookies" -H "$from" -H 'Content-Type: text/plain' -d '{"name":"forged"}' >/dev/null
		status_is 403
	done
	ask POST /api/am/store/v1/applications -b "$TMP/cookies" -H "Origin: $portal" -H 'Content-Type: application/json' -d '{"name":"own"}' >/dev/null
	status_is 201
	ask GET /api/am/store/v1/applications -b "$TMP/cookies" >/dev/null
	same own "$(jq -r '.list[].name' "$TMP/body")"
}

run_tests
