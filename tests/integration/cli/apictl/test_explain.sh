#!/usr/bin/env bash
# test_explain.sh: apictl explain, for files and for the same objects in a real API server.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"

apictl=$(readlink -f "${APICTL:-build/release/bin/apictl}")
k() { kubectl "$@"; }
explain() { "$apictl" explain "$@" 2>&1 | sed -E "s,${TMP}[^#]*#,,; s/   +/ | /g"; }
of_files() { explain -f "$TMP/api" "$@"; }
edited() { sed "$1" "$TMP/api/objects.yaml" | explain -f - -f "$TMP/api/orders.yaml" -f "$TMP/api/fixes.yaml" DELETE /orders/users/7; }
says() { [[ $("${@:2}") == *"$1"* ]] || same "$1" "$("${@:2}")"; }

mkdir "$TMP/api"
cat >"$TMP/api/orders.yaml" <<'END'
openapi: 3.0.0
info: {title: Orders, version: v1}
x-apim-validation: {responses: report}
x-apim-timeout-seconds: 5
paths:
  /status: {get: {x-wso2-disable-security: true}}
  /debug: {get: {x-auth-type: None}}
  /users/{id}: {delete: {operationId: delete_user, tags: [admin], security: [login: [write]]}}
  /users/audit: {get: {}}
  /users/export: {get: {}}
END
cat >"$TMP/api/fixes.yaml" <<'END'
overlay: 1.1.0
actions:
  - {target: "$.paths['/users/export']", remove: true}
  - {target: $..delete, update: {x-apim-timeout-seconds: 9}}
END
cat >"$TMP/api/objects.yaml" <<'END'
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: orders}
spec:
  definition: {configmapName: orders, overlays: [fixes]}
  basePath: /orders
  backends: [{url: "http://app:8000/v2"}]
  security: [staff]
  sourceRanges: {deny: [10.1.0.0/16]}
  operations:
    - {match: GET /users/audit, hidden: true}
    - {match: "tag:admin", claims: {realm_access.roles: [admin]}, rateLimits: [writes]}
---
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: staff}, spec: {type: JWT, securityConfig: [{issuer: i, audience: orders, certificate: absent}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: writes},
 spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 10}, per: {claim: sub}}}
---
{apiVersion: wso2.com/v1alpha1, kind: APIPolicy, metadata: {name: company},
 spec: {defaults: {errors: problem}, overrides: {sourceRanges: {deny: [10.2.0.0/16]}}, openOperations: [GET /status]}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: apim-config, namespace: wso2-system}, data: {enableRequestValidation: "true"}}
END
deletion='operation | delete_user | orders:8
security | staff, audience orders | spec.security
scopes | write | orders:8
claims | realm_access.roles: admin | spec.operations[1], tag:admin
sourceRanges | deny: 10.1.0.0/16 | spec.sourceRanges
sourceRanges | deny: 10.2.0.0/16 | APIPolicy company, override
errors | problem | APIPolicy company, default
timeoutSeconds | 9 | fixes/fixes.yaml:4
rateLimits | writes, 10 a minute by sub | spec.operations[1], tag:admin
rateLimits | Default, 500 a minute by caller | built in, unless the caller has a plan
validation | responses: report | orders:3
validation | requests: on | apim-config, enableRequestValidation
backend | http://app:8000/v2/users/7?a=b | spec.backends'

test_each_value_has_its_source() {
	expect "$deletion" of_files delete 'https://shop.example/orders/users/7?a=b'
	says 'security | open | orders:6' of_files HEAD /orders/status
	says 'open | false | APIPolicy company, openOperations' of_files orders GET /orders/debug
}

test_a_backend_path_and_an_error_body_are_explained() {
	local moved=$TMP/moved
	cp -r "$TMP/api" "$moved"
	echo '  /people/{id}: {get: {x-apim-backend-path: "/users/{id}"}}' >>"$moved/orders.yaml"
	says 'backendPath | /users/{id} | orders:11' explain -f "$moved" GET /orders/people/7
	says 'backend | http://app:8000/v2/users/7 |' explain -f "$moved" GET /orders/people/7
	says 'belongs to a guarded operation' explain -f "$moved" GET /orders/people/export
	says 'errorBody | [1] | APIPolicy company, default' edited 's/errors: problem/errorBody: "[1]"/'
}

