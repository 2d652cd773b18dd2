# shellcheck shell=bash disable=SC2034 # tests use the variables
# Packages the chart as $chart, with $digest for each of $images. Sourced after shell.sh.

PATH=$TREE/build/tools/helm/bin:$PATH
digest=sha256:$(printf '%064d' 0)
images=(operator portal toolkit gateway nats kaniko)

# YAML documents as a sorted list in JSON.
normalize() {
	python3 -c 'import json, sys, yaml; print(json.dumps([o for o in yaml.load_all(sys.stdin, yaml.CSafeLoader) if o]))' |
		jq -S 'sort_by(.kind, .metadata.namespace, .metadata.name)'
}

render() { helm template apim "$chart" -n wso2-system --set registry.address=r.example "$@" | normalize; }

printf "%s: $digest\n" "${images[@]}" >"$TMP/digests.yaml"
deploy/dist/chart.sh "$TMP/digests.yaml" "$TMP" >/dev/null || exit 1
chart=$(echo "$TMP"/apim-operator-*.tgz)
