#!/usr/bin/env bash
# Each way in which a gateway or a backend fails is shown at the API, and ends with its cause.
# alone: a silent webhook slows api-svc for everybody
# full (faults): it waits for kubelet and controllers to give up
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "a webhook on the host"
story "kubectl get apis names what is wrong"
recovers() {
	local since=$SECONDS
	within 60 "afterwards the API is ready" ready store
	echo "# $((SECONDS - since)) s"
}
backend
document store '!/products' | give store-swagger
k create quota no-balancers --hard=services.loadbalancers=0 >/dev/null
api store
quietly_within 180 "the image is built" is store Built 'True *'
reports 30 "a quota refuses the Service" store '*Service*exceeded quota: no-balancers*raise the quota*'
k delete quota no-balancers >/dev/null
recovers

k create quota no-pods --hard=pods=0 >/dev/null
edit store '{"environmentVariables": ["OTEL_SERVICE_NAME=a"]}'
reports 30 "a quota refuses the pod" store 'the pod is refused: *quota: no-pods*raise the quota*'
sleep 45 # the ReplicaSet now backs off for 40 s
k delete quota no-pods >/dev/null
recovers

edit store '{"placement": {"nodeSelector": {"disk": "none"}}}'
reports 30 "no node fits" store "no node takes the pod: *didn't match*"
edit store '{"placement": {"nodeSelector": null, "affinity": {"nodeAfinity": {}}}}'
reports 30 "a misspelt member of the affinity" store '*nodeAfinity*spec.placement'
edit store "{\"placement\": null, \"image\": \"$REGISTRY/shop.absent:1\"}"
reports 30 "the image cannot be pulled" store 'the image cannot be pulled: *absent:1*'
set_key tenantIsolation false
# shellcheck disable=SC2016 # Kubernetes expands it, so api-svc cannot refuse it
edit store '{"image": null, "environmentVariables": ["A=loud", "GATEWAY_LOG_LEVEL=$(A)"]}'
reports 30 "the gateway exits, with its last lines" store 'container mgwstore exits with code 2*GATEWAY_LOG_LEVEL: "loud"*'
edit store '{"environmentVariables": null}'
set_key tenantIsolation true
recovers

k scale deployment store --replicas=0 >/dev/null
reports 30 "the gateway is scaled to 0" store '*scaled to 0*kubectl scale*'
k scale deployment store --replicas=1 >/dev/null
recovers

# It accepts connections and never answers.
python3 -uc 'import socket, sys, time; s = socket.create_server((sys.argv[1], 0)); print(s.getsockname()[1]); time.sleep(600)' "$HOST_IP" >"$TMP/port" &
afterwards "kill $!; kubectl delete validatingwebhookconfiguration $NS"
quietly_within 10 "the webhook listens" test -s "$TMP/port"
kubectl apply -f - >/dev/null <<END
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: $NS}
webhooks:
  - name: silent.example.com
    clientConfig: {url: "https://$HOST_IP:$(<"$TMP/port")"}
    rules: [{apiGroups: [policy], apiVersions: [v1], resources: [poddisruptionbudgets], operations: [CREATE]}]
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $NS}}
    admissionReviewVersions: [v1]
    sideEffects: None
END
webhook_hangs() { ! k create pdb probe --selector=a=b --max-unavailable=1 --dry-run=server --request-timeout=2s; }
quietly_within 20 "the webhook is in force" webhook_hangs
edit store '{"disruptionBudget": {"maxUnavailable": 1}}'
reports 30 "a webhook does not answer" store '*failed calling webhook "silent.example.com"*repair that webhook*'
kubectl delete validatingwebhookconfiguration "$NS" >/dev/null
recovers

set_key allowedHosts "$NS: [$NS.example]"
for name in store rival; do api "$name" "{\"definition\": {\"configmapName\": \"store-swagger\"}, \"ingressHostname\": \"$NS.example\"}"; done
quietly_within 180 "the second API is built" is rival Built 'True *'
reports 30 "another API has the host" rival '*is taken by API "store"*'
same "its endpoint is pending" '<pending>' "$(address rival)"

openssl req -x509 -newkey rsa:2048 -nodes -keyout "$TMP/key" -subj /CN=soon -days 90 -out "$TMP/certificate.crt" 2>/dev/null
tests/age-certificate.sh "$TMP/certificate.crt" "$TMP/key"
k create secret generic soon --from-file="$TMP/certificate.crt" >/dev/null
edit store '{"definition": {"endpointCertificates": ["soon"]}}'
reports 30 "a certificate expires soon" store '*Secret "soon" expires within 10 days*'
openssl req -new -key "$TMP/key" -subj /CN=past | openssl x509 -req -signkey "$TMP/key" -days 0 -out "$TMP/certificate.crt" 2>/dev/null
k create secret generic past --from-file="$TMP/certificate.crt" >/dev/null
edit store '{"definition": {"endpointCertificates": ["past"]}}'
reports 30 "a certificate has expired" store '*Secret "past" expired at*'

k apply -f - >/dev/null <<END
---
{apiVersion: wso2.com/v1alpha1, kind: TargetEndpoint, metadata: {name: pets}, spec: {ports: [{name: http, port: 8080}], deploy: {name: pets, dockerImage: "$REGISTRY/absent:2"}}}
---
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: idp}, spec: {type: JWT, issuer: idp, jwksURL: "http://products/absent"}}
END
document pets '!/products' | sed 's|"http://products[^"]*"|pets|' | give zoo-swagger
api zoo
reports 30 "the backend's image cannot be pulled" zoo 'TargetEndpoint *pets*cannot be pulled*absent:2*'
# Another gateway listens on the same ports, without declaring them.
target pets "{\"mode\": \"sidecar\", \"deploy\": {\"dockerImage\": \"$(k get api store -o jsonpath='{.status.image.ref}')\"}}"
reports 180 "a sidecar takes a port of the gateway" zoo '*two containers of the pod listen on one port*'
k delete api zoo store rival >/dev/null

{ document keys && echo 'security: [{idp: []}]'; } | give keys-swagger
api keys
quietly_within 180 "the gateway runs" ready keys
reports 30 "the keys of an issuer cannot be fetched" keys '*cannot fetch the keys at http://products/absent: *'
