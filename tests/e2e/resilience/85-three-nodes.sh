#!/usr/bin/env bash
# A bus of three: the move from one server, a power failure at the stream's leader, and a partition.
# alone: it replaces the bus and stops nodes
# full (faults): it needs three nodes
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it stops nodes"
story "work goes on when a node dies"
LIMIT_S=30
stream() { POD=pod/$(server_on node1) deploy/bus/streams.sh info "$1" | jq -er "$2"; }
server_on() { ks get pods -l app.kubernetes.io/name=nats --field-selector "spec.nodeName=$1" -o jsonpath='{.items[0].metadata.name}'; }

# What only observes stays on node1, which is never stopped.
backend
document store '!/products' | give store-swagger
k apply -f - >/dev/null <<<'{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: quota}, spec: {type: advance, timeUnit: year, unitTime: 2, requestCount: {limit: 100000}}}'
api store '{"rateLimits": ["quota"], "placement": {"nodeSelector": {"kubernetes.io/hostname": "node1"}}}'
within 180 "an API is ready" ready store
quietly_within 30 "it is called" request 200 store /store/1.0.0/products
quietly_within 120 "its usage is summed up" stream TOTALS '.state.messages > 0'

nodes_add

now "the streams are backed up" deploy/bus/streams.sh backup "$TMP/streams"
for i in 2 3; do
	install -d -m 777 "$NATS_VOLUME-$i"
	kubectl get pv nats-data -o json | jq --arg i "$i" '{apiVersion, kind, metadata: {name: "nats-data-\($i)"}, spec: (.spec | del(.claimRef)
		| .local.path += "-\($i)" | .nodeAffinity.required.nodeSelectorTerms[0].matchExpressions[0].values = ["node\($i)"])}' | kubectl apply -f - >/dev/null
done
one_server_restore() {
	ks delete statefulset/nats pvc/data-nats-{1,2} --wait
	kubectl delete pv nats-data-{2,3}
	kubectl delete -f deploy/bus/three/budgets.yaml -f deploy/bus/three/portal/budget.yaml
	rm -rf "$NATS_VOLUME"-[23]
	find "$NATS_VOLUME" -mindepth 1 -delete
	ks set env deployment/watcher BUS_REPLICAS-
	ks scale --replicas=1 deployment/{security,ratelimit,endpoint,api,builder}-svc
	kubectl scale -n wso2 --replicas=1 deployment/wso2apim
	operator_install "$TREE"
}
afterwards one_server_restore
deploy/render.sh "$LOCAL_REGISTRY" "$B/images.env" "$TMP/three" >/dev/null
cp -r deploy/bus/three "$TMP/three/component"
(cd "$TMP/three" && printf '%s\n' controller-artifacts/*.yaml api-portal/*.yaml |
	jq -Rn '{resources: [inputs], components: ["component", "component/portal"]}' >kustomization.yaml)
now "the component is applied" kubectl apply -k "$TMP/three"
now "three servers run" ks rollout status statefulset/nats --timeout=5m
is_replicated() { stream "$1" '.cluster.replicas | length == 2 and all(.current)'; }
within 120 "they form a cluster" is_replicated WORK
now "the streams are restored" deploy/bus/streams.sh restore --replace "$TMP/streams"
kubectl rollout restart -n wso2 deployment/wso2apim >/dev/null
for name in EVT USAGE TOTALS BILLS QUOTAS; do
	within 60 "$name has three copies" is_replicated "$name"
	now "and its messages" stream "$name" ".state.last_seq >= $(jq .state.last_seq "$TMP/streams/$name/backup.json")"
done
within 120 "the services are ready" operator_ready
now "and the portal" kubectl rollout status -n wso2 deployment/wso2apim --timeout=3m

afterwards "kubectl delete eventsubscriber $NS"
now "a subscriber gets access" "$B/bin/apictl" events grant "$NS" --namespaces "$NS"
k apply -f - >/dev/null <<END
apiVersion: v1
kind: Pod
metadata: {name: reader, labels: {apim.wso2.com/events: subscriber}}
spec:
  nodeName: node1
  terminationGracePeriodSeconds: 1
  containers:
    - name: reader
      image: $(image operator)
      command: [/usr/bin/apictl, events, --follow, -o, json]
      envFrom: [secretRef: {name: $NS-events}]
END
quietly_within 60 "it runs" k wait --for=condition=Ready pod/reader --timeout=1s

portal=https://$(node_ip 1):32001
password=$(kubectl get secret wso2apim-admin -n wso2 -o jsonpath='{.data.password}' | base64 -d)
client=$(curl -skf -u "admin:$password" --json '{"clientName": "three"}' "$portal/client-registration/v0.17/register" | jq -r '.clientId + ":" + .clientSecret')
token_is_issued() { curl -skf --max-time 2 -u "$client" -d grant_type=password -d username=admin --data-urlencode "password=$password" "$portal/oauth2/token"; }
edit_is_seen() { k get api store -o json | jq -e '.status.observedGeneration == .metadata.generation'; }
edit_is_served() { request 200 store /store/1.0.0/products -D "$TMP/headers" && grep -i "^x-edit: $1" "$TMP/headers"; }
call_is_stored() { request 200 store /store/1.0.0/products && stream QUOTAS ".state.last_seq > $1"; }
# work_goes_on FAULT: an edit is reconciled and a token is issued, within LIMIT_S of the call.
work_goes_on() {
	local began=$SECONDS
	edit store '{"headers": {"response": {"set": {"X-Edit": "'"$began"'"}}}}'
	at_most "$LIMIT_S" "after $1, an edit is reconciled" edit_is_seen
	echo "# $1: edit after $((SECONDS - began)) s"
	at_most $((began + LIMIT_S - SECONDS)) "and a token is issued" token_is_issued
	echo "# $1: token after $((SECONDS - began)) s"
	within 120 "the edit is served" edit_is_served "$began"
	echo "# $1: served after $((SECONDS - began)) s"
	within 120 "calls are stored" call_is_stored "$(stream QUOTAS .state.last_seq)"
}
all_are_back() { kubectl wait --for=condition=Ready nodes --all --timeout=1s && is_replicated WORK && is_replicated EVT && operator_ready; }

leader_node() { ks get pod "$(stream WORK .cluster.leader)" -o jsonpath='{.spec.nodeName}'; }
if [[ $(leader_node) == node1 ]]; then
	ks delete pod "$(server_on node1)" >/dev/null
	quietly_within 120 "the leader has moved" all_are_back
fi
dead=$(leader_node)
now "the stream's leader is not on node1" test "$dead" != node1
afterwards "deploy/local/node.sh start ${dead#node}"
deploy/local/node.sh stop "${dead#node}"
work_goes_on "a power failure"
deploy/local/node.sh start "${dead#node}"
within 240 "the node comes back" all_are_back

cable=$VETH_PREFIX$((5 - ${dead#node}))
afterwards "ip link set $cable up"
ip link set "$cable" down
work_goes_on "a partition"
ip link set "$cable" up
within 240 "the partition heals" all_are_back

ids() { grep '^{' | jq -r .id; }
nothing_is_missed() {
	k logs reader | ids >"$TMP/read"
	"$B/bin/apictl" events -n "$NS" --api store -o json | ids >"$TMP/stored"
	[[ -s $TMP/read ]] && diff <(sed -n "/^$(head -n 1 "$TMP/read")\$/,\$p" "$TMP/stored") "$TMP/read"
}
within 60 "the subscriber has each event once, in order" nothing_is_missed
same "without a restart" 0 "$(k get pod reader -o jsonpath='{.status.containerStatuses[0].restartCount}')"
