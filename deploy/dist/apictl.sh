#!/usr/bin/env bash
# apictl.sh ARCHITECTURE OUT: builds OUT/apictl-linux-ARCHITECTURE (amd64 or arm64), which is linked statically, and its list of components.
#
# Libraries are Debian's. Those that Debian has no usable static library of are built from its source packages, once per version.
set -euo pipefail
(($# == 2)) || { sed -n '2,/^set/{/^#/s/^# \?//p}' "$0" >&2; exit 2; }
arch=$1 out=$(readlink -m "$2")
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
# shellcheck source=deploy/dist/sbom.sh
. deploy/dist/sbom.sh
case $arch in
amd64) triplet=x86_64-linux-gnu ;;
arm64) triplet=aarch64-linux-gnu ;;
*) echo "apictl: architecture is \"$arch\": use amd64 or arm64" >&2 && exit 2 ;;
esac
binaries=(libssl-dev zlib1g-dev libyaml-dev liblua5.4-dev libpcre2-dev libprotobuf-c-dev libexpat1-dev)
sources=(libcurl4-openssl-dev libcjson-dev libzip-dev)
deploy/local/apt.sh cmake dpkg-dev
command -v "$triplet-g++" >/dev/null || deploy/local/apt.sh "g++-${triplet/_/-}"
root=$CACHE/static-$arch-$({ cat deploy/dist/apictl.sh && dpkg-query -W "${binaries[@]}" "${sources[@]}"; } | sha256sum | cut -c1-16)
includes="-isystem $root/usr/include -isystem $root/usr/include/$triplet -isystem $root/usr/include/lua5.4"

# With lists of its own: the machine's architectures and sources stay as they are.
private_apt() {
	apt-get -qq -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$PWD/lists" -o Dir::Cache="$PWD" \
		-o Dir::State::Status=/dev/null -o APT::Architecture="$arch" -o APT::Architectures="$arch" -o Acquire::Languages=none \
		-o APT::Sandbox::User="$(id -un)" "$@"
}

download() {
	mkdir -p lists/partial
	# shellcheck disable=SC2016 # fields of apt
	apt-get indextargets --format '$(REPO_URI) $(RELEASE)' 'Origin: Debian' | sort -u | sed 's/.*/deb & main\ndeb-src & main/' >sources.list
	[[ -s sources.list ]] || { echo "apictl: apt has no lists of Debian's packages: run apt-get update" >&2 && exit 1; }
	private_apt update
	private_apt source "${sources[@]}"
	# cnats of Debian 13: not every mirror has the source of Debian 12's.
	sed -i 's/^\(deb-src .*\) bookworm main$/&\n\1 trixie main/' sources.list
	private_apt update
	private_apt download "${binaries[@]}"
	private_apt source nats.c/trixie
	for package in *.deb; do dpkg-deb -x "$package" "$root"; done
	for package in *.deb *.dsc; do
		if [[ $package == *.deb ]]; then dpkg-deb --field "$package"; else cat "$package"; fi |
			awk -v name="${package%%_*}" '$1 == "Version:" { print "deb/debian", name, $2; exit }'
	done >"$root/components"
	find "$root/usr" -name '*.so' -delete
}

build_library() { # FOLDER OPTION...
	cmake -S "$1" -B "$1/out" -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_C_COMPILER="$triplet-gcc" -DCMAKE_CXX_COMPILER="$triplet-g++" \
		-DCMAKE_C_FLAGS="$includes -ffile-prefix-map=$root=." -DCMAKE_FIND_ROOT_PATH="$root" -DCMAKE_FIND_ROOT_PATH_MODE_{LIBRARY,INCLUDE}=ONLY \
		-DCMAKE_INSTALL_PREFIX="$root/usr" -DCMAKE_INSTALL_LIBDIR=lib -DCMAKE_BUILD_TYPE=MinSizeRel -DBUILD_{SHARED_LIBS,TESTING}=OFF "${@:2}"
	cmake --build "$1/out" -j "$(nproc)" --target install
}

build_libraries() {
	rm -rf "$root" && mkdir -p "$root/work" && cd "$root/work"
	download
	build_library cjson-*/ -DENABLE_CJSON_TEST=OFF -DENABLE_CUSTOM_COMPILER_FLAGS=OFF
	build_library libzip-*/ -DENABLE_{GNUTLS,MBEDTLS,OPENSSL,BZIP2,LZMA}=OFF -DBUILD_{TOOLS,REGRESS,EXAMPLES,DOC}=OFF
	build_library nats.c-*/ -DNATS_BUILD_{STREAMING,EXAMPLES,LIB_SHARED}=OFF -DNATS_BUILD_{LIB_STATIC,TLS_USE_OPENSSL_1_1_API}=ON
	build_library curl-*/ -DHTTP_ONLY=ON -DBUILD_CURL_EXE=OFF -DCURL_USE_{LIBPSL,LIBSSH2}=OFF -DUSE_LIBIDN2=OFF \
		-DCURL_CA_BUNDLE=/etc/ssl/certs/ca-certificates.crt -DCURL_CA_PATH=/etc/ssl/certs
	cd "$REPO" && rm -r "$root/work" && touch "$root/complete"
}

export PKG_CONFIG_LIBDIR=$root # which has no .pc files: the machine's own libraries are not found
unset MAKEFLAGS
[[ -f $root/complete ]] || build_libraries
touch "$root"
build=build/${root##*/}
make --no-print-directory -j "$(nproc)" BUILD="$build" SAN= CC="$triplet-gcc" CFLAGS="$includes -g0" \
	ALL_LDFLAGS="-static -s -L$root/usr/lib -L$root/usr/lib/$triplet" \
	LDLIBS="deploy/dist/static.c -lcurl -lnats_static -lzip -lcjson -lssl -lcrypto -lz -lyaml -llua5.4 -lprotobuf-c -lexpat -lpcre2-8 -lm" \
	"$build/release/bin/apictl"
install -D "$build/release/bin/apictl" "$out/apictl-linux-$arch"
{ cat "$root/components" && components_of_debian libc6; } | sbom_write "apictl-linux-$arch" "$(sha256_of "$out/apictl-linux-$arch")" >"$out/apictl-linux-$arch.spdx.json"
