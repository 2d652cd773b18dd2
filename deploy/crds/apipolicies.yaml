# APIPolicy: settings and rules for all APIs of some namespaces.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: apipolicies.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  # It binds the teams, so rights within one namespace must not be enough to write it.
  scope: Cluster
  names:
    kind: APIPolicy
    listKind: APIPolicyList
    plural: apipolicies
    singular: apipolicy
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Namespaces, type: string, jsonPath: .spec.namespaces}
        - {name: Mode, type: string, jsonPath: .spec.mode}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            An APIPolicy defines settings and rules for all APIs in selected namespaces. Each API reports the result in
            status.policies and in its PolicyApplied condition.
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              type: object
              description: >-
                The policy's settings and rules. If several policies select an API, the one whose name sorts last takes
                precedence.
              default: {}
              properties:
                namespaces:
                  type: array
                  description: >-
                    The namespaces that the policy applies to. Each name may contain one *, as in team-*. Defaults to all
                    namespaces.
                  minItems: 1
                  maxItems: 256
                  items: {type: string, minLength: 1, maxLength: 63, pattern: '^([a-z0-9][-a-z0-9]*)?(\*|[a-z0-9]|\*[-a-z0-9]*[a-z0-9])$'}
                exceptNamespaces:
                  type: array
                  description: The namespaces that are exempt from this policy, even if they match spec.namespaces. Each name may have one *.
                  maxItems: 256
                  items: {type: string, minLength: 1, maxLength: 63, pattern: '^([a-z0-9][-a-z0-9]*)?(\*|[a-z0-9]|\*[-a-z0-9]*[a-z0-9])$'}
                mode:
                  type: string
                  enum: [enforce, report]
                  default: enforce
                  description: >-
                    Whether the policy is enforced. In report mode, the policy changes nothing, and each API lists in
                    status.policies what would change.
                openOperations:
                  type: array
                  description: >-
                    The only operations that an API may serve without credentials, written without the base path, such as GET
                    /status. An empty list allows none. By default, an API may open any operation.
                  maxItems: 256
                  items: {type: string, pattern: '^[A-Z_-]+ /'}
                defaults:
                  type: object
                  description: >-
                    Settings that apply if neither the API nor its document sets a value. Maps are merged by key. The security and
                    rateLimits fields refer to objects in the operator's namespace. Here, security takes only one name, and
                    replaces only the default Security.
                  # make golden-update copies these from apis.yaml.
                  properties: &settings
                    security:
                      type: array
                      description: >-
                        The Securities that authenticate callers. Each security scheme of a document refers to the listed Security of
                        its name, or else to those of its type. Required scopes still apply, and public operations remain public.
                      minItems: 1
                      maxItems: 16
                      items: {type: string}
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
                    sourceRanges:
                      type: object
                      description: >-
                        Restricts callers by IPv4 and IPv6 ranges, such as 10.0.0.0/8. A refused caller gets 403 before credentials
                        and limits are checked.
                      properties:
                        allow: {type: array, minItems: 1, maxItems: 10000, items: {type: string}, description: The only ranges that may call the API. Defaults to all addresses.}
                        deny: {type: array, maxItems: 10000, items: {type: string}, description: "Ranges that may not call the API, even if the allow list includes them."}
                    cost:
                      type: object
                      description: Measures what each call costs, for limits and bills. Set either format or header.
                      properties:
                        format: {type: string, enum: [llm], description: "With llm, the cost is the number of tokens that a language model reports in its response."}
                        header: {type: string, maxLength: 128, description: "The response header in which the backend reports the cost as a whole number, such as X-Credits."}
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
                    timeoutSeconds: {type: integer, minimum: 1, maximum: 86400, description: How many seconds the gateway waits for the backend between two reads or writes.}
                    retries: {type: integer, minimum: 0, maximum: 10, description: How many times the gateway retries a failed call to the backend.}
                    retryOn:
                      type: array
                      description: The statuses of a backend, from 400 to 599, that also cause a retry. Requires retries. By default, no status does.
                      minItems: 1
                      maxItems: 100
                      items: {type: integer, minimum: 400, maximum: 599}
                    maxBodySize: {x-kubernetes-int-or-string: true, description: "The maximum size of a request body, in bytes or as a quantity such as 10Mi."}
                    rateLimits:
                      type: array
                      description: >-
                        The names of the RateLimitings to apply, which must have type advance. They replace the built-in Default and
                        Unauthenticated tiers. Defaults to the built-in limit with a document, and to no limit without one.
                      maxItems: 4
                      items: {type: string}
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
                    responseCache:
                      type: object
                      description: Caches responses to GET and HEAD for as long as the backend allows. Replaces x-wso2-response-cache.
                      required: [maxSeconds]
                      properties:
                        maxSeconds: {type: integer, minimum: 0, maximum: 86400, description: The longest time for which a response is cached. 0 turns the cache off.}
                overrides:
                  type: object
                  description: >-
                    Settings that take precedence over the API, its rules, its document and its hooks. Maps are merged by key, and
                    rateLimits apply in addition to the API's own limits.
                  properties: *settings
