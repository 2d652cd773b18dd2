#!/usr/bin/env bash
# Prints what the portal costs. Takes three minutes; trust the medians.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../.."
make -s build/release/bin/portal-svc
program=$(mktemp)
trap 'rm -f "$program"' EXIT
mapfile -t objects < <(git ls-files 'portal/*.c' ':!portal/server' | sed 's|^|build/release/obj/|; s|c$|o|')
# shellcheck disable=SC2046
cc -std=c17 -D_GNU_SOURCE -O2 -I. bench/portal/search.c "${objects[@]}" build/release/libgateway.a build/release/libcore.a -o "$program" \
	$(pkg-config --libs libcurl libssl libcrypto libcjson yaml-0.1 libprotobuf-c libnats libmicrohttpd libzip expat zlib) -lm -lpthread
echo '# Portal'
echo
echo "\`bench/portal/run.sh\`, commit $(git rev-parse --short HEAD), $(date -u +%F). Machine: $(awk -F': ' '/model name/ { print $2; exit }' /proc/cpuinfo)," \
	"$(nproc) cores; load average before the run $(cut -d' ' -f1 /proc/loadavg)."
echo
echo '## Searches over 1,000 APIs'
echo
echo 'Processor time from the parsed request to the JSON of its first page; 1,000 of each. Goal: 99 % within 20 ms.'
echo
echo '| search | median, ms | 99 %, ms |'
echo '|---|---|---|'
"$program"
echo
echo '## A replica'
echo
echo 'A real API server, portal-svc behind its nginx, and clients on the same machine, without TLS.'
echo
bench/portal/serve.sh
echo
echo '## The catalogue in a browser'
echo
echo '1,000 APIs with 20 operations each; headless Chromium on the same machine, with TLS.'
echo
bench/portal/pages.sh
