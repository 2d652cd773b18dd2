#!/usr/bin/env bash
# image.sh DESTINATION: pushes an image with server.mjs, Socket.IO and Node.js. DESTINATION is as for buildah push.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck source=deploy/images/buildah.sh
. deploy/images/buildah.sh

node=$(node --print process.execPath)
container=$("${buildah[@]}" from scratch)
root=$("${buildah[@]}" mount "$container")
mkdir -p "$root/app" "$root/usr/lib"
install -D "$node" "$root/usr/bin/node"
cp -r build/tools/socket-io/node_modules tests/e2e/backends/pods/server.mjs "$root/app"
ldd "$node" | awk '$3 ~ /^\// { print $3 }' | xargs install -t "$root/usr/lib"
loader=$(ldd "$node" | awk '$1 ~ /^\// { print $1 }')
install -D "$loader" "$root$loader"
chmod -R a+rX "$root"

"${buildah[@]}" config --user 10001 --entrypoint '["/usr/bin/node", "/app/server.mjs"]' "$container"
"${buildah[@]}" commit -q --timestamp 0 "$container" pods
"${buildah[@]}" push -q --tls-verify=false --compression-level 1 pods "$1"
