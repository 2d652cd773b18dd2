# shellcheck shell=bash disable=SC2317 # called by tests
# A registry, and a small runtime image on which the builder "direct" can build. Sourced after services.sh.
export no_proxy=127.0.0.1

registry_start() { # NAME ADDRESS [SETTING]
	printf '%s\n' 'version: 0.1' 'log: {level: error}' "storage: {filesystem: {rootdirectory: $TMP/$1}}" "http: {addr: '$2'}" "${3:-}" >"$TMP/$1.yml"
	start "$1" docker-registry serve "$TMP/$1.yml"
	eventually curl -s "http://$2/v2/"
}

blob() { # MEDIA-TYPE: stores standard input in the layout, and prints its descriptor
	local digest file
	file=$(mktemp -p "$TMP")
	cat >"$file"
	digest=$(sha256sum "$file" | cut -c1-64)
	jq -nc --arg type "application/vnd.oci.image.$1" --arg digest "sha256:$digest" --argjson size "$(wc -c <"$file")" '{mediaType: $type, $digest, $size}'
	mv "$file" "$TMP/layout/blobs/sha256/$digest"
}

platform() { # ARCHITECTURE: an image whose one file names it
	local layer config
	echo "$1" >"$TMP/architecture"
	tar -C "$TMP" -cf "$TMP/layer.tar" architecture
	layer=$(gzip <"$TMP/layer.tar" | blob layer.v1.tar+gzip)
	config=$(jq -nc --arg architecture "$1" --arg id "sha256:$(sha256sum "$TMP/layer.tar" | cut -c1-64)" \
		'{$architecture, os: "linux", config: {User: "10001"}, rootfs: {type: "layers", diff_ids: [$id]}}' | blob config.v1+json)
	jq -nc --argjson config "$config" --argjson layer "$layer" '{schemaVersion: 2, mediaType: "application/vnd.oci.image.manifest.v1+json", $config, layers: [$layer]}' | blob manifest.v1+json |
		jq -c --arg architecture "$1" '.platform = {$architecture, os: "linux"}'
}

runtime_image_push() { # ADDRESS: pushes gateway:1 for amd64 to a registry without a password
	local manifest file upload
	mkdir -p "$TMP/layout/blobs/sha256"
	manifest=$(platform amd64)
	for file in "$TMP"/layout/blobs/sha256/*; do
		upload=$(curl -fsS -X POST -w '%header{location}' "http://$1/v2/gateway/blobs/uploads/")
		curl -fsS -T "$file" "$upload&digest=sha256:${file##*/}"
	done
	curl -fsS -H "Content-Type: $(jq -r .mediaType <<<"$manifest")" -T "$TMP/layout/blobs/sha256/$(jq -r '.digest[7:]' <<<"$manifest")" \
		"http://$1/v2/gateway/manifests/1"
}
