#!/usr/bin/env bash
# tools.sh: installs the Debian packages that make dist needs.
set -euo pipefail
"$(dirname "$(readlink -f "$0")")/../local/apt.sh" --gateway skopeo cmake dpkg-dev debian-archive-keyring git jq zstd
