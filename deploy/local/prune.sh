#!/usr/bin/env bash
# prune.sh [AGE]: deletes the folders of the cache that no clone has used for that long (default "14 days").
set -euo pipefail
# shellcheck source=env.sh
. "$(dirname "$(readlink -f "$0")")/env.sh"
# By the time of the last status change: tar and dpkg-deb give a new folder the modification time of their archive.
find "$CACHE" -mindepth 1 -maxdepth 1 -type d ! -newerct "${1:-14 days} ago" -exec rm -rf {} +
# These folders have a file for each result of a linter or test.
for folder in "$CACHE"/{lint,results}; do
	[[ ! -d $folder ]] || find "$folder" -ignore_readdir_race -type f ! -newerct "${1:-14 days} ago" -delete
done
