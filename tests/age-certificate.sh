#!/usr/bin/env bash
# age-certificate.sh CERTIFICATE KEY: signs a self-signed certificate again, so that it is 80 days old and has 10 days left.
# Only "openssl ca" can set a start date in OpenSSL 3.0.
set -euo pipefail
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
touch "$dir/index"
cat >"$dir/conf" <<END
[ca]
default_ca = own
[own]
database = $dir/index
serial = $dir/serial
new_certs_dir = $dir
copy_extensions = copy
default_md = sha256
policy = any
[any]
commonName = supplied
END
day() { date -u -d "$1 days" +%y%m%d%H%M%SZ; }
openssl x509 -x509toreq -copy_extensions copy -in "$1" -key "$2" -out "$dir/request"
openssl ca -batch -notext -config "$dir/conf" -selfsign -rand_serial -keyfile "$2" -in "$dir/request" \
	-startdate "$(day -80)" -enddate "$(day +10)" -out "$1" 2>/dev/null
