# shellcheck shell=bash disable=SC2154
# The API portal: portal-svc, and nginx in front of it. Each runs in a container of its own.
recipe_portal() {
	local file pages=$REPO/portal/site/pages
	rootfs_program "$1" "$B/bin/portal-svc"
	rootfs_program "$1" "$B/bin/portal-launcher"
	rootfs_nginx "$1"
	rootfs_file "$1" "$REPO/portal/server/nginx.conf" /etc/portal/nginx.conf
	rootfs_file "$1" "$REPO/portal/server/ipv6.conf" /etc/portal/ipv6.conf
	"$REPO/deploy/local/counterparts.sh" markdown-it >&2
	for file in "$pages"/*.* "$pages"/*/*; do rootfs_file "$1" "$file" "/usr/share/portal/devportal${file#"$pages"}"; done
	for file in markdown-it.js LICENSE; do rootfs_file "$1" "$REPO/build/tools/markdown-it/$file" "/usr/share/portal/devportal/vendor/$file"; done
	echo 'USER 10001:10001'
}
