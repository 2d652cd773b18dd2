#!/usr/bin/env bash
# cert-manager issues the certificate of an API, and renews it with a new key while callers verify it.
# full (cert-manager): it needs cert-manager
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it installs cert-manager"
story "cert-manager renews a certificate under load"

crds=build/tools/cert-manager/crds
afterwards "kubectl delete --ignore-not-found -f $crds"
kubectl apply --server-side -f "$crds" >/dev/null
crds_await -f "$crds"
build/tools/cert-manager/bin/controllers >"$TMP/cert-manager.log" 2>&1 &
afterwards "kill $!"

backend
no_limits
document store '!/products' | give store-swagger
api store '{"tlsSecretName": "store-tls"}'
# An hour is its shortest duration. The certificate is due 30 seconds after each renewal.
k apply -f - >/dev/null <<END
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: self-signed}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: ca}
spec: {isCA: true, commonName: ca, secretName: ca, issuerRef: {name: self-signed}}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: ca}
spec: {ca: {secretName: ca}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: store}
spec:
  secretName: store-tls
  dnsNames: [store.example]
  duration: 1h
  renewBefore: 59m30s
  privateKey: {rotationPolicy: Always}
  issuerRef: {name: ca}
END
within 240 "the API is ready with cert-manager's Secret" ready store
k get secret ca -o jsonpath='{.data.tls\.crt}' | base64 -d >"$TMP/ca.crt"

# Each call makes a new connection, verifies the certificate, and records its serial number.
verified_call() {
	curl -fsS -m 5 --noproxy '*' --cacert "$TMP/ca.crt" --resolve "store.example:9095:$at" -o /dev/null -w '%{certs}' \
		https://store.example:9095/store/1.0.0/products | grep -m1 '^Serial Number' >>"$TMP/serials"
}
quietly_within 60 "the API has an address" is store Exposed 'True *'
at=$(address store)
within 60 "a caller verifies the certificate" verified_call

pods=$(pods_of store)
under_load store /store/1.0.0/products
has_seen() { # CERTIFICATES
	verified_call 2>>"$TMP/failures" || echo "a call failed" >>"$TMP/failures"
	(($(sort -u "$TMP/serials" | wc -l) >= $1))
}
within 180 "two renewals reach the callers" has_seen 3
same "no new connection failed" "" "$(<"$TMP/failures")"
no_request_failed "no call on a kept connection failed"
same "the pod is the same" "$pods" "$(pods_of store)"
