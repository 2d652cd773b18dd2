#!/usr/bin/env bash
# A pod with the shipped memory limit gets more calls, WebSockets, heads, bodies and refusals than it can hold.
# alone: its clients keep the processors busy
# full (gateways): the conformance suite has smaller loads without a cluster
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "the backend and the clients run on the node"
story "under overload, a gateway sheds calls and stays alive"

export PYTHONPATH=$TREE/tests/conformance
port=$(free_port)
serve_on_host crowd "$port" python3 -m support.crowd "$HOST_IP" "$port"
python3 -c 'import json, sys; from support import crowd; print(json.dumps(crowd.document(sys.argv[1])))' "http://crowd.$NS:8000" |
	give shop-swagger swagger.json
api shop '{"rateLimits": [], "autoscaling": {"maxReplicas": 1}, "timeoutSeconds": 3600,
	"validation": {"requests": "enforce"}, "maxBodySize": "8Mi"}'
within 180 "the API is ready" ready shop
pod=$(pods_of shop)
pod_field() { k get "$pod" -o jsonpath="{$1}"; }
same "its pod has the shipped limit" 128Mi "$(pod_field '.spec.containers[0].resources.limits.memory')"

# The process ids of the launcher and of everything below it.
processes() {
	local cgroup
	cgroup=$(find /sys/fs/cgroup -type d -name "*$(pod_field '.status.containerStatuses[0].containerID' | sed 's|.*/||')*" -print -quit)
	sort -n "$cgroup/cgroup.procs"
}
before=$(processes)
export GATEWAY_PID=${before%%[[:space:]]*}

# survives SENTENCE LOAD...
survives() {
	now "with $1, probes and a healthy operation pass, and the pod recovers" \
		python3 tests/e2e/gateway/overload.py "$(pod_field .status.podIP)" "$HOST_IP" "$port" "${@:2}"
	tee "$TMP/result" <"$TMP/seen"
	same "no process was killed" "$before" "$(processes)"
}

survives "5,000 calls to a hanging backend" calls
survives "5,000 WebSockets" websockets
now "at least 1,200 of them were admitted" test "$(cut -d ' ' -f 2 "$TMP/result")" -ge 1200
survives "2,000 unfinished heads" heads
survives "all three beside large validated bodies" calls websockets heads bodies
survives "200 paused downloads" downloads
survives "8,000 refused uploads" refusals
now "no probe of the kubelet has failed" lacks '(Liveness|Readiness) probe' k get events --field-selector "involvedObject.name=${pod#pod/}"
