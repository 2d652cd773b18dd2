#!/usr/bin/env bash
# test_hosts.sh: what apictl check, diff and explain say about host names in files.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/cli/toolkit/lib.sh
. "$(dirname "$0")/lib.sh"

cat >"$TMP/old.yaml" <<'END'
{apiVersion: wso2.com/v1alpha1, kind: SharedGateway, metadata: {name: edge}, spec: {hosts: [{name: www.test}, {name: old.test, redirectTo: www.test}, {name: api.test}, {name: "*.apps.test"}, {name: admin.apps.test}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: site},
 spec: {sharedGateway: edge, hosts: [www.test, admin.apps.test], basePath: /, routes: [{path: /*, open: true, backends: [{url: "http://web"}]}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: apps},
 spec: {sharedGateway: edge, hosts: [api.test, "*.apps.test"], basePath: /, routes: [{path: /*, open: true, backends: [{url: "http://app"}]}]}}
END

# Each of these takes a sed script for the files.
checked() { sed "$1" "$TMP/old.yaml" | apictl check - --strict; }
compared() { sed "$1" "$TMP/old.yaml" | apictl diff "$TMP/old.yaml" - "${@:2}"; }
explained() { sed "$1" "$TMP/old.yaml" | apictl explain -f - apps GET "$2"; }

test_members_conflict_only_at_a_common_host() {
	checked ''
	fails_with 1 'overlaps / of API "site"' checked 's/\[api.test/[WWW.test./'
	fails_with 1 'give both APIs their own spec.hosts' checked 's/hosts: \[api.test[^]]*\], //'
	fails_with 1 'new.test' checked 's/\[api.test/[new.test/'
	fails_with 1 'redirects' checked 's/\[api.test/[old.test/'
	fails_with 1 'expected a host name' checked 's/\[api.test/["api.test:443"/'
	fails_with 1 'spec.sharedGateway' checked 's/sharedGateway: edge, hosts: \[api/hosts: [api/'
	checked '1,2d; s/\[api.test/[new.test/'
}

test_diff_fails_if_an_api_loses_a_host() {
	fails_with 1 'API apps, host api.test: the API is no longer served at api.test' compared 's/\[api.test, /[/'
	fails_with 1 'no longer served at *.apps.test' compared 's/, "\*.apps.test"\]/]/'
	fails_with 1 'no longer served at api.test' compared 's/ {name: api.test},//'
	fails_with 1 'no longer served at api.test' compared 's/{name: api.test/&, redirectTo: www.test/'
	fails_with 1 'no longer served at api.test' compared 's/sharedGateway: edge, hosts: \[api.test[^]]*\], //'
	fails_with 1 'no longer served at admin.apps.test' compared '1,2d; s/, admin.apps.test/, "*.apps.test"/'
	compared 's/, {name: admin.apps.test}//; s/, admin.apps.test/, "*.apps.test"/' --strict
	compared 's/\[api.test, "\*.apps.test"/["*.apps.test", API.test, www.test/' --strict
	compared 's/hosts: \[api.test[^]]*\], //' --strict
}

test_diff_warns_when_an_api_first_gets_hosts() {
	sed 's/hosts: \[api.test[^]]*\], //' "$TMP/old.yaml" >"$TMP/before.yaml"
	apictl diff "$TMP/before.yaml" "$TMP/old.yaml"
	fails_with 1 'API apps, spec.hosts: the API is now served only at its hosts' apictl diff "$TMP/before.yaml" "$TMP/old.yaml" --strict
}

test_diff_reports_every_api_and_host_of_a_file() {
	local name host
	sed 's/edge, hosts: \[[^]]*\]/edge/' "$TMP/old.yaml" >"$TMP/before.yaml"
	for name in site apps; do
		fails_with 1 "API $name, spec.hosts" apictl diff "$TMP/before.yaml" "$TMP/old.yaml" --strict
		fails_with 1 "API $name, spec.sharedGateway: the API moves" compared 's/edge/other/' --strict
		fails_with 1 "API $name, spec.sharedGateway, its service.port" compared '1s/spec: {/&service: {port: 443}, /' --strict
	done
	for host in www.test admin.apps.test api.test '*.apps.test'; do
		fails_with 1 "no longer served at $host" compared '1s/hosts: .*/hosts: [{name: new.test}]}}/'
	done
}

test_diff_fails_if_a_redirect_no_longer_leads_to_an_api() {
	local lost='API site, host old.test: the host no longer redirects to the API'
	fails_with 1 "$lost" compared 's/ {name: old.test, redirectTo: www.test},//'
	fails_with 1 "$lost" compared 's/, redirectTo: www.test//'
	fails_with 1 "$lost" compared 's/redirectTo: www.test/redirectTo: api.test/'
	compared 's/redirectTo: www.test/redirectTo: admin.apps.test/' --strict
	compared 's/, redirectTo: www.test//; s/\[www.test/&, old.test/' --strict
	compared 1,2d
}

test_explain_uses_the_host_of_a_url() {
	local target
	for target in /x https://API.test.:8443/x https://a.apps.test/x https://apps.default.svc/x; do
		fails_with 0 'http://app/x' explained '' "$target"
	done
	for target in www.test admin.apps.test a.b.apps.test 192.0.2.1; do
		fails_with 0 "404: the API is not served at $target; spec.hosts has api.test, *.apps.test" explained '' "https://$target/x"
	done
	fails_with 0 '308: old.test redirects to www.test' explained '' https://old.test/x
	fails_with 0 '404: the API is not served at www.test' explained 1,2d https://www.test/x
	fails_with 0 'http://app/x' explained 1,2d https://a.apps.test/x
	fails_with 0 'http://app/x' explained 's/hosts: \[api.test[^]]*\], //' https://192.0.2.1/x
}

run_tests "$@"
