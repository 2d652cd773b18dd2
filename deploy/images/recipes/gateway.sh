# shellcheck shell=bash disable=SC2154
# What runs in front of an API: nginx, our module, the launcher, and the toolkit for a start from a document.
# An API's image adds one file, its contract.
gateway_files() { # ROOT: also part of the toolkit's image, where every build is proved
	local module=$B/gateway/ngx_http_apim_module.so
	rootfs_nginx "$1"
	rootfs_program "$1" "$B/bin/gateway" "$B/bin/toolkit" \
		"$module=/usr/lib/nginx/modules/${module##*/}"
}

recipe_gateway() {
	gateway_files "$1"
	rootfs_program "$1" "$B/bin/gateway-usage" "$B/bin/gateway-local" "$B/bin/gateway-copy"
	mkdir -p "$1/etc/gateway"
	printf 'USER 10001:10001\nEXPOSE 9090 9095 9797\nSTOPSIGNAL SIGTERM\n'
	echo 'ENTRYPOINT ["/usr/bin/gateway"]'
}
