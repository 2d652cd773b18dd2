#!/usr/bin/env bash
# Two dedicated gateways and a shared one count one quota and one bill, while the bus restarts and their pods are replaced.
# full (shared): it takes minutes
# alone: it stops the bus
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/portal/rest.sh
. tests/e2e/portal/rest.sh
# shellcheck source=tests/e2e/shared/members.sh
. tests/e2e/shared/members.sh
only_locally "it calls Services and the portal directly"
story "a plan is one quota and one bill across gateways"
apis=(first second reports stock)
gateways=(first second shop)
declare -A limit=([free]=100 [pro]=1000000)
sync_s=$((10 * PATIENCE_SCALE)) # gateways promise to know each other's calls within ten seconds

# send CONSUMER API CALLS: appends "CONSUMER API STATUS REMAINING" to a file for each call. Each consumer is named like its plan and key.
send() {
	curl -sk --max-time $((10 * PATIENCE_SCALE)) --rate 5/s -H "api_key: $1" -o /dev/null \
		-w "$1 $2 %{http_code} %header{ratelimit-remaining}\n" "${url[$2]}?n=[1-$3]" >>"$TMP/sent-$1-$2" || true
}
sent() { cat "$TMP"/sent-"$1"-* | awk -v status="^$2" '$3 ~ status { n++ } END { print n + 0 }'; }
last_of() { tail -n 1 "$TMP/sent-$1-$2" | cut -d' ' -f3- | xargs; }
free_calls_everywhere() { for name in "${apis[@]}"; do send free "$name" 5; done; }

# Each call changes the count, so a retry first lets the gateways learn of it.
knows_all_calls() {
	local consumer
	sleep 10
	for consumer in free pro; do
		send "$consumer" "$1" 1
		prints "^200 $((limit[$consumer] - $(sent "$consumer" 200)))\$" last_of "$consumer" "$1" || return
	done
}
pods() { k get pods -l "app in ($(IFS=, && echo "${gateways[*]}"))" -o name | sort; }
all_reach_the_store() {
	local pod
	for pod in $(pods); do
		k get --raw "/api/v1/namespaces/$NS/pods/${pod#pod/}:9797/proxy/metrics" | grep -x 'gateway_quota_store_up 1' || return
	done
}
has_two_pods() { k get deployment "$1" -o json | jq -e '.status | .readyReplicas >= 2 and .readyReplicas == .replicas'; }
bill_matches() {
	diff <(cat "$TMP"/sent-* | awk '{ n[$1 " " $2 " " $3]++ } END { for (row in n) print row, n[row] }' | sort) \
		<("$B/bin/apictl" usage --month "$(date -u +%Y-%m)" -o csv -k | tr -d '"' | awk -F, -v ns="$NS/" '
			index($6, ns) == 1 && $2 == $7 && $17 ~ /^consumer/ {
				api = substr($6, length(ns) + 1)
				if ($9) print $2, api, 200, $9
				if ($12) print $2, api, 429, $12
				if ($8 != $9 + $12) print $2, api, "has other calls"
			}' | sort)
}

backend
for plan in free pro; do
	resource RateLimiting "$plan" "{type: subscription, requestCount: {limit: ${limit[$plan]}}, timeUnit: month, burst: {limit: 100, timeUnit: sec}, countTogether: true}"
done
consumer() { echo "{name: $1, plan: $2, keySha256: ['$(printf %s "$1" | sha256sum | cut -d' ' -f1)']}"; }
resource Security customers "{type: apiKey, consumers: [$(consumer free free), $(consumer pro pro), $(consumer probe Unlimited)]}"
resource SharedGateway shop '{replicas: 2}'
routes='backends: [{url: "http://products"}], security: [customers], routes: [{path: /products/*}]'
for name in first second; do resource API "$name" "{basePath: /$name/1.0.0, replicas: 2, $routes}"; done
for name in reports stock; do resource API "$name" "{basePath: /$name/1.0.0, sharedGateway: shop, $routes}"; done
declare -A url
for name in "${apis[@]}"; do
	quietly_within 300 "API $name is ready" ready "$name"
	quietly_within 60 "API $name admits a consumer" call 200 "$name" /products -H 'api_key: probe'
	url[$name]=$(service_url "$name")/$name/1.0.0/products
done
for name in "${gateways[@]}"; do within 120 "gateway $name has two pods" has_two_pods "$name"; done
within 60 "all pods reach the store of quotas" all_reach_the_store
now "a publisher signs in" portal_apictl_login
month_await

clients=()
for name in "${apis[@]}"; do
	while [[ -d $TMP && ! -e $TMP/stop ]]; do send pro "$name" 20; done &
	clients+=($!)
done
free_calls_everywhere

afterwards "ks scale statefulset/nats --replicas=1; ks rollout status statefulset/nats --timeout=120s"
ks scale statefulset/nats --replicas=0 >/dev/null
within 120 "the bus stops under load" lacks . ks get pods -l app.kubernetes.io/name=nats -o name
free_calls_everywhere
ks scale statefulset/nats --replicas=1 >/dev/null
quietly_within 120 "the bus runs" ks rollout status statefulset/nats --timeout=1s
within 120 "it returns, and all pods reach it again" all_reach_the_store

before=$(pods)
k rollout restart deployment "${gateways[@]}" >/dev/null
free_calls_everywhere
are_replaced() { lacks . comm -12 <(pods) <(echo "$before"); }
within 300 "all pods are replaced under load" are_replaced
touch "$TMP/stop"
wait "${clients[@]}"
echo "# Pro has sent $(sent pro .) calls, and Free $(sent free .)"
same "every call was admitted" "$(sent pro .) $(sent free .)" "$(sent pro 200) $(sent free 200)"

for name in "${apis[@]}"; do within 60 "API $name has counted each call to any API once" knows_all_calls "$name"; done
sleep "$sync_s"
send free first $((limit[free] - $(sent free 200) + 3))
sleep "$sync_s"
free_calls_everywhere
same "Free gets exactly its quota, and then 429 from every API" "${limit[free]} 23" "$(sent free 200) $(sent free 429)"
within 120 "the bill has exactly the calls that were sent, by consumer, API and outcome" bill_matches
