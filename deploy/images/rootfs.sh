# shellcheck shell=bash
# Root folders of images: our programs, the libraries they are linked with, and what a program expects of a system. Sourced.
#
#   rootfs_new DIR              an empty system: passwd, CA certificates, name service, temporary folder
#   rootfs_program DIR FILE...  programs (or FILE=PATH) into /usr/bin, with their libraries
#   rootfs_nginx DIR            Debian's nginx, with its libraries
#   rootfs_file DIR FILE PATH   one file
#   rootfs_packages DIR         prints the Debian packages that the system has files of
#   rootfs_describe DIR         adds their records for scanners, and their licences
#   rootfs_context NAME DIR     the build context of an image, by its recipe
#
# System files come from $SYSROOT, a Debian for $TRIPLET. $STRIP strips its programs. All default to this machine.
rootfs_new() {
	local root=$1
	rm -rf "$root"
	mkdir -p "$root"/{etc/ssl/certs,tmp,usr/bin}
	chmod 1777 "$root/tmp"
	rootfs_file "$root" "${SYSROOT:-}/etc/ssl/certs/ca-certificates.crt" /etc/ssl/certs/ca-certificates.crt
	printf 'root:x:0:0:root:/:/sbin/nologin\napim:x:10001:10001:apim:/:/sbin/nologin\n' >"$root/etc/passwd"
	printf 'root:x:0:\napim:x:10001:\n' >"$root/etc/group"
	echo 'hosts: files dns' >"$root/etc/nsswitch.conf" # both are part of libc
}

# rootfs_libraries DIR FILE: the loader and the libraries that FILE needs. ldd would have to run the loader.
rootfs_libraries() {
	local root=$1 folder=/lib/${TRIPLET:-$HOSTTYPE-linux-gnu} needed path
	needed=$(LC_ALL=C readelf -ldW "$2" | sed -nE 's/.*(program interpreter: |Shared library: \[)(.*)\]$/\2/p')
	for path in $needed; do
		[[ $path == /* ]] || path=$folder/$path
		[[ ! -e $root$path && $path != "$folder"/ld-linux* ]] || continue # the loader is there under its own path
		install -D -m 755 "${SYSROOT:-}/usr$folder/${path##*/}" "$root$path"
		rootfs_libraries "$root" "$root$path"
	done
}

rootfs_program() {
	local root=$1 spec file path
	shift
	for spec in "$@"; do
		file=${spec%%=*} path=/usr/bin/$(basename "$file")
		[[ $spec != *=* ]] || path=${spec#*=}
		install -D -m 755 "$file" "$root$path"
		[[ -n ${KEEP_SYMBOLS:-} ]] || "${STRIP:-strip}" --strip-debug "$root$path"
		rootfs_libraries "$root" "$file"
	done
}

# glibc loads libgcc_s when a thread ends. Without it, a worker with a thread pool aborts at its exit.
rootfs_nginx() {
	local unwinder=/lib/${TRIPLET:-$HOSTTYPE-linux-gnu}/libgcc_s.so.1
	rootfs_program "$1" "${SYSROOT:-}/usr/sbin/nginx=/usr/sbin/nginx"
	rootfs_program "$1" "${SYSROOT:-}/usr$unwinder=$unwinder"
}

rootfs_file() {
	install -D -m 644 "$2" "$1$3"
}

# A library of /lib is in /usr/lib of its package.
rootfs_packages() {
	echo ca-certificates
	find "$1" -type f \( -name '*.so.*' -o -name nginx \) -printf '*/%P\n' | sed 's|^\*/usr/|*/|' |
		xargs -d '\n' dpkg-query --admindir="${SYSROOT:-}/var/lib/dpkg" -S | cut -d: -f1 | grep -v '^diversion' | sort -u
}

# The layout is that of the distroless images, which syft, grype and trivy read.
rootfs_describe() {
	local package packages
	packages=$(rootfs_packages "$1")
	rootfs_file "$1" "${SYSROOT:-}/usr/lib/os-release" /etc/os-release
	mkdir -p "$1/var/lib/dpkg/status.d"
	for package in $packages; do
		dpkg-query --admindir="${SYSROOT:-}/var/lib/dpkg" -s "$package" >"$1/var/lib/dpkg/status.d/$package"
		rootfs_file "$1" "${SYSROOT:-}/usr/share/doc/$package/copyright" "/usr/share/doc/$package/copyright"
	done
}

rootfs_context() {
	rootfs_new "$2/root"
	{
		printf 'FROM scratch\nCOPY root/ /\n'
		"recipe_$1" "$2/root"
	} >"$2/Dockerfile"
}
