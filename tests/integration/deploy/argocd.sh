#!/usr/bin/env bash
# argocd.sh: the real Argo CD syncs the Applications of the manual. Its controller and the operator's services run as processes
# beside a real API server, in a network of their own. One test waits for the real grace period of five minutes.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck disable=SC2016 # expanded by the inner shell
[[ -n ${OWN_NETWORK:-} ]] || OWN_NETWORK=1 exec unshare --map-root-user --net sh -c 'ip link set lo up && exec "$0"' "$0"
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/services.sh
. tests/integration/support/services.sh
# shellcheck source=tests/integration/support/nodes.sh
. tests/integration/support/nodes.sh
# shellcheck source=tests/integration/support/chart.sh
. tests/integration/support/chart.sh

argocd=$TREE/build/tools/argocd
page=docs/how-to/deploy-with-argo-cd.md
shop=$TMP/git/shop.git
PATH=$argocd/bin:$TREE/build/tools/helm3/bin:$PATH

diagnose() {
	k get applications -A -o json | jq '.items[].status | {conditions, health, operation: .operationState.message}'
	k get apis -A
	tail -n 5 "$TMP"/argocd-*.log
}
# block PAGE LANGUAGE N: prints the page's Nth example in that language.
block() { awk -v start='```'"$2" -v n="$3" '/^```$/ { inside = 0 } inside; $0 == start && ++seen == n { inside = 1 }' "$1"; }
application_apply() { # N
	block "$page" yaml "$1" | sed "s|https://git.example|git://127.0.0.1|
		s|\( *\)registry: .*|\1registry: {address: 'http://$registry/apim'}\n\1config: {allowLoopbackRegistry: 'true'}|" | k apply -f -
}
commit() { git -C "$1" add --all && git -C "$1" -c user.name=test -c user.email=test@example.com commit -qm edit; }
# The annotation has the effect of a git server's webhook.
refresh() { k annotate application shop -n argocd --overwrite argocd.argoproj.io/refresh=normal; }
push() { commit "$shop" && refresh; }
reports() { k get application "$1" -n argocd -o json | jq -e ".status | $2"; } # APPLICATION FILTER
is_synced() {                                                                 # APPLICATION REPOSITORY
	reports "$1" ".sync.status == \"Synced\" and (.operationState | .phase == \"Succeeded\" and .syncResult.revision == \"$(git -C "$2" rev-parse HEAD)\")"
}
is_deployed() { pods_report shop store 1 && is_synced shop "$shop" && reports shop '.health.status == "Healthy"'; }
health_is() { reports shop "any(.resources[]; .kind == \"API\" and .name == \"$1\" and (.health | .status == \"$2\" and (.message | test(\"$3\"))))"; }
consumers() { k get security partners -n shop -o 'jsonpath={.spec.consumers[*].name}'; }

api_print() { # NAME BACKEND
	cat <<-END
		---
		apiVersion: wso2.com/v1alpha1
		kind: API
		metadata: {name: $1}
		spec: {definition: {configmapName: store}, basePath: /$1, security: [partners], backends: [{url: "http://$2"}]}
	END
}
manifests_write() { # BACKEND CONSUMER...
	local name
	cat >"$shop/manifests.yaml" <<-END
		apiVersion: v1
		kind: Service
		metadata: {name: products}
		spec: {ports: [{port: 80}]}
		---
		apiVersion: v1
		kind: ConfigMap
		metadata: {name: smoke-test, annotations: {argocd.argoproj.io/hook: PostSync}}
		$(api_print store "$1")
		---
		apiVersion: wso2.com/v1alpha1
		kind: Security
		metadata: {name: partners}
		spec:
		  type: apiKey
		  consumers:
		$(for name in "${@:2}"; do echo "  - {name: $name, keySha256: ['$(sha256sum <<<"$name" | cut -c1-64)']}"; done)
	END
}

test_1_the_chart_is_synced_with_its_own_namespaces() {
	is_synced apim "$TMP/git/platform.git"
	expect namespace/wso2-system k get namespaces -o name --field-selector metadata.name=wso2-system \
		-l pod-security.kubernetes.io/enforce=restricted,app.kubernetes.io/part-of=apim-operator
	reports apim 'all(.resources[]; .namespace != "default")'
}

