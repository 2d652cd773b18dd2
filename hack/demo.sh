#!/usr/bin/env bash
# demo.sh: the article's story on a real cluster: a backend, an API in front of it, a token from the portal, a secured answer.
set -euo pipefail
HERE=$(dirname "$(readlink -f "$0")")
REPO=$(readlink -f "$HERE/..")
cd "$REPO"
if [[ ${CLUSTER:-local} == local ]] && ! obstacle=$(deploy/local/preflight.sh cluster 2>&1); then
	printf '%s\n' "$obstacle" "To see a gateway without a cluster, run 'make try'. To use a cluster that you have, see docs/quickstart.md." >&2
	exit 1
fi
STAGE_LOGS=$REPO/build/logs
# shellcheck source=deploy/stage.sh
. "$REPO/deploy/stage.sh"
if [[ ${CLUSTER:-local} == local ]]; then
	export STAGES=13 # nine of them in up.sh
	stages_done=9
	stage_cluster
	"$HERE/up.sh" --minimal
	# shellcheck source=deploy/local/env.sh
	. "$REPO/deploy/local/env.sh"
	export KUBECONFIG=$ADMIN_CONF PATH=$TOOLS_BIN:$PATH
else
	"$HERE/up.sh"
	kubectl() { command "${KUBECTL:-kubectl}" "$@"; }
fi
apictl=$REPO/build/release/bin/apictl
token=$(tr -d '\n' <tests/data/sample-token.jwt)

pull_secret() { # HOST
	jq -n --arg host "$1" '{auths: {($host): {username: env.DOCKER_PULL_USERNAME, password: env.DOCKER_PULL_PASSWORD}}} |
		{apiVersion: "v1", kind: "Secret", metadata: {name: "products-registry"}, type: "kubernetes.io/dockerconfigjson",
			stringData: {".dockerconfigjson": tojson}}'
}

products() {
	local image edits
	image=$(sed -n 's/^products=//p' build/release/images.env)
	edits="s|172.30.0.1:5000/products:latest|$image|"
	# On a cloud, a load balancer would publish the backend beside its gateway.
	[[ ${CLUSTER:-local} == local ]] || edits+='; /type: LoadBalancer/d'
	if [[ -n ${DOCKER_PULL_USERNAME:-} ]]; then
		pull_secret "${image%%/*}" | kubectl apply --server-side -f -
		edits+='; s|^\( *\)containers:|\1imagePullSecrets: [{name: products-registry}]\n&|'
	fi
	sed "$edits" deploy/samples/scenario-1/products_dep.yaml | kubectl apply -f -
	kubectl rollout status --timeout=300s deployment/products-deployment
}

# The portal of another cluster may be out of reach, so this API trusts the sample token.
add_by_kubectl() {
	sed '/^  namespace:/d; s/name: default-security-jwt/name: sample-token/' deploy/controller-configs/default_security_cr.yaml | kubectl apply -f -
	kubectl create configmap online-store-swagger --from-file=deploy/samples/scenario-1/products_swagger.yaml --dry-run=client -o json |
		kubectl apply -f -
	kubectl apply -f - <<-END
		apiVersion: wso2.com/v1alpha1
		kind: API
		metadata: {name: online-store}
		spec: {definition: {configmapName: online-store-swagger}, security: [sample-token]}
	END
}

add_by_apictl() {
	if kubectl get api online-store >/dev/null 2>&1; then
		"$apictl" update api -n online-store --from-file=deploy/samples/scenario-1/products_swagger.yaml
	else
		# The document of an earlier demo remains if its API was deleted together with the operator.
		kubectl delete configmap online-store-swagger --ignore-not-found
		"$apictl" add api -n online-store --from-file=deploy/samples/scenario-1/products_swagger.yaml
	fi
}

# A cloud takes minutes to create a load balancer.
online_store() {
	local condition
	if [[ ${CLUSTER:-local} == local ]]; then add_by_apictl; else add_by_kubectl; fi
	for condition in Ready Exposed; do
		kubectl wait --for=condition=$condition --timeout=300s api/online-store || {
			kubectl get api online-store -o jsonpath='{range .status.conditions[*]}{.type}={.status} {.reason}: {.message}{"\n"}{end}'
			return 1
		}
	done
}

# What a developer does. The environment is kept here, not in the user's own configuration.
portal_token() {
	local portal=$1
	export HOME=$REPO/build/demo
	rm -rf "$REPO/build/demo" # of an earlier run
	mkdir -p "$HOME"
	"$apictl" add-env -e demo --apim "$portal" --token "$portal/oauth2/token"
	kubectl get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}' | base64 -d |
		"$apictl" login demo -u admin --password-stdin -k
	"$apictl" get-keys -n Online-Store -v v1.0.0 -e demo -k >"$HOME/token"
}

address() { kubectl get api online-store -o jsonpath='{.status.endpoint}'; }

# A load balancer's name and health checks may need minutes more.
first_answer() {
	local end=$((SECONDS + 300))
	until curl -sk --fail --max-time 2 -o /dev/null "https://$(address):9095/store/v1.0.0/products" -H "Authorization: Bearer $token"; do
		((SECONDS < end)) || { curl -sSk --max-time 2 "https://$(address):9095/store/v1.0.0/products" -H "Authorization: Bearer $token"; return 1; }
		sleep 0.5
	done
}

stage "backend: products" products
stage "API: online-store" online_store
token_file=tests/data/sample-token.jwt
if [[ ${CLUSTER:-local} == local ]]; then
	portal=https://$(node_ip 1):32001
	stage "token from the portal" portal_token "$portal"
	token_file=build/demo/token
	token=$(tr -d '\n' <$token_file)
fi
stage "first secured answer" first_answer
url="https://$(address):9095/store/v1.0.0/products"
cat <<EOF

$(kubectl get apis)

The API answers at $url

  TOKEN=\$(tr -d '\\n' <$token_file)
  curl -k $url -H "Authorization: Bearer \$TOKEN"

$(curl -sk "$url" -H "Authorization: Bearer $token")

and without a token:

$(curl -sk "$url")

kubectl:  export KUBECONFIG=${KUBECONFIG/#$REPO\//} PATH=\$PWD/build/tools/bin:\$PATH
EOF
[[ -z ${portal:-} ]] || cat <<EOF

The portal is at $portal, user admin. Its password, and a new token:

  kubectl get secret -n wso2 wso2apim-admin -o jsonpath='{.data.password}' | base64 -d
  HOME=\$PWD/build/demo build/release/bin/apictl get-keys -n Online-Store -v v1.0.0 -e demo -k

"make up" adds metrics-server, which autoscaling needs, and the NATS CLI.
EOF
