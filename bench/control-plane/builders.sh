#!/usr/bin/env bash
# builders.sh [--runs N] [BUILDER...]: compares the time until a new API or document is served with that of the same objects applied by hand.
#
# Needs the operator on the local cluster (hack/up.sh --minimal).
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../../tests/e2e/lib.sh"

story "the builders, and objects applied by hand"
backend
set_key builder kaniko # restores the key afterwards
python3 -u bench/control-plane/by_hand.py --backend "products.$NS" "$@"
