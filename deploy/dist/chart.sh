#!/usr/bin/env bash
# chart.sh DIGESTS OUT: packages deploy/helm and the manifests as OUT/apim-operator-VERSION.tgz. DIGESTS has lines "NAME: DIGEST".
set -euo pipefail
umask 022
(($# == 2)) || { sed -n '2s/^# //p' "$0" >&2; exit 2; }
tree=$(readlink -f "$(dirname "$(readlink -f "$0")")/../..")
version=$("$tree/deploy/dist/version.sh")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chart=$work/apim-operator
mkdir -p "$chart" "$2"

cp -r "$tree"/deploy/helm/* "$tree"/deploy/{autoscaling,earlier-defaults,monitoring,bus/three} "$tree/LICENSE" "$chart"
cp "$1" "$chart/digests.yaml"
# Each configuration key with the text that resets it: see is_free in lib/conf/keep.c.
jq -Rs '([scan("#define (\\w+) \"(.+)\"") | {(.[0]): .[1]}] | add) as $names
	| reduce scan("\t(PLAIN|RANGE|READ)\\((\\w+),\\s+\"([^\"]+)\",?\\s*(\\w*)") as [$row, $object, $key, $type] ({};
		.[$names[$object]][$key] = if $row == "READ" or ($type | IN("CONF_TEXT", "CONF_NAME", "CONF_HOST")) then "" else "default" end)' \
	"$tree/lib/conf/keys.c" >"$chart/keys.yaml"
mkdir "$chart/manifests"
cp -r "$tree"/deploy/{crds,admission,controller-artifacts,controller-configs,api-portal} "$chart/manifests"
sed -i "/^#/d; s/^version: .*/version: $version\nappVersion: $version/" "$chart/Chart.yaml"
# A chart is an ordinary archive. "helm package" would record the current time in it.
"$tree/deploy/dist/archive.sh" "$work" apim-operator | gzip -n >"$2/apim-operator-$version.tgz"
