#!/usr/bin/env bash
# test_diff.sh: which changes toolkit diff calls breaking.
# full (system): it compares many schemas with a validator
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/cli/toolkit/lib.sh
. "$(dirname "$0")/lib.sh"
schema_changes=(python3 "$PWD/tests/integration/cli/toolkit/schema_changes.py")
leak_guide=$PWD/docs/how-to/stop-a-leaked-credential.md

# Each line of the input is a sed script for old.yaml, "|", and the codes that toolkit diff reports.
edits_have_codes() {
	local edit codes
	while IFS='|' read -r edit codes; do
		sed "$edit" old.yaml >new.yaml
		fails cmp -s old.yaml new.yaml
		same "$edit [$codes]" "$edit $(toolkit diff old.yaml new.yaml --format json | jq -c '[.diagnostics[].code] | unique' | tr -d '"')"
	done
}

test_a_move_changes_the_address_of_an_api_without_a_route() {
	cd "$(mktemp -d -p "$TMP")" || return
	cat >old.yaml <<'END'
apiVersion: v1
kind: ConfigMap
metadata: {name: doc}
data: {openapi.yaml: "{openapi: 3.0.0, info: {title: t, version: v1}, paths: {/a: {get: {}}}}"}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store}
spec: {sharedGateway: shop, definition: {configmapName: doc}, basePath: /store, backends: [{url: "http://products"}]}
END
	edits_have_codes <<'END'
s/shop,/market,/|AddressChanged
s/shop,/market, httpRoute: {},/|AddressChanged
s/sharedGateway: shop,//|AddressChanged
END
	fails_with 1 'moves from its own pods to SharedGateway "shop"' toolkit diff new.yaml old.yaml --strict
	sed -i 's/shop,/& httpRoute: {},/' old.yaml
	edits_have_codes <<<'s/shop,/market,/|'
}

test_a_service_that_changes_its_port_or_type_warns() {
	cd "$(mktemp -d -p "$TMP")" || return
	cat >old.yaml <<'END'
apiVersion: wso2.com/v1alpha1
kind: SharedGateway
metadata: {name: shop}
spec: {service: {port: 443}}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: store}
spec: {basePath: /store, ingressHostname: a.test, routes: [{path: /*, backends: [{url: "http://products"}]}]}
END
	edits_have_codes <<'END'
s/basePath/service: {port: 443}, &/|AddressChanged
s/basePath/service: {port: 9095}, &/|
s/basePath/service: {type: ClusterIP}, &/|AddressChanged
s/basePath/service: {redirectHTTP: true}, &/|
s/443/8443/|
END
	sed 's/basePath/service: {redirectHTTP: true}, &/' old.yaml >new.yaml
	fails_with 1 'port 80 closes' toolkit diff new.yaml old.yaml --strict
	sed 's/basePath/sharedGateway: shop, &/' old.yaml >new.yaml
	fails_with 1 'port of Service "store" changes from 9095 to 443' toolkit diff old.yaml new.yaml --strict
	fails_with 1 'port of Service "store" changes from 443 to 9095' toolkit diff new.yaml old.yaml --strict
	fails_with 1 'from LoadBalancer to ClusterIP' toolkit diff old.yaml new.yaml --strict
	fails_with 1 'from ClusterIP to LoadBalancer' toolkit diff new.yaml old.yaml --strict
	mv new.yaml old.yaml
	edits_have_codes <<'END'
s/443/8443/|AddressChanged
s/443/&, type: ClusterIP/|AddressChanged
1,5d|
s/sharedGateway: shop/sharedGateway: market/|
END
	toolkit diff old.yaml new.yaml 2>&1 | grep 'add SharedGateway "market" to the files'
}

# Writes an API with consumers and limits to old.yaml in a new folder.
stock_write() {
	cd "$(mktemp -d -p "$TMP")" || return
	cat >old.yaml <<END
apiVersion: v1
kind: ConfigMap
metadata: {name: doc}
data: {openapi.yaml: "{openapi: 3.0.0, info: {title: t, version: v1}, paths: {/a: {get: {}}}}"}
---
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: stock}
spec:
  definition: {configmapName: doc}
  basePath: /stock
  backends: [{url: "http://stock-svc"}]
  security: [jobs]
  rateLimits: [per-user]
  portal: {state: PUBLISHED}
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: jobs}
spec:
  type: apiKey
  consumers:
    - {name: billing, keySha256: [$(printf 'a%063d' 1)]}
    - {name: reports, expires: "2099-06-30", keySha256: [$(printf 'b%063d' 2)]}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: per-user}
spec:
  type: advance
  requestCount: {limit: 600}
  unitTime: 1
  timeUnit: min
  per: {claim: sub}
  overrides: [{value: billing, limit: 900}]
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: unused}
spec: {type: advance, requestCount: {limit: 77}, unitTime: 1, timeUnit: day}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: plan}
spec: {type: subscription, requestCount: {limit: 88}, unitTime: 1, timeUnit: day}
END
}

test_edits_of_manifests_that_lock_callers_out_are_reported() {
	stock_write
	edits_have_codes <<'END'
s/PUBLISHED/RETIRED/|ApiRetired
s/PUBLISHED/BLOCKED/|ApiBlocked
s/PUBLISHED/DEPRECATED/|
/reports/d|ConsumerRemoved
/consumers/,/reports/d|ConsumerRemoved
s/b000/c000/|CallerLockedOut
s/\[b000[0-9]*/&, c000000000000000000000000000000000000000000000000000000000000000/|
s/name: billing/&, scopes: [read]/|
s/type: apiKey/&\n  deny: [{claim: sub, values: [billing]}]/|
s/2099-06-30/2099-06-29/|CallerLockedOut
s/2099-06-30/2099-07-01/|
s/, expires: "2099-06-30"//|
s/name: billing/&, expires: "2099-01-01"/|CallerLockedOut
s/600/599/|LimitLowered
s/600/601/|
s/: min/: hour/|LimitLowered
s/: min/: sec/|
s/: min/: sec/;s/600/10/|LimitLowered
s/900/899/|LimitLowered
/overrides/d|LimitLowered
s/900}/&, {value: reports, limit: 5}/|LimitLowered
s/900}/&, {value: reports, limit: 700}/|
/overrides/d;/per:/d;s/600/900/|LimitLowered
s/77/7/|
s/88/8/|LimitLowered
s/600}/5}\n  stopOnQuotaReach: false/|
END
	toolkit diff new.yaml old.yaml
	fails_with 1 'RateLimiting per-user, calls: allows 600 in 1 min instead of any number' toolkit diff new.yaml old.yaml --strict
}

