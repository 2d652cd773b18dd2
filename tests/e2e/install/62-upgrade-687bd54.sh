#!/usr/bin/env bash
# Release 687bd54 is installed and used, then upgraded to this tree while requests run.
# full (upgrade): it builds that release, and every gateway twice
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=687bd54
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "release $release is upgraded under load without a failed request"

# The release's own apt.sh would remove Docker.
now "the release's libraries are installed" deploy/local/apt.sh g++ libvalijson-dev rapidjson-dev libre2-dev
release_prepare operator toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
apis_add
owners() { k get configmap "$1-swagger" -o jsonpath='{.metadata.ownerReferences[*].kind}'; }
same "the release made the API an owner of a person's ConfigMap" API "$(owners applied)"

loads_start
now "the administrator keeps trusting the article's token" ks patch configmap controller-config -p '{"data": {"trustSampleCertificate": "true"}}'
now "this tree is installed over it" operator_install
same "the settings of the release stay" 'false ' "$(ks get configmap apim-config -o 'jsonpath={.data.verifyHostname} {.data.httpsOnly}')"
same "and those of its bus" 'optional open' "$(ks get configmap bus-config -o 'jsonpath={.data.tls} {.data.monitoring}')"
may_read_secrets() { kubectl auth can-i get secrets -n "$1" --as="system:serviceaccount:$SYSTEM:api-svc" || true; }
same "the services have rights where the APIs are, and lost the others" 'yes no' "$(may_read_secrets "$NS") $(may_read_secrets kube-system)"
upgrade_check
same "the build namespace refuses root" restricted \
	"$(kubectl get namespace wso2-builds -o 'jsonpath={.metadata.labels.pod-security\.kubernetes\.io/enforce}')"
now "builder kaniko is not set for the administrator" test "$(ks get configmap controller-config -o 'jsonpath={.data.builder}')" != kaniko
for name in "${apis[@]}"; do same "$name no longer owns its document" "" "$(owners "$name")"; done

k delete api applied --timeout=60s >/dev/null
within 60 "a deleted API's gateway is deleted" gone deployment applied
now "the person's ConfigMap is not" k get configmap applied-swagger
