#!/usr/bin/env bash
# The operator's NetworkPolicies and those of deploy/team, in a network that enforces them.
# alone: it switches enforcement on for the whole cluster
# full (exposure): it needs kube-router
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it brings a controller for NetworkPolicies"
story "NetworkPolicies admit what the operator needs, and keep teams apart"
addon() { HOME=$OWN_HOME deploy/local/addons.sh "$1"; }
afterwards "addon no-policies"
now "the network enforces policies" addon policies

# Team A has the policies of deploy/team from the start. Team B has only the operator's at first.
team_a=$NS team_b=$NS-b outside=$NS-outside
for ns in "$team_b" "$outside"; do
	kubectl create namespace "$ns" >/dev/null
	afterwards "kubectl delete namespace $ns --wait=false"
done
protect() { k apply -f deploy/team/network-policies.yaml >/dev/null; }
protect

# probe NAMESPACE: a pod with curl and a web server.
probe() {
	kubectl -n "$1" apply -f - >/dev/null <<-END
		{apiVersion: v1, kind: Pod, metadata: {name: $NS, labels: {app: probe}}, spec: {terminationGracePeriodSeconds: 0,
		 securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}},
		 containers: [{name: probe, image: "$(image_of toolbox)", command: [busybox, httpd, -f, -p, "8080", -h, /tmp],
		  readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1},
		  securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}
	END
	afterwards "kubectl -n $1 delete pod $NS --wait=false"
	quietly_within 60 "the probe in $1 runs" kubectl -n "$1" wait --for=condition=Ready --timeout=1s "pod/$NS"
}
# from NAMESPACE COMMAND...: in that probe.
from() { kubectl -n "$1" exec "$team_a" -- "${@:2}"; }
kubectl label namespace "$outside" apim.wso2.com/monitoring=true >/dev/null
probe "$outside"
# A build opens no port and may end before its rules are written, so a probe takes its place.
probe wso2-builds

# ---- what must work ----

deploy_store() {
	backend
	k apply -f - >/dev/null <<-END
		{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: ten}, spec: {type: advance, timeUnit: year, unitTime: 1, requestCount: {limit: 10}}}
	END
	{
		document "$NS" '!/products' /products/101
		echo '  /products/151: {get: {x-wso2-disable-security: true, x-wso2-throttling-tier: ten, responses: {"200": {description: fine}}}}'
	} | give store-swagger
	api store '{"replicas": 2, "service": {"redirectHTTP": true}}'
}
answers() { request 200 store "/$NS/1.0.0/products"; }
gateway_ips() { k get pods -l app=store -o jsonpath='{.items[*].status.podIP}'; }

in_node() { nsenter --net="/run/netns/$NETNS_PREFIX$1" "${@:2}"; }
has_rules() { in_node "$1" iptables-save -t filter | grep -F -- "-s $2/32" | grep KUBE-POD-FW; }
# A gateway connects before kube-router has written its rules, and tracked connections pass. Untracked, they meet the rules.
untrack_gateways() {
	local ip node
	for ip in $(gateway_ips); do
		node=$(cut -d. -f3 <<<"$ip")
		quietly_within 30 "the gateway at $ip has rules" has_rules "$node" "$ip"
		in_node "$node" conntrack -D -s "$ip" >/dev/null 2>&1 || true # conntrack fails if the address has no entry
	done
}

replicas_meet() {
	local ip
	for ip in $(gateway_ips); do
		from "$outside" curl -s -m 5 "http://$ip:9797/metrics" | grep -E '^gateway_limit_replicas\{state="here"\} [2-9]' || return 1
	done
}
# Calls each replica ten times, and prints how many calls passed.
calls_passed() {
	local ip
	for ip in $(gateway_ips); do
		for _ in {1..10}; do curl -sk --max-time 5 -o /dev/null -w '%{http_code}\n' "https://$ip:9095/$NS/1.0.0/products/151"; done
	done | grep -c 200
}

