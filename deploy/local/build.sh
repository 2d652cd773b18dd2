#!/usr/bin/env bash
# build.sh [GROUP...]: provides the programs of tools/programs.txt, once per machine and version. Without a group, those that the
# local cluster needs. etcd comes from Debian, the groups in tools/conda-forge.txt from conda-forge, and the others are built from pinned
# Go modules. They are kept in a cache outside the clone, each group under a key made from all that it depends on; build/tools/bin
# has links to them.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=env.sh
. "$here/env.sh"

groups=("$@")
((${#groups[@]})) || groups=(nats nats-cli etcd kubernetes kaniko coredns metrics-server metallb)
table=$(grep -v '^#' "$here/tools/programs.txt")
for group in "${groups[@]}"; do
	grep -q "^$group " <<<"$table" || {
		echo "build: no such group: $group (there are: $(cut -d' ' -f1 <<<"$table" | uniq | xargs))" >&2
		exit 2
	}
done

"$here/toolchain.sh"
"$here/go.sh"

is_packaged() { [[ $1 == etcd ]] || grep -q "^$1 " "$here/tools/conda-forge.txt"; }

# inputs GROUP: all that its programs are made from. A test tool's own sources are its main packages.
inputs() (
	local folder
	if folder=$(shipped_module_of "$1"); then
		cd "$folder"
		find . -type f ! -name '*_test.go' ! -name '*.md' -exec sha256sum ../../deploy/go-build.sh {} + | LC_ALL=C sort
		return
	fi
	cd "$here/tools"
	awk -v group="$1" '$1 == group { print $2, $3 }' programs.txt conda-forge.txt
	awk -v group="$1" '$1 == group { print $3 }' programs.txt | while read -r folder; do
		[[ ! -d $folder ]] || find "$folder" -type f -exec sha256sum {} +
	done | LC_ALL=C sort -u
	is_packaged "$1" || { sha256sum go.mod go.sum compile.sh ../../go-build.sh && grep '^go ' ../../nats/go.mod; }
)
declare -A bin
for group in "${groups[@]}"; do bin[$group]=$CACHE/tools-$group-$(inputs "$group" | sha256sum | cut -c1-16)/bin; done
partial=$CACHE/tools.partial

# rows: the table's rows of the wanted groups, as GROUP NAMES PACKAGE.
rows() {
	local group names package
	while read -r group names package; do
		[[ " ${groups[*]} " != *" $group "* ]] || echo "$group $names $package"
	done <<<"$table"
}

is_there() { # GROUP NAME,...
	local name
	for name in ${2//,/ }; do [[ -x ${bin[$1]}/$name ]] || return; done
}

missing_rows() {
	local group names package
	rows | while read -r group names package; do is_there "$group" "$names" || echo "$group $names $package"; done
}

# conda_unpack GROUP: unpacks the group's packages of conda-forge.
conda_unpack() {
	local sum file
	[[ $(uname -m) == x86_64 ]] || return
	while read -r sum file; do
		echo "build: fetching $file"
		curl -fsS --retry 2 --connect-timeout 10 -o "$partial/$file" "$CONDA_FORGE/$file" || return
		sha256sum -c --quiet <<<"$sum  $partial/$file" || return
		python3 -m zipfile -e "$partial/$file" "$partial" || return
		tar -I zstd -C "$partial" -xf "$partial/pkg-${file%.conda}.tar.zst" bin || return
	done < <(awk -v group="$1" '$1 == group { print $2, $3 }' "$here/tools/conda-forge.txt")
}

# Unpacks the etcd of Debian 13, which also runs on Debian 12. That release's own is too old for Kubernetes.
etcd_unpack() (
	# shellcheck source=deploy/dist/lib.sh
	. "$REPO/deploy/dist/lib.sh"
	echo "build: fetching etcd-server"
	APT_FOLDER=$partial
	arch=$(dpkg --print-architecture) && cd "$partial" && mkdir -p {lists,archives}/partial &&
		debian_sources deb >sources.list &&
		private_apt "$arch" --error-on=any update &&
		private_apt "$arch" download etcd-server &&
		dpkg-deb --fsys-tarfile etcd-server_*.deb | tar -x --strip-components=2 ./usr/bin/etcd &&
		bin/etcd --version
)

fetch() { # GROUP
	rm -rf "$partial"
	mkdir -p "$partial" "${bin[$1]}"
	if [[ $1 == etcd ]]; then etcd_unpack; else conda_unpack "$1"; fi || return
	mv "$partial"/bin/* "${bin[$1]}"
	rm -r "$partial"
}

# fetch_missing: what cannot be fetched is built, which takes longer.
fetch_missing() {
	local group
	for group in $(missing_rows | cut -d' ' -f1 | uniq); do
		! is_packaged "$group" || fetch "$group" || echo "build: $group cannot be fetched, so it is built instead"
	done
}

# Go names a program after its package's folder, or the one above a version.
built_name() {
	local package=$1
	[[ $package != */v[0-9]* ]] || package=${package%/*}
	echo "${package##*/}"
}

compile_missing() {
	local group package module packages=()
	local -A modules=()
	while read -r group _ package; do
		if module=$(shipped_module_of "$group"); then modules[$group]=$module; else packages+=("$package"); fi
	done < <(missing_rows)
	for module in "${modules[@]}"; do "$module/compile.sh" "$partial"; done
	((${#packages[@]} == 0)) || "$here/tools/compile.sh" "$partial" "${packages[@]}"
}

build() {
	local group names package
	[[ -n $(missing_rows) ]] || return 0
	echo "build: $(missing_rows | cut -d' ' -f2 | xargs)"
	rm -rf "$partial"
	mkdir -p "$partial" "${bin[@]}"
	compile_missing
	rows | while read -r group names package; do
		[[ -f $partial/$(built_name "$package") ]] || continue
		mv "$partial/$(built_name "$package")" "${bin[$group]}/${names%%,*}"
		for name in ${names//,/ }; do [[ -e ${bin[$group]}/$name ]] || ln -s "${names%%,*}" "${bin[$group]}/$name"; done
	done
	rm -r "$partial"
	echo "build: done in ${SECONDS}s"
}

mkdir -p "$TOOLS_BIN" "$CACHE"
# One builder per machine at a time: two would compile the same packages.
if [[ -n $(missing_rows) ]]; then
	exec 9>"$CACHE/lock"
	flock -n 9 || {
		echo "build: waiting for another build on this machine"
		flock 9
	}
	{ fetch_missing && build; } 9>&-
fi
rows | while read -r group names _; do
	for name in ${names//,/ }; do ln -sfnT "${bin[$group]}/$name" "$TOOLS_BIN/$name"; done
done
touch "${bin[@]%/bin}"
"$here/prune.sh"
