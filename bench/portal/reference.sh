#!/usr/bin/env bash
# reference.sh DOCUMENT…: the time until an OpenAPI document is shown by the portal, by Scalar and by Redoc. Prints a table.
# SHOTS=FOLDER: also screenshots of each, at 1440 and 390 pixels.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
(($# > 0)) || { sed -n '2,3s/^# //p' "$0" >&2; exit 2; }
mapfile -t documents < <(readlink -f "$@")
[[ -n ${APISERVER:-} ]] || exec "$here/../../tests/integration/support/with-apiserver.sh" "$here/reference.sh" "${documents[@]}"
# shellcheck source=tests/integration/support/shell.sh
. "$here/../../tests/integration/support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh
deploy/local/counterparts.sh markdown-it references >&2

front=$(free_port)
install_operator
start_bus
start_portal portal "$TMP/http.sock" "https://127.0.0.1:$front"
start_nginx "$TMP" "$front" "$(free_port)"
start_listing

export TMP PORTAL=https://127.0.0.1:$front PYTHONPATH=tests/integration/portal
python=(/usr/bin/python3 -B "$here/reference.py")
mapfile -t names < <("${python[@]}" prepare "${documents[@]}")
for name in "${names[@]}"; do
	k create configmap "$name" --from-file="$TMP/peers/$name.json.gz"
	k apply -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: $name},
		spec: {definition: {configmapName: $name}, replicas: 1, portal: {visibility: public}}}"
done >/dev/null
stop_listing '{"endpoint": "api.example.com", "children": [{"kind": "Ingress", "name": "all"}]}' "${names[@]}"
"${python[@]}" measure "${names[@]}"
