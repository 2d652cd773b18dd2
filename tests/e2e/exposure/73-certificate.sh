#!/usr/bin/env bash
# An API has a certificate of its own, which is renewed without a restart.
# full (exposure): the conformance suite renews a certificate without a cluster
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "callers verify the certificate of an API"
certify() { # new|old
	openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=store -addext subjectAltName=DNS:store.example -days 90 \
		-keyout "$TMP/tls.key" -out "$TMP/tls.crt" 2>/dev/null
	[[ $1 == new ]] || "$REPO/tests/age-certificate.sh" "$TMP/tls.crt" "$TMP/tls.key"
	k create secret tls store-tls --cert="$TMP/tls.crt" --key="$TMP/tls.key" --dry-run=client -o yaml | k apply -f - >/dev/null
}
is_trusted() {
	curl -fsS -m 5 --noproxy '*' --cacert "$TMP/tls.crt" --resolve "store.example:9095:$(address store)" https://store.example:9095/store/1.0.0/products
}
backend
document store '!/products' | give store-swagger
api store '{"tlsSecretName": "store-tls"}'
within 60 "the API waits for its Secret" is store ResolvedRefs 'False SecretNotFound: *kubectl create secret tls store-tls*'
certify old
within 240 "with the Secret it is ready" ready store
within 60 "curl needs no -k" is_trusted
now "the certificate's end is announced" is store CertificatesValid 'True CertificateExpiresSoon: *store-tls*'
pods=$(pods_of store)
certify new
quietly_within 30 "the edit is awaited" "$B/bin/apictl" wait api/store -n "$NS" --timeout=45
now "after apictl wait, a renewed certificate is served" is_trusted
same "by the same pods" "$pods" "$(pods_of store)"
