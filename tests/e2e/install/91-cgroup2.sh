#!/usr/bin/env bash
# The node's scripts on a stock Debian 12 and 13, with systemd and cgroup v2. An emulated API server would be too slow, so the
# virtual machine is a node of this machine's cluster.
# full (cgroup2): it boots two virtual machines
# alone: it adds a node
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=deploy/dist/lib.sh
. deploy/dist/lib.sh
only_locally "it adds a node"
story "a node on cgroup v2"
packages=linux-image-cloud-amd64,systemd-sysv,udev,kmod,containerd,runc,containernetworking-plugins,iptables,conntrack,iproute2,procps,curl

system_make() { # SUITE FOLDER
	[[ ! -f $2/complete ]] || return 0
	rm -rf --one-file-system "$2"
	debian_sources deb | sed "s/trixie/$1/" |
		mmdebstrap --quiet --mode=root --variant=minbase --include="$packages" --dpkgopt=force-unsafe-io "$1" "$2" -
	touch "$2/complete"
}

disk_make() { # FOLDER
	rm -rf "$1/src"
	mkdir -p "$1"/src/build/{local,tools/bin}
	cp -r --parents deploy/local tests/e2e/guest "$1/src"
	cp -r "$PKI" "$STATE/certs.d" "$1/src/build/local"
	cp -L "$TOOLS_BIN"/{kubelet,kube-proxy} "$1/src/build/tools/bin"
	cp tests/e2e/guest/node.service "$1/etc/systemd/system"
	rm -f "$TMP/disk"
	mke2fs -q -t ext4 -d "$1" "$TMP/disk" 4G >/dev/null
	rm -r "$1/src" # it has the cluster's keys
}

boot() { # FOLDER
	qemu-system-x86_64 -nodefaults -display none -serial stdio -accel tcg -m 2G -kernel "$1/vmlinuz" -initrd "$1/initrd.img" \
		-append 'root=/dev/vda rw quiet console=ttyS0 net.ifnames=0 systemd.wants=node.service systemd.mask=serial-getty@ttyS0.service' \
		-drive "file=$TMP/disk,format=raw,if=virtio,cache=unsafe" -device virtio-rng \
		-nic "tap,model=virtio-net-pci,ifname=$VETH_PREFIX-vm,script=no,downscript=no" <&"$keyboard" >"$TMP/console" 2>&1 &
	machine=$!
	afterwards "kill $machine"
}

console_has() { tail -n 60 "$TMP/console" && grep -q "guest: $1" "$TMP/console"; }
pod_logs() { k logs "$1" | xargs | grep -x "$2"; }

mkfifo "$TMP/keyboard"
exec {keyboard}<>"$TMP/keyboard"
ip tuntap add "$VETH_PREFIX-vm" mode tap
afterwards "ip link delete $VETH_PREFIX-vm"
ip link set "$VETH_PREFIX-vm" master "$BRIDGE" up
afterwards "k delete pods --all --force; kubectl delete node node2"

for suite in bookworm trixie; do
	system=$CACHE/guest-$suite-$(sha256sum <<<"$packages" | cut -c1-16)
	now "$suite: the system is installed" system_make $suite "$system"
	disk_make "$system"
	kubectl apply -f - >/dev/null <<-END
		{apiVersion: v1, kind: Node, metadata: {name: node2}, spec: {podCIDR: $(pod_subnet 2), unschedulable: true}}
	END
	boot "$system"
	within 600 "$suite: the node starts on cgroup v2, below systemd" console_has 'cgroup v2, process 1 is systemd'
	within 600 "$suite: it is ready" kubectl wait --for=condition=Ready --timeout=1s node/node2
	k apply -f - >/dev/null <<-END
		{apiVersion: v1, kind: Pod, metadata: {name: $suite}, spec: {nodeName: node2, tolerations: [{operator: Exists}], containers: [{
		  name: limits, image: "$(image_of toolbox)", resources: {limits: {cpu: 500m, memory: 64Mi}},
		  command: [sh, -c, "cat /sys/fs/cgroup/cpu.max /sys/fs/cgroup/memory.max && exec sleep 3600"]}]}}
	END
	within 600 "$suite: a pod runs within its limits" pod_logs $suite '50000 100000 67108864'
	echo >&"$keyboard"
	quietly_within 300 "$suite: down.sh ends" console_has ended
	now "$suite: down.sh leaves nothing" console_has 'nothing is left'
	kill "$machine"
	wait "$machine" || true
	k delete pod $suite --force >/dev/null 2>&1
	kubectl delete node node2 >/dev/null
done
