#!/usr/bin/env bash
# Release 9274c549 is installed from its manifests and used, then upgraded to this tree while requests run.
# full (upgrade): it builds that release, and every gateway twice
# alone: it replaces the operator
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
release=9274c549
# shellcheck source=tests/e2e/upgrade.sh
. tests/e2e/upgrade.sh
story "release $release is upgraded under load without a failed request"

release_prepare operator portal toolkit gateway
now "release $release is installed" operator_install "$old" "$TMP/images.env"
apis_add
portal_use

loads_start
now "this tree is installed over it" operator_install
upgrade_check
portal_check
