#!/usr/bin/env bash
# go.sh: installs Go if it is missing, or older than tools/go.mod requires. The older one, or Debian's, downloads the new one as a
# module and verifies its checksum.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=env.sh
. "$here/env.sh"
cd / # an old Go refuses newer go.mod files
needed=go$(sed -n 's/^go //p' "$here/tools/go.mod")

is_new_enough() { printf '%s\n' "$needed" "$(go env GOVERSION 2>/dev/null)" | sort -VC; }

install() {
	local module partial=$GO_ROOT.partial
	command -v go >/dev/null || "$here/apt.sh" --gateway golang-go
	module=golang.org/toolchain@v0.0.1-$GO_RELEASE.linux-$(go env GOARCH)
	GOFLAGS='' go mod download "$module"
	rm -rf "$partial"
	cp -r --no-preserve=mode "$(go env GOMODCACHE)/$module" "$partial"
	chmod +x "$partial"/bin/* "$partial"/pkg/tool/*/*
	mv "$partial" "$GO_ROOT"
}

if ! is_new_enough; then
	mkdir -p "$CACHE"
	exec 9>"$CACHE/go.lock"
	flock 9
	if ! is_new_enough; then
		echo "go: this machine has no Go, or one older than $needed: installing $GO_RELEASE"
		install 9>&-
		echo "go: done in ${SECONDS}s"
	fi
fi
[[ ! -d $GO_ROOT ]] || touch "$GO_ROOT" # build.sh deletes what nobody uses
