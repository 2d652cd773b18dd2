#!/usr/bin/env bash
# debian.sh ARCHITECTURE: unpacks the current packages of Debian 13 for amd64 or arm64 into the cache. build/ARCHITECTURE/debian leads there.
#
# Releases are compiled against this folder, and their images take libraries and nginx from it. No program in it is run.
# Its var/lib/dpkg lists the packages and their files for dpkg-query.
set -euo pipefail
(($# == 1)) || { sed -n '2,/^set/{/^#/s/^# \?//p}' "$0" >&2; exit 2; }
arch=$1
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=deploy/local/env.sh
. "$here/../local/env.sh"
# shellcheck source=deploy/dist/lib.sh
. "$here/lib.sh"
triplet_of "$arch" >/dev/null
with_dependencies=(
	libc6-dev libssl-dev libpcre2-dev zlib1g-dev libcjson-dev libyaml-dev libprotobuf-c-dev liblua5.4-dev libexpat1-dev
	libcurl4-openssl-dev libnats-dev libmicrohttpd-dev libzip-dev uthash-dev libcmocka-dev
)
alone=(nginx nginx-dev ca-certificates base-files) # they depend on tools that no image has

# The URI, file name, size and checksum of each package.
packages_list() {
	private_apt "$arch" --print-uris --no-install-recommends -y install "${with_dependencies[@]}"
	private_apt "$arch" --print-uris download "${alone[@]}"
}

unpack() { # FOLDER
	local file name link
	rm -rf "$1" && mkdir -p "$1/var/lib/dpkg/info"
	private_apt "$arch" --download-only --no-install-recommends -y install "${with_dependencies[@]}"
	(cd archives && private_apt "$arch" download "${alone[@]}")
	for file in archives/*.deb; do
		name=${file##*/} name=${name%%_*}
		{ dpkg-deb --field "$file" && printf 'Status: install ok installed\n\n'; } >>"$1/var/lib/dpkg/status"
		dpkg-deb --vextract "$file" "$1" | sed 's|^\.||; s|/$||; /^$/d' >"$1/var/lib/dpkg/info/$name.list"
	done
	rm archives/*.deb
	# An absolute link would lead to this machine's file.
	find "$1" -type l -lname '/*' | while read -r link; do ln -sfnr "$1$(readlink "$link")" "$link"; done
	mkdir -p "$1/etc/ssl/certs"
	find "$1/usr/share/ca-certificates" -name '*.crt' -print0 | LC_ALL=C sort -z | xargs -0 awk 1 >"$1/etc/ssl/certs/ca-certificates.crt"
	touch "$1/complete"
}

APT_FOLDER=$CACHE/apt-$arch
mkdir -p "$APT_FOLDER"/{lists,archives}/partial && cd "$APT_FOLDER" && touch .
exec 9>lock
flock 9
debian_sources deb >sources.list
private_apt "$arch" --error-on=any update
rm -f archives/*.deb
root=$CACHE/debian-$arch-$({ cat "$here/debian.sh" && packages_list | cut -d' ' -f2 | LC_ALL=C sort; } | sha256sum | cut -c1-16)
[[ -f $root/complete ]] || unpack "$root"
touch "$root"
# make does not see a change of system headers or libraries.
build=$REPO/build/$arch
[[ $(readlink "$build/debian") == "$root" ]] || { rm -rf "$build" && mkdir -p "$build" && ln -s "$root" "$build/debian"; }