test_edits_of_a_security_that_lock_callers_out_are_reported() {
	stock_write
	sed -i 's/\[jobs\]/[jobs, staff]/; s/name: billing/&, scopes: [read, pay], claims: {team: red}/' old.yaml
	cat >>old.yaml <<'END'
---
apiVersion: wso2.com/v1alpha1
kind: Security
metadata: {name: staff}
spec:
  type: JWT
  securityConfig:
    - {issuer: "https://one.example", audience: shop, claims: {azp: [web, app]}}
    - {issuer: "https://two.example", audience: "*", proxyVerifiesBinding: true}
    - {issuer: "https://gitlab.com", audience: ci, claims: {project_id: [7], typ: [ID]}}
END
	edits_have_codes <<'END'
s/read, pay/read/|CallerLockedOut
s/team: red/team: blue/|CallerLockedOut
s/one.example/new.example/|CallerLockedOut
/two.example/d|CallerLockedOut
/two.example/{p;s/two/three/}|
s/audience: shop/audience: store/|CallerLockedOut
s/audience: shop/audience: "*"/|
s/audience: shop, //|
s/audience: "\*", //|CallerLockedOut
s,audience: "\*",claims: {iss: ["https://two.example"]},|
s/audience: ci, //|CallerLockedOut
s/project_id: \[7\], //|CallerLockedOut
s/, typ: \[ID\]//|CallerLockedOut
s/web, app/web/|CallerLockedOut
s/web, app/&, cli/|
s/azp:/verified: [true], &/|CallerLockedOut
s/audience: shop/&, validateSubscription: true/|CallerLockedOut
s/, proxyVerifiesBinding: true//|CallerLockedOut
END
}

