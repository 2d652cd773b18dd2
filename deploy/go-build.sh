# shellcheck shell=bash
# How Go programs are compiled. The compile.sh of each module sources it.
export GOFLAGS=-mod=readonly GOWORK=off GOTOOLCHAIN=local CGO_ENABLED=0
export GOGC=400 # the compiler collects garbage less often: a fifth less processor time, some hundred MB more

# Nobody debugs these programs, and debugging information takes a tenth of the time.
go_flags=(-trimpath -buildvcs=false -gcflags=all=-dwarf=false)

# go_pin_toolchain: selects exactly the Go that ./go.mod names, as a shipped program needs. The machine's Go downloads it.
go_pin_toolchain() { GOTOOLCHAIN=go$(sed -n 's/^go //p' go.mod); }

version_of() { go list -m -f '{{.Version}}' "$1"; }

# count_packages TOTAL: passes the lines on, each of them a package that is built, with the progress that deploy/stage.sh shows.
count_packages() {
	local line count=0 since=$EPOCHSECONDS
	while read -r line; do
		echo "$line"
		count=$((count + 1))
		((count % 20)) || echo "progress: $count $1 packages $since"
	done
}

# go_build DIR LINKER-FLAGS PACKAGE...: builds main packages into DIR, under the names that Go gives them.
go_build() {
	local total
	total=$(go list "${go_flags[@]}" -deps -f '{{if .Stale}}{{.ImportPath}}{{end}}' "${@:3}" | wc -w)
	go build -v "${go_flags[@]}" -ldflags "-s -w $2" -o "$1/" "${@:3}" 2>&1 | count_packages "$total"
}