portal=https://$(node_ip 1):32001
password=$(kubectl get secret wso2apim-admin -n wso2 -o jsonpath='{.data.password}' | base64 -d)
post() { curl -skf --max-time 10 "$portal/$1" "${@:2}"; }
client=$(post client-registration/v0.17/register -u "admin:$password" --json "{\"clientName\": \"$NS\"}" | jq -r '.clientId + ":" + .clientSecret')
session=$(post oauth2/token -u "$client" -d grant_type=password -d username=admin --data-urlencode "password=$password" -d scope=apim:subscribe | jq -r .access_token)
store() { post "api/am/store/v1/$1" -H "Authorization: Bearer $session" "${@:2}"; }
listed() { store "apis?query=context:/$NS/1.0.0" | jq -er '.list[0].id'; }

check_portal() { # TEAM
	local app keys access
	quietly_within 30 "$1: the portal lists the API" listed
	app=$(store applications --json "{\"name\": \"$NS\", \"throttlingPolicy\": \"Unlimited\"}" | jq -r .applicationId)
	afterwards "store applications/$app -X DELETE"
	store subscriptions --json "{\"applicationId\": \"$app\", \"apiId\": \"$(listed)\", \"throttlingPolicy\": \"Unlimited\"}" >/dev/null
	keys=$(store "applications/$app/generate-keys" --json '{"keyType": "PRODUCTION"}' | jq -r '.consumerKey + ":" + .consumerSecret')
	access=$(post oauth2/token -u "$keys" -d grant_type=client_credentials | jq -r .access_token)
	TOKEN=$access within 30 "$1: the portal's token is accepted" secured 200 store "/$NS/1.0.0/products/101"
	store "applications/$app" -X DELETE >/dev/null
	TOKEN=$access within 30 "$1: the gateway learns from the portal that it is revoked" secured 401 store "/$NS/1.0.0/products/101"
}

check_store() { # TEAM
	within 180 "$1: the API is built and rolled out" ready store
	untrack_gateways
	within 30 "$1: it answers through its load balancer" answers
	within 30 "$1: its port 80 redirects" prints '^308$' curl -s -m 5 -o /dev/null -w '%{http_code}' "http://$(address store)/"
	within 60 "$1: its replicas hear each other" replicas_meet
	same "$1: they share a limit" 10 "$(calls_passed)"
	within 30 "$1: its usage is on the bus" grep -F "evt.usage.$NS.store" "$TMP/events"
	check_portal "$1"
}

observe 'evt.usage.>'
deploy_store
NS=$team_b deploy_store
NS=$team_b check_store "with the operator's policies"
check_store "with a team's policies"

# An API of team A that names the backend of team B. Its Security makes api-svc read the gateway's metrics.
k apply -f - >/dev/null <<END
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: idp}, spec: {type: JWT, issuer: idp, jwksURL: "http://products/absent"}}
END
{ NS=$team_b document foreign '!/products' /secret && echo 'security: [{idp: []}]'; } | give foreign-swagger
api foreign
within 180 "an API of team A that names team B's backend is ready" ready foreign
within 60 "api-svc reads its gateway's metrics" is foreign KeysAvailable 'False FetchFailed: *'
k annotate service products apim.wso2.com/openapi=/products >/dev/null
api follower '{"definition": {"fromService": "products"}, "basePath": "/f", "publishedVersion": "v1", "security": ["idp"]}'
within 60 "api-svc reaches a team's pod for its document" is follower DocumentFetched '*the response is not an OpenAPI document*'
k delete api follower >/dev/null

# ---- what must be refused ----