test_2_the_hook_waits_until_the_api_is_ready() {
	git init -qb main "$shop"
	mkdir "$shop/apis"
	block docs/how-to/from-staging-to-production.md yaml 2 >"$shop/kustomization.yaml"
	cp deploy/team/references.yaml "$shop"
	echo '{openapi: 3.0.0, info: {title: Store, version: v1}, paths: {/products: {get: {responses: {"200": {description: fine}}}}}}' >"$shop/apis/store.yaml"
	manifests_write products kept leaked
	commit "$shop"
	application_apply 2
	eventually exists deployment store -n shop
	eventually health_is store Progressing .
	gone configmap smoke-test -n shop
	eventually is_deployed
	exists configmap smoke-test -n shop
}

test_3_a_healthy_api_shows_its_misspelt_backend() {
	manifests_write prodcts kept leaked
	push
	eventually is_deployed
	eventually health_is store Healthy 'Service .prodcts. not found'
}

test_4_a_refused_write_does_not_block_the_revocation_of_a_key() {
	k create quota one -n shop --hard=services.loadbalancers=1
	k patch quota one -n shop --subresource=status --type=merge -p '{"status": {"hard": {"services.loadbalancers": "1"}, "used": {"services.loadbalancers": "1"}}}'
	api_print refused products >>"$shop/manifests.yaml"
	push
	eventually condition api refused Ready False Forbidden shop
	refresh # Argo CD does not react to a new message while the health stays the same.
	eventually health_is refused Progressing quota
	manifests_write products kept
	push
	expect 'kept leaked' consumers
	k wait api/refused -n shop --for=condition=Stalled --timeout="$((300 + PATIENCE))s"
	eventually expect kept consumers
	eventually gone api refused -n shop
	eventually is_deployed
}

test_5_self_healing_finds_nothing_that_the_operator_has_changed() {
	is_synced apim "$TMP/git/platform.git"
	k get application apim -n argocd -o json | jq '.status | {syncs: [.history[].deployedAt], last: .operationState.operation}'
	reports apim '(.history | length) == 1 and .operationState.operation.sync.autoHealAttemptsCount == null'
}

argocd_install() {
	k create namespace argocd &&
		k create -n argocd -f "$argocd/manifests" &&
		crds_await crd --all &&
		k patch secret argocd-secret -n argocd -p '{"stringData": {"server.secretkey": "unused"}}' &&
		k create -n argocd -f - <<<'{"apiVersion": "argoproj.io/v1alpha1", "kind": "AppProject", "metadata": {"name": "default"}, "spec": {"sourceRepos": ["*"],
			"destinations": [{"server": "*", "namespace": "*"}], "clusterResourceWhitelist": [{"group": "*", "kind": "*"}]}}' &&
		bash -c "$(block "$page" sh 1)"
}
argocd_start() { # PROGRAM ARGUMENT...
	start "$1" env ARGOCD_BINARY_NAME="$1" ARGOCD_FAKE_IN_CLUSTER=true ARGOCD_GPG_ENABLED=false TMPDIR="$TMP" argocd --redis 127.0.0.1:6379 "${@:2}"
}
is_listening() { [[ -n $(ss -Htln "sport = :$1") ]]; }

git init -qb main "$TMP/git/platform.git"
tar -xf "$chart" -C "$TMP/git/platform.git"
commit "$TMP/git/platform.git"
start git "$(git --exec-path)/git-daemon" --listen=127.0.0.1 --export-all --base-path="$TMP/git"
start redis "$argocd/redis/bin/redis-server" --bind 127.0.0.1 --save ''
# Argo CD deletes in the foreground, which needs the garbage collector.
start collector kube-controller-manager --kubeconfig="$KUBECONFIG" --controllers=garbagecollector --leader-elect=false --secure-port=0
start_registry
argocd_install >/dev/null || exit 1
argocd_start argocd-repo-server --disable-tls
eventually is_listening 8081 || exit 1
argocd_start argocd-application-controller -n argocd --repo-server 127.0.0.1:8081 --repo-server-plaintext --persist-resource-health
application_apply 1 >/dev/null && eventually is_synced apim "$TMP/git/platform.git" || exit 1
start_bus
for service in "${services[@]}"; do start_service "$service"; done
run_tests