test_the_objects_of_a_policy_are_those_of_the_operators_namespace() {
	cat >"$TMP/company.yaml" <<'END'
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: company-login, namespace: wso2-system},
 spec: {type: JWT, securityConfig: [{issuer: "https://login.example/realms/company", audience: "{namespace}/{api}"}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: per-user, namespace: wso2-system},
 spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 100}, per: {claim: sub}}}
---
{apiVersion: wso2.com/v1alpha1, kind: APIPolicy, metadata: {name: company-login},
 spec: {namespaces: ["team-*"], overrides: {security: [company-login]}, defaults: {rateLimits: [per-user]}}}
END
	says 'security | company-login, audience default/orders | APIPolicy company-login, override' of_files -f "$TMP/company.yaml" GET /orders/debug
	says 'rateLimits | per-user, 100 a minute by sub | APIPolicy company-login, default
validation' of_files -f "$TMP/company.yaml" GET /orders/debug
	says 'per-user, 100 a minute by address' of_files -f "$TMP/company.yaml" GET /orders/status
}

test_a_token_that_is_not_forwarded_is_named() {
	says 'forwardToken | true | spec.forwardToken
validation' edited '/basePath/a\  forwardToken: true'
	says 'forwardToken | not for default-security-jwt' edited 's/\[staff/[default-security-jwt/; /basePath/a\  forwardToken: true'
}

test_what_is_written_and_does_not_apply_is_a_note() {
	says 'note: APIPolicy company only reports: errors' edited 's/{defaults:/{mode: report, defaults:/'
}

test_a_call_without_an_operation_gets_the_reason() {
	expect '404: no such base path; the API is at /orders/' of_files GET /users/7
	expect '404: no path of the document matches /user/7' of_files GET /orders/user/7
	expect '404: /users/export is removed by an overlay' of_files GET /orders/users/export
	says 'hidden | true | spec.operations[0], GET /users/audit' of_files GET /orders/users/audit
	expect '405: /users/{id} has only DELETE, OPTIONS' of_files GET /orders/users/7
	expect '400: dot segment in the path' of_files GET /orders/../x
	expect 'the gateway answers this call itself' of_files GET /health
}

test_the_url_is_the_one_that_the_backend_gets() {
	cp -r "$TMP/api" "$TMP/root"
	echo '  /: {get: {}}' >>"$TMP/root/orders.yaml"
	sed -i '/^  basePath:/a\  tokenFrom: {query: token}' "$TMP/root/objects.yaml"
	says 'backend | http://app:8000/v2 |' explain -f "$TMP/root" GET /orders
	says 'backend | http://app:8000/v2/ |' explain -f "$TMP/root" GET /orders/
	says 'backend | http://app:8000/v2?a=b |' explain -f "$TMP/root" GET '/orders?token=t&a=b'
}

test_without_a_call_all_operations_are_listed() {
	says 'GET /orders/users/audit | hidden | - | -' of_files
	same '/orders/debug /orders/status /orders/users/audit /orders/users/{id}' "$("$apictl" explain -f "$TMP/api" -o json | jq -r '.operations[].path' | xargs)"
}

test_missing_objects_are_notes_and_wrong_input_is_an_error() {
	says 'rateLimits | other | spec.operations[1]' edited 's/\[writes/[other/'
	says 'security | staff | spec.security' edited 's/type: JWT.*/type: apiKey, consumers: []}}/'
	says 'note: Security other is missing' edited 's/\[staff/[other/'
	says 'note: TargetEndpoint app is missing' edited 's/url: .*"/targetEndpoint: app/'
	says 'matches no operation' edited 's/tag:admin/tag:other/'
	says 'they have orders' of_files other
	says '"GET" is not a path' of_files orders GET
	says 'the call has no method' of_files orders /orders/status
	says 'expected text or json' of_files -o yaml
}

