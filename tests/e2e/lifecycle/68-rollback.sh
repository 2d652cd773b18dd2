#!/usr/bin/env bash
# A namespace with Pod Security restricted and a quota; settings of one API; a bad edit is undone.
# full (features): it needs builds and rollouts of its own
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "an API is built without root, sized, and rolled back"
apictl() { "$B/bin/apictl" "$@" --namespace "$NS"; }
kubectl label namespace "$NS" pod-security.kubernetes.io/enforce=restricted >/dev/null
k create quota all --hard=limits.cpu=8,limits.memory=4Gi,requests.cpu=2,requests.memory=2Gi >/dev/null
k apply -f - >/dev/null <<END
apiVersion: wso2.com/v1alpha1
kind: TargetEndpoint
metadata: {name: products}
spec: {port: 80, targetPort: 8080, deploy: {name: products, dockerImage: "$(image products)", restricted: true}}
END
document store '!/products' | tee "$TMP/good.yaml" | give store-swagger
api store '{"resources": {"limits": {"cpu": 1, "memory": "9Gi"}}, "autoscaling": {"maxReplicas": 2, "cpuPercent": 900},
	"placement": {"nodeSelector": {"kubernetes.io/os": "linux"}, "spreadOver": ["kubernetes.io/hostname"]},
	"disruptionBudget": {"maxUnavailable": 1}, "service": {"dualStack": true}}'
within 240 "the API is ready in a restricted namespace" ready store
within 60 "it answers" request 200 store /store/1.0.0/products
same "its limits end at the administrator's maximum" '{"cpu":"1","memory":"128Mi"}' \
	"$(k get deployment store -o jsonpath='{.spec.template.spec.containers[0].resources.limits}')"
same "autoscaler, disruption budget and Service follow the spec" '2 1 PreferDualStack' \
	"$(k get hpa/store-hpa pdb/store service/store -o json | jq -r '.items[] | .spec.maxReplicas // .spec.maxUnavailable // .spec.ipFamilyPolicy' | xargs)"

good=$(digest store)
document store '!/other' | give store-swagger
now "apictl wait outlasts the edit's build and rollout" test "$(apictl wait api/store -o json | jq -r --arg old "$good" '"\(.state) \(.image.digest != $old)"')" = "ready true"
has_two_images() { [[ $(apictl history store | grep -c sha256:) == 2 ]]; }
within 240 "after an edit the history has two images" has_two_images
k rollout undo deployment/store >/dev/null
within 60 "kubectl rollout undo gets an event that names the way" told store DeploymentEdited 1
within 60 "the edit has broken the call" request 404 store /store/1.0.0/products

jobs=$(jobs_of store)
now "apictl rollback" apictl rollback store
now "the API is ready again" ready store
within 30 "the call works again" request 200 store /store/1.0.0/products
same "with the former image, and without a build" "$good $jobs" "$(digest store) $(jobs_of store)"
now "kubectl get apis says so" has_problem store 'rolled back*'
saved=$(k get configmap "store-history-${good:7:12}-1" -o jsonpath='{.binaryData.openapi\.gz}' | base64 -d | gunzip)
same "the former document is kept" "$(<"$TMP/good.yaml")" "$saved"
within 30 "pipelines see that the present document is not live" is store Stalled 'True RolledBack*'
now "the rollback is ended" apictl rollback store --end
within 60 "the edit counts again" request 404 store /store/1.0.0/products

quietly_within 60 "the API is ready" ready store
running=$(digest store)
echo 'paths: [' | give store-swagger
status=0
apictl wait api/store --timeout=120 2>"$TMP/waited" || status=$?
now "apictl wait reports a broken document" grep 'is refused (InvalidDefinition).*not YAML' "$TMP/waited"
same "with exit status 1" 1 "$status"
apictl rollback store >/dev/null
same "a refused edit is undone by the image that runs" "$running" "$(k get api store -o jsonpath='{.spec.rollbackTo}')"
k delete configmap "store-history-${good:7:12}-1" >/dev/null
now "a rollback without its saved document is refused" grep 'apply the former document again' <(apictl rollback store --to "$good" 2>&1)
