#!/usr/bin/env bash
# render.sh REGISTRY [IMAGES [OUT]]: writes copies of the folders that are applied, with images from REGISTRY.
#
#   REGISTRY  such as registry.example:5000/apim; an image NAME becomes REGISTRY/NAME:latest
#   IMAGES    a file with lines NAME=IMAGE, which go before (images by digest)
#   OUT       where to (default build/deploy)
#
# The two values that a user edits are filled in when they stand in the environment: DOCKER_REGISTRY (with http:// for a
# registry without TLS), DOCKER_USERNAME and DOCKER_PASSWORD. DOCKER_PULL_USERNAME and DOCKER_PULL_PASSWORD, of a user who
# cannot push, add Secret docker-pull-secret. SAMPLE_TOKENS, if set, turns trustSampleCertificate on.
# LOAD_BALANCER_DELAY sets loadBalancerDelaySeconds.
set -euo pipefail
HERE=$(dirname "$(readlink -f "$0")")
# shellcheck source=deploy/local/env.sh disable=SC2153
default_registry=$(. "$HERE/local/env.sh" && echo "$LOCAL_REGISTRY")
(($# >= 1 && $# <= 3)) || { sed -n '2,/^set/{/^#/s/^# \?//p}' "$0" >&2; exit 2; }
registry=${1%/} images=${2:-} out=${3:-$HERE/../build/deploy}

# sed's replacement text treats these as commands.
quoted() { printf '%s' "$1" | sed 's/[&|\\]/\\&/g'; }

script=$(mktemp)
trap 'rm -f "$script"' EXIT
if [[ -n $images ]]; then
	while IFS='=' read -r name image; do
		[[ -z $name || $name == \#* ]] || echo "s|$default_registry/$name:latest|$(quoted "$image")|" >>"$script"
	done <"$images"
fi
printf 's|%s/\\([a-z-]*\\):latest|%s/\\1:latest|\n' "$default_registry" "$(quoted "$registry")" >>"$script"
if [[ -n ${DOCKER_REGISTRY:-} ]]; then
	echo "s|^  dockerRegistry:.*|  dockerRegistry: \"$(quoted "$DOCKER_REGISTRY")\"|" >>"$script"
fi
[[ -z ${SAMPLE_TOKENS:-} ]] || echo 's|^  trustSampleCertificate:.*|  trustSampleCertificate: "true"|' >>"$script"
[[ -z ${LOAD_BALANCER_DELAY:-} ]] || echo "s|^  # loadBalancerDelaySeconds:.*|  loadBalancerDelaySeconds: \"$(quoted "$LOAD_BALANCER_DELAY")\"|" >>"$script"
if [[ -n ${DOCKER_USERNAME:-} ]]; then
	echo "s|^  username: \"\"|  username: $(printf %s "$DOCKER_USERNAME" | base64 -w0)|" >>"$script"
	echo "s|^  password: \"\"|  password: $(printf %s "${DOCKER_PASSWORD:-}" | base64 -w0)|" >>"$script"
fi

for folder in crds admission controller-artifacts controller-configs api-portal; do
	mkdir -p "$out/$folder"
	rm -f "$out/$folder"/*.yaml
	for file in "$HERE/$folder"/*.yaml; do
		(umask 077 && sed -f "$script" "$file" >"$out/$folder/${file##*/}")
	done
done
if [[ -n ${DOCKER_PULL_USERNAME:-} ]]; then
	(umask 077 && cat >"$out/controller-configs/docker_pull_secret.yaml") <<-END
		apiVersion: v1
		kind: Secret
		metadata: {name: docker-pull-secret, namespace: wso2-system}
		data:
		  username: "$(printf %s "$DOCKER_PULL_USERNAME" | base64 -w0)"
		  password: "$(printf %s "${DOCKER_PULL_PASSWORD:-}" | base64 -w0)"
	END
fi
echo "rendered into $out"
