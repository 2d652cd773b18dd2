#!/usr/bin/env bash
# test_pipelines.sh: toolkit check, and the commands of docs/how-to/from-staging-to-production.md.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/cli/toolkit/lib.sh
. "$(dirname "$0")/lib.sh"
page=$PWD/docs/how-to/from-staging-to-production.md

# shellcheck disable=SC2016 # the backticks are Markdown fences
documented() { TMPDIR=$TMP bash -eo pipefail -c "$(sed -n '/^### Before the merge/,/^```$/p' "$page" | sed '1,/^```sh/d' | sed -n "$1p")"; }

# object KIND NAME SPEC
object() { printf -- '---\n{apiVersion: wso2.com/v1alpha1, kind: %s, metadata: {name: %s}, spec: %s}\n' "$@"; }

test_the_documented_commands_pass_and_fail() {
	repository
	git update-ref refs/remotes/origin/main HEAD
	fails_with 1 'the files have no Security "staff"' documented 1
	object Security staff '{type: JWT, issuer: "https://login.test"}' >apis/securities.yaml
	object Security key '{type: apiKey, consumers: []}' >>apis/securities.yaml
	sed -i 's|api.yaml|&, apis/securities.yaml|' kustomization.yaml
	documented 1,3
	echo 'x-wso2-typo: 1' >>apis/store.yaml
	fails_with 1 'apis/store.yaml:23: warning' documented 1
	sed -i '/delete:/d' apis/store.yaml
	git -c user.name=test -c user.email=test@example.com commit -qam second
	fails_with 1 'delete: was removed' documented 3
	echo 'x-apim-request-hook: if (' >>apis/store.yaml
	fails documented 2
	same 'warning UnknownExtension error InvalidHook' "$(jq -r '.runs[0].results[] | .level, .ruleId' toolkit.sarif | xargs)"
	fails_with 1 '::warning file=apis/store.yaml,line=22,title=UnknownExtension::' toolkit check apis --format github
}

test_the_documented_diff_passes_a_rise_of_the_version() {
	repository
	sed 's/replicas: 1/publishedVersion: v1/' api.yaml >apis/api.yaml
	git add . && git -c user.name=test -c user.email=test@example.com commit -qm second
	sed -i 's/version: v1/version: 1.1.0/' apis/store.yaml
	TARGET=HEAD documented 3
}

test_the_documented_patch_keeps_the_other_rules() {
	repository
	sed -i 's|replicas: 1|operations: [{match: "PUT /orders/{id}", timeoutSeconds: 5}]|' api.yaml
	# shellcheck disable=SC2016 # the backticks are a Markdown fence
	sed -n '/^patches:/,/^```/p' "$page" | sed '$d' >>kustomization.yaml
	same 'PUT /orders/{id},GET /search' "$(kubectl kustomize . | sed -n 's/.* match: //p' | paste -sd,)"
	kubectl kustomize . | apictl check - --strict
}

test_a_kustomization_gets_the_command_that_checks_it() {
	repository
	mkdir "../it's base" && cp -r api.yaml apis kustomization.yaml "../it's base"
	apictl check "../it's base" >output 2>&1 || true
	same 'APIs in manifests: 1' "$(bash -c "$(sed -n 's/^note: .*kustomization.yaml is not applied.*run: //p' output)" | tail -1)"
	fails grep kustomize <(apictl check apis 2>&1)
}

test_securities_and_limits_can_be_checked_alone() {
	cd "$(mktemp -d -p "$TMP")" || return
	object RateLimiting pro '{type: subscription, requestCount: {limit: 5}, timeUnit: day}' >plans.yaml
	object Security customers "{type: apiKey, consumers: [{name: acme, plan: pro, keySha256: [$(printf 'a%063d' 0)]}]}" >customers.yaml
	fails_with 0 'Securities and RateLimitings in manifests: 1' apictl check plans.yaml --strict
	apictl check customers.yaml --strict
	apictl check . --complete --strict
	fails_with 1 'Security customers: the files have no RateLimiting "pro"' apictl check customers.yaml --complete --strict
	sed -i s/day/fortnight/ plans.yaml
	fails_with 1 fortnight apictl check plans.yaml
}

