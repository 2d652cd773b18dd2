#!/usr/bin/env bash
# Deleting an API removes all that was made for it and nothing else; documents of a person stay.
# full (system): scenario 01 deletes an API, too
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "deleting an API removes its children and touches nobody else"
backend
for name in going staying; do
	document "$name" '!/products' | give "$name-swagger"
	api "$name"
done
within 120 "one API is ready" ready going
within 120 "another is ready" ready staying
quietly_within 30 "it answers" request 200 staying /staying/1.0.0/products
before="$(pods_of staying) $(rollout_of staying) $(k get service staying -o jsonpath='{.metadata.resourceVersion}') $(jobs_of staying)"

k delete api going --timeout="${PATIENCE}s" >/dev/null
left='deployment,service,hpa,job,pod,configmap,secret -l apim.wso2.com/owner=going'
# shellcheck disable=SC2086
within 60 "every child of the deleted one is gone" none $left
within 60 "and its builds" no_builds going
within 60 "and its pods" none pod -l app=going
now "the ConfigMap with its document, which a person applied, stays" k get configmap going-swagger
now "the other one answers" request 200 staying /staying/1.0.0/products
same "and was not touched" "$before" "$(pods_of staying) $(rollout_of staying) $(k get service staying -o jsonpath='{.metadata.resourceVersion}') $(jobs_of staying)"

document made '!/products' >"$TMP/made.yaml"
"$B/bin/apictl" add api -n made --from-file="$TMP/made.yaml" --namespace "$NS" >/dev/null
within 120 "an API that apictl added is ready" ready made
k get api made -o json >"$TMP/made.json"
k replace --force -f "$TMP/made.json" >/dev/null
within 60 "it is ready again after kubectl replace --force" ready made
now "with its document" k get configmap made-swagger
k delete api made --timeout="${PATIENCE}s" >/dev/null
within 30 "the ConfigMap that apictl created goes with the API" gone configmap made-swagger

k get api/staying configmap/staying-swagger -o yaml >"$TMP/backup.yaml"
k delete api staying --timeout="${PATIENCE}s" >/dev/null
k apply -f "$TMP/backup.yaml" >/dev/null
within 60 "an API that was restored from a plain backup is ready" ready staying
within 30 "and answers" request 200 staying /staying/1.0.0/products

# The same, each time a moment later.
for moment in 0 0.3 0.6 1 1.5; do
	document "hasty$RANDOM" '!/products' | give hasty-swagger
	api hasty
	quietly_within 30 "a build begins" has_job hasty
	sleep "$moment" # the point in the build at which it is deleted
	k delete api hasty --timeout="${PATIENCE}s" >/dev/null
	within 30 "deleted ${moment}s into its build: no Job is left" no_builds hasty
	within 30 "deleted ${moment}s into its build: no pod is left" none pod -l apim.wso2.com/owner=hasty
	quietly_within 30 "no workload is left" none deployment,service,hpa -l apim.wso2.com/owner=hasty
done

k delete api staying --timeout="${PATIENCE}s" >/dev/null
within 60 "after the last one the namespace is as it was" none deployment,service,hpa,job,pod,configmap,secret -l app.kubernetes.io/part-of=apim.wso2.com
