#!/usr/bin/env bash
# mirrors.sh: configures Debian's container image for a company's network. The Dockerfile runs it before the first download.
#
#   DEBIAN_MIRROR, DEBIAN_SECURITY_MIRROR   replace the addresses of Debian's two archives
#   EXTRA_CA_CERTS                          certificates in PEM format that all downloads trust, in addition to the public CAs
set -euo pipefail
sources=/etc/apt/sources.list.d/debian.sources
bundle=/etc/ssl/certs/ca-certificates.crt
local_cas=/usr/local/share/ca-certificates

fail() { echo "mirrors: $1" >&2 && exit 2; }

# mirror_set SUITE VARIABLE: replaces the address of that suite, if the variable is set.
mirror_set() {
	local url=${!2:-}
	[[ -n $url ]] || return 0
	[[ $url =~ ^https?://[^[:space:]]+$ ]] || fail "$2 is \"$url\": use a URL such as http://mirror.example/debian"
	URL=$url SUITE=$1 perl -00 -pi -e 's/^URIs: .*/URIs: $ENV{URL}/m if /^Suites: $ENV{SUITE}\s/m' "$sources"
}

mirror_set trixie DEBIAN_MIRROR
mirror_set trixie-security DEBIAN_SECURITY_MIRROR

[[ -n ${EXTRA_CA_CERTS:-} ]] || exit 0
[[ $EXTRA_CA_CERTS == *'-----BEGIN CERTIFICATE-----'* ]] ||
	fail "EXTRA_CA_CERTS contains no certificate: pass the contents of a PEM file, as in EXTRA_CA_CERTS=\"\$(cat ca.crt)\""
# The package ca-certificates later rebuilds the bundle, with the local CAs. apt may need them to download that package.
mkdir -p "$local_cas" "${bundle%/*}"
echo "$EXTRA_CA_CERTS" | tee "$local_cas/extra.crt" >>"$bundle"
echo "Acquire::https::CAInfo \"$bundle\";" >/etc/apt/apt.conf.d/ca-bundle