test_complete_files_have_each_security_limit_and_plan() {
	local edit codes
	cd "$(mktemp -d -p "$TMP")" || return
	{
		object API shop '{backends: [{url: "http://b"}], security: [customers], rateLimits: [burst], portal: {plans: [{name: Gold}]},
			routes: [{path: /*}, {path: /admin/*, security: [staff], rateLimits: [10kPerMin]}]}'
		object API member '{sharedGateway: edge, backends: [{url: "http://b"}], routes: [{path: /*, open: true}]}'
		object SharedGateway edge '{}'
		object API followed '{definition: {fromService: app}, basePath: /app, publishedVersion: v1, security: [default-security-jwt]}'
		object API described '{definition: {configmapName: described}, backends: [{url: "http://b"}], basePath: /d}'
		echo "--- {apiVersion: v1, kind: ConfigMap, metadata: {name: described}, data: {a.yaml: '{openapi: 3.0.0, info: {title: D, version: v1},
			components: {securitySchemes: {staff: {type: http, scheme: bearer}}},
			paths: {/a: {get: {security: [staff: []], x-wso2-throttling-tier: Unlimited}}}}'}}"
		object Security customers "{type: apiKey, consumers: [{name: acme, plan: pro, keySha256: [$(printf 'a%063d' 0)]}]}"
		object Security staff '{type: JWT, issuer: "https://login.test", audience: shop}'
		object RateLimiting burst '{type: advance, requestCount: {limit: 5}, timeUnit: sec}'
		object RateLimiting pro '{type: subscription, requestCount: {limit: 5}, timeUnit: day}'
		object APIPolicy company '{overrides: {rateLimits: [company-wide]}}'
	} >all.yaml
	apictl check all.yaml --complete --strict
	while IFS='|' read -r edit codes; do
		sed "$edit" all.yaml >edited.yaml
		fails apictl check edited.yaml --complete --strict
		same "$edit $codes" "$edit $(apictl check edited.yaml --complete --format json | jq -r '[.diagnostics[].code] | join(",")')"
		[[ $edit == *plan:* ]] || apictl check edited.yaml --strict
	done <<'END'
s/\[customers/[custmers/|SecurityNotFound
s/\[staff\]/[stuff]/|SecurityNotFound
s/\[default-security-jwt/[custmers/|SecurityNotFound
s/staff: /stuff: /;s/components: .*//|SecurityNotFound
s/staff: /stuff: /|DefaultSecurityUsed
s/\[burst/[brust/|PolicyNotFound
s/10kPerMin/ten/|PolicyNotFound
s/Unlimited/ten/|PolicyNotFound
s/Unlimited/pro/|PolicyNotFound
s/Gold/golf/|PlanNotFound
s/sharedGateway: edge/sharedGateway: egde/|SharedGatewayNotFound
s/plan: pro/plan: por/|PlanNotFound
END
}

test_diff_names_each_api_and_reports_a_shared_object_once() {
	local name
	cd "$(mktemp -d -p "$TMP")" || return
	mkdir old
	for name in shop stock; do
		object API "$name" '{backends: [{url: "http://b"}], security: [customers], routes: [{path: /*, open: false}, {path: /a}]}' >"old/$name.yaml"
	done
	object Security customers "{type: apiKey, consumers: [{name: acme, plan: pro, keySha256: [$(printf 'a%063d' 0)]}]}" >old/customers.yaml
	object RateLimiting pro '{type: subscription, requestCount: {limit: 500}, timeUnit: day}' >old/plans.yaml
	cp -r old new
	sed -i 's/limit: 500/limit: 50/; s/a000/b000/; s|path: /a|&, open: true|' new/*
	expect 'new/customers.yaml Security customers, consumer acme
new/plans.yaml RateLimiting pro, calls
new/shop.yaml API shop, spec.routes[1]
new/stock.yaml API stock, spec.routes[1]' jq -r '[.diagnostics[] | "\(.file) \(.path)"] | sort[]' <(apictl diff old new --format json)
}

test_only_explain_notes_that_a_route_for_all_paths_lacks_health() {
	cd "$(mktemp -d -p "$TMP")" || return
	object API web '{ingressHostname: web.test, backends: [{url: "http://b"}], routes: [{path: /*, open: true}]}' >web.yaml
	fails grep /health <(apictl check web.yaml 2>&1)
	fails_with 0 'spec.routes[0]: the gateway answers /health itself' apictl explain -f web.yaml
	sed -i 's/ingressHostname: web.test, //' web.yaml
	fails grep /health <(apictl explain -f web.yaml 2>&1)
}

test_check_finds_what_a_shared_gateway_refuses() {
	edited() { # FILE SED: checks the sample with that edit
		cp -rT "$TREE/deploy/samples/shared-gateway" "$TMP/shared"
		sed -i "$2" "$TMP/shared/$1"
		apictl check --strict "$TMP/shared"
	}
	edited pets.yaml 's|/pets/v1|/stores/v10|' >"$TMP/output" 2>&1
	fails grep petshop "$TMP/output"
	apictl explain pets GET /pets/v1/pet/5 -f "$TREE/deploy/samples/shared-gateway" | grep getPet
	fails_with 1 'lies below /stores of API "pets"; add {path: /v1/*, hidden: true}' edited pets.yaml 's|/pets/v1|/stores|'
	fails_with 1 'move it to SharedGateway "petshop"' edited pets.yaml '/^spec:/a\  replicas: 2'
	fails_with 1 'did you mean replicas?' edited gateway.yaml s/replicas/replica/
	fails_with 1 "certificates need the API's own pods" edited stores.yaml '/info:/a\    x-wso2-mutual-ssl: optional'
	fails_with 1 GATEWAY_WORKERS edited gateway.yaml '/^spec:/a\  environmentVariables: [GATEWAY_WORKERS=many]'
	fails_with 1 'API "pets" already has this name' edited gateway.yaml s/petshop/pets/
}

test_learn_ignores_the_calls_of_another_member_with_the_same_title() {
	learn() { apictl learn "$TREE/deploy/samples/shared-gateway" - <<<'{"member":"'"$1"'","api":"Pets","version":"v1","status":200,"upstream_ms":1}'; }
	learn pets
	fails_with 1 'the logs have no call' learn twin
}

test_documents_with_one_base_path_are_refused_and_help_is_no_file() {
	repository
	cp apis/store.yaml apis/twin.yaml
	fails_with 1 /store toolkit check apis/store.yaml apis/twin.yaml
	fails_with 0 'toolkit diff OLD NEW' toolkit check --help
}

test_a_base_path_that_hides_an_operation_of_another_document_warns() {
	local base
	repository
	at() { echo "{openapi: 3.0.0, info: {title: '$1', version: v1}, x-wso2-basePath: $1, x-wso2-production-endpoints: 'http://b', paths: {$2: {get: {}}}}"; }
	at /v1 /products/top >first.yaml
	for base in /v1/products /v1/products/top; do
		at "$base" /a >second.yaml
		fails_with 1 "calls below $base/ go to second.yaml" toolkit check first.yaml second.yaml --strict
		fails_with 1 "calls below $base/ go to second.yaml" toolkit check second.yaml first.yaml --strict
	done
	at /v1/product /a >second.yaml
	toolkit check first.yaml second.yaml --strict
}

test_what_is_missing_hides_nothing() {
	repository
	fails_with 3 'ConfigMap store: is not among the manifests; add it or its document as store.yaml' toolkit check deleted.yaml api.yaml
	echo '{apiVersion: v1, kind: Pod}' >pod.yaml
	fails_with 1 'found no OpenAPI document' toolkit check pod.yaml
}

# edits_warn: each line of the input is a sed script for the document, "|", and the codes of its diagnostics.
# A code that begins with "!" is an error.
edits_warn() {
	local edit codes
	repository
	while IFS='|' read -r edit codes; do
		sed "$edit" apis/store.yaml >new.yaml
		fails cmp -s apis/store.yaml new.yaml
		same "$edit [$codes]" "$edit $(toolkit check new.yaml --format json |
			jq -c '[.diagnostics[] | if .severity == "error" then "!" + .code else .code end]' | tr -d '"')"
	done
}

test_misspelt_and_misplaced_settings_warn_and_such_guards_fail() {
	edits_warn <<'END'
$aSecurity: [staff: []]|!UnknownField
$awso2-mutual-ssl: mandatory|UnknownField
$abasePath: /other|UnknownField
$aX-WSO2-Mutual-SSL: mandatory|!UnknownExtension
$ax-wso-transports: [https]|UnknownExtension
$ax-ws02-throttling-tier: gold|UnknownExtension
s/^    [pg][ue]t:/&\n      x-scopes: [admin]/;s/delete: {/&x-scopes: [admin], /|!UnknownExtension,!UnknownExtension,!UnknownExtension
s/delete: {/&X-Scope: admin, x-throttle-tier: gold, /|!UnknownExtension,UnknownExtension
$ax-ms-endpoints: 1\nx-aws-cors: 1\nX-Logo: 1\nx-scopes-bindings: 1\ntags: []|
s/version: v1/&, x-wso2-mutual-ssl: mandatory/|!ExtensionIgnored
s/^components:/&\n  security: [staff: []]/|!ExtensionIgnored
s/securitySchemes: {/&security: [staff: []], /|!ExtensionIgnored
s/^paths:/&\n  x-wso2-mutual-ssl: mandatory/|!ExtensionIgnored
s/responses: {/&security: [staff: []], /|!ExtensionIgnored,!ExtensionIgnored
s/200: {/&x-apim-request-hook: a.lua, /|!ExtensionIgnored
s/in: path/&, x-scope: admin/|!ExtensionIgnored
s,^paths:,&\n  /b: {$ref: '#/paths/~1search'\, security: [staff: []]},|!ExtensionIgnored
s/count:/security: {enum: [a]}, x-wso2-id: {}, &/; s/Location/x-wso2-id/|
s/^components:/&\n  parameters: {x-scope: {name: x-scope, in: header}}/|
END
}

test_security_without_effect_warns() {
	edits_warn <<'END'
s/delete: {.*/delete: {x-scope: admin}/;/ security: /d;$ax-wso2-disable-security: true|
s/security: \[.*/x-auth-type: Application/;$ax-wso2-disable-security: true|
s/security: \[.*/x-auth-type: None/;$ax-wso2-disable-security: true|
s/^    put:/&\n      x-auth-type: None/|!SecurityNotUsable
s/^    put:/&\n      x-auth-type: None/;s/staff: \[write\]/default: [], api_key: []/|
s/^    put:/&\n      x-auth-type: none/|UnknownValue
/ security: /d;$asecurity: [staff: []]\nx-wso2-disable-security: true|SecurityNotUsable
/ security: /d;$asecurity: [default: []]\nx-wso2-disable-security: true|
/ security: /d;$asecurity: [staff: []]|
s/staff: \[write\]/{a: [], b: []}/;s/securitySchemes: {/&a: {type: oauth2}, b: {type: http, scheme: basic}, /|!SchemesShareHeader
s/staff: \[write\]/{a: [], key: []}/;s/securitySchemes: {/&a: {type: oauth2}, /|
s/^    put:/&\n      x-scope: read/|!ScopeDropped
s/^    put:/&\n      x-scope: write/|
s/in: header/in: Query/|UnknownValue
s/type: apiKey/type: apikey/|UnknownValue
s/name: X-Key/nam: X-Key/|UnknownValue
s/name: X-Key/name: API Key/|UnknownValue
s/in: header, name: X-Key/in: query, name: API Key/|
s/securitySchemes: {/&staf: {type: oauth2}, /|SchemeNotDeclared
s/staff: \[write\]/keys: []/|
$ax-wso2-application-security: {optinal: true}|UnknownField
END
}

test_scopes_of_a_key_warn_unless_its_security_has_consumers() {
	cd "$(mktemp -d -p "$TMP")" || return
	cat >api.yaml <<'END'
{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: s}, spec: {definition: {configmapName: s}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: s}
data:
  s.yaml: |
    {openapi: 3.0.0, info: {title: S, version: v1}, x-wso2-basePath: /s, x-wso2-production-endpoints: 'http://b',
     components: {securitySchemes: {key: {type: apiKey, in: header, name: X-Key}}}, paths: {/p: {get: {security: [key: [admin]]}}}}
END
	codes() { # MEMBERS
		echo "{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: key}, spec: {type: apiKey$1}}" >key.yaml
		toolkit check api.yaml key.yaml --format json | jq -c '[.diagnostics[].code]'
	}
	same '["GuardCannotBeMet"]' "$(codes '')"
	same '[]' "$(codes ', consumers: []')"
}

test_values_without_effect_warn() {
	edits_warn <<'END'
s/delete: {/&x-throttling-tier: Unlimited, x-wso2-throttling-tier: gold, /|TierDropped
s/delete: {/&x-throttling-tier: gold, x-wso2-throttling-tier: gold, /|
s/delete: {/&x-wso2-throttling-tier: "", /|PolicyNotFound
$ax-wso2-response-cache: {cacheTimeoutInSeconds: 5}|UnknownValue
$ax-wso2-response-cache: {enabled: true, cacheTimeoutSeconds: 5}|UnknownField
$ax-wso2-response-cache: {enabled: false, cacheTimeoutInSeconds: 5}|
$ax-wso2-cors: {accessControlAllowOrigins: ['*'], accessControlAllowMethods: [GET], access-control-allow-methods: [PUT]}|DuplicateName
$ax-wso2-endpoints: [e: {urls: ['http://one']}, e: {urls: ['http://two']}]|DuplicateName
$aservers: [url: 'http://u:sesame@unused']|PasswordInDocument
$aservers: [{url: 'http://{login}@unused', variables: {login: {default: 'u:sesame'}}}]|PasswordInDocument
s/delete: {/&x-wso2-production-endpoints: 'http:\/\/c', servers: [url: 'http:\/\/u:sesame@unused'], /|PasswordInDocument
$aservers: [url: 'http://unused:8080/a:b@c', url: 'http://{undeclared}', 7]|
$ax-wso2-mode: sidcar|UnknownValue
$ax-wso2-mode: [sidecar]|UnknownValue
$ax-wso2-mode: Sidecar|
END
}

test_a_script_that_no_document_names_is_refused() {
	repository
	sed -i '/security: \[/s/.*/      x-wso2-disable-security: true/' apis/store.yaml
	echo 'return' >apis/tenant.lua
	fails_with 1 'tenant.lua: never runs' toolkit build apis out
	echo 'x-apim-request-hook: tenant.lua' >>apis/store.yaml
	same '' "$(toolkit build apis out 2>&1 >/dev/null)"
}

test_manifests_are_checked_as_the_operator_reads_them() {
	local edit codes
	repository
	cat api.yaml - >all.yaml <<'END'
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: store}, data: {a.yaml: "{openapi: 3.0.0, info: {title: T, version: v1},
  x-wso2-basePath: /t, x-wso2-production-endpoints: 'http://b', paths: {/a: {get: {}}}}"}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: hooks}, data: {a.lua: return}}
---
{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: s}, spec: {type: basic, securityConfig: [credentials: c]}}
---
{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: r}, spec: {type: advance, timeUnit: min, unitTime: 1, requestCount: {limit: 1}}}
---
{apiVersion: wso2.com/v1alpha1, kind: TargetEndpoint, metadata: {name: t}, spec: {applicationProtocol: http, ports: [{name: p, port: 80, targetPort: 80}], deploy: {name: t, dockerImage: t}}}
END
	toolkit check all.yaml --strict
	while IFS='|' read -r edit codes; do
		sed "$edit" all.yaml >new.yaml
		fails cmp -s all.yaml new.yaml
		same "$edit [$codes]" "$edit $(toolkit check new.yaml --format json | jq -c '[.diagnostics[].code] | unique' | tr -d '"')"
	done <<'END'
s/configmapName: store/swaggerConfigMapNames: [store]/|InvalidObject,UnknownField
s/configmapName: store/swaggerConfigmapNames: store/|InvalidObject
s/configmapName: store/swaggerConfigmapNames: []/|InvalidObject
s/configmapName: store/&, swaggerConfigmapNames: [store]/|FieldIgnored
s/configmapName: store/&, interceptors: {java: [j]}/|InterceptorNotSupported
s/paths:/x-wso2-mode: sidcar, &/|InvalidObject,UnknownValue
s/type: basic/type: JTW/|InvalidObject
s,type: basic.*c.,type: JWT\, securityConfig: [{issuer: i\, jwksURL: "https://idp:port/keys"}],|InvalidObject
s/credentials: c/{&, audiense: a}/|UnknownField
s/timeUnit: min/timeUnit: often/|InvalidObject
s/replicas: 1/&, environmentVariables: ['T_v1_prod_endpoint_0=http:\/\/c', GATEWAY_WORKERS=2]/|
s/replicas: 1/&, environmentVariables: ['T_v1_prod_endpoint_1=http:\/\/c']/|FieldIgnored
s/replicas: 1/&, environmentVariables: ['T_V1_PROD_ENDPOINT_0=http:\/\/c']/|FieldIgnored
s/replicas: 1/&, image: 'i:1', environmentVariables: ['T_v2_prod_endpoint_0=http:\/\/c']/|FieldIgnored
s/replicas: 1/&, environmentVariables: ['a_b_prod_endpoint_0=http:\/\/c']/;s/x-wso2-production-endpoints: /x-wso2-endpoints: [a-b: {urls: [t]}], &/;s/'http:..b'/'#\/x-wso2-endpoints\/a-b'/|
s/replicas: 1/&, environmentVariables: [GATEWAY_WORKERS=two]/|InvalidObject
s/replicas: 1/&, environmentVariables: [GATEWAY_BIND=everywhere]/|InvalidObject
s/replicas: 1/&, environmentVariables: [GATEWAY_REPLICAS=peers]/|InvalidObject
s/replicas: 1/&, environmentVariables: [T_v1_prod_endpoint_0=backend]/|InvalidObject
s/replicas: 1/&, environmentVariables: ['T_v1_prod_basic_username=a:b']/|InvalidObject
s/name: r}, spec: {type: advance/name: default-v2}, spec: {type: subscription/|FieldIgnored
s/name: r}, spec: {type: advance/name: default}, spec: {type: subscription/|
s/name: r}/name: default-v2}/|
s/name: r}/name: default}/|
s/name: r}/name: unauthenticated}/|FieldIgnored
s/name: r}, spec: {type: advance/name: default}, spec: {type: application/|FieldIgnored
s/port: 80/port: 80000/|InvalidObject
s/replicas: 1/replicas: 3, autoscaling: {maxReplicas: 2}/|InvalidObject
s/dockerImage: t/&, minReplicas: 3, maxReplicas: 2/|FieldIgnored
s/dockerImage: t/&, minReplicas: -2/|FieldIgnored
s/dockerImage: t/&, minReplicas: 0/|FieldIgnored
s/dockerImage: t/&, count: -1/|FieldIgnored
s/dockerImage: t/&, maxReplicas: -3/|FieldIgnored
s/v1alpha1, kind: Security/v1alpha2, kind: Security/|NotChecked
s/kind: API/kind: Api/|NotChecked
0,/name: store/s//name: 1store.x/|InvalidObject
/kind: Security/{p;s/^/---\n/}|
/kind: Security/{p;s/credentials: c/credentials: d/;s/^/---\n/}|DuplicateName
/kind: Security/{p;s/credentials: c/credentials: d/;s/name: s/&, namespace: other/;s/^/---\n/}|
$a---\n{apiVersion: apigateway.example/v1, kind: API}|
$a---\nopenapi: 3.0.0|NotChecked
$a---\na: [|NotYaml
$a---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: store}, data: {a.yaml: "a: ["}}|DuplicateName,NotYaml
s/paths:/x-apim-request-hook: a.lua, &/|HookNotFound
s/paths:/x-apim-request-hook: a.lua, &/;s/configmapName: store/&, hooks: [hooks]/|
s/paths:/x-apim-request-hook: b.lua, &/;s/configmapName: store/&, hooks: [hooks]/|HookNotFound
s/paths:/x-apim-request-hook: b.lua, &/;s/configmapName: store/&, hooks: [hooks, elsewhere]/|
s/paths:/x-apim-request-hook: a.lua, &/;s/configmapName: store/&, hooks: [hooks]/;s/return/if (/|InvalidHook
s/configmapName: store/&, hooks: [hooks]/|HookNotUsed
s/configmapName: store/&, hooks: [hooks]/;s/a.lua: return/a.txt: return/|InvalidHook
s/paths:/x-apim-request-hook: a.lua, &/;s/configmapName: store/&, hooks: [hooks, more]/;/name: hooks/{p;s/name: hooks/name: more/;s/^/---\n/}|InvalidHook
END
}

test_a_typo_in_any_object_has_its_own_cause_and_line() {
	local line edit cause
	cd "$(mktemp -d -p "$TMP")" || return
	generated valid
	while IFS='|' read -r line edit cause; do
		generated broken
		sed -i "$line$edit" broken/api.yaml
		fails_with 1 "broken/api.yaml:$line: $cause" toolkit check broken
		fails_with 1 "broken/api.yaml:$line: $cause" toolkit diff valid broken
		fails_with 1 "broken/api.yaml:$line: $cause" toolkit diff broken valid
		fails_with 1 "broken/api.yaml: line $line, $cause" apictl explain -f broken
	done <<'END'
6|s/^  /\t/|column 1: not YAML: the line begins with a tab
19|s/^/\t/|column 1: not YAML: the line begins with a tab
18|s/$/: x/|column 15: not YAML: mapping values are not allowed
19|s/.*/kind: Security/|column 1: duplicate key "kind", first on line 18
END
}

test_a_broken_file_beside_a_valid_api_is_not_compared_as_removed() {
	cd "$(mktemp -d -p "$TMP")" || return
	generated old && generated new
	printf 'apiVersion: v1\nkind: [\n' >new/limits.yaml
	fails_with 1 'new/limits.yaml:3: column 1: not YAML' toolkit diff old new
}

test_a_file_with_only_comments_has_no_objects() {
	local text
	cd "$(mktemp -d -p "$TMP")" || return
	generated old && generated new
	for text in "$(sed 's/^/# /' old/api.yaml)" $'---\n# Source: orders/templates/old.yaml' ''; do
		echo "$text" >new/old.yaml
		same "$(toolkit check old 2>&1)" "$(toolkit check new 2>&1)"
		same "" "$(toolkit diff old new --strict 2>&1)"
		apictl explain -f new | grep /status
		fails_with 1 'found no OpenAPI document, API' toolkit check new/old.yaml
	done
	: >new/old.yaml
	fails_with 1 'new/old.yaml: the file is empty' toolkit check new
}

test_a_json_manifest_may_have_an_escaped_emoji() {
	cd "$(mktemp -d -p "$TMP")" || return
	cat >api.json <<'END'
{"apiVersion": "wso2.com/v1alpha1", "kind": "API", "metadata": {"name": "sign"},
 "spec": {"routes": [{"path": "/*", "open": true, "respond": {"status": 503, "body": "Closed \ud83d\udea7"}}]}}
END
	toolkit check api.json --strict
	toolkit diff api.json api.json --strict
	apictl explain sign GET /a -f api.json | grep 'Closed 🚧'
}

test_a_configmap_of_another_namespace_is_named() {
	repository
	kubectl create configmap store -n shop --from-file=apis/store.yaml --dry-run=client -o yaml >map.yaml
	fails_with 1 'ConfigMap store: has metadata.namespace "shop", but its API has ""' toolkit check api.yaml map.yaml
}

test_a_link_without_a_target_warns() {
	repository
	ln -s gone apis/notes.txt
	toolkit check apis --strict
	ln -s gone.yaml apis/shop.yaml
	fails_with 1 'apis/shop.yaml: warning: is a symbolic link without a target' toolkit check apis --strict
}

test_check_reads_the_fields_of_an_api() {
	cd "$(mktemp -d -p "$TMP")" || return
	generated api
	toolkit check api --strict
	generated api 's/operationId: status/operationId: status_get/'
	fails_with 1 'api/api.yaml: spec.operations[0].match: "status" matches no operation; did you mean "status_get"?' toolkit check api
	generated api 's|^  rateLimits.*|  sourceRanges: {allow: [10.0.0.0/33]}|'
	fails_with 1 'api/api.yaml: spec.sourceRanges.allow[0]: ' toolkit check api
}

test_check_warns_of_a_name_that_a_service_needs() {
	cd "$(mktemp -d -p "$TMP")" || return
	api_write() {
		echo "{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: shop, namespace: team},
		       spec: {security: [absent], routes: [{path: /*, backends: [{url: '$1'}]}]}}" | tr -d '\t' >api.yaml
	}
	local url
	for url in http://shop:8000 http://shop.team.svc.cluster.local; do
		api_write "$url"
		fails_with 1 'rename the API, such as to "shop-api"' toolkit check --strict .
	done
	api_write http://shop.other.svc:8000
	toolkit check --strict .
	echo '{apiVersion: v1, kind: Service, metadata: {name: shop, namespace: other}}' >service.yaml
	toolkit check --strict .
	sed -i s/other/team/ service.yaml
	toolkit check .
	fails_with 1 'the files have a Service "shop"' toolkit check --strict .
}

test_check_notes_a_timeout_that_outlasts_a_rollout() {
	cd "$(mktemp -d -p "$TMP")" || return
	notes() { # FIELDS
		generated api "s/^  basePath.*/&\n  $1/"
		toolkit check api --strict 2>"$TMP/notes" >&2
		sed -n 's/.*a timeout is //p' "$TMP/notes"
	}
	expect '' notes 'timeoutSeconds: 60'
	expect '120 seconds, but a rollout ends open calls after 20; to let them finish, raise spec.drainSeconds' notes 'timeoutSeconds: 120'
	expect '' notes 'timeoutSeconds: 120\n  drainSeconds: 120'
	expect '' notes 'timeoutSeconds: 86400\n  drainSeconds: 3600'
	notes 'timeoutSeconds: 86400' | grep 'raise spec.drainSeconds, to at most 3600'
	notes 'timeoutSeconds: 120\n  sharedGateway: edge' | grep 'of SharedGateway "edge"'
	echo '{apiVersion: wso2.com/v1alpha1, kind: SharedGateway, metadata: {name: edge}, spec: {drainSeconds: 120}}' >api/edge.yaml
	toolkit check api --strict 2>"$TMP/notes"
	fails grep 'a timeout is' "$TMP/notes"
}

test_check_refuses_what_the_operator_refuses_and_notes_what_is_missing() {
	local program
	cd "$(mktemp -d -p "$TMP")" || return
	limit() { echo "{apiVersion: wso2.com/v1alpha1, kind: RateLimiting, metadata: {name: $1}, spec: {type: $2, timeUnit: min, unitTime: 1, requestCount: {limit: 1}}}" >api/limit.yaml; }
	generated api 's/^  basePath.*/&\n  placement: {tolerations: [key: edge]}/'
	for program in toolkit apictl; do
		limit per-usr advance
		fails_with 0 'note: API orders: rateLimits names "per-user", which has no policy' "$program" check api --strict
		limit per-user application
		fails_with 1 'is not of type advance' "$program" check api
		fails_with 3 "$program: " "$program" check gone.yaml
		fails_with 2 'learn needs the folder' "$program" learn api
	done
	limit per-user advance
	generated api 's/type: basic/type: apiKey/'
	echo '{apiVersion: v1, kind: Secret, metadata: {name: alice}, stringData: {username: a, password: b}}' >api/secret.yaml
	fails_with 1 'names only API keys, which have no scopes' apictl check api
}

test_an_overlay_that_misses_the_operation_to_remove_is_refused() {
	local target
	repository
	overlay() { echo "{overlay: 1.1.0, actions: [{target: \"$1\", remove: true${2-}}]}" >apis/fixes.yaml; }
	for target in "\$.paths['/gone']" "\$.paths['/search'].patch"; do
		overlay "$target"
		fails_with 1 'so a renamed operation would be published' toolkit check apis
		overlay "$target" ', x-optional: true'
		toolkit check apis --strict
	done
	for target in '$.paths.*.patch' "\$.paths['/search'].get.gone"; do
		overlay "$target"
		fails_with 0 'selects nothing; correct it' toolkit check apis
	done
}

test_all_commands_apply_overlays() {
	repository
	cp -r apis old
	printf '\xef\xbb\xbfoverlay: 1.1.0\r\nactions:\r\n- {target: $..delete, remove: true}\r\n' >apis/fixes.yaml
	fails_with 1 'delete: was removed' toolkit diff old apis
	toolkit overlay apis/store.yaml apis/fixes.yaml >printed.yaml
	apictl overlay apis/store.yaml apis/fixes.yaml | cmp - printed.yaml
	toolkit bundle --swagger apis --out applied
	toolkit bundle --swagger printed.yaml --out printed
	cmp applied/documents.jsonl printed/documents.jsonl
	fails_with 1 'name the document first' toolkit overlay apis/fixes.yaml apis/store.yaml
	echo '- {target: $.gone, remove: true}' >>apis/fixes.yaml
	fails_with 1 'fixes.yaml:4: warning: ' toolkit check apis --strict
	echo '{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: a}, spec: {definition: {configmapName: store}}}' >apis/api.yaml
	fails_with 1 'no API uses this overlay' toolkit check apis --strict
	sed -i 's/store/store, overlays: [fixes]/' apis/api.yaml
	fails_with 1 'delete: was removed' toolkit diff old apis
}

run_tests "$@"
