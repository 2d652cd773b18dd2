# shellcheck shell=bash
# Sets up podman for the tests of the Dockerfile. Sourced at the top of the tree.
#
# mmdebstrap makes the base image, so no registry is needed. Images and cache mounts are kept in the tool cache for the next run.
# shellcheck source=deploy/local/env.sh
. deploy/local/env.sh
# shellcheck source=deploy/dist/lib.sh
. deploy/dist/lib.sh
store=$CACHE/podman base=docker.io/library/debian:13

# check SENTENCE COMMAND…
check() {
	"${@:2}" || { echo "not ok - $1" && exit 1; }
	echo "ok - $1"
}

# With these settings, podman needs neither systemd nor CAP_SYS_RESOURCE. It stores cache mounts in TMPDIR.
podman_configure() {
	export CONTAINERS_CONF=$store/containers.conf CONTAINERS_STORAGE_CONF=$store/storage.conf TMPDIR=$store/tmp
	export BUILDAH_ISOLATION=oci # with chroot, a seccomp profile does not take effect
	mkdir -p "$TMPDIR"
	touch "$store" # prune.sh deletes what nobody uses
	cat >"$CONTAINERS_CONF" <<-END
		[containers]
		default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
		[network]
		network_config_dir = "$store/network"
		[engine]
		runtime = "runc"
		cgroup_manager = "cgroupfs"
		events_logger = "none"
		tmp_dir = "/run/apim-container-test/engine"
	END
	cat >"$CONTAINERS_STORAGE_CONF" <<-END
		[storage]
		driver = "overlay"
		graphroot = "$store/storage"
		runroot = "/run/apim-container-test"
	END
}

# The image lists its archives in the same file as the official one. Their addresses lead nowhere, so a build succeeds only if it
# uses the mirrors.
base_create() {
	cat >"$store/debian.sources" <<-END
		Types: deb
		URIs: file:/nowhere/debian
		Suites: trixie trixie-updates
		Components: main

		Types: deb
		URIs: file:/nowhere/debian-security
		Suites: trixie-security
		Components: main
	END
	# shellcheck disable=SC2016 # the hook expands its argument
	debian_sources deb | TMPDIR=/tmp mmdebstrap --quiet --mode=root --variant=apt --dpkgopt=force-unsafe-io \
		--customize-hook='rm "$1/etc/apt/sources.list"' --customize-hook="copy-in $store/debian.sources /etc/apt/sources.list.d" \
		trixie "$store/base.tar" -
	podman import --quiet --change 'ENV PATH=/usr/sbin:/usr/bin' "$store/base.tar" "$base"
	rm "$store/base.tar"
}

deploy/local/apt.sh podman catatonit mmdebstrap
podman_configure
podman image exists "$base" || base_create

# Builds use the same mirrors and local CAs as this machine.
DEBIAN_MIRROR=$(mirror_of Debian)
DEBIAN_SECURITY_MIRROR=$(mirror_of Debian-Security)
EXTRA_CA_CERTS=${EXTRA_CA_CERTS:-$(find /usr/local/share/ca-certificates -name '*.crt' -exec awk 1 {} +)}
export DEBIAN_MIRROR DEBIAN_SECURITY_MIRROR EXTRA_CA_CERTS
