# shellcheck shell=bash
# Starts a DNS server, an ACME server that accepts no earlier proof, and cert-manager. $TMP/root.crt verifies the issued certificates.
# Source this file after the scenario's call of `story`.

in_background() { # NAME COMMAND…
	"${@:2}" >"$TMP/$1.log" 2>&1 &
	afterwards "kill $!"
}

dns=127.0.0.1:$(free_port) records=127.0.0.1:$(free_port) acme=127.0.0.1:$(free_port) roots=127.0.0.1:$(free_port)
in_background dns build/tools/pebble/bin/pebble-challtestsrv -dns01 "$dns" -management "$records" \
	-defaultIPv4 '' -defaultIPv6 '' -http01 '' -https01 '' -tlsalpn01 ''
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=pebble -addext subjectAltName=IP:127.0.0.1 \
	-keyout "$TMP/pebble.key" -out "$TMP/pebble.crt" 2>/dev/null
cat >"$TMP/pebble.json" <<END
{"pebble": {"listenAddress": "$acme", "managementListenAddress": "$roots", "httpPort": 80, "tlsPort": 443,
  "certificate": "$TMP/pebble.crt", "privateKey": "$TMP/pebble.key"}}
END
in_background pebble env PEBBLE_VA_NOSLEEP=1 PEBBLE_AUTHZREUSE=0 PEBBLE_WFE_NONCEREJECT=0 \
	build/tools/pebble/bin/pebble -config "$TMP/pebble.json" -dnsserver "$dns"
quietly_within 60 "pebble runs" curl -fsS --cacert "$TMP/pebble.crt" -o "$TMP/root.crt" "https://$roots/roots/0"

now "the solver's image is pushed" env HOME="$OWN_HOME" deploy/local/images.sh acmesolver
crds=build/tools/cert-manager/crds
afterwards "kubectl delete --ignore-not-found --timeout=60s -f $crds"
kubectl apply --server-side -f "$crds" >/dev/null
crds_await -f "$crds"
in_background cert-manager build/tools/cert-manager/bin/controllers \
	--acme-http01-solver-image="$(image_of acmesolver)" --acme-http01-solver-nameservers="$dns"
afterwards "k delete certificates,orders,challenges --all --timeout=30s" # their finalizers need the controllers

record_add() { # HOST ADDRESS
	quietly_within 60 "$1 has a record" curl -fsS -d "{\"host\": \"$1\", \"addresses\": [\"$2\"]}" "http://$records/add-a"
}

# Points the Issuer on standard input to this ACME server.
with_pebble() { sed "s|server: .*|server: https://$acme/dir\n    caBundle: $(base64 -w0 "$TMP/pebble.crt")|"; }

# This is what cmctl renew does.
certificate_renew() {
	k patch certificate "$1" --subresource=status --type=json -p '[{"op": "add", "path": "/status/conditions/-",
		"value": {"type": "Issuing", "status": "True", "reason": "ManuallyTriggered", "message": "renew"}}]' >/dev/null
}
