#!/usr/bin/env bash
# test_portal_growth.sh: the benchmark bench/growth, with 110 customers and reduced limits.
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1
apictl=${APICTL:-build/release/bin/apictl}
name=two_years_lose_no_key_revocation_or_bill
[[ -x build/tools/bin/nats-server ]] || { echo "$(basename "$0"): SKIPPED: nats-server is missing" >&2; exit 77; }

python3 -B bench/growth/run.py "${apictl%/bin/*}" small 2>&1 | sed 's/^/       /'
status=$?
case $status in
0) echo "ok - $name" ;;
77) ;;
*) echo "not ok - $name" ;;
esac
exit "$status"
