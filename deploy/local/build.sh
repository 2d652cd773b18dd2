#!/usr/bin/env bash
# build.sh [GROUP...]: provides the programs of tools/programs.txt, once per machine and version. Without a group, those that the
# local cluster needs. They come from conda-forge where tools/conda-forge.txt names a package, and are built from pinned Go modules
# otherwise. They are kept in a cache outside the clone, under a key made from all that they depend on; build/tools/bin has links to
# them.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=env.sh
. "$here/env.sh"

groups=("$@")
((${#groups[@]})) || groups=(nats etcd kubernetes kaniko coredns metrics-server metallb)
table=$(grep -v '^#' "$here/tools/programs.txt")
for group in "${groups[@]}"; do
	grep -q "^$group " <<<"$table" || {
		echo "build: no such group: $group (there are: $(cut -d' ' -f1 <<<"$table" | uniq | xargs))" >&2
		exit 2
	}
done

"$here/go.sh"
# All that the programs are made from: the module's files and the compiler.
key=$(cd "$here/tools" && { find . -type f ! -name keycloak.sh -print0 | sort -z | xargs -0 sha256sum && go env GOVERSION; } | sha256sum | cut -c1-16)
bin=$CACHE/tools-$key/bin

# rows: the table's rows of the wanted groups, as GROUP NAMES PACKAGE.
rows() {
	local group names package
	while read -r group names package; do
		[[ " ${groups[*]} " != *" $group "* ]] || echo "$group $names $package"
	done <<<"$table"
}

is_there() { # NAME,...
	local name
	for name in ${1//,/ }; do [[ -x $bin/$name ]] || return; done
}

missing_packages() {
	local names package
	rows | while read -r _ names package; do is_there "$names" || echo "$package"; done
}

# fetch GROUP: unpacks the group's packages of conda-forge.
fetch() {
	local sum file dir=$bin.partial
	rm -rf "$dir"
	mkdir -p "$dir" "$bin"
	while read -r sum file; do
		echo "build: fetching $file"
		curl -fsS --retry 2 --connect-timeout 10 -o "$dir/$file" "$CONDA_FORGE/$file" || return
		sha256sum -c --quiet <<<"$sum  $dir/$file" || return
		python3 -m zipfile -e "$dir/$file" "$dir" || return
		tar -I zstd -C "$dir" -xf "$dir/pkg-${file%.conda}.tar.zst" bin || return
	done < <(awk -v group="$1" '$1 == group { print $2, $3 }' "$here/tools/conda-forge.txt")
	mv "$dir"/bin/* "$bin"
	rm -r "$dir"
}

# fetch_missing: what cannot be fetched is built, which takes longer.
fetch_missing() {
	local group names package
	[[ $(uname -m) == x86_64 ]] || return 0
	rows | while read -r group names package; do is_there "$names" || echo "$group"; done | uniq |
		grep -xFf <(awk '!/^#/ { print $1 }' "$here/tools/conda-forge.txt") |
		while read -r group; do fetch "$group" || echo "build: conda-forge has not answered: building $group instead"; done || true
}

# Go names a program after its package's folder, or the one above a version.
built_name() {
	local package=$1
	[[ $package != */v[0-9]* ]] || package=${package%/*}
	echo "${package##*/}"
}

build() {
	local packages names package partial=$bin.partial
	mapfile -t packages < <(missing_packages)
	((${#packages[@]})) || return 0
	echo "build: ${#packages[@]} programs: ${packages[*]##*/}"
	rm -rf "$partial"
	mkdir -p "$partial" "$bin"
	"$here/tools/compile.sh" "$partial" "${packages[@]}"
	rows | while read -r _ names package; do
		[[ -f $partial/$(built_name "$package") ]] || continue
		mv "$partial/$(built_name "$package")" "$bin/${names%%,*}"
		for name in ${names//,/ }; do [[ -e $bin/$name ]] || ln -s "${names%%,*}" "$bin/$name"; done
	done
	rm -r "$partial"
	echo "build: done in ${SECONDS}s"
}

mkdir -p "$TOOLS_BIN" "$CACHE"
# One builder per machine at a time: two would compile the same packages.
if [[ -n $(missing_packages) ]]; then
	exec 9>"$CACHE/lock"
	flock -n 9 || {
		echo "build: waiting for another build on this machine"
		flock 9
	}
	{ fetch_missing && build; } 9>&-
fi
rows | while read -r _ names _; do
	for name in ${names//,/ }; do ln -sfnT "$bin/$name" "$TOOLS_BIN/$name"; done
done
touch "${bin%/bin}"
"$here/prune.sh"
