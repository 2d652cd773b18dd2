#!/usr/bin/env bash
# test_references.sh: with the references.yaml of deploy/team, kustomize follows each field of the CRDs that names another object.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
PATH=$PWD/build/tools/bin:$PATH python3 -B tests/integration/deploy/references.py
