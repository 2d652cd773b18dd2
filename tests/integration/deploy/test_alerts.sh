#!/usr/bin/env bash
# test_alerts.sh: promtool tests the alert rules, and parses the queries of the dashboards.
# full (system): it needs promtool
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../.."
promtool=build/tools/promtool/bin/promtool

"$promtool" test rules tests/integration/deploy/alerts.yaml
echo "ok - each alert fires for its fault, and none for a healthy installation"

# A real gateway's counts, repeated each minute.
apictl=${APICTL:-build/release/bin/apictl}
python3 -B tests/integration/support/grpc_calls.py "${apictl%/bin/*}" metrics |
	jq -Rn --arg rules "$PWD/deploy/monitoring/rules.yaml" '{rule_files: [$rules], tests: [{interval: "1m",
		input_series: [inputs | capture("^(?<series>gateway_requests_total.*) (?<n>[0-9]+)$") | {series, values: "0+\(.n)x30"}],
		promql_expr_test: [{expr: "ALERTS{alertname=`ApiErrors`}", eval_time: "25m",
			exp_samples: [{labels: "ALERTS{alertname=`ApiErrors`, alertstate=`firing`, severity=`critical`}", value: 1}]}]}]}' |
	"$promtool" test rules /dev/stdin
echo "ok - gRPC calls that fail in their trailers fire ApiErrors"
python3 tests/e2e/monitoring.py queries | jq -Rn '{groups: [{name: "all", rules: [inputs | {record: "query", expr: .}]}]}' |
	"$promtool" check rules --lint=none /dev/stdin
echo "ok - the queries of the dashboards are valid"
