# shellcheck shell=bash disable=SC2034
# What the scripts that build the packages share. Sourced.
read -ra architectures <<<"${ARCHITECTURES:-amd64 arm64}"

triplet_of() {
	case $1 in
	amd64) echo x86_64-linux-gnu ;;
	arm64) echo aarch64-linux-gnu ;;
	*) echo "the architecture is \"$1\": use amd64 or arm64" >&2 && return 2 ;;
	esac
}

# compiler_of ARCHITECTURE: installs the compilers for it, and prints the prefix of their names.
compiler_of() {
	local triplet
	triplet=$(triplet_of "$1") && deploy/local/toolchain.sh "$1" >&2 && echo "$PWD/build/tools/gcc-$triplet/bin/$triplet"
}

# mirror_of LABEL: the address from which this machine gets that archive of Debian.
mirror_of() {
	# shellcheck disable=SC2016 # a field of apt
	apt-get indextargets --format '$(REPO_URI)' "Label: $1" | sed -n '1s|/$||p' | grep . ||
		{ echo "apt has no lists of the archive $1: add it to apt's sources, and run apt-get update" >&2 && return 1; }
}

# debian_sources TYPE: the lines of sources.list for Debian 13, on this machine's mirrors.
debian_sources() {
	local main security key='[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]'
	main=$(mirror_of Debian) && security=$(mirror_of Debian-Security) || return
	echo "$1 $key $security trixie-security main"
	echo "$1 $key $main trixie main"
}

# private_apt ARCHITECTURE ARGUMENT...: apt-get with the sources and lists of $APT_FOLDER. The machine's own stay as they are.
private_apt() {
	apt-get -qq -o Dir::Etc::SourceList="$APT_FOLDER/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$APT_FOLDER/lists" \
		-o Dir::Cache="$APT_FOLDER" -o Dir::Cache::pkgcache=pkgcache.bin -o Dir::State::Status=/dev/null -o Debug::NoLocking=true \
		-o APT::Architecture="$1" -o APT::Architectures="$1" -o Acquire::Languages=none -o APT::Sandbox::User="$(id -un)" "${@:2}"
}

# sysroot_flags FOLDER TRIPLET: for gcc. With --sysroot alone, it does not search Debian's folders for the architecture.
sysroot_flags() {
	local libraries=$1/usr/lib/$2
	echo "--sysroot=$1 -isystem $1/usr/include/$2 -isystem $1/usr/include -B$libraries -L$libraries -Wl,-rpath-link=$libraries"
}
