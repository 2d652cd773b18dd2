#!/usr/bin/env bash
# A team reads the events of its namespace: from a pod, and from outside through a load balancer.
# full (features): it needs builds and rollouts of its own
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "a subscriber follows an API from kubectl apply to its rollout"
apictl=$B/bin/apictl
afterwards "kubectl delete eventsubscriber $NS"
now "apictl grants the access" "$apictl" events grant "$NS" --namespaces "$NS"
k apply -f - >/dev/null <<END
apiVersion: v1
kind: Pod
metadata: {name: reader, labels: {apim.wso2.com/events: subscriber}}
spec:
  restartPolicy: OnFailure
  terminationGracePeriodSeconds: 1
  containers:
    - name: reader
      image: $(image operator)
      command: [/usr/bin/apictl, events, --follow, -o, json]
      envFrom: [secretRef: {name: $NS-events}]
END
backend
# received FILTER: jq's FILTER holds for the list of events that the pod has printed.
received() { k logs reader | grep '^{' | tee /dev/stderr | jq -ers "$1"; }
rollouts() { received "map(select(.data.current).data.digest) | unique | length == $1"; }

document store '!/products' | give store-swagger
api store
within 180 "a pod with the Secret receives deploy.ready" rollouts 1
call() { curl -skf --max-time 5 "$(received 'map(select(.data.exposed)) | last.data.urls[0]')/products"; }
within 30 "the API answers at the URL of the event" call
now "image-ready names the image with its digest" received "any(.data.reference // \"\" | endswith(\"@$(digest store)\"))"

document store '!/products' /more | give store-swagger
within 180 "an edit of the document is rolled out" rollouts 2
# shellcheck disable=SC2016 # variables of jq
chain='INDEX(.id) as $by | last.data.digest as $digest | [first(.[] | select(.data.current and .data.digest == $digest)) |
	 recurse($by[.tracestate // empty | ltrimstr("previous=")])] | reverse'
same "the links lead from its rollout back to its build" "build.started build.image-ready deploy.progressing deploy.ready" \
	"$(received "$chain"' | map(.type | ltrimstr("com.wso2.apim.")) | join(" ")' 2>/dev/null)"
for broken in 'a: [' 'openapi: 3.0.0'; do
	give store-swagger <<<"$broken"
	quietly_within 30 "the edit is noticed" looked_at store store-swagger
done
within 30 "each broken edit is rejected" received 'map(select(.type | endswith("rejected"))) | length == 2'
document store '!/products' /more | give store-swagger
within 30 "the API is ready again when they are undone" received last.data.current
now "no event is of another namespace" received "all(.subject == \"$NS/store\")"
same "an administrator reads the same events" "$(received '.[:10][].id' 2>/dev/null)" "$("$apictl" events -n "$NS" --api store -o json | jq -rs '.[:10][].id')"

kubectl -n "$SYSTEM" port-forward nats-0 :8222 >"$TMP/forward" &
afterwards "kill $!"
within 30 "an administrator can forward the monitoring port" grep -q 127.0.0.1 "$TMP/forward"
queues() { curl -sf --noproxy '*' "http://$(grep -om1 '127.0.0.1:[0-9]*' "$TMP/forward")/jsz?acc=$(grep -om1 'account: [A-Z]*' deploy/autoscaling/keda.yaml | cut -c10-)&consumers=true"; }
same "the bus reports the queues that KEDA's triggers name" "$(grep -o 'consumer: [a-z-]*' deploy/autoscaling/keda.yaml | cut -c11- | sort)" \
	"$(queues | jq -r '.account_details[].stream_detail[] | select(.name == "WORK") | .consumer_detail[].name' | sort)"

sed "s/nats-external/$NS/" deploy/bus/external.yaml | kubectl apply -f - >/dev/null
afterwards "ks delete service,networkpolicy $NS"
greets() { curl -s --max-time 1 "telnet://$(ks get service "$NS" -o jsonpath='{.status.loadBalancer.ingress[0].ip}'):4222" </dev/null || true; }
offers_tls() { greets | grep -E '"tls_(required|available)":true'; }
within 60 "a load balancer leads to the bus, which offers TLS" offers_tls

"$apictl" events revoke "$NS" >/dev/null
is_refused() { { k logs reader || true; k logs reader --previous || true; } | grep 'access was revoked'; }
within 60 "deleting the object ends the connection" is_refused
within 90 "and deletes the Secret" gone secret "$NS-events"
