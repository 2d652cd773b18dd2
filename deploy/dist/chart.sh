#!/usr/bin/env bash
# chart.sh DIGESTS OUT: packages deploy/helm and the manifests as OUT/apim-operator-VERSION.tgz. DIGESTS has lines "NAME: DIGEST".
set -euo pipefail
(($# == 2)) || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
tree=$(readlink -f "$(dirname "$(readlink -f "$0")")/../..")
version=$("$tree/deploy/dist/version.sh")
chart=$(mktemp -d)
trap 'rm -rf "$chart"' EXIT

cp -r "$tree"/deploy/helm/* "$tree"/deploy/{earlier-defaults,monitoring,bus/three} "$tree/LICENSE" "$chart"
cp "$1" "$chart/digests.yaml"
mkdir "$chart/manifests"
cp -r "$tree"/deploy/{crds,admission,controller-artifacts,controller-configs,api-portal} "$chart/manifests"
"$tree/build/tools/helm/bin/helm" package "$chart" --version "$version" --app-version "$version" --destination "$2"
