#!/usr/bin/env bash
# in_place.sh [ARGUMENT…]: runs in_place.py on the local cluster, with Traefik and the libraries for streams.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
export KUBECONFIG=$ADMIN_CONF PATH=$TOOLS_BIN:$PATH
trap 'kubectl -n traefik scale deployment/traefik --replicas=0 >&2' EXIT
deploy/local/addons.sh traefik >&2
deploy/local/counterparts.sh streams >&2
libraries=(build/tools/streams/lib/python*/site-packages)
PYTHONPATH=${libraries[0]}:tests/e2e /usr/bin/python3 bench/control-plane/in_place.py "$HOST_IP" "$@"
