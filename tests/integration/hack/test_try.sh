#!/usr/bin/env bash
# test_try.sh: make try and make try-stop: a gateway with a sample API, without a cluster.
# full (system): it builds and starts several gateways
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
APICTL=${APICTL:-build/release/bin/apictl}
export B=${APICTL%/bin/apictl} no_proxy=127.0.0.1

try() { TRY_DIR=$TMP/$1 hack/try.sh "${@:2}"; }
processes() { pgrep -af -- "$TMP/$1/" || true; }
# call DIR N: runs the Nth curl line that make try printed.
call() { bash -c "$(grep '^  curl ' "$TMP/$1.out" | sed -n "$2p") -s"; }

test_the_printed_calls_work_until_stop() {
	try one >"$TMP/one.out"
	call one 1 | jq -e '.products | length > 0'
	call one 2 | jq -e '.fault.code == 900902'
	try one stop
	same '' "$(processes one)"
	fails call one 1
}

test_two_clones_have_ports_of_their_own() { # full (features): a rare case
	try one >"$TMP/one.out"
	try two >"$TMP/two.out"
	fails cmp <(grep '^  curl ' "$TMP/one.out") <(grep '^  curl ' "$TMP/two.out")
	try one stop
	call two 1 | jq -e '.products | length > 0'
	try two stop
	same '' "$(processes two)"
}

test_a_second_run_replaces_the_first() {
	try one >/dev/null
	processes one | sort >"$TMP/before"
	try one >/dev/null
	same "$(wc -l <"$TMP/before")" "$(processes one | wc -l)"
	same '' "$(comm -12 "$TMP/before" <(processes one | sort))"
	try one stop
}

# Only what try.sh reads: with programs that are built, make has nothing to do.
test_a_clone_below_tmp_works() {
	mkdir -p "$TMP/tmp/clone"
	cp -r --parents deploy hack tests/data "$TMP/tmp/clone"
	B=$(readlink -f "$B") TRY_DIR=$TMP/one "$TMP/tmp/clone/hack/try.sh" >"$TMP/one.out"
	cd "$TMP/tmp/clone"
	call one 1 | jq -e '.products | length > 0'
}

# own SED-SCRIPT: tries the sample's document with these changes.
own() {
	sed "$1" deploy/samples/scenario-1/products_swagger.yaml >"$TMP/own.yaml"
	API=$TMP/own.yaml try one >"$TMP/one.out" 2>&1 || { cat "$TMP/one.out"; return 1; }
}

test_the_calls_fit_the_document() {
	own 's|/store/v1.0.0|/shop|; s/title: .*/title: My shop/; s/version: .*/version: 2 at 3/; s|/products:|/goods:|
		s|- http://products|&\n    - http://others|; s/^info:/x-wso2-auth-header: X-Own\n&/'
	grep -F '/shop/goods -H "X-own: Bearer ' "$TMP/one.out"
	for _ in 1 2; do same '{"request":"GET /goods"}' "$(call one 1)"; done # from both URLs
	call one 2 | jq -e '.fault.code == 900902'
	grep "in place of the document's" "$TMP/one.out"
}

test_an_open_operation_is_called_without_a_token() {
	own 's/^info:/x-wso2-disable-security: true\nx-wso2-transports: [http]\n&/'
	same 1 "$(grep -c '^  curl ' "$TMP/one.out")"
	call one 1 | jq -e '.products | length > 0'
}

test_a_document_without_a_simple_call_is_served() {
	own 's/^    get:/    post:/'
	fails grep '^  curl ' "$TMP/one.out"
	same 401 "$(curl -sk -o /dev/null -w '%{http_code}' -X POST "$(sed -n 's/^The API answers at //p' "$TMP/one.out")/products")"
}

test_messages_of_the_toolkit_are_printed() {
	own 's/^info:/x-wso2-disable-securty: true\n&/'
	grep '^own.yaml:2: warning: x-wso2-disable-securty: ' "$TMP/one.out"
	fails own 's/^paths:/path:/'
	grep '^own.yaml:.*paths' "$TMP/one.out"
	API=none.yaml fails try one 2>&1 | grep 'there is no file none.yaml'
}

printed() { # PATTERN
	local end=$((SECONDS + PATIENCE))
	until grep "$1" "$TMP/folder.out"; do
		((SECONDS < end)) || { cat "$TMP/folder.out"; return 1; }
		sleep 0.1
	done
}

test_a_folder_is_served_and_watched() {
	local url
	mkdir "$TMP/folder"
	cp deploy/samples/scenario-1/products_swagger.yaml "$TMP/folder"
	API=$TMP/folder TRY_DIR=$TMP/watched hack/try.sh >"$TMP/folder.out" 2>&1 &
	# shellcheck disable=SC2064 # this process
	trap "kill -QUIT $!; wait $!" EXIT
	printed 'gateway: serving'
	sed -i 's|/store/v1.0.0|/shop|' "$TMP/folder/products_swagger.yaml"
	printed 'gateway: serving .*/shop$'
	url=$(sed -n 's|^gateway: serving .* at \(.*/shop\)$|\1|p' "$TMP/folder.out")
	same 401 "$(curl -sk -o /dev/null -w '%{http_code}' "$url/products")"
}

# Ctrl-C at different moments. A run that was faster has started its gateway.
test_an_interrupted_run_leaves_no_process() { # full (features): a rare fault
	local seconds status
	for seconds in 0.1 0.5 1 2 3 4; do
		set -m # without job control a background job ignores SIGINT
		try cut >/dev/null 2>&1 &
		set +m
		sleep "$seconds"
		kill -INT -- "-$!" 2>/dev/null || true
		status=0
		wait "$!" || status=$?
		((status != 0)) || try cut stop
		same '' "$(processes cut)"
	done
	try cut >/dev/null
}

trap 'for dir in one two cut; do try "$dir" stop; done >/dev/null; rm -rf "$TMP"' EXIT
run_tests
