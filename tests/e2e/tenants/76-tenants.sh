#!/usr/bin/env bash
# The defaults of a new installation, and a backend's password from a Secret (docs/security.md).
# full (system): unit tests cover the isolation of tenants
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "a password goes only to its backend, and an API cannot weaken its gateway"
same "only the sample certificate is listed as insecure" $'False\n- controller-config.trustSampleCertificate' \
	"$(ks get configmap operator-status -o jsonpath='{.data.SecureDefaults}' | cut -d: -f1)"

# One pod behind two Services. It answers with the credentials that it gets.
# shellcheck disable=SC2016 # variables of nginx
sed 's|/assertion|/whoami|; s|$http_x_jwt_assertion|$http_authorization|' deploy/samples/backend/nginx.conf | give mirror nginx.conf
k create deployment mirror --image="$(image samples)" --dry-run=client -o json |
	jq '.spec.template.spec |= (.volumes = [{name: "conf", configMap: {name: "mirror"}}] | .containers[0].volumeMounts = [{name: "conf", mountPath: "/etc/nginx"}])' |
	k apply -f - >/dev/null
for name in products other; do k expose deployment mirror --name=$name --port=80 --target-port=8080 >/dev/null; done

login() {
	k create secret generic login --from-literal=api=store --from-literal=backends="http://products.$NS.svc.cluster.local" \
		--from-literal=username=shop --from-literal=password="$1" --dry-run=client -o json | k apply -f - >/dev/null
}
backend_gets() { request 200 store /store/1.0.0/whoami && [[ $(jq -r .assertion "$TMP/body") == "$1" ]]; }
basic() { echo "Basic $(printf 'shop:%s' "$1" | base64)"; }

login sesame
document store '!/whoami' | give store-swagger
api store '{"backendSecrets": ["login"]}'
within 180 "the API is ready" ready store
within 60 "the backend gets the password" backend_gets "$(basic sesame)"
if [[ ${CLUSTER:-local} == local ]]; then
	logs_caller() { k logs -l app=store --tail=-1 | grep -F "\"$HOST_IP\""; }
	within 30 "the access log has the caller's address, not a node's" logs_caller
fi
k get apis,configmaps,deployments,replicasets,pods,events -o json >"$TMP/visible"
same "nothing that role view reads contains it" 0 "$(grep -c -e sesame -e "$(printf sesame | base64)" "$TMP/visible" || true)"

k apply -f deploy/team/roles.yaml >/dev/null
kubectl config view --flatten --minify -o json | jq --arg token "$(k create serviceaccount author >/dev/null && k create token author)" '.users[0].user = {$token}' >"$TMP/author"
k create rolebinding pipeline --role=apim-author --serviceaccount="$NS:author" >/dev/null
as_author() { KUBECONFIG=$TMP/author "$@"; }
within 30 "Role apim-author is enough for apictl" as_author "$B/bin/apictl" update api store -n "$NS" --replicas=1 --wait --timeout=20
same "and reads no Secret" no "$(as_author kubectl auth can-i get secrets -n "$NS" || true)"

pod=$(k get pods -l app=store -o jsonpath='{.items[0].status.podIP}')
# connect_status URL: curl's exit status; 7 is a refused connection.
connect_status() { curl -sk --max-time 5 -o /dev/null "$1" && echo 0 || echo $?; }
same "the pod answers with TLS" 0 "$(connect_status "https://$pod:9095/health")"
same "and does not listen without" 7 "$(connect_status "http://$pod:9090/health")"

login another
within 90 "a changed password reaches the backend" backend_gets "$(basic another)"
edit store '{"environmentVariables": ["store_1_0_0_prod_endpoint_0=http://other"]}'
within 90 "another backend gets no password" backend_gets ""

edit store "{\"ingressHostname\": \"$NS.example\"}"
within 30 "a host that the namespace was not given is refused" is store Exposed 'False RefNotPermitted: *allowedHosts*'
same "apictl wait reports that" "refused RefNotPermitted" \
	"$("$B/bin/apictl" wait api/store -n "$NS" --timeout="$PATIENCE" -o json 2>/dev/null | jq -r '"\(.state) \(.reason)"')"
now "and there is no Ingress" none ingress
edit store '{"environmentVariables": ["GATEWAY_REVOKED=/none"]}'
within 30 "a variable that moves a file is refused" is store Accepted 'False InvalidEnvironmentVariable: *GATEWAY_REVOKED*'
