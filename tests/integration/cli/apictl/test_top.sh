#!/usr/bin/env bash
# test_top.sh: apictl top and apictl logs read logs through a real API server. kubelet_double.py plays the node.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"

apictl=$(readlink -f "${APICTL:-build/release/bin/apictl}")
k() { kubectl "$@"; }

api() { k create -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: $1}, spec: {definition: {configmapName: d}}}"; }

# pod API NAME [STATUS]: with a sidecar before the gateway, and one that a mesh has added.
pod() {
	k create -f - <<<"{apiVersion: v1, kind: Pod, metadata: {name: $2, labels: {apim.wso2.com/gateway: $1}},
		spec: {nodeName: node, containers: [{name: backend, image: i}, {name: mgw$1, image: i}, {name: proxy, image: i}]}}"
	k patch pod "$2" --subresource=status --type=merge -p "status: {containerStatuses: [{name: mgw$1, image: i, imageID: i,
		ready: true, restartCount: 0, ${3:-state: {running: {\}\}}}]}"
}

# log FILE AGE MEMBERS…: a call of AGE seconds ago for each MEMBERS.
log() {
	local members at=$((EPOCHSECONDS - $2))
	for members in "${@:3}"; do
		TZ=UTC printf '%(%FT%T)T.%s000Z {"time":"%(%FT%T)T.000Z","client":"10.0.0.1","api":"Shop","version":"v1",%s}\n' \
			"$at" "${EPOCHREALTIME#*[.,]}" "$at" "$members"
	done >>"$TMP/$1"
}
served() { echo "\"operation\":\"$1\",\"status\":$2,\"ms\":$(($3 + 1)),\"upstream_ms\":$3${4:+,$4}"; }
limited() { echo "\"operation\":\"list\",\"status\":429,\"ms\":0,\"user\":\"$1\",\"reason\":\"limit of the API\",\"limit\":\"$2\",\"limit_key\":\"$3\""; }
top() { "$apictl" top "$@" 2>&1 | sed -E '/^warning: .* reaches back/d; s/[0-9-]{10}T[0-9:]{8}Z/TIME/g'; }

