#!/usr/bin/env bash
# test_pipelines.sh: toolkit check and toolkit diff, with the commands of docs/pipelines.md.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
PATH=$(readlink -f "$(dirname "${APICTL:-build/release/bin/apictl}")"):$PWD/build/tools/bin:$PATH
page=$PWD/docs/pipelines.md
schema_changes=("$PWD/build/tools/validator/bin/python" "$PWD/tests/integration/toolkit/schema_changes.py")

repository() {
	cd "$(mktemp -d -p "$TMP")" || return
	mkdir apis
	cat >apis/store.yaml <<'END'
openapi: 3.0.3
info: {title: Store, version: v1}
x-wso2-basePath: /store
x-wso2-production-endpoints: {urls: ['http://backend']}
paths:
  /orders/{id}:
    parameters: [{name: id, in: path, required: true}]
    delete: {x-wso2-disable-security: true}
    put:
      security: [staff: [write]]
      parameters: [{name: mode, in: query, schema: {enum: [fast, safe], maxLength: 9}}]
      requestBody: {content: {application/json: {schema: {$ref: '#/components/schemas/Order'}}}}
      responses: {200: {content: {text/json: {schema: {$ref: '#/components/schemas/Order'}}}}}
  /search:
    get:
      security: [key: []]
      parameters: [{name: size, in: cookie, schema: {default: 20, oneOf: [{type: string}, {type: boolean}]}}]
      responses: {202: {headers: {Location: {}}, content: {text/plain: {schema: {enum: [open, paid]}}}}}
components:
  securitySchemes: {key: {type: apiKey, in: header, name: X-Key}}
  schemas:
    Order: {allOf: [properties: {count: {type: integer}, next: {$ref: '#/components/schemas/Order'}}]}
END
	echo '{apiVersion: wso2.com/v1alpha1, kind: API, metadata: {name: store}, spec: {replicas: 1, definition: {configmapName: store}}}' >api.yaml
	printf 'resources: [api.yaml]\nconfigMapGenerator: [{name: store, files: [apis/store.yaml], options: {disableNameSuffixHash: true}}]\n' >kustomization.yaml
	git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -qm first
}
# shellcheck disable=SC2016 # the backticks are Markdown fences
documented() { bash -eo pipefail -c "$(sed -n '/^```sh/,/^```$/{/```/!p}' "$page" | sed -n "$1p")"; }

# fails_with STATUS TEXT CMD…: the output contains TEXT.
fails_with() {
	local got rc=0
	got=$("${@:3}" 2>&1) || rc=$?
	[[ $rc == "$1" && $got == *"$2"* ]] || same "$1 $2" "$rc $got"
}

test_the_documented_commands_pass_and_fail() {
	repository
	git update-ref refs/remotes/origin/main HEAD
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
	fails_with 3 'ConfigMap store: is not among' toolkit check deleted.yaml api.yaml
	echo '{apiVersion: v1, kind: Pod}' >pod.yaml
	fails_with 1 'found no OpenAPI document' toolkit check pod.yaml
}

# edits_warn: each line of the input is a sed script for the document, "|", and the codes of its warnings.
edits_warn() {
	local edit codes
	repository
	while IFS='|' read -r edit codes; do
		sed "$edit" apis/store.yaml >new.yaml
		fails cmp -s apis/store.yaml new.yaml
		same "$edit 0 [$codes]" "$edit $(toolkit check new.yaml --format json | jq -j '.errors, " ", [.diagnostics[].code]' -c | tr -d '"')"
	done
}