test_check_refuses_one_key_for_two_callers() {
	stock_write
	sed -i 's/\[jobs\]/[jobs, partners]/' old.yaml
	partner() { # NAME
		echo "{apiVersion: wso2.com/v1alpha1, kind: Security, metadata: {name: partners},
			spec: {type: apiKey, consumers: [{name: $1, keySha256: [$(printf 'a%063d' 1)]}]}}" | tr -d '\t\n' >partners.yaml
	}
	partner billing
	toolkit check old.yaml partners.yaml
	partner acme
	fails_with 1 'has the same key as' toolkit check old.yaml partners.yaml
}

test_a_limit_of_several_routes_is_noted_explained_and_compared() {
	cd "$(mktemp -d -p "$TMP")" || return
	cat >old.yaml <<'END'
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: shop}
spec:
  backends: [{url: "http://web"}]
  routes:
    - {path: /login/*, open: true, rateLimits: [sign-ins, 10kPerMin]}
    - {path: /reset/*, open: true, rateLimits: [sign-ins, 10kPerMin]}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: sign-ins}
spec: {type: advance, requestCount: {limit: 5}, unitTime: 1, timeUnit: min}
END
	toolkit check old.yaml --strict 2>&1 | grep -c 'routes name RateLimiting' | grep -x 1
	toolkit check old.yaml 2>&1 | grep '2 routes name RateLimiting "sign-ins", and each has its own counter'
	for edit in '/reset/d' 's/min}/min, countTogether: false}/' 's/min}/min, countTogether: true}/'; do
		sed "$edit" old.yaml >edited.yaml
		toolkit check edited.yaml --strict >checked.txt 2>&1
		fails_with 1 '' grep 'routes name' checked.txt
	done
	apictl explain -f edited.yaml POST /reset/x | grep 'sign-ins, 5 a minute, counted together'
	fails_with 1 'spec.countTogether: is no longer true' toolkit diff edited.yaml old.yaml --strict
	edits_have_codes <<'END'
s/min}/min, countTogether: true}/|LimitLowered
s/min}/min, countTogether: false}/|
END
}

test_a_plan_with_a_lower_burst_or_one_counter_is_reported() {
	cd "$(mktemp -d -p "$TMP")" || return
	cat >old.yaml <<'END'
apiVersion: wso2.com/v1alpha1
kind: API
metadata: {name: shop}
spec: {backends: [{url: "http://shop"}], routes: [{path: /*, open: true}]}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: unauthenticated}
spec: {type: subscription, requestCount: {limit: 900}, timeUnit: hour, burst: {limit: 5, timeUnit: sec}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: pro}
spec: {type: subscription, requestCount: {limit: 1000}, timeUnit: month, burst: {limit: 20, timeUnit: sec}}
---
apiVersion: wso2.com/v1alpha1
kind: RateLimiting
metadata: {name: free}
spec: {type: subscription, requestCount: {limit: 5}, timeUnit: day}
END
	apictl explain -f old.yaml GET /x | grep '900 an hour and 5 a second'
	edits_have_codes <<'END'
s/limit: 20,/limit: 10,/|LimitLowered
s/limit: 20,/limit: 30,/|
s/, burst: {limit: 20, timeUnit: sec}//|
s/day}/day, burst: {limit: 1, timeUnit: sec}}/|LimitLowered
s/day}/day, countTogether: true}/|LimitLowered
END
}

test_the_guide_for_leaks_lets_only_a_locked_out_caller_pass() {
	local command
	command=$(grep '^apictl diff' "$leak_guide")
	stock_write
	mkdir old new
	cp old.yaml old/api.yaml
	sed '/reports/d; s/a000/c000/' old.yaml >new/api.yaml
	fails_with 1 'Security jobs, consumer reports: was removed' toolkit diff old new --strict
	eval "${command/apictl/toolkit}"
	sed -i s/600/5/ new/api.yaml
	fails eval "${command/apictl/toolkit}"
}

test_each_breaking_change_has_its_code() {
	local edit codes
	repository
	cat apis/store.yaml - <<<'x-wso2-cors: {accessControlAllowOrigins: ["*"]}' >cors.yaml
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
	toolkit diff part.yaml new.yaml --strict # HEAD has the guards of GET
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
	sed 's/security: true/&, x-apim-identify-callers: true/' open.yaml >guests.yaml
	toolkit diff guests.yaml guests.yaml --strict
	fails_with 1 'admits guests, but refuses credentials' toolkit diff open.yaml guests.yaml
	sed 's/security: true/&, x-apim-sign-in: true/' open.yaml >sign-in.yaml
	fails_with 1 'needs a sign-in now' toolkit diff open.yaml sign-in.yaml
	fails_with 1 'no longer requires a sign-in' toolkit diff sign-in.yaml open.yaml --strict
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
s/maxLength: 9/&, type: string/|
s/maxLength: 9/&, type: integer/|TypeChanged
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
$ax-wso2-cors: {accessControlAllowOrigins: ['*']}|BehaviorChanged
$ax-wso2-response-cache: {enabled: true}|BehaviorChanged
$ax-apim-request-hook: tenant.lua|BehaviorChanged
$ax-wso2-owner: team|
s/x-wso2-production-endpoints/x-wso2-sandbox-endpoints/|BackendRemoved
s/delete: {/&x-wso2-endpoint-implementation-type: MOCKED_OAS, responses: {204: {}}, /|BackendRemoved
$ax-wso2-transports: [https]|TransportRemoved
END
}

# The schemas of one line are equal. Each differs from the first of the line before it, as a request or as a response.
test_the_spellings_of_generators_are_no_change() {
	local group x y before=
	repository
	with() { sed "s|count: {type: integer}|count: $1|; s|NULL|{type: 'null'}|; s|PET|{\$ref: '#/components/schemas/Pet'}|
\$a\    Pet: {type: object, properties: {age: {type: integer}}}" apis/store.yaml >"$2"; }
	while IFS='|' read -ra group; do
		for x in "${group[@]}"; do
			with "$x" old.yaml
			for y in "${group[@]}"; do
				with "$y" new.yaml
				same "$x $y " "$x $y $(toolkit diff old.yaml new.yaml 2>&1)"
			done
			with "${before:-PET}" new.yaml
			fails toolkit diff old.yaml new.yaml --strict
			fails toolkit diff new.yaml old.yaml --strict
		done
		before=${group[0]}
	done <<'END'
{allOf: [PET], nullable: true}|{oneOf: [NULL, PET]}|{anyOf: [PET, NULL], title: x}
{type: string, maxLength: 9}
{type: string, maxLength: 9, nullable: true}|{type: [string, "null"], maxLength: 9}|{anyOf: [{type: string, maxLength: 9}, NULL]}
{anyOf: [{type: string, maxLength: 8}, NULL]}
{anyOf: [{type: string}, PET]}
{anyOf: [{type: string}, PET], nullable: true}|{anyOf: [NULL, {type: string}, PET]}|{anyOf: [{type: string, nullable: true}, PET]}
{const: a}|{enum: [a]}|{type: string, const: a, enum: [a]}
{type: string, enum: [a, null], nullable: true}|{anyOf: [{const: a}, NULL]}|{enum: [a, null]}
{type: number, minimum: 0}|{type: number, minimum: 0, exclusiveMinimum: false}
{type: number, minimum: 0, exclusiveMinimum: true}|{type: number, exclusiveMinimum: 0}
{type: number, maximum: 5, exclusiveMaximum: true}|{type: number, exclusiveMaximum: 5}
{type: number, exclusiveMaximum: 4}
END
}

test_a_parameter_with_several_segments_is_compared() {
	repository
	sed 's/in: path/&, x-apim-multi-segment: true/' apis/store.yaml >old.yaml
	toolkit diff apis/store.yaml old.yaml --strict
	edits_have_codes <<'END'
s/segment: true/segment: false/|OperationRemoved
s,^paths:,&\n  /orders/a/b: {post: {}},|OperationRemoved
END
}

test_everyday_rules_are_compared() {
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
	edits_have_codes <<'END'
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
	edits_have_codes <<'END'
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

test_diff_reads_the_fields_of_an_api() {
	local edit text
	cd "$(mktemp -d -p "$TMP")" || return
	generated old
	for edit in 's/0.4.17/0.5.0/' 's/HTTPBearer/bearer/g' 's/\[staff\]/[partner, staff]/' 's/orders-app:8000/other/' 's|/audit|/log|' 's|//shop.example|//*.example|'; do
		generated new "$edit"
		toolkit diff old new --strict
	done
	while IFS='|' read -r edit text; do
		generated new "$edit"
		fails_with 1 "$text" toolkit diff old new --strict
	done <<'END'
s,/orders/v1,/orders/v2,|new/api.yaml: API orders, spec.basePath: the base path changed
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

run_tests "$@"