# port_is open|closed ADDRESS:PORT...: for the pod in the third namespace.
port_is() {
	local want=$1 target result
	for target in "${@:2}"; do
		# shellcheck disable=SC2016 # for the pod's shell
		result=$(from "$outside" sh -c 'curl -s -m 2 -o /dev/null -w "%{time_connect}" "http://$0/"; echo " $?"' "$target") || return 1
		echo "$target: time to connect and curl's status: $result"
		case $want in
		closed) [[ $result == '0.000000 '@(7|28) ]] || return 1 ;;
		open) [[ $result == *[1-9]*' '* ]] || return 1 ;;
		esac
	done
}
pod_ip() { kubectl -n "$1" get pods -l "$2" -o json | jq -er 'first(.items[] | select(.metadata.deletionTimestamp == null)).status.podIP'; }
bus=$(pod_ip "$SYSTEM" app.kubernetes.io/name=nats):4222
build=$(pod_ip wso2-builds app=probe):8080
backend_a=$(pod_ip "$team_a" app=products):8080
backend_b=$(pod_ip "$team_b" app=products):8080
gateway_a=$(pod_ip "$team_a" app=store)
gateway_b=$(pod_ip "$team_b" app=store)
metrics=("$gateway_a:9797" "$gateway_b:9797" "$(pod_ip wso2 app.kubernetes.io/name=portal-svc):8080")
for service in "${SERVICES[@]}"; do metrics+=("$(pod_ip "$SYSTEM" "app.kubernetes.io/name=$service"):8080"); done

within 20 "monitoring reaches the metrics of gateways, portal and services, and a team's backend" port_is open "${metrics[@]}" "$backend_a"
now "but not the bus" port_is closed "$bus"
now "nor a pod among the builds" port_is closed "$build"
now "which itself reaches the registry" from wso2-builds curl -sf -m 5 "http://$LOCAL_REGISTRY/v2/"
# Read from the object: a test sends nothing to these addresses.
same "the policy of builds excepts the metadata service" '["169.254.169.254/32","fd00:ec2::254/128"]' \
	"$(kubectl -n wso2-builds get networkpolicy builds -o json | jq -c '[.spec.egress[].to[]?.ipBlock.except[]?]')"
kubectl label namespace "$outside" apim.wso2.com/monitoring- >/dev/null
within 30 "without the label of monitoring, the same pod reaches none of these" port_is closed "${metrics[@]}" "$backend_a" "$bus" "$build"
now "it reaches gateways and the portal" port_is open "$gateway_a:9095" "$gateway_b:9095" wso2apim.wso2:9443
now "and a backend without a team's policies" port_is open "$backend_b"
kubectl -n "$outside" label pod "$NS" apim.wso2.com/events=subscriber >/dev/null
within 30 "as a subscriber it reaches the bus" port_is open "$bus"

foreign_answers() { request 200 foreign /foreign/1.0.0/products && grep Apples "$TMP/body"; }
foreign_fails() { fault 500 101503 foreign /foreign/1.0.0/products; }
within 30 "team A's gateway cannot call team B's backend" foreign_fails
k apply -f - >/dev/null <<END
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: more-backends}
spec:
  podSelector: {matchLabels: {apim.wso2.com/gateway: foreign}}
  policyTypes: [Egress]
  egress: [to: [namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $team_b}}]]
END
within 30 "until a further policy allows it" foreign_answers

NS=$team_b protect
within 30 "with a team's policies, team B's backend is closed to other namespaces" port_is closed "$backend_b"
# A policy does not end the connections that a gateway keeps open.
k delete pods -l app=foreign --grace-period=1 >/dev/null
within 90 "also to team A's gateway, whatever team A allows" foreign_fails
now "team A's own API answers" answers
NS=$team_b now "and so does team B's" answers

now "enforcement is switched off" addon no-policies
within 30 "then team A's gateway gets team B's products" foreign_answers
now "and the pod among the builds is reached" port_is open "$build"
in_node 1 sh -c 'iptables-save && ipset list -name' >"$TMP/rules"
same "the node has no rule and no ipset of the controller" "" "$(grep -E 'KUBE-(ROUTER|POD-FW|NWPLCY|SRC|DST)|kube-router|0x20000' "$TMP/rules" || true)"
