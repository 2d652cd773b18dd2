#!/usr/bin/env bash
# test_alerts.sh: promtool tests the alert rules, and parses the queries of the dashboards.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
promtool=build/tools/promtool/bin/promtool

"$promtool" test rules tests/integration/deploy/alerts.yaml
echo "ok - each alert fires for its fault, and none for a healthy installation"
/usr/bin/python3 tests/e2e/monitoring.py queries | jq -Rn '{groups: [{name: "all", rules: [inputs | {record: "query", expr: .}]}]}' |
	"$promtool" check rules --lint=none /dev/stdin
echo "ok - the queries of the dashboards are valid"
