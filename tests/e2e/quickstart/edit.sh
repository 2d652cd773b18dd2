#!/bin/sh
# edit.sh PACKAGES: after quickstart.sh, moves the sample API to another base path. Succeeds once a new image serves that path.
# The scenario and the workflow for kind, k3d and minikube both run it.
set -eu
sample=$1/apim-images/sample
digest() { kubectl get -n apim-trial api/online-store -o 'jsonpath={.status.image.digest}'; }

before=$(digest)
sed 's|/store/v1.0.0|/edited|' "$sample/products_swagger.yaml" |
	kubectl create configmap online-store-swagger --from-file=products_swagger.yaml=/dev/stdin --dry-run=client -o yaml |
	kubectl apply -n apim-trial -f -

# A port forward is tied to one pod, so each attempt needs a new one.
edit_is_served() (
	kubectl port-forward -n apim-trial service/online-store 19095:9095 &
	trap 'kill $!' EXIT
	curl -sSk --fail --max-time 10 --retry 5 --retry-delay 1 --retry-connrefused https://127.0.0.1:19095/edited/products \
		-H "Authorization: Bearer $(cat "$sample/sample-token.jwt")" | grep Apples
)

deadline=$(($(date +%s) + 300))
until [ "$(digest)" != "$before" ] && edit_is_served; do
	[ "$(date +%s)" -lt $deadline ] || { kubectl describe -n apim-trial api/online-store && exit 1; }
	sleep 1
done