test_other_methods_are_explained_by_their_route() {
	routed() {
		explain -f - "$@" <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: calendar}, spec: {backends: [url: "http://dav"],
  routes: [{path: /*, open: true}, {path: /*, methods: [PROPFIND], open: true}, {path: /admin/*}]}}'
	}
	says 'route | PROPFIND /* | spec.routes[1]' routed PROPFIND /a
	says 'route | /admin/* | spec.routes[2]' routed MOVE /admin/a
	says 'OPTIONS, PROPFIND; to forward this method, list it' routed MOVE /a
}

test_a_cluster_gives_the_same_and_says_what_its_pods_serve() {
	status() { k patch api orders --subresource=status --type=merge -p "status: $1"; }
	k create namespace wso2-system
	k create -f deploy/crds
	eventually k apply -f "$TMP/api/objects.yaml"
	k create configmap orders --from-file "$TMP/api/orders.yaml"
	k create configmap fixes --from-file "$TMP/api/fixes.yaml"
	says 'note: no pod serves this yet' explain orders
	status '{observedGeneration: 1, revision: abc, policies: [{name: company, mode: enforce, changes: ["errors: problem"]}],
  summary: {security: staff, openOperations: 1, validation: cluster, limits: writes}, image: {builtBy: 0.3.0}, sharedGateway: common,
  conditions: [{type: Ready, status: "True", reason: Ready, observedGeneration: 1, lastTransitionTime: "2026-01-01T00:00:00Z"}]}'
	k get apis -o wide | grep -E 'staff +1 +cluster +writes +0.3.0 +common'
	expect "$deletion" explain api/orders DELETE '/orders/users/7?a=b'
	k patch api orders --type=merge -p 'spec: {retries: 1}'
	says 'the pods may serve the older revision abc' explain orders

	k apply -f deploy/team/roles.yaml
	k create serviceaccount author
	k create rolebinding author --role=apim-author --serviceaccount=default:author
	k config view --raw -o json | jq --arg token "$(k create token author)" '.users[0].user = {$token}' >"$TMP/author"
	eventually says 'the right to list apipolicies' explain orders --kubeconfig "$TMP/author"
	k create clusterrole reader --verb=list --resource=apipolicies.wso2.com
	k create clusterrolebinding reader --clusterrole=reader --serviceaccount=default:author
	eventually says 'you may not read ConfigMap apim-config' explain orders --kubeconfig "$TMP/author"
	says 'staff, audience orders' explain orders --kubeconfig "$TMP/author"
	csv_has_all_operations_and_names_what_it_cannot_read
	csv_has_only_the_services_and_callers_that_count
}

csv_has_all_operations_and_names_what_it_cannot_read() {
	k create namespace hr
	k create configmap orders -n hr --from-file "$TMP/api/orders.yaml"
	k apply -n hr -f - <<END
{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: pay}, spec: {definition: {configmapName: orders}, basePath: /pay,
 backends: [{url: "http://app"}], security: [jobs, absent], operations: [{match: "tag:admin", claims: {"=a": ['b,"c']}},
 {match: delete_user, security: [jobs], sourceRanges: {allow: [10.3.0.0/16]}, respond: {status: 410}, cors: {}, rateLimits: [few]}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: few}, spec: {type: advance, requestCount: {limit: 5}, unitTime: 1, timeUnit: min, countTogether: true}}
---
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: jobs}, spec: {type: apiKey, consumers: [{name: nightly, scopes: [write], claims: {"=a": 'b,"c'}, keySha256: ["$(printf %064d 1)"]}]}}
END
	"$apictl" explain -A -o csv >"$TMP/csv"
	says '"default","orders","DELETE","/orders/users/{id}","false","staff, audience orders","i","write","realm_access.roles: admin",""' cat "$TMP/csv"
	says '"/orders/status","true"' cat "$TMP/csv"
	says '"/orders/debug","false"' cat "$TMP/csv" # the policy has closed it
	says "\"'"'=a: b,""c","nightly"' cat "$TMP/csv"
	says '"/pay/users/{id}","false","jobs",' cat "$TMP/csv"
	says 'sourceRanges allow: 10.3.0.0/16' cat "$TMP/csv"
	says 'respond status: 410' cat "$TMP/csv"
	says 'cors {}' cat "$TMP/csv"
	says 'RateLimiting few is counted together' cat "$TMP/csv"
	says 'cannot read the issuers and consumers of Security absent' cat "$TMP/csv"
	k create clusterrole lister --verb=list --resource=apis.wso2.com
	k create clusterrolebinding lister --clusterrole=lister --serviceaccount=default:author
	eventually says '"hr","pay","","","","","","","","","","not read: ' explain -A -o csv --kubeconfig "$TMP/author"
	fails "$apictl" explain -A -o csv --kubeconfig "$TMP/author"
	says 'needs --output=csv' explain -A
}

# cell PATH COLUMN: prints one cell of the audit of namespace "audit".
cell() {
	"$apictl" explain -n audit -o csv |
		python3 -c 'import csv, sys; print(*[r[sys.argv[2]] for r in csv.DictReader(sys.stdin) if r["path"] == sys.argv[1]])' "/pay$1" "$2"
}

csv_has_only_the_services_and_callers_that_count() {
	local portal=https://wso2apim:32001/oauth2/token
	cat >"$TMP/audited.yaml" <<END
{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: pay}, spec: {definition: {configmapName: orders}, basePath: /pay, rollbackTo: "",
 backends: [{url: "http://app"}], security: [jobs, portal], authorization: {url: "http://login/auth", protocol: forward},
 operations: [{match: GET /status, signIn: false}, {match: GET /users/audit, scopes: [admin], claims: {team: [hr]}}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: portal}, spec: {type: JWT, securityConfig: [{issuer: "$portal", audience: a}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: jobs}, spec: {type: apiKey, deny: [{claim: sub, values: [denied]}], consumers: [
 {name: both, scopes: [admin], claims: {team: hr}, keySha256: ["$(printf %064d 1)"]},
 {name: scoped, scopes: [admin], keySha256: ["$(printf %064d 2)"]},
 {name: member, claims: {team: hr}, keySha256: ["$(printf %064d 3)"]},
 {name: expired, expires: "2020-12-31", scopes: [admin], claims: {team: hr}, keySha256: ["$(printf %064d 5)"]},
 {name: denied, scopes: [admin], claims: {team: hr}, keySha256: ["$(printf %064d 4)"]}]}}
END
	k create namespace audit
	k create configmap orders -n audit --from-file "$TMP/api/orders.yaml"
	k apply -n audit -f "$TMP/audited.yaml"
	k patch api pay -n audit --subresource=status --type=merge -p 'status: {observedGeneration: 1,
  portal: {state: RETIRED, documents: [{basePath: /pay, state: RETIRED}]},
  conditions: [{type: Ready, status: "True", reason: Ready, observedGeneration: 1, lastTransitionTime: "2026-01-01T00:00:00Z"}]}'
	k get apis -n audit -o wide | grep ' RETIRED$'
	expect RETIRED cell /debug state
	expect '' cell /status notes
	says http://login/auth cell /debug authorization
	expect '' cell /status authorization
	expect 'both; scoped; member' cell /users/export consumers
	expect both cell /users/audit consumers
	expect "needed for $portal" cell /users/export subscription
	expect "needed for $portal" cell /users/audit subscription
	says "grants the scope admin to the API's publishers" cell /users/audit notes
	k patch api pay -n audit --type=merge -p 'spec: {portal: {scopeGroups: {admin: ["*"]}}}'
	says 'grants the scope admin to every subscriber' cell /users/audit notes
	k patch api pay -n audit --type=merge -p 'spec: {portal: {scopeGroups: {admin: [hr, it]}}}'
	says 'grants the scope admin to members of hr or it' cell /users/audit notes
	k patch security portal -n audit --type=json -p '[{op: add, path: /spec/securityConfig/0/certificate, value: own}]'
	expect "not needed for $portal" cell /users/export subscription
	k patch security portal -n audit --type=json -p '[{op: add, path: /spec/securityConfig/0/validateSubscription, value: true}]'
	expect "needed for $portal" cell /users/export subscription
	k apply -n wso2-system -f - <<<"{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: default-security-jwt},
  spec: {type: JWT, issuer: '$portal', audience: a, certificate: own}}"
	k patch api pay -n audit --type=merge -p 'spec: {security: [default-security-jwt]}'
	says 'not needed for tokens that the certificate own verifies; needed for ' cell /users/export subscription
	k patch api pay -n audit --type=merge -p 'spec: {retries: 1, retryOn: [503], circuitBreaker: {seconds: 5},
  operations: [{match: GET /status, backends: [{url: "http://other"}]}]}'
	says 'circuitBreaker seconds: 5; sourceRanges deny: 10.2.0.0/16; retries 1; retryOn 503; backend http://other/status' cell /status traffic
	k patch api pay -n audit --type=merge -p 'spec: {operations: [{match: GET /status, headers: {response: {set: {A: b}}}, compression: true,
  preserveHost: true, rewriteCookiePaths: true, retryOn: [502], forwardToken: false, responseCache: {maxSeconds: 5}}]}'
	says 'headers response.set.A: b; compression true; preserveHost true; rewriteCookiePaths true; retries 1; retryOn 502; forwardToken false; responseCache maxSeconds: 5' \
		cell /status traffic
	k patch api pay -n audit --type=merge -p 'spec: {rollbackTo: abc}'
	fails "$apictl" rollback pay -n audit --end --timeout=1 # no operator runs here
	k get api pay -n audit -o json | jq -e '.spec | has("rollbackTo") | not'
}

test_explain_shows_the_access_of_a_rule() {
	local edit='/tag:admin/a\    - {match: delete_user, security: [staff], sourceRanges: {deny: [10.3.0.0/16]}, respond: {status: 410}}'
	says 'security | staff, audience orders | spec.operations[2], delete_user' edited "$edit"
	says 'sourceRanges | deny: 10.2.0.0/16 | APIPolicy company, override' edited "$edit"
	says 'sourceRanges | deny: 10.3.0.0/16 | spec.operations[2], delete_user' edited "$edit"
	says 'respond | status: 410 | spec.operations[2], delete_user' edited "$edit"
	fails grep '^backend' <(edited "$edit")
}

test_explain_and_diff_show_the_cost() {
	cp -r "$TMP/api" "$TMP/priced"
	sed -i 's/^  basePath.*/&\n  cost: {format: llm}/; s/per: {claim/cost: {limit: 500}, &/' "$TMP/priced/objects.yaml"
	says 'cost | format: llm | spec.cost' explain -f "$TMP/priced" DELETE /orders/users/7
	says 'writes, 10 calls or a cost of 500 a minute by sub' explain -f "$TMP/priced" DELETE /orders/users/7
	says 'spec.cost: changed' echo "$("$apictl" diff "$TMP/api" "$TMP/priced" 2>&1)"
}

test_each_command_accepts_the_kind_before_the_name() {
	local command
	output() { "$apictl" "$@" 2>&1 || echo "status $?"; }
	k apply -f deploy/crds
	eventually k get apis
	for command in status history wait rollback top explain 'get api' 'delete api' "diff -f $TMP/api/orders.yaml" 'update api --replicas=2'; do
		# shellcheck disable=SC2086 # a command may have several words
		says '"absent" not found' output $command api/absent
	done
	says '"absent" not found' output get api/absent
	says '"absent" not found' output delete api/absent
	(cd "$TMP" && "$apictl" diff api/ api/.)
}

test_routes_are_named_without_a_document() {
	cat >"$TMP/routes.yaml" <<'END'
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: shop}
spec:
  security: [jobs]
  backends: [{url: "http://orders:8000"}]
  validation: {requests: enforce}
  routes:
    - {path: /api/*, backendPath: /v1/*}
    - {path: /api/products/*, methods: [GET], open: true, backendPath: /v1/products/*}
    - {path: /files/*, methods: [GET, PUT]}
  operations: [{match: PUT /files/*, scopes: [write]}]
---
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: jobs}, spec: {type: apiKey, consumers: []}}
END
	same 'CALL
route /api/*
route GET /api/products/*
GET /files/*
PUT /files/*' "$(explain -f "$TMP/routes.yaml" | sed '/^note/d; s/ | .*//')"
	says 'route | /api/* | spec.routes[0]' explain -f "$TMP/routes.yaml" DELETE /api/products/7
	says 'backend | http://orders:8000/v1/products/7 |' explain -f "$TMP/routes.yaml" DELETE /api/products/7
	says 'validation | none | a route has no schemas' explain -f "$TMP/routes.yaml" GET /api
	says 'errors | problem | the default without a document' explain -f "$TMP/routes.yaml" GET /api
	says '404: no route matches /apiary' explain -f "$TMP/routes.yaml" GET /apiary
	sed 's|/files/\*|/health/*|' "$TMP/routes.yaml" >"$TMP/health.yaml"
	"$apictl" check "$TMP/health.yaml" 2>&1 | grep -F 'spec.routes[2]: the gateway answers /health itself'

	k apply -f deploy/crds
	eventually k get apis
	k create namespace routes
	k apply -n routes -f "$TMP/routes.yaml"
	says '"routes","shop","PUT","/files/*","false","jobs","","write",' explain -n routes -o csv
	says 'route GET /api/products/*, which is not validated' explain -n routes -o csv
	says 'api.wso2.com/shop configured' "$apictl" update api shop -n routes --base-path=/shop
	fails "$apictl" update api shop -n routes --from-file="$TMP/api/orders.yaml" 2>&1 | grep -F 'has only routes'
	says 'deleted' "$apictl" delete api shop -n routes
	fails k apply -n routes -f - <<<'{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: empty}, spec: {definition: {}}}'
}

test_the_commands_for_files_have_their_own_heading() {
	same 'check diff overlay learn' "$("$apictl" --help | sed -n '/^Documents and manifests:/,/^$/p' | awk '/^ / { print $1 }' | xargs)"
}

run_tests "$@"
