# API: OpenAPI documents or routes that a gateway serves.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: apis.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  scope: Namespaced
  # Clusters that had version 1.x have true here, with which the API server refuses defaults.
  preserveUnknownFields: false
  names:
    kind: API
    listKind: APIList
    plural: apis
    singular: api
    categories: [apim]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: URL, type: string, jsonPath: .status.url}
        - {name: Initial-Replicas, type: integer, priority: 1, jsonPath: .spec.replicas}
        - {name: Mode, type: string, priority: 1, jsonPath: .status.mode}
        - {name: Endpoint, type: string, priority: 1, jsonPath: .status.endpoint}
        - {name: Reason, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Image, type: string, priority: 1, jsonPath: .status.image.ref}
        - {name: Security, type: string, priority: 1, jsonPath: .status.summary.security}
        - {name: Open, type: integer, priority: 1, jsonPath: .status.summary.openOperations}
        - {name: Validation, type: string, priority: 1, jsonPath: .status.summary.validation}
        - {name: Limits, type: string, priority: 1, jsonPath: .status.summary.limits}
        - {name: Gateway, type: string, priority: 1, jsonPath: .status.image.builtBy}
        - {name: Shared-Gateway, type: string, priority: 1, jsonPath: .status.sharedGateway}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Problem, type: string, jsonPath: .status.problem}
        - {name: State, type: string, priority: 1, jsonPath: .status.portal.state}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            An API serves OpenAPI documents, a list of routes or both through a gateway. The operator builds an image for
            it, runs the image, and reports its progress in the status.
          required: [spec]
          properties:
            apiVersion: {type: string, description: wso2.com/v1alpha1}
            kind: {type: string, description: API}
            metadata: {type: object}
            spec:
              type: object
              description: The desired state. The operator never changes it.
              anyOf:
                - required: [definition]
                  properties:
                    definition:
                      # Which of the first two forms is used depends on the release that an object was written for.
                      anyOf:
                        - required: [configmapName]
                        - required: [swaggerConfigmapNames]
                        - required: [fromService]
                - required: [routes]
              properties:
                definition:
                  type: object
                  description: >-
                    The source of the OpenAPI documents. Set configmapName, swaggerConfigmapNames or fromService. An API with
                    routes needs none of them.
                  properties:
                    configmapName:
                      type: string
                      description: >-
                        A ConfigMap in the same namespace that contains the OpenAPI document and the files that it refers to.
                        Ignored if swaggerConfigmapNames has entries.
                    swaggerConfigmapNames:
                      type: array
                      description: >-
                        ConfigMaps in the same namespace, each containing one OpenAPI document and its files. One gateway serves
                        all of the documents. Duplicate names are ignored.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                    fromService:
                      type: string
                      description: >-
                        A Service in the same namespace whose pods serve the document, at the path in the Service's
                        apim.wso2.com/openapi annotation. The gateway is updated with each release. The Service is also the
                        backend, unless backends is set. You must also set basePath and publishedVersion. The security field is
                        required too, unless an APIPolicy provides a Security.
                    overlays:
                      type: array
                      description: >-
                        ConfigMaps in the same namespace that contain OpenAPI Overlay documents, version 1.0 or 1.1. The overlays
                        are applied to the API's documents in this order, and the result becomes part of the image.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                    type: {type: string, description: "Accepted for compatibility, and ignored. Clients set it to swagger."}
                    interceptors:
                      type: object
                      description: >-
                        Interceptors for WSO2's gateway, which are not supported. An API that has any is not built, and its Built
                        condition has the reason InterceptorNotSupported. Use Lua hooks instead.
                      properties:
                        ballerina:
                          type: array
                          description: ConfigMaps with Ballerina interceptors. Not supported.
                          x-kubernetes-list-type: atomic
                          items: {type: string}
                        java:
                          type: array
                          description: ConfigMaps with Java interceptors. Not supported.
                          x-kubernetes-list-type: atomic
                          items: {type: string}
                    hooks:
                      type: array
                      description: >-
                        ConfigMaps in the same namespace that contain Lua scripts, such as tenant.lua. The document refers to the
                        scripts in x-apim-request-hook and x-apim-response-hook. They become part of the image.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                    endpointCertificates:
                      type: array
                      description: >-
                        Secrets with certificates that the gateway trusts when it connects to backends. Each Secret needs the key
                        certificate.crt or ca.crt.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                basePath:
                  type: string
                  description: >-
                    The path prefix under which the API is served, such as /orders/v1. Replaces the document's base path, and
                    requires that the API has only one document.
                publishedVersion:
                  type: string
                  description: >-
                    The version used by subscriptions and the portal. Defaults to info.version, which often changes in generated
                    documents.
                backends:
                  type: array
                  description: >-
                    The backends that receive the calls, in proportion to their weights. They replace all production backends in
                    the documents.
                  minItems: 1
                  maxItems: 32
                  items:
                    type: object
                    properties:
                      url: {type: string, description: "The URL of the backend, such as http://orders-svc:8000. Set either url or targetEndpoint."}
                      targetEndpoint: {type: string, description: "A TargetEndpoint, as name or name.namespace."}
                      weight: {type: integer, minimum: 0, maximum: 1000000, description: "The backend's relative share of the calls. Defaults to 1, or to 0 if the backend has a \"when\" condition."}
                      when:
                        type: object
                        description: >-
                          Sends calls that carry a given header to this backend, regardless of the weights. These calls bypass the
                          response cache.
                        required: [header]
                        properties:
                          header: {type: string, description: "The name of the header, such as X-Canary."}
                          value: {type: string, description: "The exact value that the header must have. By default, any value matches."}
                sessionAffinity:
                  type: object
                  description: >-
                    Keeps each caller on one backend, and on one pod of a headless Service. Set exactly one of cookie, header,
                    claim and address.
                  properties:
                    cookie: {type: string, description: "The name of a cookie in which the gateway records its choice, such as route. Choose a name that the backend does not use."}
                    header: {type: string, description: "A request header whose value selects the backend, such as X-Tenant."}
                    claim: {type: string, description: "A claim of the caller whose value selects the backend, such as sub."}
                    address: {type: boolean, description: "If true, the client's IP address selects the backend."}
                ejection:
                  type: object
                  description: >-
                    Temporarily stops sending calls to a backend that keeps failing. At most half of the backends with a weight
                    above 0 are ejected at a time.
                  properties:
                    failures: {type: integer, minimum: 1, maximum: 1000, description: The number of consecutive failures after which a backend is ejected. A failure is a 5xx status or an attempt without a response. Defaults to 5.}
                    seconds: {type: integer, minimum: 1, maximum: 3600, description: How many seconds an ejected backend is skipped. Defaults to 30.}
                circuitBreaker:
                  type: object
                  description: >-
                    Refuses calls for a while if too many have failed, so that the backends can recover. Each list of backends has
                    its own circuit.
                  properties:
                    failurePercent: {type: integer, minimum: 1, maximum: 99, description: The circuit opens when more than this percentage of recent calls got a 5xx status or no response. Defaults to 50.}
                    seconds: {type: integer, minimum: 1, maximum: 3600, description: How many seconds the circuit stays open before a trial call. Defaults to 10.}
                security:
                  type: array
                  description: >-
                    The Securities that authenticate callers. Each security scheme of a document refers to the listed Security of
                    its name, or else to those of its type. Required scopes still apply, and public operations remain public.
                  minItems: 1
                  maxItems: 16
                  items: {type: string}
                authHeader:
                  type: object
                  description: >-
                    The header in which callers send their token or password. If this field is set, callers may also send an API
                    key in that header. Replaces x-wso2-auth-header.
                  properties:
                    name: {type: string, description: "The name of the header. Defaults to Authorization. If you choose another name, the caller's Authorization header is passed to the backend."}
                    scheme: {type: string, description: "An authentication scheme to accept in addition to Bearer, such as \"token\". An empty string accepts a token without a scheme."}
                tokenFrom:
                  type: object
                  description: >-
                    Other places in which web pages and WebSocket clients may send a token. The gateway looks in the header first,
                    then in the query, and then in the cookie.
                  properties:
                    cookie: {type: string, description: "The name of a cookie. The cookie is accepted only from the API's own origin, or from an origin that cors allows with credentials."}
                    query: {type: string, description: "A query parameter's name, such as access_token."}
                forwardToken: {type: boolean, description: "Send the caller's verified token to the backend in the Authorization header. If the Security is in the operator's namespace or is assigned by an APIPolicy, only an APIPolicy can enable this. Defaults to false."}
                authorization:
                  type: object
                  description: >-
                    An external service that allows or denies each call after authentication. The gateway queries it in the format
                    of OPA's data API, or by forward authentication.
                  required: [url]
                  properties:
                    url: {type: string, description: "The URL of the service, such as http://opa:8181/v1/data/orders/allow."}
                    timeoutMs: {type: integer, minimum: 1, maximum: 60000, description: How many milliseconds the gateway waits for a decision before it refuses the call. Defaults to 1000.}
                    headers: {type: array, maxItems: 64, items: {type: string}, description: The request headers to send to the service. Credentials that the gateway checks are never sent.}
                    protocol: {type: string, enum: [opa, forward], description: "How the service is asked. Use forward for oauth2-proxy or Authelia, whose response status is the decision. Defaults to opa."}
                    responseHeaders: {type: array, maxItems: 64, items: {type: string}, description: "The headers that the service may set for the backend. A caller's own headers of these names are removed."}
                    signInUrl: {type: string, description: "With the protocol forward, the URL to which a navigation in a browser is redirected if the service responds with 401. The gateway adds the call's URL as the parameter rd."}
                cost:
                  type: object
                  description: Measures what each call costs, for limits and bills. Set either format or header.
                  properties:
                    format: {type: string, enum: [llm], description: "With llm, the cost is the number of tokens that a language model reports in its response."}
                    header: {type: string, maxLength: 128, description: "The response header in which the backend reports the cost as a whole number, such as X-Credits."}
                rateLimits:
                  type: array
                  description: >-
                    The names of the RateLimitings to apply, which must have type advance. They replace the built-in Default and
                    Unauthenticated tiers. Defaults to the built-in limit with a document, and to no limit without one.
                  maxItems: 4
                  items: {type: string}
                validation:
                  type: object
                  description: >-
                    Validates calls against the documents' schemas. In report mode, a violation is logged and counted, but the
                    call is allowed.
                  properties:
                    requests: {type: string, enum: [none, report, enforce], description: The validation mode. The default comes from the operator's configuration.}
                    responses: {type: string, enum: [none, report, enforce], description: The validation mode. The default comes from the operator's configuration.}
                    readOnly: {type: string, enum: [refuse, allow], description: Whether a request may contain read-only properties. Defaults to refuse.}
                sourceRanges:
                  type: object
                  description: >-
                    Restricts callers by IPv4 and IPv6 ranges, such as 10.0.0.0/8. A refused caller gets 403 before credentials
                    and limits are checked.
                  properties:
                    allow: {type: array, minItems: 1, maxItems: 10000, items: {type: string}, description: The only ranges that may call the API. Defaults to all addresses.}
                    deny: {type: array, maxItems: 10000, items: {type: string}, description: "Ranges that may not call the API, even if the allow list includes them."}
                headers:
                  type: object
                  description: Headers that the gateway sets or removes. Do not put secrets in their values.
                  properties:
                    request:
                      type: object
                      description: Header rules for requests to the backend.
                      properties:
                        set: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set, as a map from header name to value."}
                        fromClaims: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set from the caller's token, as a map from header name to claim name."}
                        fromRequest: {type: object, maxProperties: 64, additionalProperties: {type: string, enum: [address, uri, url, prefix, requestId]}, description: "The headers to set from the request, as a map from header name to address, uri, url, prefix or requestId."}
                        remove: {type: array, maxItems: 64, items: {type: string}, description: The names of the headers to remove. A final * matches any rest of a name.}
                    response:
                      type: object
                      description: Header rules for responses, including the gateway's own error responses.
                      properties:
                        set: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set, as a map from header name to value."}
                        remove: {type: array, maxItems: 64, items: {type: string}, description: The names of the headers to remove.}
                cors:
                  type: object
                  description: Defines which web pages may call the API. Replaces x-wso2-cors.
                  required: [allowOrigins]
                  properties: &cors
                    allowOrigins: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "The allowed origins, such as https://shop.example. Use https://*.shop.example for its subdomains, http://localhost:* for any port, or * for any origin."}
                    allowMethods: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "The allowed methods. Defaults to GET, PUT, POST, DELETE, PATCH and OPTIONS, plus QUERY in OpenAPI 3.2."}
                    allowHeaders: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "The allowed request headers. The default includes Authorization, Content-Type, the headers that carry the API's credentials, and the document's header parameters."}
                    allowCredentials: {type: boolean, description: Allow browsers to send cookies. Cannot be combined with the origin *. Defaults to false.}
                    exposeHeaders: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "Further response headers that a page may read, such as X-Total-Count. Use * for all, unless you allow credentials. By default, there are none."}
                    maxAgeSeconds: {type: integer, minimum: 0, maximum: 86400, description: "How long a browser may cache the result of a preflight. By default, browsers cache it for 5 seconds."}
                compression: {type: boolean, description: Compress responses with gzip for callers that accept it. Defaults to false.}
                responseCache:
                  type: object
                  description: Caches responses to GET and HEAD for as long as the backend allows. Replaces x-wso2-response-cache.
                  required: [maxSeconds]
                  properties:
                    maxSeconds: {type: integer, minimum: 0, maximum: 86400, description: The longest time for which a response is cached. 0 turns the cache off.}
                errors:
                  type: string
                  enum: [wso2, problem]
                  description: >-
                    The format of the gateway's own errors. The problem format follows RFC 9457, and reports backend failures as
                    502, 503 or 504. Defaults to wso2 with a document, and to problem without one.
                errorBody:
                  type: string
                  maxLength: 2048
                  description: >-
                    A JSON template for the gateway's own errors, which takes precedence over the field errors. By default, there
                    is no template.
                encodedSlashes: {type: boolean, description: "Accept %2F in a parameter or below a *, and also // and %5C below the * of a route. They are forwarded unchanged. Defaults to false with a document, and to true without one."}
                encodedSemicolons: {type: boolean, description: "Accept %3B in a parameter or below a *, and also a plain semicolon below the * of a route. They are forwarded unchanged. Defaults to false with a document, and to true without one."}
                mergeSlashes: {type: boolean, description: "Treat repeated slashes in a path as one, and forward the merged path. Defaults to false."}
                preserveHost: {type: boolean, description: "Send the caller's Host header to the backend instead of the backend's own host name. Defaults to true for a route that forwards its path unchanged to a Service or to loopback, except in a cluster with Istio, and otherwise to false."}
                rewriteRedirects: {type: boolean, description: "Whether URLs in the backend's Location and Link headers are changed to the paths that callers use. true changes every URL that points to the backend, and false changes none. By default, a URL is changed if it clearly means a path of the backend."}
                rewriteCookiePaths: {type: boolean, description: Rewrite the Path attribute of the backend's cookies so that it starts with the base path. Defaults to false.}
                timeoutSeconds: {type: integer, minimum: 1, maximum: 86400, description: How many seconds the gateway waits for the backend between two reads or writes.}
                retries: {type: integer, minimum: 0, maximum: 10, description: How many times the gateway retries a failed call to the backend.}
                retryOn:
                  type: array
                  description: The statuses of a backend, from 400 to 599, that also cause a retry. Requires retries. By default, no status does.
                  minItems: 1
                  maxItems: 100
                  items: {type: integer, minimum: 400, maximum: 599}
                bufferRequests: {type: boolean, description: "Whether a request body of unknown length reaches the backend with Content-Length. true reads the whole body, and refuses one above 8 MiB. false streams it at once. By default, the body gets a length if it ends soon, and is otherwise streamed."}
                maxBodySize: {x-kubernetes-int-or-string: true, description: "The maximum size of a request body, in bytes or as a quantity such as 10Mi."}
                mcp:
                  type: object
                  description: Serves operations as tools for AI agents. By default the tools are the GET operations.
                  required: [enabled]
                  properties:
                    enabled: {type: boolean, description: Whether the gateway serves the MCP endpoint. Setting it to false also overrides x-apim-mcp in the document.}
                    server: {type: string, enum: [gateway, backend], description: "With backend, the gateway generates no tools. It forwards messages to your own MCP server, and tells clients where to sign in. Defaults to gateway."}
                    path: {type: string, description: "The path of the MCP endpoint, relative to the base path. Defaults to /mcp."}
                    outputSchemas: {type: boolean, description: Whether the tool list includes the schemas of results. Defaults to true.}
                    maxResultBytes: {type: integer, minimum: 1024, maximum: 1048576, description: "The maximum size of a tool's result. If a response is larger, the agent gets an error. Defaults to 102400."}
                    tokenBudget: {type: integer, minimum: 1, maximum: 2147483647, description: "The size of the tool list, in model tokens, above which the API gets a warning. Defaults to 10000."}
                routes:
                  type: array
                  description: >-
                    Paths that the gateway serves without a document. The most specific route takes a call, whatever their order.
                    A route inherits from the API, and never from another route.
                  maxItems: 128
                  items:
                    type: object
                    required: [path]
                    properties:
                      path: {type: string, maxLength: 1024, description: "The path below the base path, such as /api/* for a prefix. It may have parameters, as in /users/{id}. A path without a final /* needs methods."}
                      methods: {type: array, minItems: 1, items: {type: string}, description: "The methods that the route takes. Any but CONNECT and TRACE; GET includes HEAD. Defaults to GET, POST, PUT, PATCH, DELETE and OPTIONS, and an application's own unless its backend has a stricter route."}
                      undocumented: {type: boolean, description: "Let the route cover documented paths, and take the calls that the document omits. Those calls are not validated."}
                      open: {type: boolean, description: Allow calls without credentials.}
                      rateLimits: {type: array, maxItems: 4, items: {type: string}, description: RateLimitings that apply in addition to the API's limits. All calls of the route count together.}
                      hidden: {type: boolean, description: Answer the route's calls with 404.}
                      backendPath: {type: string, maxLength: 4096, description: "The path below the backend's URL, such as /v1/*. A final * stands for the rest of the caller's path."}
                      # make golden-update copies the other settings from the rules.
                      security:
                        type: array
                        description: >-
                          The Securities that authenticate the operation's callers, instead of spec.security. Scopes, claims and
                          the API's deny lists still apply. Cannot be set in a rule that matches by tag or prefix.
                        minItems: 1
                        maxItems: 16
                        items: {type: string}
                      scopes: {type: array, items: {type: string}, description: "The scopes that a caller needs. All of them are required, and they replace the document's scopes."}
                      claims:
                        type: object
                        description: >-
                          The claims that a caller needs, each with its accepted values, as in {realm_access.roles: [admin]}.
                          Other callers get 403.
                        additionalProperties: {type: array, minItems: 1, items: {x-kubernetes-preserve-unknown-fields: true}}
                      backends:
                        type: array
                        description: >-
                          The backends that receive the calls, in proportion to their weights. They replace all production backends in
                          the documents.
                        minItems: 1
                        maxItems: 32
                        items:
                          type: object
                          properties:
                            url: {type: string, description: "The URL of the backend, such as http://orders-svc:8000. Set either url or targetEndpoint."}
                            targetEndpoint: {type: string, description: "A TargetEndpoint, as name or name.namespace."}
                            weight: {type: integer, minimum: 0, maximum: 1000000, description: "The backend's relative share of the calls. Defaults to 1, or to 0 if the backend has a \"when\" condition."}
                            when:
                              type: object
                              description: >-
                                Sends calls that carry a given header to this backend, regardless of the weights. These calls bypass the
                                response cache.
                              required: [header]
                              properties:
                                header: {type: string, description: "The name of the header, such as X-Canary."}
                                value: {type: string, description: "The exact value that the header must have. By default, any value matches."}
                      sourceRanges:
                        type: object
                        description: Restricts the operation's callers by address, in addition to spec.sourceRanges. Other callers get 403.
                        properties:
                          allow: {type: array, minItems: 1, maxItems: 1000, items: {type: string}, description: The only ranges that may call the operation. Defaults to all addresses.}
                          deny: {type: array, maxItems: 1000, items: {type: string}, description: "Ranges that may not call the operation, even if the allow list includes them."}
                      respond:
                        type: object
                        description: >-
                          A fixed response that admitted callers get instead of the backend's. An empty object cancels the response
                          of an earlier rule.
                        properties:
                          status: {type: integer, minimum: 200, maximum: 599, description: The status of the response. A redirect needs the header Location.}
                          headers: {type: object, maxProperties: 32, additionalProperties: {type: string}, description: "The headers of the response, as a map from header name to value."}
                          body: {type: string, maxLength: 65536, description: "The body of the response. Content-Type defaults to application/json for a JSON object or array, and otherwise to text/plain."}
                      headers:
                        type: object
                        description: Headers that the gateway sets or removes. Do not put secrets in their values.
                        properties:
                          request:
                            type: object
                            description: Header rules for requests to the backend.
                            properties:
                              set: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set, as a map from header name to value."}
                              fromClaims: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set from the caller's token, as a map from header name to claim name."}
                              fromRequest: {type: object, maxProperties: 64, additionalProperties: {type: string, enum: [address, uri, url, prefix, requestId]}, description: "The headers to set from the request, as a map from header name to address, uri, url, prefix or requestId."}
                              remove: {type: array, maxItems: 64, items: {type: string}, description: The names of the headers to remove. A final * matches any rest of a name.}
                          response:
                            type: object
                            description: Header rules for responses, including the gateway's own error responses.
                            properties:
                              set: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set, as a map from header name to value."}
                              remove: {type: array, maxItems: 64, items: {type: string}, description: The names of the headers to remove.}
                      compression: {type: boolean, description: Compress responses with gzip for callers that accept it. Defaults to false.}
                      preserveHost: {type: boolean, description: "Send the caller's Host header to the backend instead of the backend's own host name. Defaults to true for a route that forwards its path unchanged to a Service or to loopback, except in a cluster with Istio, and otherwise to false."}
                      rewriteRedirects: {type: boolean, description: "Whether URLs in the backend's Location and Link headers are changed to the paths that callers use. true changes every URL that points to the backend, and false changes none. By default, a URL is changed if it clearly means a path of the backend."}
                      rewriteCookiePaths: {type: boolean, description: Rewrite the Path attribute of the backend's cookies so that it starts with the base path. Defaults to false.}
                      timeoutSeconds: {type: integer, minimum: 1, maximum: 86400, description: How many seconds the gateway waits for the backend between two reads or writes.}
                      retries: {type: integer, minimum: 0, maximum: 10, description: How many times the gateway retries a failed call to the backend.}
                      retryOn:
                        type: array
                        description: The statuses of a backend, from 400 to 599, that also cause a retry. Requires retries. By default, no status does.
                        minItems: 1
                        maxItems: 100
                        items: {type: integer, minimum: 400, maximum: 599}
                      maxBodySize: {x-kubernetes-int-or-string: true, description: "The maximum size of a request body, in bytes or as a quantity such as 10Mi."}
                      bufferRequests: {type: boolean, description: "Whether a request body of unknown length reaches the backend with Content-Length. true reads the whole body, and refuses one above 8 MiB. false streams it at once. By default, the body gets a length if it ends soon, and is otherwise streamed."}
                      forwardToken: {type: boolean, description: "Send the caller's verified token to the backend in the Authorization header. If the Security is in the operator's namespace or is assigned by an APIPolicy, only an APIPolicy can enable this. Defaults to false."}
                      identifyCallers: {type: boolean, description: "On an open operation, check any credentials that a caller sends, as a secured operation does. Calls without credentials pass as guests."}
                      signIn: {type: boolean, description: "If true, callers must be admitted by forward authentication, which replaces the gateway's credentials. If false, that service is not asked. Cannot be set in a rule that matches by tag or prefix."}
                      validation:
                        type: object
                        description: >-
                          Validates calls against the documents' schemas. In report mode, a violation is logged and counted, but the
                          call is allowed.
                        properties:
                          requests: {type: string, enum: [none, report, enforce], description: The validation mode. The default comes from the operator's configuration.}
                          responses: {type: string, enum: [none, report, enforce], description: The validation mode. The default comes from the operator's configuration.}
                          readOnly: {type: string, enum: [refuse, allow], description: Whether a request may contain read-only properties. Defaults to refuse.}
                      cors:
                        type: object
                        description: >-
                          Replaces the whole of spec.cors, and has the same fields. An empty value leaves CORS to the backend.
                        properties: *cors
                      responseCache:
                        type: object
                        description: Caches responses to GET and HEAD for as long as the backend allows. Replaces x-wso2-response-cache.
                        required: [maxSeconds]
                        properties:
                          maxSeconds: {type: integer, minimum: 0, maximum: 86400, description: The longest time for which a response is cached. 0 turns the cache off.}
                operations:
                  type: array
                  description: >-
                    Rules for individual operations. All matching rules apply in order. A setting in a rule takes precedence over
                    the API's, and over that of an earlier rule.
                  maxItems: 256
                  items:
                    type: object
                    required: [match]
                    properties:
                      match: {type: string, description: "Selects operations by operationId, by METHOD /path, by a prefix such as /admin/* or by tag:NAME. Paths omit the base path. Use * for all operations."}
                      optional: {type: boolean, description: Allow the rule to match no operation. Use this for an operation that exists only in some releases.}
                      open: {type: boolean, description: Allow calls without credentials. Cannot be true in a rule that matches by tag or prefix.}
                      security:
                        type: array
                        description: >-
                          The Securities that authenticate the operation's callers, instead of spec.security. Scopes, claims and
                          the API's deny lists still apply. Cannot be set in a rule that matches by tag or prefix.
                        minItems: 1
                        maxItems: 16
                        items: {type: string}
                      sourceRanges:
                        type: object
                        description: Restricts the operation's callers by address, in addition to spec.sourceRanges. Other callers get 403.
                        properties:
                          allow: {type: array, minItems: 1, maxItems: 1000, items: {type: string}, description: The only ranges that may call the operation. Defaults to all addresses.}
                          deny: {type: array, maxItems: 1000, items: {type: string}, description: "Ranges that may not call the operation, even if the allow list includes them."}
                      respond:
                        type: object
                        description: >-
                          A fixed response that admitted callers get instead of the backend's. An empty object cancels the response
                          of an earlier rule.
                        properties:
                          status: {type: integer, minimum: 200, maximum: 599, description: The status of the response. A redirect needs the header Location.}
                          headers: {type: object, maxProperties: 32, additionalProperties: {type: string}, description: "The headers of the response, as a map from header name to value."}
                          body: {type: string, maxLength: 65536, description: "The body of the response. Content-Type defaults to application/json for a JSON object or array, and otherwise to text/plain."}
                      signIn: {type: boolean, description: "If true, callers must be admitted by forward authentication, which replaces the gateway's credentials. If false, that service is not asked. Cannot be set in a rule that matches by tag or prefix."}
                      identifyCallers: {type: boolean, description: "On an open operation, check any credentials that a caller sends, as a secured operation does. Calls without credentials pass as guests."}
                      scopes: {type: array, items: {type: string}, description: "The scopes that a caller needs. All of them are required, and they replace the document's scopes."}
                      claims:
                        type: object
                        description: >-
                          The claims that a caller needs, each with its accepted values, as in {realm_access.roles: [admin]}.
                          Other callers get 403.
                        additionalProperties: {type: array, minItems: 1, items: {x-kubernetes-preserve-unknown-fields: true}}
                      rateLimits: {type: array, maxItems: 4, items: {type: string}, description: RateLimitings that apply in addition to the API's limits. Each operation is counted separately unless the RateLimiting has countTogether.}
                      hidden: {type: boolean, description: "Hide the operation. Calls to it get 404, and the portal does not show it."}
                      backendPath: {type: string, maxLength: 4096, description: "The operation's path below the backend's URL, such as /orders/by-customer/{id}. The rule must match one operation. Defaults to the caller's path."}
                      tool:
                        type: object
                        description: >-
                          Configures the operation as an MCP tool (see spec.mcp). A rule that matches a tag, a prefix or * can only
                          disable tools.
                        properties:
                          enabled: {type: boolean, description: "Whether the operation is a tool. Defaults to true for GET, and to false for other methods."}
                          name: {type: string, pattern: "^[A-Za-z0-9_.-]{1,128}$", description: The name of the tool. Defaults to the operationId.}
                          description: {type: string, description: The description of the tool. Defaults to the operation's summary and description.}
                      cors:
                        type: object
                        description: >-
                          Replaces the whole of spec.cors, and has the same fields. An empty value leaves CORS to the backend.
                        properties: *cors
                      # make golden-update copies the other settings from the API's fields.
                      backends:
                        type: array
                        description: >-
                          The backends that receive the calls, in proportion to their weights. They replace all production backends in
                          the documents.
                        minItems: 1
                        maxItems: 32
                        items:
                          type: object
                          properties:
                            url: {type: string, description: "The URL of the backend, such as http://orders-svc:8000. Set either url or targetEndpoint."}
                            targetEndpoint: {type: string, description: "A TargetEndpoint, as name or name.namespace."}
                            weight: {type: integer, minimum: 0, maximum: 1000000, description: "The backend's relative share of the calls. Defaults to 1, or to 0 if the backend has a \"when\" condition."}
                            when:
                              type: object
                              description: >-
                                Sends calls that carry a given header to this backend, regardless of the weights. These calls bypass the
                                response cache.
                              required: [header]
                              properties:
                                header: {type: string, description: "The name of the header, such as X-Canary."}
                                value: {type: string, description: "The exact value that the header must have. By default, any value matches."}
                      headers:
                        type: object
                        description: Headers that the gateway sets or removes. Do not put secrets in their values.
                        properties:
                          request:
                            type: object
                            description: Header rules for requests to the backend.
                            properties:
                              set: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set, as a map from header name to value."}
                              fromClaims: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set from the caller's token, as a map from header name to claim name."}
                              fromRequest: {type: object, maxProperties: 64, additionalProperties: {type: string, enum: [address, uri, url, prefix, requestId]}, description: "The headers to set from the request, as a map from header name to address, uri, url, prefix or requestId."}
                              remove: {type: array, maxItems: 64, items: {type: string}, description: The names of the headers to remove. A final * matches any rest of a name.}
                          response:
                            type: object
                            description: Header rules for responses, including the gateway's own error responses.
                            properties:
                              set: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: "The headers to set, as a map from header name to value."}
                              remove: {type: array, maxItems: 64, items: {type: string}, description: The names of the headers to remove.}
                      compression: {type: boolean, description: Compress responses with gzip for callers that accept it. Defaults to false.}
                      preserveHost: {type: boolean, description: "Send the caller's Host header to the backend instead of the backend's own host name. Defaults to true for a route that forwards its path unchanged to a Service or to loopback, except in a cluster with Istio, and otherwise to false."}
                      rewriteRedirects: {type: boolean, description: "Whether URLs in the backend's Location and Link headers are changed to the paths that callers use. true changes every URL that points to the backend, and false changes none. By default, a URL is changed if it clearly means a path of the backend."}
                      rewriteCookiePaths: {type: boolean, description: Rewrite the Path attribute of the backend's cookies so that it starts with the base path. Defaults to false.}
                      timeoutSeconds: {type: integer, minimum: 1, maximum: 86400, description: How many seconds the gateway waits for the backend between two reads or writes.}
                      retries: {type: integer, minimum: 0, maximum: 10, description: How many times the gateway retries a failed call to the backend.}
                      retryOn:
                        type: array
                        description: The statuses of a backend, from 400 to 599, that also cause a retry. Requires retries. By default, no status does.
                        minItems: 1
                        maxItems: 100
                        items: {type: integer, minimum: 400, maximum: 599}
                      maxBodySize: {x-kubernetes-int-or-string: true, description: "The maximum size of a request body, in bytes or as a quantity such as 10Mi."}
                      bufferRequests: {type: boolean, description: "Whether a request body of unknown length reaches the backend with Content-Length. true reads the whole body, and refuses one above 8 MiB. false streams it at once. By default, the body gets a length if it ends soon, and is otherwise streamed."}
                      forwardToken: {type: boolean, description: "Send the caller's verified token to the backend in the Authorization header. If the Security is in the operator's namespace or is assigned by an APIPolicy, only an APIPolicy can enable this. Defaults to false."}
                      validation:
                        type: object
                        description: >-
                          Validates calls against the documents' schemas. In report mode, a violation is logged and counted, but the
                          call is allowed.
                        properties:
                          requests: {type: string, enum: [none, report, enforce], description: The validation mode. The default comes from the operator's configuration.}
                          responses: {type: string, enum: [none, report, enforce], description: The validation mode. The default comes from the operator's configuration.}
                          readOnly: {type: string, enum: [refuse, allow], description: Whether a request may contain read-only properties. Defaults to refuse.}
                      responseCache:
                        type: object
                        description: Caches responses to GET and HEAD for as long as the backend allows. Replaces x-wso2-response-cache.
                        required: [maxSeconds]
                        properties:
                          maxSeconds: {type: integer, minimum: 0, maximum: 86400, description: The longest time for which a response is cached. 0 turns the cache off.}
                interceptorConfName:
                  type: string
                  description: A legacy field that names a ConfigMap with Ballerina interceptors. Not supported.
                mode:
                  type: string
                  pattern: (?i)^(privateJet|sidecar|shared|serverless|)$
                  description: >-
                    The deployment mode, one of privateJet, sidecar, shared or serverless (case-insensitive). With one document,
                    the default is privateJet, and the document's x-wso2-mode takes precedence over this field. With several
                    documents, the default is shared.
                sharedGateway:
                  type: string
                  description: >-
                    A SharedGateway in the same namespace whose pods serve this API. The fields for pods and Services then belong
                    in the SharedGateway. By default, the API has its own pods.
                hosts:
                  type: array
                  description: >-
                    The names in the SharedGateway's spec.hosts at which this member is served. By default, it is served at every
                    host.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                replicas:
                  type: integer
                  format: int64
                  minimum: 0
                  default: 1
                  description: The initial number of gateway pods, which is also the autoscaler's minimum. Defaults to 1.
                updateTimeStamp:
                  type: string
                  description: >-
                    Each new value forces a build, even if the image already exists. The value is also the suffix of the build
                    Job's name. You do not need it to update an API.
                override: {type: boolean, description: Build the image even if one with the same content exists. The build runs once for each change to the spec.}
                version: {type: string, description: The first part of the image tag if the API has several documents. Defaults to v1.0.0.}
                environmentVariables:
                  type: array
                  description: Environment variables for the gateway container, each written as KEY=VALUE.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                image:
                  type: string
                  description: An existing image whose documents and hooks the gateway serves. Nothing is built, so updateTimeStamp and override are ignored.
                imageStageVersion:
                  type: integer
                  minimum: 1
                  description: Deprecated and ignored. A pinned image supports every setting.
                apiEndPoint: {type: string, description: Deprecated and ignored. See status.endpoint.}
                ingressHostname: {type: string, description: "The host of the API's Ingress. Setting it creates an Ingress, regardless of operatorMode."}
                httpRoute:
                  type: object
                  description: >-
                    Creates a Gateway API HTTPRoute, regardless of operatorMode. Omitted fields are taken from the gateway-configs
                    ConfigMap.
                  properties:
                    parentRef:
                      type: object
                      description: The Gateway that serves the API.
                      properties:
                        name: {type: string, description: Name of the Gateway.}
                        namespace: {type: string, description: Namespace of the Gateway. Defaults to the API's namespace.}
                        sectionName: {type: string, description: The Gateway listener to attach to. Defaults to all listeners.}
                    hostnames:
                      type: array
                      description: The hosts of the API, at most 16.
                      items: {type: string}
                rollbackTo:
                  type: string
                  description: >-
                    Rolls back to an image in status.history, identified by the first digits of its digest. While this field is
                    set, it takes precedence over spec.image, and edits to the documents are not deployed.
                resources:
                  type: object
                  description: The compute resources of the gateway container, capped at the administrator's maximum.
                  properties:
                    requests:
                      type: object
                      description: The resources that a node reserves for the container.
                      properties:
                        cpu: {x-kubernetes-int-or-string: true, description: "The gateway's CPU request. In a default installation, it is 20m."}
                        memory: {x-kubernetes-int-or-string: true, description: "The gateway's memory request. In a default installation, it is 32Mi."}
                    limits:
                      type: object
                      description: The maximum resources that the container may use.
                      properties:
                        cpu: {x-kubernetes-int-or-string: true, description: "The gateway's CPU limit. In a default installation, it is 2."}
                        memory: {x-kubernetes-int-or-string: true, description: "The gateway's memory limit. In a default installation, it is 128Mi."}
                autoscaling:
                  type: object
                  description: Configures the gateway's autoscaler. The minimum number of pods is spec.replicas.
                  properties:
                    maxReplicas:
                      type: integer
                      description: The maximum number of pods, capped at the administrator's maximum.
                      minimum: 1
                    cpuPercent:
                      type: integer
                      description: >-
                        The target CPU utilization, as a percentage of the CPU request. Replaces the metrics in the operator's
                        configuration.
                      minimum: 1
                      maximum: 1000
                placement:
                  type: object
                  description: Where the gateway's pods run.
                  properties:
                    nodeSelector:
                      type: object
                      description: Has the same meaning as in a pod spec.
                      additionalProperties: {type: string}
                    affinity:
                      type: object
                      description: Has the same meaning as in a pod spec.
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      type: array
                      description: >-
                        Tolerations, as in a pod spec. Only taints that the administrator lists in toleratedTaints can be
                        tolerated.
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        properties:
                          key: {type: string, description: Matched against the taint's field of the same name.}
                          operator: {type: string, description: Equal or Exists.}
                          value: {type: string, description: Matched against the taint's field of the same name.}
                          effect: {type: string, description: Matched against the taint's field of the same name.}
                          tolerationSeconds: {type: integer, description: How many seconds a pod tolerates a NoExecute taint before it is evicted.}
                    spreadOver:
                      type: array
                      description: >-
                        Node labels, such as topology.kubernetes.io/zone. Where possible, pods are spread across the values of
                        these labels.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                drainSeconds:
                  type: integer
                  minimum: 1
                  maximum: 3600
                  description: How many seconds open calls and streams have to finish when a pod is replaced. Defaults to 20.
                disruptionBudget:
                  type: object
                  description: Creates a PodDisruptionBudget for the gateway.
                  properties:
                    maxUnavailable:
                      type: integer
                      description: The maximum number of pods that may be evicted at a time.
                      minimum: 1
                tlsSecretName: {type: string, description: A Secret of type kubernetes.io/tls with the certificate that callers see.}
                backendSecrets:
                  type: array
                  description: >-
                    Secrets with credentials for backends. Each needs the keys api (the name of this API) and backends (the URLs
                    that may receive the credentials). It also needs at least one of these pairs: username and password, header
                    and value, or tls.crt and tls.key.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                service:
                  type: object
                  description: The gateway's Service.
                  properties:
                    type:
                      type: string
                      enum: [ClusterIP, LoadBalancer]
                      description: >-
                        ClusterIP gives the gateway no load balancer, even in the default operatorMode. If it has an Ingress or is
                        shared, its pods are then replaced to trust one proxy. LoadBalancer confirms the load balancer of that mode.
                    port: {type: integer, minimum: 1, maximum: 65535, description: "The Service's HTTPS port, such as 443. Defaults to httpsPort, on which the pods listen in any case."}
                    annotations:
                      type: object
                      description: Annotations for the Service, for example to request an internal load balancer.
                      additionalProperties: {type: string}
                    dualStack: {type: boolean, description: "Give the Service both an IPv4 and an IPv6 address, if the cluster supports both."}
                    loadBalancerClass:
                      type: string
                      description: >-
                        The load balancer implementation, such as service.k8s.aws/nlb. Defaults to that of the cluster. To change
                        the class of a running gateway, you must also delete its Service.
                    loadBalancerSourceRanges:
                      type: array
                      description: The CIDR ranges from which the load balancer accepts connections. Defaults to all addresses.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                    redirectHTTP:
                      type: boolean
                      description: Opens port 80 of the gateway's own load balancer, which redirects GET and HEAD to HTTPS. Defaults to false.
                    acmeHosts:
                      type: array
                      description: >-
                        Up to 100 host names whose HTTP-01 challenges port 80 forwards to cert-manager's solver. Needs redirectHTTP.
                        With this field, the gateway starts before the Secret of tlsSecretName exists.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                portal:
                  type: object
                  description: How the API is listed in the portal, if the portal is installed. Changes do not trigger a build.
                  properties:
                    state:
                      type: string
                      enum: [CREATED, PROTOTYPED, PUBLISHED, BLOCKED, DEPRECATED, RETIRED]
                      description: The lifecycle state of the API. Defaults to PUBLISHED.
                    visibility:
                      type: string
                      enum: [public, signedIn, roles]
                      description: >-
                        Who can see the API in the portal: everyone, signed-in users (the default), or users with one of the
                        listed roles.
                    roles:
                      type: array
                      description: The roles that can see the API if visibility is set to roles.
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                    approval:
                      type: boolean
                      description: Require a publisher to approve each subscription. Defaults to false, unless the API has neither security nor portal.
                    scopeGroups:
                      type: object
                      description: >-
                        The groups to whose members the portal grants each scope, where "*" means every subscriber. By default, only the
                        API's publishers get a scope.
                      maxProperties: 200
                      additionalProperties:
                        type: array
                        description: The groups that can get this scope.
                        minItems: 1
                        maxItems: 100
                        x-kubernetes-list-type: atomic
                        items: {type: string, minLength: 1}
                    plans:
                      type: array
                      description: The plans that subscribers choose from. The first is the default. Without plans, subscriptions have no limit.
                      maxItems: 20
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required: [name]
                        properties:
                          name:
                            type: string
                            minLength: 1
                            description: A RateLimiting of type subscription in this namespace, or Bronze, Silver, Gold or Unlimited.
                          title:
                            type: string
                            maxLength: 100
                            description: The plan's display name in the portal. Defaults to its name.
                          approval:
                            type: boolean
                            description: A publisher has to approve each subscriber of this plan. Defaults to false.
                          customers:
                            type: boolean
                            description: >-
                              Offer the plan to portal users with the customer role. Customers see only APIs that have such a
                              plan. Defaults to false.
                          onePerOwner:
                            type: boolean
                            description: Limit the plan to one application per user or group. Defaults to false.
                    successor:
                      type: string
                      description: >-
                        The API in this namespace that replaces this one. The portal links to it once this API is deprecated.
                    sunset:
                      type: string
                      format: date
                      description: >-
                        The end date of a deprecated API, such as "2027-06-30". Responses announce it in the Sunset header.
                    category:
                      type: string
                      description: The category by which the catalogue sorts and filters the API, such as "Payments".
            status:
              type: object
              description: The observed state. Only the operator writes it.
              # Until it has: so that an object that nobody has looked at is not taken for a settled one (kstatus).
              default: {observedGeneration: -1}
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The metadata.generation that this status is based on.
                observedLabels:
                  type: string
                  description: A hash of the metadata.labels that were reconciled, if the operator is configured with inheritedLabels.
                conditions:
                  type: array
                  description: >-
                    The object's conditions, one per type. Ready summarizes the others, and takes its reason from the first
                    condition that is not met. A condition is out of date if its observedGeneration is lower than
                    metadata.generation.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, lastTransitionTime]
                    properties:
                      type:
                        type: string
                        maxLength: 316
                        description: "The type of the condition, such as Accepted, ResolvedRefs, Built, Programmed, Exposed, Ready, Reconciling or Stalled."
                      status:
                        type: string
                        enum: ["True", "False", "Unknown"]
                        description: Whether the condition holds.
                      reason:
                        type: string
                        minLength: 1
                        maxLength: 1024
                        description: A machine-readable reason in CamelCase.
                      message:
                        type: string
                        maxLength: 32768
                        description: A human-readable explanation, which names the object, field or line to change.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When status last changed.
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The metadata.generation that this condition is based on.
                problem:
                  type: string
                  description: The message of the first condition that needs attention, shortened. Absent when all is well.
                problemReason: {type: string, description: The reason of the condition shown in status.problem. Each change is published as an event on the message bus.}
                issuersHash:
                  type: string
                  description: >-
                    Identifies the issuers whose keys the gateway fetches. APIs in a namespace that have the same hash share the
                    results of key checks.
                requeue:
                  type: object
                  description: The next scheduled reconcile, which runs even if nothing changes. Absent if none is needed.
                  properties:
                    at:
                      type: string
                      format: date-time
                      description: When the reconcile is due.
                    intervalSeconds:
                      type: integer
                      format: int64
                      description: The interval at which the reconcile repeats until the status changes.
                dependencies:
                  type: array
                  description: >-
                    The objects that the operator read to compute this status. A change to any of them triggers a reconcile.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [kind, name]
                    properties:
                      kind: {type: string, description: "Kind of the object that was read, such as ConfigMap."}
                      namespace: {type: string, description: Namespace of the object.}
                      name: {type: string, description: Name of the object.}
                      resourceVersion: {type: string, description: The version that was read; empty when the object did not exist.}
                children:
                  type: array
                  description: >-
                    The objects that the operator created for this one in the same namespace. The operator restores them if
                    someone else changes them.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [kind, name]
                    properties:
                      kind: {type: string, description: "Kind of the created object, such as Deployment."}
                      name: {type: string, description: Name of the object.}
                      version: {type: string, description: A fingerprint of the object as the API server stores it.}
                      state:
                        type: string
                        description: >-
                          The object's state in one word, such as Available or Failed. Empty if there is no state to report.
                      applied: {type: string, description: A fingerprint of the object as the operator applied it.}
                mode: {type: string, description: The deployment mode in effect.}
                sharedGateway: {type: string, description: "The SharedGateway whose pods the API's Service selects. During a move, it changes when the new gateway serves the API."}
                sharedGateways:
                  type: array
                  description: The SharedGateways that the API has joined or is joining. During a move, the former one is listed too.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                movedAt: {type: string, description: When the API's Service changed to another gateway. Present only while the former gateway still has the API.}
                policies:
                  type: array
                  description: >-
                    The APIPolicies that select this API, in ascending order of precedence. The PolicyApplied condition shows
                    whether the gateway has applied them.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      name: {type: string, description: Name of the APIPolicy.}
                      mode: {type: string, description: "The policy's mode, either enforce or report."}
                      changes: {type: array, items: {type: string}, description: "The changes that the policy makes to this API or, in report mode, would make."}
                      error: {type: string, description: Why the APIPolicy is not valid.}
                      security:
                        type: array
                        description: The policy's Securities that apply to this API, each with name, type and the issuer, audience and claims of its securityConfig.
                        items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                      rateLimits:
                        type: array
                        description: The policy's RateLimitings that apply to this API, each with name, requestCount, cost, unitTime, timeUnit, per and stopOnQuotaReach. hasConditions is true if it also has conditions or overrides.
                        items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                summary:
                  type: object
                  description: A summary of the protection in the revision that all pods serve. Run apictl explain for details.
                  properties:
                    security: {type: string, description: The Securities in use.}
                    openOperations: {type: integer, description: How many operations need no credentials.}
                    validation: {type: string, description: The request validation modes in use. The value "cluster" means that enableRequestValidation applies.}
                    limits: {type: string, description: The rate limits of the API and of its operations.}
                    routes: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "The routes, each with its methods if it lists any."}
                    unvalidatedRoutes: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "The routes whose calls are not validated, although the API or a policy asks for validation."}
                portal:
                  type: object
                  description: The settings that are in force in the portal, including the overrides of publishers.
                  properties:
                    state: {type: string, description: "The lifecycle state that is in force. If the documents differ, their states are separated by commas."}
                    blocksSubscriptions: {type: boolean, description: Deprecated. Only earlier releases write it.}
                    documents:
                      type: array
                      description: The documents that the portal lists.
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        properties:
                          basePath: {type: string, description: The document's base path.}
                          title: {type: string, description: The document's title.}
                          version: {type: string, description: The document's published version.}
                          state: {type: string, description: The lifecycle state that is in force.}
                          visibility: {type: string, description: The visibility that is in force.}
                          roles: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: The groups that may see the document.}
                          approval: {type: boolean, description: New subscriptions wait for a publisher's approval.}
                          overriddenBy:
                            type: object
                            description: The user who has changed each setting that differs from spec.portal.
                            additionalProperties: {type: string}
                policyHash: {type: string, description: Identifies the enforced APIPolicies that the gateway serves.}
                boundSchemes:
                  type: array
                  description: >-
                    The Securities that the documents' security schemes have been resolved to. These schemes never fall back to
                    the default Security.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                usesOwnDefaultSecurity: {type: boolean, description: "The API uses its namespace's own default Security, so the installation's never replaces that."}
                backendHosts:
                  type: array
                  description: >-
                    The hosts in backend URLs that may refer to Services. The BackendsReady condition reports a missing Service or
                    port.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                unreadyBackends:
                  type: object
                  description: The backends' Services that have no ready pod, each with the time at which this was first seen.
                  additionalProperties: {type: string}
                volumes:
                  type: object
                  description: The Secrets and ConfigMaps that the gateway's pods mount.
                  properties:
                    hashes:
                      type: object
                      description: A salted hash of each volume's contents.
                      additionalProperties: {type: string}
                    changedAt: {type: string, description: When the contents last changed. Present only while a pod may still have the old contents.}
                history:
                  type: array
                  description: The last ten images that were rolled out, the newest first.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      digest: {type: string, description: "The image's digest, which you can use in spec.rollbackTo."}
                      sourcesHash:
                        type: string
                        description: >-
                          A hash of the ConfigMaps that held the image's documents and hooks. A rollback compares it with the
                          current ConfigMaps.
                      ref: {type: string, description: The image's repository and tag.}
                      inputHash: {type: string, description: Has the same meaning as in status.image. Absent if the image came from spec.image.}
                      title: {type: string, description: Has the same meaning as in status.image.}
                      version: {type: string, description: Has the same meaning as in status.image.}
                      builtBy: {type: string, description: Has the same meaning as in status.image.}
                      runtimeImage: {type: string, description: Has the same meaning as in status.image.}
                      documentsHash: {type: string, description: Has the same meaning as in status.image.}
                      stageVersion: {type: integer, description: Deprecated. Only earlier releases write it.}
                      scopeGroups:
                        type: object
                        description: >-
                          The groups that spec.portal.scopeGroups last had for each scope of the image. After a rollback to it, they
                          apply to the scopes that the newest image lacks.
                        additionalProperties: {type: array, x-kubernetes-list-type: atomic, items: {type: string}}
                      guards:
                        type: array
                        description: >-
                          The guards that spec.operations has set for the image, as rules. A rollback is refused if it would
                          restore an operation without them. Absent if they are not known.
                        x-kubernetes-list-type: atomic
                        items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                      time:
                        type: string
                        description: When the image was rolled out.
                        format: date-time
                      documents:
                        type: array
                        description: The ConfigMaps that store the image's documents, compressed with gzip.
                        x-kubernetes-list-type: atomic
                        items: {type: string}
                endpoint: {type: string, description: "The external address of the gateway, or <pending>."}
                certificateHost: {type: string, description: "A member's first exact host, the first of service.acmeHosts, or else the DNS name in the gateway's certificate. It replaces the load balancer's address in URLs."}
                url: {type: string, description: "An address that serves the API. It is the first of urls, or the address inside the cluster while the API is not exposed."}
                urls:
                  type: array
                  description: >-
                    The URL at which each document is served, including scheme, port and base path. Absent unless the Exposed
                    condition is True.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                replicas:
                  type: integer
                  format: int64
                  description: The spec.replicas that the gateway was deployed with.
                image:
                  type: object
                  description: The image that the gateway runs.
                  properties:
                    ref: {type: string, description: The image's repository and tag.}
                    digest: {type: string, description: The digest that the gateway's pods are started from.}
                    inputHash:
                      type: string
                      description: The SHA-256 hash of all build inputs. Identical inputs are not built twice.
                    title: {type: string, description: The info.title of the image's first document.}
                    version: {type: string, description: The info.version of the image's first document.}
                    builtBy: {type: string, description: The operator release that built the image.}
                    runtimeImage: {type: string, description: "The image with nginx and the gateway that the operator last rolled out with these documents."}
                    documentsHash: {type: string, description: The SHA-256 of the image's documents and hooks. A gateway refuses to start with others.}
                    stageVersion: {type: integer, description: Deprecated. Only earlier releases write it.}
                revision:
                  type: string
                  description: >-
                    Identifies the image, issuers, limits and backends that all pods use. The gateway returns it in the
                    X-Apim-Revision header of /health/.
