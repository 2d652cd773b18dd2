#!/usr/bin/env bash
# The chart of the previous release is installed and used, then upgraded to this tree's chart while requests run.
# full (helm): it builds that release, and every gateway twice
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "helm upgrade replaces release $release under load without a failed request"
registry=$LOCAL_REGISTRY/upgrade

# chart_make TREE IMAGES OUT: copies the images to $registry, where the chart expects them all, and packages the chart.
chart_make() {
	local name
	mkdir -p "$3" "$1/build/tools"
	[[ -e $1/build/tools/helm ]] || ln -s "$TREE/build/tools/helm" "$1/build/tools/helm"
	for name in operator portal toolkit gateway nats kaniko; do
		skopeo copy -q --preserve-digests --{src,dest}-tls-verify=false --digestfile "$3/digest" \
			"docker://$(sed -n "s/^$name=//p" "$2")" "docker://$registry/$name" || return 1
		echo "$name: $(<"$3/digest")" >>"$3/digests.yaml"
	done
	"$1/deploy/dist/chart.sh" "$3/digests.yaml" "$3"
}

release_prepare operator portal toolkit gateway
now "the release's chart is packaged" chart_make "$old" "$TMP/images.env" "$TMP/old"
now "and that of this tree" chart_make "$TREE" "$B/images.env" "$TMP/new"
now "Helm installs the release" helm install apim "$TMP"/old/*.tgz --namespace "$NS" --set "registry.address=http://$registry" --wait
apis_add
portal_use
default_security() { ks get security default-security-jwt -o 'jsonpath={.metadata.uid} {.spec}'; }
ks create secret generic partner-certificate --from-file="$TMP/partner.crt" >/dev/null
now "an administrator adds an issuer to the default Security" ks patch security default-security-jwt --type=merge \
	-p '{"spec": {"securityConfig": [{"issuer": "https://partner.example", "audience": "stores", "certificate": "partner-certificate"}]}}'
edited=$(default_security)

loads_start
now "Helm upgrades to this tree" helm upgrade apim "$TMP"/new/*.tgz --namespace "$NS" --reuse-values --wait
upgrade_check
portal_check
same "the default Security is the administrator's still" "$edited" "$(default_security)"
