#!/usr/bin/env bash
# image.sh DESTINATION: pushes an image with releases.py, FastAPI and this machine's Python. DESTINATION is as for buildah push.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
deploy/local/counterparts.sh frameworks
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# shellcheck source=deploy/images/buildah.sh
. deploy/images/buildah.sh

python=build/tools/frameworks/bin/python
folder() { "$python" -c "import sysconfig; print(sysconfig.get_path('$1'))"; }
container=$("${buildah[@]}" from scratch)
root=$("${buildah[@]}" mount "$container")
library=$root/usr/lib/$(basename "$(folder stdlib)")
mkdir -p "$library" "$root/app"
install -D "$python" "$root/usr/bin/python3"
tar -C "$(folder stdlib)" --exclude=./{test,site-packages,idlelib,ensurepip,'config-*'} --exclude='*.opt-?.pyc' -c . | tar -C "$library" -x
tar -C "$(folder purelib)" --exclude=./{pip,setuptools} -c . | tar -C "$root/app" -x
cp tests/e2e/stack/releases.py "$root/app"
# A module may find its libraries by a relative path, so ldd reads the originals.
find "$(folder stdlib)/lib-dynload" "$(folder purelib)" -name '*.so' -type f -exec ldd "$(readlink -f "$python")" {} + |
	awk '$3 ~ /^\// && !seen[$1]++ { print $3 }' | xargs install -t "$root/usr/lib"
loader=$(ldd "$python" | awk '$1 ~ /^\// { print $1 }')
install -D "$loader" "$root$loader"
chmod -R a+rX "$root"

"${buildah[@]}" config --user 10001 --workingdir /app --env PYTHONHOME=/usr \
	--entrypoint '["/usr/bin/python3", "-m", "uvicorn", "--no-access-log", "releases:app"]' "$container"
"${buildah[@]}" commit -q "$container" releases
"${buildah[@]}" push -q --tls-verify=false releases "$1"
