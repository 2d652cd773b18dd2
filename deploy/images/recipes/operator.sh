# shellcheck shell=bash disable=SC2154
# All six services, bus-access and apictl in one image: on a node they share the pages of their libraries.
recipe_operator() {
	local program
	for program in watcher {security,ratelimit,endpoint,api,builder}-svc bus-access apictl; do rootfs_program "$1" "$B/bin/$program"; done
	echo 'USER 10001:10001'
}
