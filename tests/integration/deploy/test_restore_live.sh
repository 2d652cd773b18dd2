#!/usr/bin/env bash
# test_restore_live.sh: a restore harms nothing else in a cluster that is in use, and drops no protection. No operator runs. Tests run in order.
# full (outages): it restores several times
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
backup=$TMP/backup.json

k() { kubectl "$@"; }
restore() { deploy/restore.sh "$backup" "$@" | tee "$TMP/said"; }
said() { same "$(printf '%s\n' "$@" | sort)" "$(sed '1d; $d' "$TMP/said" | sort)"; }
conflicts() { grep '^  ' "$TMP/error" | sort | paste -sd,; }
versions() { k get apis,securities,apipolicies,secrets,configmaps,networkpolicies -A -o json | jq -c '.items[].metadata | [.name, .resourceVersion]'; }
values() { k get -n shop "$@" -o 'jsonpath={.items[*].data.day}'; }
custom() { printf -- '---\n{apiVersion: wso2.com/v1alpha1, kind: %s, metadata: {%s}, spec: {%s}}\n' "$@"; }
data() { printf -- '---\n{apiVersion: v1, kind: %s, metadata: {namespace: %s, name: %s}, data: {day: %s}}\n' "$@"; }

# Sets everything that changes after the backup. DAY is also valid base64.
objects_apply() { # DAY NUMBER
	local name
	{
		for name in orders login; do data Secret shop "$name" "$1"; done
		for name in orders login hook; do data ConfigMap shop "$name" "$1"; done
		data ConfigMap wso2-system controller-config "$1"
		data ConfigMap wso2-system istio-ca-root-cert "$1"
		custom Security 'namespace: shop, name: staff' 'type: basic, securityConfig: [{credentials: login}]'
		custom Security 'namespace: shop, name: keys' "type: apiKey, consumers: [{name: a, keySha256: ['$(printf %064d "$2")']}]"
		custom APIPolicy 'name: company' "overrides: {sourceRanges: {allow: [10.$2.0.0/16]}}"
		printf -- '---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {namespace: shop, name: port}, spec: {ingress: [ports: [port: %s]]}}\n' "$2"
	} | k apply --validate=false -f -
}

test_1_a_failed_backup_keeps_the_earlier_one() {
	deploy/backup.sh "$backup"
	expect 600 stat -c %a "$backup"
	cp "$backup" "$TMP/earlier"
	sed '/client-certificate-data/d; s|client-key-data:.*|token: expired|' "$KUBECONFIG" >"$TMP/expired"
	KUBECONFIG=$TMP/expired fails deploy/backup.sh "$backup"
	cmp "$backup" "$TMP/earlier"
	expect "$backup" compgen -G "$backup*"
}

test_2_a_dry_run_prints_the_changes_and_makes_none() {
	objects_apply tues 2
	k delete api/orders apipolicy/{shops,labs,others} networkpolicy/team-ingress -n shop
	versions >"$TMP/before"
	restore --replace --dry-run shop wso2-system
	expect "context: $(k config current-context)" head -n 1 "$TMP/said"
	said 'create '{'API shop/orders','APIPolicy shops','NetworkPolicy shop/team-ingress'} \
		'replace '{'ConfigMap '{shop/orders,shop/hook,wso2-system/controller-config},'Secret shop/login','Security shop/keys'} \
		'keep '{'ConfigMap '{shop/login,wso2-system/istio-ca-root-cert},'Secret shop/orders','APIPolicy company','NetworkPolicy shop/port'}', which differs from the backup'
	versions | diff "$TMP/before" -
}

test_2b_without_an_option_changed_objects_stop_the_restore() {
	versions >"$TMP/before"
	fails restore shop 2>"$TMP/error"
	expect '  ConfigMap shop/hook,  ConfigMap shop/orders,  Secret shop/login,  Security shop/keys' conflicts
	grep -e '--missing .* --replace ' "$TMP/error"
	fails restore --dry-run 2>"$TMP/error"
	conflicts | grep 'APIPolicy company,.* Secret shop/orders,'
	fails grep istio "$TMP/error"
	versions | diff "$TMP/before" -
}

