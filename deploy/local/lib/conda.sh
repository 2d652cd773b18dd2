# shellcheck shell=bash
# Installs packages of conda-forge with their dependencies. Sourced after env.sh.
MICROMAMBA=micromamba-2.9.0-0
declare -A MICROMAMBA_SHA256=(
	[x86_64]=8761c382127e6363bd9e0a2451aa3ef90d071a79133f736e2f759a3bf13040dd
	[aarch64]=e705ffeed90ce0659eb546e4b1e1028c9eaf0bc9cc854867b19ac5ce0ba5852f
)

conda_install() { # FOLDER PACKAGE...
	local channel=${CONDA_FORGE%/*}
	mkdir -p "$1.mamba"
	curl -fsS --retry 2 --connect-timeout 10 -o "$1.tar.bz2" "$channel/linux-${HOSTTYPE#x86_}/$MICROMAMBA.tar.bz2"
	sha256sum -c --quiet <<<"${MICROMAMBA_SHA256[$HOSTTYPE]}  $1.tar.bz2"
	tar -xjf "$1.tar.bz2" -C "$1.mamba"
	"$1.mamba/bin/micromamba" create -qy -r "$1.mamba" -p "$1" --override-channels -c "$channel" "${@:2}"
	rm -rf "$1.tar.bz2" "$1.mamba"
}
