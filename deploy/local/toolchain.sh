#!/usr/bin/env bash
# toolchain.sh: provides GCC, Python and Node.js in the versions that the project requires. make runs it before it compiles anything.
# toolchain.sh ARCHITECTURE...: provides the pinned compilers of the packages, for amd64 or arm64.
#
# What the machine lacks comes from conda-forge, and is kept in the cache. build/tools has links to it, which env.sh adds to PATH.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=env.sh
. "$here/env.sh"
# shellcheck source=lib/conda.sh
. "$here/lib/conda.sh"
# shellcheck source=../dist/lib.sh
. "$here/../dist/lib.sh"

GCC=16.2.0
CROSS_GCC=15.2.0 # the newest cross compiler that we could test
PYTHON=$(<"$REPO/.python-version")
NODE=$(<"$REPO/.node-version")
native=$HOSTTYPE-linux-gnu

# is_at_least VERSION COMMAND...: the first number that the command prints is that version or a later one.
is_at_least() { { echo "$1" && "${@:2}" 2>/dev/null | grep -oE '[0-9.]+' || echo 0; } | sort -VC; }

# The wrapper compiles against the libraries of this machine, instead of conda-forge's.
host_compiler_write() { # FOLDER COMPILER
	mkdir -p "$1/host/bin"
	printf '*link:\n+ %%{%%:sanitize(address)|%%:sanitize(thread)|%%:sanitize(undefined):-rpath %s}\n\n' "$1/lib" >"$1/host/specs"
	cat >"$1/host/bin/gcc" <<-END
		#!/bin/sh
		exec "$2" -specs="$1/host/specs" --sysroot=/ -idirafter /usr/include/$native -B/usr/lib/$native -Wl,-rpath-link=/usr/lib/$native "\$@"
	END
	chmod +x "$1/host/bin/gcc"
	ln -s gcc "$1/host/bin/cc"
}

gcc_install() { # FOLDER TRIPLET VERSION
	local cpu=${2%%-*} prefix=${2/-/-conda-} program
	conda_install "$1" {gcc,gxx}_impl_linux-"${cpu#x86_}=$3"
	# These specs would write the compiler's folder into the library path of every program.
	rm -r "$1/lib/gcc/$prefix/$3/specs" "${1:?}/$prefix/sysroot"
	for program in gcc g++ strip; do ln -s "$prefix-$program" "$1/bin/$2-$program"; done
	[[ $2 != "$native" ]] || host_compiler_write "$1" "$1/bin/$prefix-gcc"
}

# provide NAME INSTALLER ARGUMENT...: installs it once on this machine, and links build/tools/NAME to it.
provide() {
	local folder
	folder=$CACHE/$1-$({ declare -f "$2" host_compiler_write && echo "${*:2}"; } | sha256sum | cut -c1-16)
	mkdir -p "$CACHE" "$REPO/build/tools"
	exec 9>"$CACHE/$1.lock"
	flock 9
	if [[ ! -f $folder/complete ]]; then
		echo "toolchain: installing ${*:3} from conda-forge"
		rm -rf "$folder" "$folder".*
		"$2" "$folder" "${@:3}"
		touch "$folder/complete"
	fi
	touch "$folder"
	ln -sfnT "$folder" "$REPO/build/tools/$1"
}

if (($# == 0)); then
	is_at_least "${GCC%%.*}" gcc -dumpfullversion || provide "gcc-$native" gcc_install "$native" "$GCC"
	is_at_least "$PYTHON" python3 --version || provide python conda_install "python=$PYTHON" pip
	is_at_least "$NODE" node --version || provide node conda_install "nodejs=$NODE"
fi
for arch; do
	triplet=$(triplet_of "$arch") version=$GCC
	[[ $triplet == "$native" ]] || version=$CROSS_GCC
	provide "gcc-$triplet" gcc_install "$triplet" "$version"
done
