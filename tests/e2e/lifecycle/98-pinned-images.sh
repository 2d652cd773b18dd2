#!/usr/bin/env bash
# Under load, in a restricted namespace: a rollback, a promoted image, an image without documents, and an invalid edit.
# alone: it changes the operator's configuration
# full (features): it needs builds and rollouts of its own
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "a pinned image supplies only the documents"
kubectl label namespace "$NS" pod-security.kubernetes.io/enforce=restricted >/dev/null
k apply -f - >/dev/null <<END
apiVersion: wso2.com/v1alpha1
kind: TargetEndpoint
metadata: {name: products}
spec: {port: 80, targetPort: 8080, deploy: {name: products, dockerImage: "$(image products)", restricted: true}}
END
# runs PATTERN: the only pod is ready, and its images match.
runs() {
	local seen
	seen=$(k get pods -l app=store -o json | jq -r '.items[] | select(.metadata.deletionTimestamp == null) |
		[.status.containerStatuses[0].ready, .spec.containers[0].image, .spec.initContainers[1].image // "built"] | join(" ")')
	echo "$seen"
	# shellcheck disable=SC2053
	[[ $seen == $1 && $seen != *$'\n'* ]]
}
runtime=$(image gateway)

document store '!/products' | give store-swagger
document store '!/products' '!/products/151' | give staging-swagger
api store
api staging '{"replicas": 0}'
within 240 "the first release is ready" ready store
quietly_within 240 "another API is built" is staging Built 'True *'
first=$(digest store) other=$(digest staging) other_ref=$(k get api staging -o jsonpath='{.status.image.ref}')
document store '!/products' '!/products/101' | give store-swagger
within 240 "the second release serves" request 200 store /store/1.0.0/products/101
quietly_within 60 "the API is ready" ready store
second=$(digest store)
now "a built image runs as it is" runs "true *@$second built"
under_load store /store/1.0.0/products

edit store "{\"rollbackTo\": \"$first\"}"
within 120 "a rollback runs the runtime with the earlier image's documents" runs "true $runtime *@$first"
within 30 "the newer operation is gone" request 404 store /store/1.0.0/products/101
edit store '{"rollbackTo": null}'
within 120 "its end restores the built image" runs "true *@$second built"
quietly_within 60 "the API is ready" ready store

edit store '{"operations": [{"match": "typo", "open": true}]}'
quietly_within 60 "the edit is refused" is store Accepted 'False *'
# A Deployment of an earlier release lacks this annotation. A valid API would restore it.
k annotate deployment store apim.wso2.com/runtime- >/dev/null
within 120 "after an invalid edit, the running image gets the runtime" runs "true $runtime *@$second"
now "the edit is still refused" is store Accepted 'False *'
within 30 "the accepted revision serves" request 200 store /store/1.0.0/products/101

set_key imagesWithCredentials "own,$REGISTRY"
edit store "{\"operations\": null, \"image\": \"$(image products)\"}"
within 120 "an image without documents is reported" is store Programmed 'False ImageWithoutDocuments: *may miss revocations*'
# Without a tag, only the launcher can compare the documents.
edit store "{\"image\": \"${other_ref%:*}@$other\"}"
within 120 "so is an image with other documents" is store Programmed 'False ImageMismatch: *'
document store '!/products' '!/products/151' | give store-swagger
within 120 "with its documents, that image serves" runs "true $runtime *@$other"
within 30 "and has its own operation" request 200 store /store/1.0.0/products/151
no_request_failed "no call failed"