test_since_sums_up_all_pods_once() {
	api shop
	pod shop shop-1
	pod shop shop-2
	pod shop shop-starting 'state: {waiting: {}}'
	log shop-1.mgwshop 3600 "$(served old 200 1)"
	log shop-1.mgwshop 60 "$(served list 200 9 '"user":"ann","application":"web","backend":"http://a"')" \
		"$(served report 200 899 '"backend":"http://a"')" "$(limited bob per-user bob)" "$(limited bob per-tenant red)"
	echo "$(date -u +%FT%T.%NZ) 2026/12/24 18:00:00 [warn] 7#7: a line of nginx" >>"$TMP/shop-1.mgwshop"
	log shop-2.mgwshop 30 "$(served list 500 19 '"application":"job","backend":"http://b","ejected":"http://b"')" \
		"$(limited bob per-user bob)" "$(limited eve per-user eve)" \
		'"status":401,"ms":0,"user":"\u001b[2J\u009b","reason":"audience","detail":"has a, needs b"'
	expect 'shop since TIME, 2 pods, first call at TIME
calls: 8   4xx: 5   5xx: 1   p50: 20ms   p95: 900ms   p99: 900ms

OPERATION        CALLS   4XX   5XX   P50     P95     P99     MAX
list             6       4     1     10ms    20ms    20ms    20ms
report           1       0     0     900ms   900ms   900ms   900ms
(no operation)   1       1     0     -       -       -       -

BACKEND    CALLS   4XX   5XX   P50    P95     P99     MAX
http://b   1       0     1     19ms   19ms    19ms    19ms
http://a   2       0     0     9ms    899ms   899ms   899ms

EJECTED    TIMES   LAST
http://b   1       TIME

CALLER     APPLICATION   CALLS   4XX   5XX   P50     P95     P99     MAX
bob        -             3       3     0     -       -       -       -
job        -             1       0     1     20ms    20ms    20ms    20ms
?[2J??     -             1       1     0     -       -       -       -
eve        -             1       1     0     -       -       -       -
10.0.0.1   -             1       0     0     900ms   900ms   900ms   900ms
ann        web           1       0     0     10ms    10ms    10ms    10ms

REASON             LIMIT        STATUS   CALLS   MOST REFUSED   LAST DETAIL
limit of the API   per-user     429      3       bob (2)        -
audience           -            401      1       ?[2J?? (1)     has a, needs b
limit of the API   per-tenant   429      1       red (1)        -' top shop --since 10m
	top shop --since 10m --limit 1 | grep -A1 '^bob ' | grep -x '... and 5 more'
	"$apictl" top shop --since 2h -o json | jq -e '.pods == 2 and .total.calls == 9 and (.callers | any(.caller == "\u001b[2J\u009b"))'
	expect 'shop since TIME, 2 pods: no calls' top shop --since 1s
}

test_a_member_has_only_its_own_calls_also_during_a_move() {
	api orders
	k patch api orders --type=merge -p 'spec: {sharedGateway: common}'
	pod orders orders-1
	pod common common-1
	k label pod common-1 apim.wso2.com/shared-gateway=common
	log orders-1.mgworders 20 "$(served before 200 1)"
	log common-1.mgwcommon 10 "$(served after 200 1 '"member":"orders"')" "$(served foreign 200 1 '"member":"twin"')"
	echo "$(date -u +%FT%T.%NZ) {\"time\":\"$(date -u +%FT%T).000Z\",\"status\":404}" >>"$TMP/common-1.mgwcommon"
	same '{"after":1,"before":1}' "$("$apictl" top orders --since 1h -o json | operations)"
	api common
	fails "$apictl" top common --since 1h
}

test_without_a_name_each_api_has_a_row() {
	k create namespace team
	k create namespace other
	k() { kubectl -n team "$@"; }
	for name in own quiet first second; do api "$name"; done
	for name in first second; do k patch api "$name" --type=merge -p 'spec: {sharedGateway: both}'; done
	k create -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: SharedGateway, metadata: {name: both}, spec: {}}'
	pod own own-1
	pod both both-1
	k label pod both-1 apim.wso2.com/shared-gateway=both
	log own-1.mgwown 10 "$(served list 200 9)" "$(served list 404 19)" "$(limited bob per-user bob)"
	log both-1.mgwboth 10 "$(served list 503 4 '"member":"first"')" '"status":404'
	expect 'namespace team since TIME, 2 pods, first call at TIME
calls: 4   4xx: 2   5xx: 1   p50: 10ms   p95: 20ms   p99: 20ms

API      CALLS   4XX   5XX   REFUSED   P50    P95    P99    MAX
first    1       0     1     0         5ms    5ms    5ms    5ms
own      3       2     0     1         10ms   20ms   20ms   20ms
quiet    0       0     0     0         -      -      -      -
second   0       0     0     0         -      -      -      -' top -n team --since 1h
	rows() { "$apictl" top "$@" --since 1h -o json | jq -c '[.apis[] | select(.namespace | IN("team", "other")) | "\(.namespace)/\(.name) \(.calls)"]'; }
	same '["team/first 1","team/second 0"]' "$(rows sharedgateway/both -n team)"
	same '[]' "$(rows -n other)"
	k() { kubectl -n other "$@"; }
	api own
	same '["team/first 1","team/own 3","other/own 0","team/quiet 0","team/second 0"]' "$(rows -A 2>/dev/null)"
	fails "$apictl" top own -A
	fails "$apictl" top sharedgateway/none -n team
}

test_a_grpc_call_counts_by_its_own_status() {
	api grpc
	pod grpc grpc-1
	python3 -B tests/integration/support/grpc_calls.py "${apictl%/bin/*}" log |
		while read -r line; do echo "$(date -u +%FT%T.%NZ) $line"; done >"$TMP/grpc-1.mgwgrpc"
	top grpc --since 1h | grep '^calls: 3   4xx: 1   5xx: 1 '
}

test_percentiles_are_exact_over_many_calls() {
	local ms calls=()
	api busy
	pod busy busy-1
	for ((ms = 3000; ms > 0; ms--)); do calls+=("\"status\":200,\"ms\":$ms"); done
	log busy-1.mgwbusy 0 "${calls[@]}"
	same '[3000,1500,2850,2970,3000]' "$("$apictl" top busy --since 1h -o json | jq -c '.total | [.calls, .p50Ms, .p95Ms, .p99Ms, .maxMs]')"
}

test_calls_before_a_crash_count_once() {
	api crash
	pod crash crash-restarted 'state: {running: {}}, lastState: {terminated: {exitCode: 137}}'
	log crash-restarted.mgwcrash.previous 20 "$(served before 200 1)"
	log crash-restarted.mgwcrash 10 "$(served after 200 1)"
	# While a container waits for its restart, both logs are the same.
	pod crash crash-waiting 'state: {waiting: {}}, lastState: {terminated: {exitCode: 137}}'
	log crash-waiting.mgwcrash 10 "$(served last 200 1)"
	cp "$TMP"/crash-waiting.mgwcrash{,.previous}
	same '{"after":1,"before":1,"last":1}' "$("$apictl" top crash --since 1h -o json | operations)"
}
operations() { jq -Sc '.operations | map({(.operation): .calls}) | add'; }

test_it_follows_new_pods_and_broken_connections() {
	shows() { same "$1" "$(tail -n 1 "$TMP/followed" | operations)"; }
	api live
	pod live live-1
	log live-1.mgwlive 0 "$(served first 200 1)"
	setpriv --pdeathsig TERM "$apictl" top live --since 1h --follow -o json >"$TMP/followed" &
	local pid=$!
	eventually shows '{"first":1}'
	cp "$TMP"/live-1.mgwlive "$TMP/replaced"
	log replaced 0 "$(served second 200 1)"
	mv "$TMP/replaced" "$TMP"/live-1.mgwlive
	log live-2.mgwlive 0 "$(served third 200 1)"
	pod live live-2
	eventually shows '{"first":1,"second":1,"third":1}'
	k delete pod live-1 --force
	log live-2.mgwlive 0 "$(served third 200 1)"
	has_one_pod() { tail -n 1 "$TMP/followed" | jq -e '.pods == 1'; }
	eventually has_one_pod
	eventually shows '{"first":1,"second":1,"third":2}'
	kill "$pid"
}

test_without_flags_calls_leave_after_a_minute() {
	api recent
	pod recent recent-1
	log recent-1.mgwrecent 58 "$(served list 200 1)"
	setpriv --pdeathsig TERM "$apictl" top recent >"$TMP/recent" &
	local pid=$!
	eventually grep '1 pod: no calls' "$TMP/recent"
	kill "$pid"
}

test_a_log_that_cannot_be_read_is_an_error_after_the_others() {
	api half
	pod half half-1
	pod half half-2
	log half-1.mgwhalf 0 "$(served list 200 1)"
	fails "$apictl" top half --since 1h >"$TMP/out" 2>"$TMP/err"
	grep '^(the only backend)  *1 ' "$TMP/out"
	same 'error: 1 of 2 pods are missing above: the log of pod "half-2" cannot be read: unable to retrieve container logs for containerd://1' "$(tail -n 1 "$TMP/err")"
	fails "$apictl" logs half >"$TMP/out" 2>"$TMP/err"
	grep '  half  200  ' "$TMP/out"
	grep '^error: 1 of 2 pods are missing above' "$TMP/err"
}

call() { echo "\"method\":\"GET\",\"path\":\"/$1\",\"status\":$2,\"ms\":3,\"request_id\":\"id-$1\"${3:+,$3}"; }
logs() { "$apictl" logs "$@" 2>&1 | sed -E '/^warning: .* reaches back/d; s/^[0-9-]{10}T[0-9:.]{12}Z/TIME/'; }
paths() { "$apictl" logs "$@" -o json | jq -r .path | paste -sd' '; }

test_logs_finds_calls_in_dedicated_and_shared_gateways() {
	k create namespace calls
	k() { kubectl -n calls "$@"; }
	for name in single member; do api "$name"; done
	k patch api member --type=merge -p 'spec: {sharedGateway: edge}'
	k create -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: SharedGateway, metadata: {name: edge}, spec: {}}'
	for name in single-1 single-2; do pod single "$name"; done
	pod edge edge-1
	k label pod edge-1 apim.wso2.com/shared-gateway=edge
	log single-1.mgwsingle 7200 "$(call old 200)"
	log single-2.mgwsingle 50 "$(call first 502 '"user":"ann@carbon.super","application":"My%20app","reason":"backend failed","detail":"a cause"')"
	log single-1.mgwsingle 40 "$(call second 200 '"backend_request_id":"theirs, another"')"
	echo "$(date -u +%FT%T.%NZ) 2026/12/24 18:00:00 [warn] 7#7: a line of nginx" >>"$TMP/single-1.mgwsingle"
	log edge-1.mgwedge 45 "$(call shared 503 '"member":"member","application":"job"')" "$(call nowhere 404 '"reason":"no such base path"')"
	expect 'TIME  single  502  GET /first  3ms  ann  id-first  backend failed: a cause
TIME  member  503  GET /shared  3ms  job  id-shared
TIME  sharedgateway/edge  404  GET /nowhere  3ms  10.0.0.1  id-nowhere  no such base path
TIME  single  200  GET /second  3ms  10.0.0.1  id-second' logs -n calls --since 1h
	same '/old /first /second' "$(paths api/single -n calls)"
	same /shared "$(paths member -n calls)"
	same '/shared /nowhere' "$(paths sharedgateway/edge -n calls)"
	same '/first /shared' "$(paths -n calls --status 5xx)"
	same /shared "$(paths -n calls --status 503)"
	for name in ann ann@carbon.super 'My app'; do same /first "$(paths -n calls --caller "$name")"; done
	same /nowhere "$(paths -n calls --caller 10.0.0.1 --status 4xx)"
	for name in id-second theirs another; do same /second "$(paths -n calls --request-id "$name")"; done
	same '' "$(paths -n calls --request-id id-sec 2>"$TMP/err")"
	grep -x 'no call matches in the logs of 3 pods' "$TMP/err"
	same 'TIME  calls/member  503  GET /shared  3ms  job  id-shared' "$(logs -A --request-id id-shared | grep ^TIME)"
	same '["calls","member","edge-1"]' "$("$apictl" logs member -n calls -o json | jq -c '[.namespace, .name, .pod]')"
	fails "$apictl" logs -n calls --status 5x 2>"$TMP/err"
	grep -F -- '--status is "5x": use a status such as 502' "$TMP/err"
}