test_misspelt_and_misplaced_settings_warn() {
	edits_warn <<'END'
$aSecurity: [staff: []]|UnknownField
$awso2-mutual-ssl: mandatory|UnknownField
$abasePath: /other|UnknownField
$aX-WSO2-Mutual-SSL: mandatory|UnknownExtension
$ax-wso-transports: [https]|UnknownExtension
$ax-ws02-throttling-tier: gold|UnknownExtension
s/^    [pg][ue]t:/&\n      x-scopes: [admin]/;s/delete: {/&x-scopes: [admin], /|UnknownExtension
s/delete: {/&X-Scope: admin, x-throttle-tier: gold, /|UnknownExtension,UnknownExtension
$ax-ms-endpoints: 1\nx-aws-cors: 1\nX-Logo: 1\nx-scopes-bindings: 1\ntags: []|
s/version: v1/&, x-wso2-mutual-ssl: mandatory/|ExtensionIgnored
s/^components:/&\n  security: [staff: []]/|ExtensionIgnored
s/securitySchemes: {/&security: [staff: []], /|ExtensionIgnored
s/^paths:/&\n  x-wso2-mutual-ssl: mandatory/|ExtensionIgnored
s/responses: {/&security: [staff: []], /|ExtensionIgnored
s/200: {/&x-apim-request-hook: a.lua, /|ExtensionIgnored
s/in: path/&, x-scope: admin/|ExtensionIgnored
s,^paths:,&\n  /b: {$ref: '#/paths/~1search'\, security: [staff: []]},|ExtensionIgnored
s/count:/security: {enum: [a]}, x-wso2-id: {}, &/; s/Location/x-wso2-id/|
s/^components:/&\n  parameters: {x-scope: {name: x-scope, in: header}}/|
END
}

test_security_without_effect_warns() {
	edits_warn <<'END'
s/delete: {.*/delete: {x-scope: admin}/;/ security: /d;$ax-wso2-disable-security: true|SecurityNotUsable
s/security: \[.*/x-auth-type: Application/;$ax-wso2-disable-security: true|SecurityNotUsable
s/security: \[.*/x-auth-type: None/;$ax-wso2-disable-security: true|
s/^    put:/&\n      x-auth-type: None/|SecurityNotUsable
s/^    put:/&\n      x-auth-type: None/;s/staff: \[write\]/default: [], api_key: []/|
s/^    put:/&\n      x-auth-type: none/|UnknownValue
/ security: /d;$asecurity: [staff: []]\nx-wso2-disable-security: true|SecurityNotUsable
/ security: /d;$asecurity: [default: []]\nx-wso2-disable-security: true|
/ security: /d;$asecurity: [staff: []]|
s/staff: \[write\]/{a: [], b: []}/;s/securitySchemes: {/&a: {type: oauth2}, b: {type: http, scheme: basic}, /|SchemesShareHeader
s/staff: \[write\]/{a: [], key: []}/;s/securitySchemes: {/&a: {type: oauth2}, /|
s/^    put:/&\n      x-scope: read/|ScopeDropped
s/^    put:/&\n      x-scope: write/|
s/key: \[\]/key: [admin]/|ScopeDropped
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
	same '["ScopeDropped"]' "$(codes '')"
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
$ax-wso2-cors: {accessControlAllowMethods: [GET], access-control-allow-methods: [PUT]}|DuplicateName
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

test_a_script_that_no_document_names_warns() {
	repository
	sed -i '/security: \[/s/.*/      x-wso2-disable-security: true/' apis/store.yaml
	echo 'return' >apis/tenant.lua
	fails_with 0 'warning: tenant.lua: never runs' toolkit build apis out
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

test_a_link_without_a_target_warns() {
	repository
	ln -s gone apis/notes.txt
	toolkit check apis --strict
	ln -s gone.yaml apis/shop.yaml
	fails_with 1 'apis/shop.yaml: warning: is a symbolic link without a target' toolkit check apis --strict
}

test_each_breaking_change_has_its_code() {
	local edit codes
	repository
	cat apis/store.yaml - <<<'x-wso2-cors: {}' >cors.yaml
	fails_with 1 'browsers lose an origin' toolkit diff cors.yaml apis/store.yaml
	sed '/^paths:/q' apis/store.yaml >head.yaml
	cat head.yaml - <<<'  /m: {get: {x-wso2-endpoint-implementation-type: MOCKED_OAS, responses: {204: {}}}}' >mock.yaml
	sed s/MOCKED_OAS/ENDPOINT/ mock.yaml | toolkit diff mock.yaml - --strict
	sed 's/MOCKED_OAS/ENDPOINT/; s/-production-/-sandbox-/' mock.yaml >new.yaml
	fails_with 1 'has no production backend' toolkit diff mock.yaml new.yaml
	cat head.yaml - <<<'  /*: {get: {x-wso2-disable-security: true}}' >open.yaml
	cat open.yaml - <<<'  /more: {get: {x-wso2-disable-security: true}}' | toolkit diff open.yaml -
	cat open.yaml - <<<'  /more: {get: {}}' >new.yaml
	fails_with 1 'needs credentials now' toolkit diff open.yaml new.yaml
	sed 's/{get:/{head: {}, get:/' open.yaml >new.yaml
	fails_with 1 'needs credentials now' toolkit diff open.yaml new.yaml
	cat head.yaml - <<<'  /go/{id}: {get: {responses: {302: {}}}}' >go.yaml
	sed s/302/404/ go.yaml >new.yaml
	fails_with 1 'responses.302: was removed' toolkit diff go.yaml new.yaml
	sed 's/get: {/&parameters: [{name: id, in: path, required: true, schema: {type: integer}}], /' go.yaml >new.yaml
	fails_with 1 'changed its type' toolkit diff go.yaml new.yaml
	sed s/integer/string/ new.yaml | toolkit diff go.yaml - --strict
	cat head.yaml - <<<'  /{name}.json: {get: {}}' >part.yaml
	cat part.yaml - <<<'  /report-{id}: {get: {x-wso2-disable-security: true}}' >new.yaml
	fails_with 1 'needs no credentials any more' toolkit diff part.yaml new.yaml --strict
	cat part.yaml - <<<'  /a.json: {get: {}, head: {x-wso2-disable-security: true}}' >new.yaml
	fails_with 1 'needs no credentials any more' toolkit diff part.yaml new.yaml --strict
	sed 's,/\*:,/more/*:,' open.yaml >rest.yaml
	cat rest.yaml - <<<'  /more: {post: {}}' >new.yaml
	fails_with 1 'hides GET /more/*' toolkit diff rest.yaml new.yaml
	printf 'x-wso2-mutual-ssl: mandatory\nx-wso2-application-security: {optional: true}\n' | cat apis/store.yaml - >either.yaml
	sed 's/optional: true/optional: false/' either.yaml >new.yaml
	fails_with 1 'needs other credentials' toolkit diff either.yaml new.yaml
	fails_with 1 'a client certificate is enough now' toolkit diff new.yaml either.yaml --strict
	sed 's,securitySchemes: {,&staff: {type: oauth2\, flows: {password: {tokenUrl: "https://a/t"}}}\, ,' apis/store.yaml >flows.yaml
	sed 's/flows: {/&implicit: {}, /' flows.yaml | toolkit diff flows.yaml - --strict
	sed 's/password:/implicit:/' flows.yaml >new.yaml
	fails_with 1 'has lost or changed flows.password' toolkit diff flows.yaml new.yaml
	sed 's,//a/t,//b/t,' flows.yaml >new.yaml
	fails_with 1 'has lost or changed flows.password' toolkit diff flows.yaml new.yaml
	cat open.yaml - <<<'x-wso2-mutual-ssl: mandatory' >mutual.yaml
	fails_with 1 'no client certificate any more' toolkit diff mutual.yaml open.yaml --strict
	sed s/mandatory/optional/ mutual.yaml >new.yaml
	fails_with 1 'no client certificate any more' toolkit diff mutual.yaml new.yaml --strict
	while IFS='|' read -r edit codes; do
		sed "$edit" apis/store.yaml >new.yaml
		fails cmp -s apis/store.yaml new.yaml
		same "$edit [$codes]" "$edit $(toolkit diff apis/store.yaml new.yaml --format json | jq -c '[.diagnostics[].code] | unique' | tr -d '"')"
	done <<'END'
s/\bid\b/number/|
s/safe/safe, slow/; s/maxLength: 9/maxLength: 10/|
s/count:/note: {}, count:/; s/staff:/other: [], staff:/|
s,/store,/shop,|BasePathChanged
s/security: true/security: false/|SecurityChanged
s/write/admin/|SecurityChanged
s/security: .key: .../x-wso2-disable-security: true/|OperationOpened
s/in: query/&, required: true/|NowRequired
s/allOf/required: [count], &/|NowRequired
s/, safe//|ValuesNarrowed
s/maxLength: 9/maxLength: 8/|ValuesNarrowed
s/integer/string/|TypeChanged
s/count/amount/|BehaviorChanged,PropertyRemoved
s/integer/&, nullable: true/|TypeChanged
s/integer/&, multipleOf: 5/|ConstraintChanged
s/integer/&, writeOnly: true/|PropertyRemoved
s/integer/&, description: more, example: 1/|
s/maxLength: 9/&, pattern: ^f/|ConstraintChanged
s/maxLength: 9/&, type: string/|TypeChanged
s/default: 20/default: 10/|BehaviorChanged
s/name: mode/name: speed/|BehaviorChanged
s/in: query/&, explode: false/|EncodingChanged
s/in: query/&, style: form/|
s/\bid\b/number/; s/in: path/&, schema: {type: integer}/|TypeChanged
s/open, paid/&, lost/|ValuesWidened
s/Location/Link/|PropertyRemoved
s/, {type: boolean}//|TypeChanged
s/{type: boolean}/&, {type: array}/|
s/{type: boolean}/{type: boolean, const: true}/|ConstraintChanged
s/name: X-Key/name: X-Other/|SecurityChanged
s/    put:/&\n      x-wso2-throttling-tier: gold/|BehaviorChanged
s,#/components/schemas/Order.}}}}}$,other.yaml'}}}}},|NotCompared,PropertyRemoved,TypeChanged
s/text.json/text\/xml/|MediaTypeRemoved
s/200/201/|ResponseRemoved
s/202: {/302: {}, &/|
s,^paths:,&\n  /orders/new: {post: {}},|OperationRemoved
s,^paths:,&\n  /{x}/new: {get: {}}\n  /orders/{y}/z: {get: {}},|
s/    delete:/    options: {}\n&/|SecurityChanged
s/allOf/additionalProperties: false, &/|PropertyRemoved,ValuesNarrowed
s/version: v1/version: v2/|IdentityChanged
$ax-wso2-cors: {}|BehaviorChanged
$ax-wso2-response-cache: {enabled: true}|BehaviorChanged
$ax-apim-request-hook: tenant.lua|BehaviorChanged
$ax-wso2-owner: team|
s/x-wso2-production-endpoints/x-wso2-sandbox-endpoints/|BackendRemoved
s/delete: {/&x-wso2-endpoint-implementation-type: MOCKED_OAS, responses: {204: {}}, /|BackendRemoved
$ax-wso2-transports: [https]|TransportRemoved
END
}

test_everyday_rules_are_compared() {
	local edit codes
	repository
	sed '/^paths:/q' apis/store.yaml | cat - /dev/fd/3 3<<'END' >old.yaml
  /x: {get: {}, post: {}}
x-apim-backends: [{url: "http://a", weight: 9}, {url: "http://b"}]
x-apim-source-ranges: {allow: [10.0.0.0/8], deny: [10.9.0.0/16]}
x-apim-headers: {response: {set: {X-Team: shop}}}
x-apim-compression: true
x-apim-errors: problem
x-apim-encoded-slashes: true
x-apim-timeout-seconds: 30
x-apim-retries: 1
x-apim-max-body-size: 2Mi
END
	while IFS='|' read -r edit codes; do
		sed "$edit" old.yaml >new.yaml
		fails cmp -s old.yaml new.yaml
		same "$edit [$codes]" "$edit $(toolkit diff old.yaml new.yaml --format json | jq -c '[.diagnostics[].code] | unique' | tr -d '"')"
	done <<'END'
s/weight: 9/weight: 0/;/compression/d;/retries/d;s/2Mi/3M/|
s,10.0.0.0/8,10.128.0.0/9\, 10.0.0.0/9,|
s,10.9.0.0/16,10.8.0.0/15,|SourceRangesNarrowed
/source-ranges/d|OperationOpened
s,10.9.0.0,10.8.0.0,|OperationOpened,SourceRangesNarrowed
s/X-Team: shop/X-Team: sales/|BehaviorChanged
s/seconds: 30/seconds: 3/|BehaviorChanged
/x-apim-errors/d|ErrorFormatChanged
/encoded-slashes/d|ValuesNarrowed
s/post: {}/post: {x-apim-max-body-size: 2M}/|ValuesNarrowed
END
}

test_subtypes_alternatives_and_new_paths_are_compared() {
	local edit codes
	repository
	sed '/^paths:/q' apis/store.yaml | cat - /dev/fd/3 3<<'END' >old.yaml
  /pets/{id}/{part}:
    parameters: [{name: id, in: path, schema: {type: integer}}, {name: part, in: path, allowReserved: true}]
    put:
      requestBody:
        content:
          a/pet: {schema: {$ref: '#/components/schemas/Pet'}}
          a/closed: {schema: {additionalProperties: false, properties: {age: {}}}}
          a/pay: {schema: {oneOf: [{properties: {iban: {}}, required: [iban]}, {properties: {card: {}}, required: [card]}]}}
          a/word: {schema: {anyOf: [{const: x, title: X}, {const: y, title: Y}]}}
          a/one: {schema: {type: boolean}}
          a/map: {schema: {type: object, additionalProperties: {type: array}}}
          a/open: {schema: {type: object, additionalProperties: true}}
          a/keys: {schema: {type: object, patternProperties: {^x: {type: array}}}}
      responses: {400: {content: {a/error: {schema: {type: object}}}}, 200: {content: {a/out: {schema: {type: object, additionalProperties: {maxItems: 1}}}, a/shut: {schema: {type: object, additionalProperties: false}}}}}
components:
  schemas:
    Pet: {discriminator: {propertyName: kind}}
    Cat: {allOf: [$ref: '#/components/schemas/Pet', properties: {lives: {type: number}}]}
END
	while IFS='|' read -r edit codes; do
		sed "$edit" old.yaml >new.yaml
		fails cmp -s old.yaml new.yaml
		same "$edit [$codes]" "$edit $(toolkit diff old.yaml new.yaml --format json | jq -c '[.diagnostics[].code] | unique' | tr -d '"')"
	done <<'END'
s/type: number/type: string/|TypeChanged
s/Cat:/Kitten:/|TypeChanged
s/Cat:/Kitten:/; s/propertyName: kind/&, mapping: {Cat: Kitten}/|
/Cat:/{p; s/Cat/Dog/}|
s/propertyName: kind/propertyName: type/|ConstraintChanged
s/properties: {age: {}}/allOf: [&]/|PropertyRemoved
s/properties: {age: {}}/&, allOf: [additionalProperties: false]/|PropertyRemoved,ValuesNarrowed
s/, required: .iban.//|NotCompared
s/oneOf: ./&{type: string}, /|
s/oneOf: ./&{properties: {card: {}}, required: [card]}, /|NotCompared
s/{type: number}/{allOf: [&, {type: integer}]}/|TypeChanged
s/{type: number}/{allOf: [&, {type: string}]}/|TypeChanged
s/{type: number}/{allOf: [&, {type: [number, string]}]}/|
s/{type: number}/{type: number, nullable: true, allOf: [&]}/|
s/{const: x, title: X}, {const: y, title: Y}/{const: y}, {const: x}/|
s/{type: boolean}/{oneOf: [&, {type: array}]}/|
s/{type: boolean}/{oneOf: [{type: string}, {type: array}]}/|TypeChanged
/a.map:/s/additionalProperties/properties: {x: {type: integer}}, &/|TypeChanged
/a.map:/s/additionalProperties/properties: {x: {type: array, maxItems: 1}}, &/|ValuesNarrowed
/a.map:/s/additionalProperties/properties: {x: {type: array}}, &/|
/a.open:/s/additionalProperties/properties: {x: {type: integer}}, &/|
/a.keys:/s/patternProperties/properties: {x: {type: array, maxItems: 1}}, &/|ValuesNarrowed
s/additionalProperties: {maxItems/properties: {x: {maxItems: 2}}, &/|ValuesWidened
s/additionalProperties: false}/properties: {x: {}}, &/|ValuesWidened
s/400/4XX/|
/400/{s/400/default/; s/type: object/type: string/}|TypeChanged
s/, allowReserved: true//|EncodingChanged
s,^paths:,&\n  /pets/search/{part}: {get: {}},|
s,^paths:,&\n  /pets/7/{part}: {get: {}},|OperationRemoved
s,^paths:,&\n  /pets/7/{part}: {put: {}},|BehaviorChanged,PathShadowed,ResponseRemoved
END
}

test_subtypes_that_include_their_parent_are_compared_apart() {
	cd "$(mktemp -d -p "$TMP")" || return
	jq -n 'def ref: {"$ref": "#/components/schemas/\(.)"};
		{openapi: "3.0.3", info: {title: "S", version: "v1"}, "x-wso2-basePath": "/s", "x-wso2-production-endpoints": "http://b",
		paths: {"/p": {post: {requestBody: {content: {"a/b": {schema: ("Pet" | ref)}}}}}},
		components: {schemas: ({Pet: {oneOf: [range(100) | "S\(.)" | ref]}} + ([range(100) | {"S\(.)": {allOf: [("Pet" | ref),
			{required: ["kind"], properties: {kind: {enum: [.]}, "p\(.)": {type: "string"}}}]}}] | add))}}' >old.json
	changed() { jq ".components.schemas.S99.allOf[1].properties.$1 = {type: \"integer\"}" old.json >new.json; }
	changed p1
	toolkit diff old.json new.json --strict
	changed p99
	{ toolkit diff old.json new.json --format json || true; } >found.json
	jq -e '[.diagnostics[] | [.code, (.path | endswith("schema.oneOf.p99") and length < 99)]] == [["TypeChanged", true]]' found.json
}

test_encodings_and_fallbacks_are_compared() {
	local file edit codes
	cd "$(mktemp -d -p "$TMP")" || return
	cat >2.yaml <<'END'
{swagger: '2.0', info: {title: S, version: v1}, basePath: /s, x-wso2-production-endpoints: 'http://b', produces: [text/csv],
 paths: {/p: {post: {parameters: [{name: m, in: query, type: array, items: {type: array, collectionFormat: pipes}}],
  responses: {200: {headers: {X-L: {type: array, collectionFormat: tsv}}}}}}}}
END
	cat >3.yaml <<'END'
{openapi: 3.0.3, info: {title: S, version: v1}, x-wso2-basePath: /s, x-wso2-production-endpoints: 'http://b',
 paths: {/p: {post: {requestBody: {content: {text/*: {schema: {xml: {name: a}}}}},
  responses: {default: {headers: {X-L: {explode: false}}, content: {a/b: {schema: {type: string}}}}}}}}}
END
	while IFS='|' read -r file edit codes; do
		sed "$edit" "$file.yaml" >new.yaml
		fails cmp -s "$file.yaml" new.yaml
		same "$edit [$codes]" "$edit $(toolkit diff "$file.yaml" new.yaml --format json | jq -c '[.diagnostics[].code] | unique' | tr -d '"')"
	done <<'END'
2|s/pipes/ssv/|EncodingChanged
2|s/tsv/csv/|EncodingChanged
2|s/type: array, items/collectionFormat: csv, &/|
2|s/produces: .text.csv.,//|MediaTypeRemoved
2|s/produces/consumes: [text\/xml], &/|MediaTypeRemoved
2|s/produces/consumes: [application\/json], &/|
3|s/explode: false/explode: true/|EncodingChanged
3|s/explode: false/style: simple/|
3|s/xml: {name: a}//|EncodingChanged
3|s/type: string/&, format: byte/|EncodingChanged
3|s/type: string/&, format: date/|
3|s/text.\*:/text\/xml: {schema: {xml: {name: a}, maxLength: 1}}, &/|ValuesNarrowed
3|s/default:/200: {headers: {X-L: {}}, content: {a\/b: {schema: {type: integer}}}}, &/|TypeChanged
END
}

test_a_silent_diff_agrees_with_a_validator() {
	"${schema_changes[@]}" toolkit "${SCHEMA_SEEDS:-150}"
}

# A folder with a generated document and its API. generated FOLDER [SED]: SED edits both files.
generated() {
	mkdir -p "$1"
	sed "${2:-}" >"$1/openapi.yaml" <<'END'
openapi: 3.1.0
info: {title: Orders, version: 0.4.17}
paths:
  /status: {get: {operationId: status}}
  /orders: {post: {operationId: create_order, security: [HTTPBearer: []]}}
  /audit: {get: {tags: [internal]}}
components: {securitySchemes: {HTTPBearer: {type: http, scheme: bearer}}}
END
	sed "${2:-}" >"$1/api.yaml" <<'END'
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: orders}
spec:
  definition: {configmapName: orders-openapi}
  basePath: /orders/v1
  publishedVersion: v1
  backends: [{url: "http://orders:8000"}]
  security: [staff]
  rateLimits: [per-user]
  cors: {allowOrigins: ["https://shop.example"]}
  operations:
    - {match: status, open: true}
    - {match: create_order, scopes: [orders.write]}
    - {match: "tag:internal", hidden: true}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: staff}
spec: {type: basic, securityConfig: [{credentials: alice}]}
END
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

test_diff_reads_the_fields_of_an_api() {
	local edit text
	cd "$(mktemp -d -p "$TMP")" || return
	generated old
	for edit in 's/0.4.17/0.5.0/' 's/HTTPBearer/bearer/g' 's/\[staff\]/[partner, staff]/' 's/orders:8000/other/' 's|/audit|/log|' 's|//shop.example|//*.example|'; do
		generated new "$edit"
		toolkit diff old new --strict
	done
	while IFS='|' read -r edit text; do
		generated new "$edit"
		fails_with 1 "$text" toolkit diff old new --strict
	done <<'END'
s,/orders/v1,/orders/v2,|new/api.yaml: spec.basePath: the base path changed
s/Version: v1/Version: v2/|title or version changed
s/Version: v1/Version: v2/|set spec.publishedVersion of the API to "v1"
s/\[staff\]/[partner]/|paths./orders.post: needs other credentials
s/type: basic/type: apiKey/|paths./orders.post: needs other credentials
s/orders.write/orders.admin/|paths./orders.post: needs other credentials
s/open: true/open: false/|paths./status.get: needs credentials now
s/open: true/hidden: true/|paths./status.get: is hidden now
s/hidden: true/hidden: false/|paths./audit.get: is not hidden any more
s/shop.example/other.example/|spec.cors: browsers lose an origin
/rateLimits/d|spec.rateLimits: changed
END
	sed 's/name: orders}/name: second}/' old/api.yaml >old/second.yaml
	generated new
	fails_with 1 'API second: was removed' toolkit diff old new
}

test_diff_compares_security_types() {
	repository
	cat apis/store.yaml - <<<'  /typed: {get: {security: [staff: []], x-wso2-application-security: {security-types: [oauth2]}}}' |
		sed '/^components/,/Order:/d' >old.yaml
	sed s/oauth2/jwt/ old.yaml | toolkit diff old.yaml -
	sed s/oauth2/basic_auth/ old.yaml >new.yaml
	fails_with 1 'paths./typed.get: needs other credentials' toolkit diff old.yaml new.yaml
}

test_all_commands_apply_overlays() {
	repository
	cp -r apis old
	printf '\xef\xbb\xbfoverlay: 1.1.0\r\nactions:\r\n- {target: $..delete, remove: true}\r\n' >apis/fixes.yaml
	fails_with 1 'delete: was removed' toolkit diff old apis
	toolkit overlay apis/store.yaml apis/fixes.yaml >printed.yaml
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
