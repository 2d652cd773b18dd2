#!/usr/bin/env bash
# unit-arm64.sh: the unit and golden tests for arm64, under qemu. After make dist.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
# The default CPU of qemu has pointer authentication, whose emulation makes the tests four times slower.
export QEMU_CPU=cortex-a72
deploy/dist/compile.sh arm64 --keep-going unit golden EMULATOR='qemu-aarch64-static -L build/arm64/debian'
cat build/arm64/release/tests/golden/*.log
find build/arm64/release/tests/unit -name '*.log' -exec cat {} +