test_no_text_of_a_caller_controls_the_terminal() {
	local command text='a\u001b[2J\n\r\u007f\u009b\u202eé%1b%c2%9b%e2'
	api hostile
	pod hostile hostile-1
	log hostile-1.mgwhostile 0 "$(call "$text" 401 "\"user\":\"$text\",\"reason\":\"audience\",\"detail\":\"$text\"")"
	for command in logs top; do
		"$apictl" "$command" hostile --since 1h >"$TMP/printed"
		"$apictl" "$command" hostile --since 1h -o json >>"$TMP/printed"
		python3 -c 'import sys, unicodedata as u; text = open(sys.argv[1], encoding="utf-8", newline="").read()
assert "é" in text and {c for c in text if u.category(c)[0] == "C"} == {"\n"}' "$TMP/printed"
	done
	same 1 "$(logs hostile | wc -l)"
	"$apictl" logs hostile -o json | jq -e ".detail == \"$text\""
}

test_logs_follows_new_calls_and_new_pods_without_repeating_any() {
	shows() { same "$1" "$(jq -r .path "$TMP/tail" | paste -sd' ')"; }
	api tail
	pod tail tail-1
	log tail-1.mgwtail 0 "$(call first 500)"
	setpriv --pdeathsig TERM "$apictl" logs tail -f --status 5xx -o json >"$TMP/tail" &
	local pid=$!
	eventually shows /first
	log tail-1.mgwtail 0 "$(call fine 200)" "$(call second 500)"
	eventually shows '/first /second'
	log tail-2.mgwtail 0 "$(call third 500)"
	pod tail tail-2
	eventually shows '/first /second /third'
	kill "$pid"
}

