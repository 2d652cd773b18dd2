#!/usr/bin/env bash
# [OLD=CHECKOUT] run.sh [--prepare] [SECTION...]: measures the tables of bench/results, and writes them to build/bench/results.md.
#
# With --prepare, it only downloads and builds what the sections need. bench/README.md describes the sections.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/.."
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
export KUBECONFIG=$ADMIN_CONF PATH=$TOOLS_BIN:$PATH PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1
unset MAKEFLAGS
OLD=${OLD:+$(readlink -m "$OLD")}
OUT=build/bench/sections
# The sections with a cluster come last, so that it takes no CPU time from the others. compare needs a new cluster.
ALL=(proxies tls open-calls validation hooks members routes services growth edits ${OLD:+idle} compare kaniko builders)

usage_error() { echo "bench: $*" >&2 && exit 2; }
cluster_start() { cluster_is_up || hack/up.sh --minimal; }
cluster_stop() { ! cluster_is_up || deploy/local/down.sh; }

checkout_build() (
	cd "$1"
	make --no-print-directory -j "$(nproc)" all
	deploy/local/build.sh kubernetes etcd coredns nats kaniko metallb
	deploy/dist/debian.sh amd64
	deploy/dist/compile.sh amd64 gateway
)

prepare() {
	deploy/local/apt.sh
	deploy/local/counterparts.sh test-libraries
	checkout_build .
	[[ -z $OLD ]] || checkout_build "$OLD"
	bench/gateway/peers.sh --prepare
	bench/validation/run.sh --prepare
	deploy/local/counterparts.sh helm envoy-gateway
	# The local registry keeps its images when the cluster stops.
	cluster_is_up || trap cluster_stop EXIT
	cluster_start
	deploy/local/images.sh envoy envoy-gateway
}

# Each part prints its table, even if an earlier one has missed a goal.
growth_measure() {
	local status=0
	bench/growth/commands.py build/release || status=1
	echo
	bench/control-plane/alone.sh growth || status=1
	echo
	make --no-print-directory -s build/release/bench/past && bench/growth/run.py build/release || status=1
	return "$status"
}

section_measure() {
	case $1 in
	proxies) bench/gateway/peers.sh ${OLD:+--old "$OLD/build/amd64/release"} ;;
	tls) bench/gateway/speed ;;
	open-calls) bench/gateway/open-calls ;;
	validation) bench/validation/run.sh ;;
	hooks) bench/hook/run.sh ;;
	members) bench/gateway/instructions.py build/release --members 60 ;;
	routes) bench/gateway/routes.py build/release ${OLD:+--old "$OLD/build/release"} ;;
	services) bench/gateway/services.py build/release ${OLD:+"$OLD/build/release"} ;;
	growth) growth_measure ;;
	edits) bench/control-plane/alone.sh edits ;;
	idle) python3 bench/gateway/idle.py "$OLD" ;;
	kaniko) cluster_start && bench/control-plane/kaniko.sh "docker://$(sed -n 's/^gateway=//p' build/release/images.env)" ${OLD:+"$OLD"} . ;;
	builders) cluster_start && bench/control-plane/builders.sh ;;
	compare) cluster_start && bench/control-plane/compare.sh ;;
	esac
}

conditions_print() { # SECTION
	echo "Measured with \`make bench SECTIONS=$1\` at commit $(git describe --always --abbrev=8 --dirty --exclude '*'), on $(nproc) cores" \
		"($(awk -F ': ' '/^model name/ { print $2; exit }' /proc/cpuinfo)). The load average was $(cut -d ' ' -f 1 /proc/loadavg) at the start."
}

tables_print() { awk '/^\|/ { print; in_table = 1; next } in_table { print ""; in_table = 0 } END { if (in_table) print "" }' "$1"; }

section_run() {
	local conditions since=$SECONDS status=0
	conditions=$(conditions_print "$1")
	echo "bench: measuring $1, with its log in $OUT/$1.log"
	section_measure "$1" >"$OUT/$1.log" 2>&1 </dev/null || status=$?
	{
		printf '## %s\n\n' "$1"
		((status == 0)) || printf '**This section failed: see %s.**\n\n' "$OUT/$1.log"
		tables_print "$OUT/$1.log"
		printf '%s\n\n' "$conditions"
	} | tee "$OUT/$1.md"
	cat "$OUT"/*.md >build/bench/results.md
	echo "bench: $1 took $((SECONDS - since)) s"
	return "$status"
}

((EUID == 0)) || usage_error "the benchmarks need root"
[[ -z $OLD || -f $OLD/Makefile ]] || usage_error "OLD is \"$OLD\", which is not a checkout: create one with git worktree add"
if [[ ${1:-} == --prepare ]]; then
	prepare
	exit
fi
(($#)) || set -- "${ALL[@]}"
for section; do
	[[ " ${ALL[*]} " == *" $section "* ]] || usage_error "\"$section\" is not a section: choose from ${ALL[*]} (idle needs OLD)"
done
! cluster_is_up || usage_error "the local cluster is running, and would disturb the measurements: run make down"
trap cluster_stop EXIT
trap 'exit 1' INT TERM
mkdir -p "$OUT"
make --no-print-directory -s -j "$(nproc)" all

failed=()
for section in "${ALL[@]}"; do
	if [[ " $* " == *" $section "* ]] && ! section_run "$section"; then
		failed+=("$section")
		cluster_stop # the next section must not inherit its objects
	fi
done
echo "bench: the tables are in build/bench/results.md"
((${#failed[@]} == 0)) || { echo "bench: these sections failed: ${failed[*]}" >&2 && exit 1; }
