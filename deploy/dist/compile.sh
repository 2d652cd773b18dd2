#!/usr/bin/env bash
# compile.sh ARCHITECTURE ARGUMENT...: runs make for Debian 13 on that architecture, after debian.sh. Outputs go to build/ARCHITECTURE/release.
set -euo pipefail
(($# >= 2)) || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
cd "$(dirname "$(readlink -f "$0")")/../.."
# shellcheck source=deploy/dist/lib.sh
. deploy/dist/lib.sh
triplet=$(triplet_of "$1")
compiler=$(compiler_of "$1")
sysroot=build/$1/debian
[[ -f $sysroot/complete ]] || { echo "compile: $sysroot is missing: run deploy/dist/debian.sh $1" >&2 && exit 1; }

# make compares only times, so it would keep the objects of a compiler that is not pinned any more.
version=$("$compiler-gcc" --version)
if [[ $version != "$(cat "build/$1/release/compiler" 2>/dev/null)" ]]; then
	rm -rf "build/$1/release"
	mkdir -p "build/$1/release"
	echo "$version" >"build/$1/release/compiler"
fi

export PKG_CONFIG_SYSROOT_DIR=$sysroot PKG_CONFIG_LIBDIR=$sysroot/usr/lib/$triplet/pkgconfig:$sysroot/usr/share/pkgconfig
# Only the programs of this machine's architecture can be trained: see training/module.mk.
training=("TRAINING=build/$1/release/training" SYSROOT=)
[[ $1 != "$(dpkg --print-architecture)" ]] || training+=("SYSROOT=$sysroot")
unset MAKEFLAGS
exec make --no-print-directory -j "$(nproc)" BUILD="build/$1" SAN= MODE= CFLAGS=-g0 NGINX_DEV="$sysroot/usr/share/nginx/src" "${training[@]}" \
	CC="$compiler-gcc $(sysroot_flags "$sysroot" "$triplet") -ffile-prefix-map=$PWD=." "${@:2}"
