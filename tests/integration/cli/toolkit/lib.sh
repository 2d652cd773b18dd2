# shellcheck shell=bash
# Documents and helpers for the tests of toolkit check and toolkit diff.
APISERVER=none # no server is needed
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../../support/shell.sh"
PATH=$(readlink -f "$(dirname "${APICTL:-build/release/bin/apictl}")"):$PWD/build/tools/bin:$PATH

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
  backends: [{url: "http://orders-app:8000"}]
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

# fails_with STATUS TEXT CMD…: the output contains TEXT.
fails_with() {
	local got rc=0
	got=$("${@:3}" 2>&1) || rc=$?
	[[ $rc == "$1" && $got == *"$2"* ]] || same "$1 $2" "$rc $got"
}