test_both_say_how_far_back_the_logs_reach() {
	local command started
	# warning COMMAND API SINCE
	warning() { { "$apictl" "$1" "$2" --since "$3" >/dev/null; } 2>&1 | grep ^warning || true; }
	started=$(date -u -d '2 hours ago' +%FT%TZ)
	for name in replaced rotated emptied; do api "$name"; done
	pod replaced replaced-1 "state: {running: {startedAt: '$started'}}"
	echo "${started%Z}.000000000Z gateway: starting" >"$TMP/replaced-1.mgwreplaced"
	pod emptied emptied-1 "state: {running: {startedAt: '$started'}}"
	: >"$TMP/emptied-1.mgwemptied"
	pod rotated rotated-1 "state: {running: {startedAt: '2020-01-01T00:00:00Z'}}"
	log rotated-1.mgwrotated 7200 "$(call a 200)"
	for command in top logs; do
		same "warning: the log of pod default/replaced-1 reaches back only to $started, so earlier calls may be missing; to see who has called before, run apictl usage replaced" \
			"$(warning "$command" replaced 30d)"
		warning "$command" rotated 3h | grep 'rotated-1 reaches back only'
		warning "$command" emptied 1h | grep 'emptied-1 reaches back only'
		same '' "$(warning "$command" replaced 1h)$(warning "$command" rotated 1h)"
	done
	same 'replaced since TIME, 1 pod: no calls in the logs, which reach back only to TIME' "$(top replaced --since 30d)"
	same "$started" "$("$apictl" top replaced --since 30d -o json | jq -r .logsBegin)"
}