test_3_missing_changes_no_existing_object() {
	restore --missing shop
	grep -x 'keep Security shop/keys, which differs from the backup' "$TMP/said"
	same '>orders >shops >team-ingress' "$(versions | diff "$TMP/before" - | sed -nE 's/^([<>]) ."([^"]*).*/\1\2/p' | xargs)"
}

test_4_a_namespace_gets_back_only_what_its_objects_name() {
	restore --replace shop
	expect 'mond mond mond' values configmap/{orders,hook} secret/login
	expect 'tues tues' values configmap/login secret/orders
	expect 10.2.0.0/16 k get apipolicy company -o 'jsonpath={..allow[0]}'
	expect 2 k get networkpolicy port -n shop -o 'jsonpath={.spec..port}'
}

test_4b_without_an_option_an_unchanged_object_keeps_its_new_annotation() {
	k annotate security keys -n shop example.com/owner=ann
	k delete api orders -n shop
	restore shop
	grep -x 'create API shop/orders' "$TMP/said"
	expect ann k get security keys -n shop -o 'jsonpath={.metadata.annotations.example\.com/owner}'
}

test_5_another_installation_needs_force() {
	local context
	data Secret wso2-system apim-api-keys tues | k apply -f -
	versions >"$TMP/before"
	fails restore 2>"$TMP/error"
	fails restore --missing shop 2>>"$TMP/error"
	expect 2 grep -c 'apim-api-keys differs from the backup' "$TMP/error"
	versions | diff "$TMP/before" -

	# Without --context, this configuration reaches no cluster.
	context=$(k config current-context)
	k config view --raw -o json | jq '.["current-context"] = "gone"' >"$TMP/kubeconfig"
	KUBECONFIG=$TMP/kubeconfig restore --force --replace --context "$context"
	grep -x 'replace Secret wso2-system/apim-api-keys' "$TMP/said"
	expect 'mond mond' values configmap/login secret/orders
}

test_6_the_operators_namespace_returns_with_its_protections() {
	local protections=(-f deploy/admission -f deploy/controller-configs/network_policy.yaml)
	k delete "${protections[@]}"
	k delete secret apim-api-keys -n wso2-system
	restore --missing wso2-system
	k diff "${protections[@]}"
	k get secret apim-api-keys -n wso2-system
}

test_7_wrong_arguments_are_refused() {
	fails restore --overwrite 2>"$TMP/error"
	grep 'there is no option --overwrite' "$TMP/error"
	fails restore --missing --replace 2>"$TMP/error"
	grep 'pass only one of them' "$TMP/error"
	fails restore --context --force 2>"$TMP/error"
	grep 'context needs a name' "$TMP/error"
	k get configmaps -n shop -o json >"$TMP/list.json"
	expect_failure 1 "error: $TMP/list.json is not a backup; pass a file that backup.sh wrote" deploy/restore.sh "$TMP/list.json"
}

# This backup has every kind of record that a real portal writes, and the settings of its sign-in, which an administrator has created.
released=tests/released/8-c9b1f21/backup.json
portal_restore() { deploy/restore.sh --force --missing "$1" wso2 | tee "$TMP/said"; } # BACKUP
portal_objects() { k get portalapis,portalapplications,configmaps,secrets -n wso2 -o name | sort; }

test_8_missing_restores_a_lost_portal_even_after_a_failure() {
	jq 'first(.items[] | select(.kind == "PortalApplication")).metadata.labels["not a label"] = ""' "$released" >"$TMP/damaged.json"
	fails portal_restore "$TMP/damaged.json"
	k get secret wso2apim-keys -n wso2
	portal_restore "$released"
	expect "$(jq '[.items[] | select(.metadata.namespace == "wso2")] | length' "$TMP/damaged.json")" grep -c '' <(portal_objects)
}

test_9_missing_brings_back_no_record_of_a_portal_that_has_data() {
	local kept deleted
	portal_objects >"$TMP/all"
	kept=$(grep -m1 ^portalapplication "$TMP/all")
	mapfile -t deleted < <(grep -vxF "$kept" "$TMP/all")
	k delete -n wso2 --wait=false "${deleted[@]}"
	portal_restore "$released"
	expect "$(printf '%s\n' {configmap,secret}/portal-people "$kept" | sort)" portal_objects
	expect "$((${#deleted[@]} - 2))" grep -c '^skip ' "$TMP/said"

	fails deploy/restore.sh --force "$released" wso2 2>"$TMP/error"
	grep '^  ConfigMap wso2/portal-tokens-.*, which the portal may have deleted on purpose' "$TMP/error"
	deploy/restore.sh --force --replace "$released" wso2
	portal_objects | diff "$TMP/all" -
}

test_9b_the_former_address_of_a_load_balancer_is_printed_with_its_remedy() {
	local name
	for name in ip dns; do
		custom API "namespace: shop, name: $name" 'definition: {configmapName: orders}' | k create -f -
		k create -f - <<<"{apiVersion: v1, kind: Service, spec: {type: LoadBalancer, ports: [port: 9095]}, metadata: {namespace: shop, name: $name,
			labels: {app.kubernetes.io/managed-by: api-svc, apim.wso2.com/owner: $name},
			ownerReferences: [{apiVersion: wso2.com/v1alpha1, kind: API, name: $name, uid: $(k get api "$name" -n shop -o 'jsonpath={.metadata.uid}')}]}}"
	done
	k patch api ip -n shop --subresource=status --type=merge -p 'status: {children: [{kind: Service, name: ip, state: 203.0.113.7}]}'
	k patch api dns -n shop --subresource=status --type=merge -p 'status: {children: [{kind: Service, name: dns, state: lb.example}]}'
	deploy/backup.sh "$backup"
	k delete -n shop {api,service}/{ip,dns}
	restore --missing shop
	grep 'Service shop/dns had the address lb.example, .* host name cannot be requested' "$TMP/said"
	eval "$(sed -n 's/^Service shop.ip had the address 203.0.113.7, .* again: //p' "$TMP/said")"
	expect 203.0.113.7 k get service ip -n shop -o 'jsonpath={.spec.loadBalancerIP}'
}

set_up() {
	k create -f deploy/crds
	crds_await crd --all
	for name in wso2-system shop; do k create namespace "$name"; done
	k apply -f deploy/admission -f deploy/controller-configs/network_policy.yaml
	k apply -n shop -f deploy/team/network-policies.yaml
	objects_apply mond 1
	{
		data Secret wso2-system apim-api-keys mond
		custom API 'namespace: shop, name: orders' 'definition: {configmapName: orders}'
		custom APIPolicy 'name: shops' 'namespaces: ["sh*"], defaults: {retries: 1}'
		custom APIPolicy 'name: labs' 'namespaces: [lab], defaults: {retries: 1}'
		custom APIPolicy 'name: others' 'exceptNamespaces: [shop, "wso2*"], defaults: {retries: 1}'
	} | k apply -f -
	k patch api orders -n shop --subresource=status --type=merge -p 'status: {dependencies: [{kind: ConfigMap, namespace: shop, name: hook}]}'
}
set_up >/dev/null || exit 1
run_tests
