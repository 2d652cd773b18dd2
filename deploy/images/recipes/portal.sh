# shellcheck shell=bash disable=SC2154
# The API portal: portal-svc, and nginx in front of it. Each runs in a container of its own.
recipe_portal() {
	rootfs_program "$1" "$B/bin/portal-svc" /usr/sbin/nginx=/usr/sbin/nginx
	rootfs_file "$1" "$REPO/portal-svc/nginx.conf" /etc/portal/nginx.conf
	rootfs_file "$1" "$REPO/portal-svc/ipv6.conf" /etc/portal/ipv6.conf
	for file in "$REPO"/portal/site/pages/*; do rootfs_file "$1" "$file" "/usr/share/portal/devportal/${file##*/}"; done
	echo 'USER 10001:10001'
}
