#!/usr/bin/env bash
# reference.sh DOCUMENT…: the time until an OpenAPI document is shown by the portal, by Scalar and by Redoc.
# SHOTS=FOLDER: also screenshots of each, at 1440 and 390 pixels. RUNS=3: loads of each page.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
(($# > 0)) || { sed -n '2,3s/^# //p' "$0" >&2; exit 2; }
mapfile -t documents < <(readlink -f "$@")
"$here/../../deploy/local/counterparts.sh" markdown-it references >&2 # before shell.sh replaces $HOME, which has their cache
[[ -n ${APISERVER:-} ]] || exec "$here/../../tests/integration/support/with-apiserver.sh" "$here/reference.sh" "${documents[@]}"
# shellcheck source=tests/integration/support/shell.sh
. "$here/../../tests/integration/support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
load=$(cut -d' ' -f1 /proc/loadavg)

front=$(free_port)
install_operator
start_bus
start_portal portal "$TMP/http.sock" "https://127.0.0.1:$front"
start_nginx "$TMP" "$front" "$(free_port)"
start_listing

export RUNS=${RUNS:-3} TMP PORTAL=https://127.0.0.1:$front PYTHONPATH=tests/integration/portal
python=(/usr/bin/python3 -B "$here/reference.py")
mapfile -t names < <("${python[@]}" prepare "${documents[@]}")
for name in "${names[@]}"; do
	k create configmap "$name" --from-file="$TMP/peers/$name.json.gz"
	k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: $name},
		spec: {definition: {configmapName: $name}, replicas: 1, portal: {visibility: public}}}"
done >/dev/null
stop_listing '{"endpoint": "api.example.com", "children": [{"kind": "Ingress", "name": "all"}]}' "${names[@]}"
trap 'kill "$nginx_pid"; rm -rf "$TMP"' EXIT
figures=$("${python[@]}" measure "${names[@]}")
version_of() { sed -n "s/^$1=//p" deploy/local/counterparts.sh; }
cat <<END
# The portal's reference beside Scalar and Redoc

The time until an API's page shows its title, in headless Chromium with an empty cache. The viewers take turns. Runs for each median: $RUNS.
The portal draws its sidebar and the whole first view in that frame. Goals: 1 s for Adyen, 2 s for GitHub, and no slower than the other two.

$figures

Scalar $(version_of SCALAR) and Redoc $(version_of REDOC) get the same JSON from a plain file server. The portal runs behind its nginx with TLS, and reads the document from a real API server.
The documents are Bump.sh's Train Travel example, Adyen's Management API, and APIs.guru's description of GitHub.

\`bench/portal/reference.sh DOCUMENT…\`, commit $(git rev-parse --short HEAD), $(date -u +%F).
Machine: $(awk -F': ' '/model name/ { print $2; exit }' /proc/cpuinfo), $(nproc) cores; load average before the run $load.
END
