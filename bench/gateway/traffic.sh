#!/usr/bin/env bash
# traffic.sh [OLD/build/release]: instructions for a request of the full job, without and with an API's everyday rules.
# With a second build, that one is the baseline.
set -euo pipefail
cd "$(dirname "$0")/../.."
jobs=$(mktemp -d)
trap 'rm -rf "$jobs"' EXIT

jq -n '{conf: {api: {sourceRanges: {
	allow: ([range(499) | "10.\(. / 250 | floor).\(. % 250).0/25"] + ["127.0.0.0/8"]),
	deny: [range(500) | "172.\(16 + . / 250 | floor).\(. % 250).0/25"]}}}}' >"$jobs/ranges"
jq -n '{conf: {api: {headers: {
	request: {set: {"X-Team": "shop"}, fromClaims: {"X-User": "sub"}, remove: ["Cookie"]},
	response: {set: {"Cache-Control": "no-store"}}}}}}' >"$jobs/headers"
jq -n '{conf: {api: {backends: [{url: "http://127.0.0.1:@BACKEND@", weight: 90}, {url: "http://localhost:@BACKEND@", weight: 10}]}}}' >"$jobs/weights"
jq -n '{count: 1e12, unitTime: 1, timeUnit: "year"} as $never | {conf: {api: {rateLimits: ["per-user"]}, policies: {resourcePolicies: [
	{bench: $never}, {"per-user": ($never + {per: {claim: "sub"}, overrides: [{value: "user-1", limit: 2e12}]})}]}}}' >"$jobs/per-user"
jq -s 'reduce .[] as $job ({}; . * $job)' "$jobs"/{ranges,headers,weights,per-user} >"$jobs/all"

bench/gateway/instructions.py "$@" build/release "build/release,$jobs/"{ranges,headers,weights,per-user,all} | sed "s|build/release,$jobs/||"
