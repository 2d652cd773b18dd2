#!/usr/bin/env bash
# preflight.sh cluster|packages: checks that this machine can run the local cluster, or build the packages, and lists what that will
# change. It changes nothing itself.
#
#   ALLOW_ROUTE_OVERLAP=1   start the cluster although it hides a part of another network
set -euo pipefail
# shellcheck source=env.sh
LOCAL=$(dirname "$(readlink -f "$0")") && . "$LOCAL/env.sh"
# shellcheck source=lib/say.sh
. "$LOCAL/lib/say.sh"
networks=("$HOST_NET" "$LB_NET" "$POD_NET" "$SERVICE_NET")

# shellcheck source=/dev/null
os_release() (. /etc/os-release 2>/dev/null && echo "${!1:-}")

# check_system FAMILY REMEDY ARCHITECTURES
check_system() {
	[[ $1 == *debian* ]] || die "the system is $(os_release PRETTY_NAME || uname -s), expected Debian 12 or 13: $2"
	[[ " $3 " == *" $(uname -m) "* ]] || die "the architecture is $(uname -m), expected $3: $2"
	case $(os_release ID)-$(os_release VERSION_ID) in
	debian-1[23]) ;;
	*) echo "preflight: warning: $(os_release PRETTY_NAME) is not tested. If a step fails, $2" >&2 ;;
	esac
}

# Root in an ordinary container lacks these privileges.
check_privileges() {
	local remedy="use a virtual machine, or start the container with --privileged --cgroupns=host"
	((EUID == 0)) || die "the cluster needs root for namespaces, mounts and routes: repeat your command with sudo"
	unshare --net --mount --pid --fork true 2>/dev/null || die "the cluster needs namespaces, which root may not create here: $remedy"
	[[ -w /sys/fs/cgroup/cgroup.procs || -w /sys/fs/cgroup/pids/cgroup.procs ]] ||
		die "the cluster needs control groups, but /sys/fs/cgroup is not writable: $remedy"
	[[ -d /proc/sys/net/bridge ]] || modprobe -qn br_netfilter 2>/dev/null ||
		die "the cluster needs the kernel module br_netfilter: run 'modprobe br_netfilter' outside any container"
}

# Without iproute2 there is nothing to ask: up.sh checks again after its installation. A VPN's two halves are a default route.
check_routes() {
	local network route
	[[ -z ${ALLOW_ROUTE_OVERLAP:-} ]] && command -v ip >/dev/null || return 0
	for network in "${networks[@]}"; do
		route=$({ ip -4 route show table all root "$network" && ip -4 route show table all match "$network"; } |
			grep -vE "\bdefault |\.0\.0\.0/1 | dev $BRIDGE " | sed -n '1s/ *$//p') || true
		[[ -z $route ]] || die "the cluster's network $network overlaps the route \"$route\": disconnect that network, or set ALLOW_ROUTE_OVERLAP=1"
	done
}

# lib/firewall.sh writes to the table of iptables. A packet must pass the other tables, too.
check_firewall() {
	local table
	command -v nft >/dev/null || return 0
	table=$(nft list chains 2>/dev/null | awk '$1 == "table" { table = $2 " " $3 }
		/hook input/ && table !~ /^(ip filter$|ip6 )/ && (/policy drop/ || table ~ /firewalld/) { found = table } END { print found }') || true
	[[ -z $table ]] || echo "preflight: warning: the nftables table \"$table\" filters input. If nodes do not become ready, allow interface $BRIDGE there" >&2
}

list_downloads() {
	echo "This installs missing Debian packages (deploy/local/apt.sh), removes none, and keeps programs in $CACHE."
}

list_changes() {
	cat <<-END
		Until 'make down', the cluster adds to this machine:
		  - the bridge $BRIDGE, and routes to ${networks[*]}
		  - iptables rules that accept packets from $BRIDGE, if a firewall is on
		  - an API server on port 6443 of all addresses
		  - kubelet's kernel settings: the machine reboots after a kernel oops, and always overcommits memory
		The kernel modules overlay and br_netfilter stay loaded.
	END
	[[ -z ${http_proxy:-}${https_proxy:-}${HTTP_PROXY:-}${HTTPS_PROXY:-} ]] ||
		echo "A proxy is set. For your own calls to the cluster: export no_proxy='$no_proxy' NO_PROXY='$no_proxy'"
}

case ${1:-} in
cluster)
	check_system "$(os_release ID) $(os_release ID_LIKE)" "use a virtual machine with Debian for amd64" x86_64
	check_privileges
	[[ ! -f $RUN/owner ]] || exit 0 # it is up
	check_routes
	check_firewall
	list_downloads
	list_changes
	;;
packages)
	check_system "$(os_release ID)" "run 'docker build --output build/dist .'" "x86_64 or aarch64"
	list_downloads
	;;
*) die "usage: preflight.sh cluster|packages" ;;
esac
