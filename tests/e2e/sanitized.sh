#!/usr/bin/env bash
# sanitized.sh [PATTERN…]: the stories with services built with AddressSanitizer and UBSan, whose reports fail the run.
# Afterwards the ordinary services are back.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
cluster_require
export KUBECONFIG=$ADMIN_CONF KUBECTL=$TOOLS_BIN/kubectl PATH=$TOOLS_BIN:$PATH REGISTRY DOCKER_REGISTRY=http://$REGISTRY
san=$PWD/build/san-address-undefined
release=$PWD/build/release
services=(watcher security-svc ratelimit-svc endpoint-svc api-svc builder-svc)
k() { kubectl -n wso2-system "$@"; }

install_from() { SAMPLE_TOKENS=1 LOAD_BALANCER_DELAY=4 IMAGES=$1/images.env deploy/install.sh >/dev/null; }

# In a container without the right to trace, the leak check at exit cannot work; valgrind looks for leaks elsewhere.
loosen() {
	local service
	for service in "${services[@]}"; do
		k set env "deployment/$service" ASAN_OPTIONS=detect_leaks=0 >/dev/null
		k set resources "deployment/$service" --limits=memory=512Mi >/dev/null
	done
	k set env statefulset/nats -c bus-access ASAN_OPTIONS=detect_leaks=0:quarantine_size_mb=4 >/dev/null
	k rollout status --timeout=180s statefulset/nats >/dev/null
	for service in "${services[@]}"; do k rollout status --timeout=180s "deployment/$service" >/dev/null; done
}

reports() {
	local service
	for service in "${services[@]}"; do
		k logs -l "app.kubernetes.io/name=$service" --tail=-1 --prefix 2>/dev/null
		k logs -l "app.kubernetes.io/name=$service" --tail=-1 --prefix --previous 2>/dev/null || true
	done | cat - <(k logs nats-0 -c bus-access --previous 2>/dev/null) | grep -E 'AddressSanitizer|runtime error|UndefinedBehavior' || true
}

cp "$release/images.env" "$san/images.env"
KEEP_SYMBOLS=1 B=$san deploy/images/build.sh "$REGISTRY" operator
trap 'install_from "$release"' EXIT
install_from "$san"
loosen
status=0
(($#)) || for part in '' system features outages; do make e2e FULL="$part" || status=$?; done
for pattern in "$@"; do make e2e FULL= E2E="$pattern" || status=$?; done
found=$(reports)
if [[ -n $found ]]; then
	echo "not ok - sanitizers report nothing"
	echo "$found"
	status=1
else
	echo "ok - sanitizers report nothing"
fi
exit "$status"
