#!/usr/bin/env bash
# apictl.sh ARCHITECTURE OUT: builds OUT/apictl-linux-ARCHITECTURE, which is linked statically, and its list of components. After debian.sh.
#
# Libraries are Debian 13's. Those that Debian has no usable static library of are built from its source packages, once per version.
set -euo pipefail
umask 022
(($# == 2)) || { sed -n '2,/^set/{/^#/s/^# \?//p}' "$0" >&2; exit 2; }
arch=$1 out=$(readlink -m "$2")
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
# shellcheck source=deploy/dist/lib.sh
. deploy/dist/lib.sh
# shellcheck source=deploy/dist/sbom.sh
. deploy/dist/sbom.sh
triplet=$(triplet_of "$arch")
compiler=$(compiler_of "$arch")
SYSROOT=$(readlink -e "build/$arch/debian") || { echo "apictl: run deploy/dist/debian.sh $arch first" >&2 && exit 1; }
binaries=(libc6-dev libssl-dev zlib1g-dev libzstd-dev libyaml-dev liblua5.4-dev libpcre2-dev libprotobuf-c-dev libexpat1-dev)
sources=(libcurl4-openssl-dev libcjson-dev libzip-dev libnats-dev)
root=$CACHE/static-$arch-$({ cat deploy/dist/apictl.sh && echo "$SYSROOT" && "$compiler-gcc" --version; } | sha256sum | cut -c1-16)

download() {
	APT_FOLDER=$PWD
	mkdir -p lists/partial
	debian_sources deb-src >sources.list
	private_apt "$arch" --error-on=any update
	# shellcheck disable=SC2016,SC2046 # fields of dpkg; one argument each
	private_apt "$arch" source $(dpkg-query --admindir="$SYSROOT/var/lib/dpkg" -W -f '${source:Package}=${source:Version} ' "${sources[@]}")
}

build_library() { # FOLDER OPTION...
	local flags
	flags="$(sysroot_flags "$SYSROOT" "$triplet") -ffile-prefix-map=$root=. -ffile-prefix-map=$SYSROOT=."
	PKG_CONFIG_LIBDIR=$root cmake -S "$1" -B "$1/out" -DCMAKE_SYSTEM_NAME=Linux -DCMAKE_C_COMPILER="$compiler-gcc" -DCMAKE_CXX_COMPILER="$compiler-g++" \
		-DCMAKE_{C,CXX}_FLAGS="$flags" -DCMAKE_FIND_ROOT_PATH="$SYSROOT" -DCMAKE_LIBRARY_ARCHITECTURE="$triplet" \
		-DCMAKE_FIND_ROOT_PATH_MODE_{LIBRARY,INCLUDE,PACKAGE}=ONLY -DCMAKE_INSTALL_PREFIX="$root" -DCMAKE_INSTALL_LIBDIR=lib \
		-DCMAKE_BUILD_TYPE=MinSizeRel -DCMAKE_POLICY_VERSION_MINIMUM=3.5 -DBUILD_{SHARED_LIBS,TESTING}=OFF "${@:2}"
	cmake --build "$1/out" -j "$(nproc)" --target install
}

build_libraries() {
	rm -rf "$root" && mkdir -p "$root/work" && cd "$root/work"
	download
	build_library cjson-*/ -DENABLE_CJSON_TEST=OFF -DENABLE_CUSTOM_COMPILER_FLAGS=OFF
	build_library libzip-*/ -DENABLE_{GNUTLS,MBEDTLS,OPENSSL,BZIP2,LZMA,ZSTD}=OFF -DBUILD_{TOOLS,REGRESS,OSSFUZZ,EXAMPLES,DOC}=OFF
	build_library nats.c-*/ -DNATS_BUILD_{STREAMING,EXAMPLES,LIB_SHARED}=OFF -DNATS_BUILD_{LIB_STATIC,TLS_USE_OPENSSL_1_1_API}=ON
	build_library curl-*/ -DHTTP_ONLY=ON -DCURL_USE_OPENSSL=ON -DBUILD_{CURL_EXE,EXAMPLES,LIBCURL_DOCS,MISC_DOCS}=OFF \
		-DCURL_{USE_LIBPSL,USE_LIBSSH2,BROTLI,ZSTD}=OFF -DUSE_{LIBIDN2,NGHTTP2}=OFF \
		-DCURL_CA_BUNDLE=/etc/ssl/certs/ca-certificates.crt -DCURL_CA_PATH=/etc/ssl/certs
	cd "$REPO" && rm -r "$root/work" && touch "$root/complete"
}

unset MAKEFLAGS
exec 9>"$CACHE/static.lock" # all clones share the cache
flock 9
[[ -f $root/complete ]] || build_libraries
exec 9>&-
touch "$root"
program=$out/apictl-linux-$arch
deploy/dist/compile.sh "$arch" "build/$arch/release/static/apictl" STATIC_LIBRARIES="$(echo "$root"/lib/lib{curl,nats_static,zip,cjson}.a)"
install -D "build/$arch/release/static/apictl" "$program"
components_of_debian "${binaries[@]}" "${sources[@]}" | sbom_write "${program##*/}" "$(sha256_of "$program")" >"$program.spdx.json"
