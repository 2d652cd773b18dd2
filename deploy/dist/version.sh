#!/usr/bin/env bash
# version.sh: prints the version of this tree.
sed -n 's/^#define APIM_VERSION "\(.*\)"$/\1/p' "$(dirname "$(readlink -f "$0")")/../../lib/base/version.h"
