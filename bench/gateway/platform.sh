#!/usr/bin/env bash
# platform.sh [OLD/build/release]: instructions for a request of the full job, without and with a platform team's rules.
# With a second build, that one is the baseline.
set -euo pipefail
cd "$(dirname "$0")/../.."
jobs=$(mktemp -d)
trap 'rm -rf "$jobs"' EXIT

jq -n '{conf: {api: {apiPolicies: [{name: "company", openOperations: ["GET /status"],
	defaults: {errors: "problem", validation: {requests: "report"}},
	overrides: {headers: {response: {set: {"Strict-Transport-Security": "max-age=31536000"}}}}}]}}}' >"$jobs/policy"
jq -n '{conf: {
	api: {security: ["default-security-jwt", "jobs"], operations: [{match: "get0", claims: {"application.name": ["other", "application-x"]}}]},
	securities: [{name: "jobs", type: "apikey", consumers: true}, {name: "default-security-jwt", type: "jwt", deny: true, issuers: [
		{issuer: "@ISSUER@", audience: "http://org.wso2.apimgt/gateway", keys: "@KEYS@", claims: {keytype: ["PRODUCTION"]}}]}]},
	credentials: {
		"default-security-jwt": {type: "jwt", deny: [{claim: "sub", values: [range(1000) | "blocked-\(.)"]}]},
		jobs: {type: "apikey", entries: [], consumers: [range(2000) | {name: "job-\(.)", keySha256: [("0" * 64 + tostring)[-64:]]}]}}}' >"$jobs/callers"
jq -n '{conf: {api: {rateLimits: ["burst"]}, policies: {resourcePolicies: [
	{bench: {count: 1e12, unitTime: 1, timeUnit: "year"}}, {burst: {count: 1e6, unitTime: 1, timeUnit: "sec"}}]}}}' >"$jobs/burst"
jq -n '{conf: {api: {ejection: {}, backends: [{url: "http://127.0.0.1:@BACKEND@", weight: 90},
	{url: "http://localhost:@BACKEND@", weight: 10, when: {header: "X-Canary", value: "1"}}]}}}' >"$jobs/canary"
jq -n '{conf: {api: {cors: {allowOrigins: ["https://*.shop.example"]}}}}' >"$jobs/origin"
jq -s 'reduce .[] as $job ({}; . * $job)' "$jobs"/{policy,callers,burst,canary,origin} >"$jobs/all"

# The nearest that an API gets without these rules: it does the same validation, headers, counting and balancing.
jq '{conf: {policies: (.conf.policies | .resourcePolicies[1].burst.timeUnit = "hour"), api: (.conf.api |
	.apiPolicies[0].defaults + .apiPolicies[0].overrides +
	{rateLimits, backends: (.backends | map(del(.when))), cors: {allowOrigins: ["https://a.shop.example"]}})}}' "$jobs/all" >"$jobs/nearest"

# Every candidate gets the same request: a browser sends Origin whatever the API's settings are.
echo '{}' >"$jobs/none"
for job in "$jobs"/*; do
	with_origin=$(jq '.headers.Origin = "https://a.shop.example"' "$job")
	echo "$with_origin" >"$job"
done

bench/gateway/instructions.py ${1:+"$1,$jobs/none"} "build/release,$jobs/"{none,policy,callers,burst,canary,origin,all,nearest} |
	sed "s|build/release,$jobs/||; s|,$jobs/none||"