test_a_restart_leaves_a_gap_only_if_one_of_its_logs_is_incomplete() {
	local restart=$((EPOCHSECONDS - 600)) file=restarted-1.mgwrestarted
	has_gap() { "$apictl" top restarted --since 1h -o json 2>/dev/null | jq 'has("logsBegin")'; }
	api restarted
	pod restarted restarted-1 "state: {running: {startedAt: '$(date -u -d "@$restart" +%FT%TZ)'}}, lastState: {terminated: {exitCode: 137}}"
	date -u -d "@$restart" '+%FT%T.%NZ gateway: starting' >"$TMP/$file"
	same true "$(has_gap)"
	: >"$TMP/$file.previous"
	same true "$(has_gap)"
	log "$file.previous" 7200 "$(call a 200)"
	same false "$(has_gap)"
	: >"$TMP/$file"
	log "$file" 60 "$(call b 200)"
	same true "$(has_gap)"
}

test_top_and_logs_of_pods_stay_with_kubectl() {
	HOME=$(mktemp -d -p "$TMP")
	ln -s /bin/echo "$HOME/kubectl"
	"$apictl" set --mode k8s
	expect 'top pods -n shop' env "PATH=$HOME" "$apictl" top pods -n shop
	expect 'top node a' env "PATH=$HOME" "$apictl" top node a
	expect 'logs shop-1 -n shop -f' env "PATH=$HOME" "$apictl" logs shop-1 -n shop -f
	expect 'logs -l app=shop' env "PATH=$HOME" "$apictl" logs -l app=shop
	fails env "PATH=$HOME" "$apictl" logs api/none
}

test_mistakes_are_named() {
	refused() { # STATUS TEXT ARGUMENT…
		local status=0
		"$apictl" top "${@:3}" 2>"$TMP/err" || status=$?
		cat "$TMP/err"
		((status == $1)) && grep -F -- "$2" "$TMP/err"
	}
	api idle
	refused 1 'has no gateway pod that has started: run apictl status idle -n default' idle --since 1m
	refused 1 NotFound nothing
	refused 2 '--since is "soon"' idle --since soon
	refused 2 '--output is "yaml"' idle -o yaml
	refused 2 '--limit is 0' idle --limit 0
	pod idle idle-1
	k create serviceaccount reader
	k create role reader --verb=get,list --resource=apis.wso2.com,pods
	k create rolebinding reader --role=reader --serviceaccount=default:reader
	k config view --raw -o json | jq --arg token "$(k create token reader)" '.users[0].user = {$token}' >"$TMP/reader"
	eventually k --kubeconfig "$TMP/reader" get api idle
	refused 1 'get on pods/log, as in role view: the log of pod "idle-1" cannot be read: 403' idle --kubeconfig "$TMP/reader"
}

set -e
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=node -keyout "$TMP/key" -out "$TMP/crt" 2>/dev/null
setpriv --pdeathsig TERM python3 tests/integration/cli/apictl/kubelet_double.py "$TMP" "$TMP/crt" "$TMP/key" 2>"$TMP/kubelet.log" &
k create -f deploy/crds/apis.yaml -f deploy/crds/sharedgateways.yaml >/dev/null
eventually k get apis,sharedgateways >/dev/null 2>&1
eventually test -s "$TMP/port"
k create -f - >/dev/null <<<"{apiVersion: v1, kind: Node, metadata: {name: node},
	status: {addresses: [{type: InternalIP, address: 127.0.0.1}], daemonEndpoints: {kubeletEndpoint: {Port: $(<"$TMP/port")}}}}"
set +e
run_tests
