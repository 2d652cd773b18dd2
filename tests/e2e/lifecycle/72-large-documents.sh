#!/usr/bin/env bash
# Large documents under the memory limits of the manifests.
# alone: it fills the build queue
# full (faults): it takes minutes of processor time
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "large documents are served, and kill nothing"
# large TITLE OPERATIONS PROPERTIES: an operation has about 130 bytes, and 100 for each property.
large() {
	document "$1" '!/products'
	awk -v n="$2" -v m="$3" 'BEGIN {
		for (k = 0; k < m; k++) p = p sprintf("p%d: {type: string, description: \"%060d\"}, ", k, k)
		for (i = 0; i < n; i++) printf "  /p%d:\n    get: {responses: {default: {description: fine, content: {application/json: {schema: {properties: {%s}}}}}}}\n", i, p }'
}
restarts() { kubectl get pods -A -o json | jq -c '[.items[] | select(.metadata.namespace | startswith("wso2")).status.containerStatuses[].restartCount] | add'; }
before=$(restarts)
backend
large huge 4800 20 >"$TMP/huge.yaml"
now "apictl adds a document of $(wc -c <"$TMP/huge.yaml") bytes" "$B/bin/apictl" add api -n huge --from-file="$TMP/huge.yaml" --namespace "$NS"
within 240 "it is built and ready" ready huge
within 30 "and answers" request 200 huge /huge/1.0.0/products

# Without pods: 68 builds and gateways would not fit a small machine.
build_in ""
k create quota no-jobs --hard=count/jobs.batch=0 >/dev/null
give_all() { large "$1" 620 2 | give small && large "$1" 2800 2 | give big; }
hashes() { k get configmaps -l apim.wso2.com/owner -o jsonpath='{.items[*].metadata.annotations.apim\.wso2\.com/build}' | jq -r .inputHash | sort; }
all_are_compiled() { [[ $(hashes | grep -cvxFf "$TMP/hashes") == 68 ]]; }
hashes >"$TMP/hashes"
give_all first
for i in {1..68}; do api "a$i" "{\"definition\": {\"configmapName\": \"$( ((i > 4)) && echo small || echo big)\"}}"; done
quietly_within 240 "all are compiled" all_are_compiled
hashes >"$TMP/hashes"
give_all second
within 240 "64 documents of 200 kB and 4 of 900 kB are edited at once, and compiled" all_are_compiled
same "no container of operator or portal was killed" "$before" "$(restarts)"
k delete apis --all --wait=false >/dev/null
