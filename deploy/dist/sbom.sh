# shellcheck shell=bash
# Lists of components. Sourced after deploy/local/env.sh. A component is a line "TYPE NAME VERSION [QUALIFIERS]".

# components_of_debian PACKAGE...: as they are in $SYSROOT.
components_of_debian() {
	dpkg-query --admindir="${SYSROOT:?}/var/lib/dpkg" -W \
		-f "deb/debian \${Package} \${Version} arch=\${Architecture}&distro=debian-13&upstream=\${source:Package}\n" "$@"
}

# components_of_go PROGRAM: a module that is replaced by a folder has the version that go.mod requires.
components_of_go() {
	go version -m "$1" | awk 'NR == 1 { print "golang stdlib", substr($2, 3) } ($1 == "mod" || $1 == "dep" || $1 == "=>") && $3 ~ /^v/ { print "golang", $2, $3 }'
}

# sbom_write NAME SHA256: the components on standard input as an SPDX document. Its date is the commit's.
sbom_write() {
	local created=${SOURCE_DATE_EPOCH:-$(git -C "$REPO" log -1 --format=%ct 2>/dev/null || echo 0)}
	jq -Rn --arg name "$1" --arg sha256 "$2" --arg version "$("$REPO/deploy/dist/version.sh")" --argjson created "$created" -f "$REPO/deploy/dist/spdx.jq"
}

sha256_of() { sha256sum <"$1" | cut -c1-64; }
