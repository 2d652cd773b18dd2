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
          description: Settings and rules for all APIs of some namespaces. Each API has the result in status.policies and in condition PolicyApplied.
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              type: object
              description: Among several policies, the one with the later name wins.
              default: {}
              properties:
                namespaces:
                  type: array
                  description: "Names, each with at most one *, such as team-*. Default: all namespaces."
                  minItems: 1
                  maxItems: 256
                  items: {type: string, minLength: 1, maxLength: 63, pattern: '^([a-z0-9][-a-z0-9]*)?(\*|[a-z0-9]|\*[-a-z0-9]*[a-z0-9])$'}
                exceptNamespaces:
                  type: array
                  description: The namespaces that are exempt from this policy, even if namespaces matches them. Each name may have one *.
                  maxItems: 256
                  items: {type: string, minLength: 1, maxLength: 63, pattern: '^([a-z0-9][-a-z0-9]*)?(\*|[a-z0-9]|\*[-a-z0-9]*[a-z0-9])$'}
                mode:
                  type: string
                  enum: [enforce, report]
                  default: enforce
                  description: With report nothing changes, and status.policies of each API lists what would change.
                openOperations:
                  type: array
                  description: >-
                    The only operations that an API may open, such as GET /status, without the base path. All others need
                    credentials. An empty list allows none. Default: any operation.
                  maxItems: 256
                  items: {type: string, pattern: '^(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|QUERY) /'}
                defaults:
                  type: object
                  description: Apply where neither the API nor its document has a value. Maps merge by key. security and rateLimits name objects of the operator's namespace.
                  # make golden-update copies these from apis.yaml.
                  properties: &settings
                    security:
                      type: array
                      description: Securities, as alternatives. They replace the documents' schemes. Scopes and open operations stay.
                      minItems: 1
                      maxItems: 16
                      items: {type: string}
                    ejection:
                      type: object
                      description: Skips a backend that keeps failing, and then tries it again. At most half of the backends with a weight are out.
                      properties:
                        failures: {type: integer, minimum: 1, maximum: 1000, description: "Statuses 5xx or attempts without a response, in a row. Default 5."}
                        seconds: {type: integer, minimum: 1, maximum: 3600, description: How long it is skipped. Default 30.}
                    authorization:
                      type: object
                      description: An outside service that decides about each call after authentication, in the form of OPA's data API.
                      required: [url]
                      properties:
                        url: {type: string, description: "Such as http://opa:8181/v1/data/orders/allow."}
                        timeoutMs: {type: integer, minimum: 1, maximum: 60000, description: Without a response in this time the call is refused. Default 1000.}
                        headers: {type: array, maxItems: 64, items: {type: string}, description: Request headers that the service gets. It never gets credentials.}
                    sourceRanges:
                      type: object
                      description: IPv4 and IPv6 ranges, such as 10.0.0.0/8. Other callers get 403 before credentials and limits are checked.
                      properties:
                        allow: {type: array, minItems: 1, maxItems: 10000, items: {type: string}, description: "The only ranges that may call. Default: all."}
                        deny: {type: array, maxItems: 10000, items: {type: string}, description: "Ranges that may not call, even if allow has them."}
                    headers:
                      type: object
                      description: Headers that the gateway sets and removes. Their values are not secret.
                      properties:
                        request:
                          type: object
                          description: Of requests to the backend.
                          properties:
                            set: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: Values by header name.}
                            fromClaims: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: Claims of the token by header name.}
                            remove: {type: array, maxItems: 64, items: {type: string}, description: Header names.}
                        response:
                          type: object
                          description: Of responses, including the gateway's own refusals.
                          properties:
                            set: {type: object, maxProperties: 64, additionalProperties: {type: string}, description: Values by header name.}
                            remove: {type: array, maxItems: 64, items: {type: string}, description: Header names.}
                    compression: {type: boolean, description: Compress responses with gzip for callers that accept it. Default false.}
                    errors:
                      type: string
                      enum: [wso2, problem]
                      description: The form of the gateway's own errors. problem is RFC 9457, with 502, 503 and 504 for backends. Default wso2.
                    encodedSlashes: {type: boolean, description: "Accept %2F in a path parameter, and forward it as it came. Default false."}
                    encodedSemicolons: {type: boolean, description: "Accept %3B in a path parameter, and forward it encoded. Default false."}
                    timeoutSeconds: {type: integer, minimum: 1, maximum: 86400, description: How long the gateway waits for the backend.}
                    retries: {type: integer, minimum: 0, maximum: 10, description: Further attempts after a failed call to the backend.}
                    maxBodySize: {x-kubernetes-int-or-string: true, description: "The largest request body, in bytes or such as 10Mi."}
                    rateLimits:
                      type: array
                      description: RateLimitings of type advance. They replace the tiers Default and Unauthenticated.
                      maxItems: 4
                      items: {type: string}
                    mcp:
                      type: object
                      description: Serves operations as tools for AI agents. By default the tools are the GET operations.
                      required: [enabled]
                      properties:
                        enabled: {type: boolean, description: "false also overrides x-apim-mcp of the document."}
                        path: {type: string, description: "The endpoint, below the base path. Default /mcp."}
                        outputSchemas: {type: boolean, description: "false leaves the schemas of results out of the list of tools. Default true."}
                        maxResultBytes: {type: integer, minimum: 1024, maximum: 1048576, description: A larger response becomes an error for the agent. Default 102400.}
                        tokenBudget: {type: integer, minimum: 1, maximum: 2147483647, description: A longer list of tools gets a warning. Default 10000.}
                    forwardToken: {type: boolean, description: "The backend gets the caller's verified token in Authorization. Only an APIPolicy can forward tokens of the operator's or a policy's Security. Default false."}
                    validation:
                      type: object
                      description: Checks against the documents' schemas. With report a violation is logged and counted, and the call passes.
                      properties:
                        requests: {type: string, enum: [none, report, enforce], description: Default as the operator is configured.}
                        responses: {type: string, enum: [none, report, enforce], description: Default as the operator is configured.}
                        readOnly: {type: string, enum: [refuse, allow], description: "With allow, a request may contain read-only members. Default refuse."}
                    cors:
                      type: object
                      description: The web pages that may call the API. Replaces x-wso2-cors.
                      required: [allowOrigins]
                      properties:
                        allowOrigins: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "Such as https://shop.example, https://*.shop.example for its subdomains, or * for all."}
                        allowMethods: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "Default GET, PUT, POST, DELETE, PATCH, OPTIONS; in OpenAPI 3.2 also QUERY."}
                        allowHeaders: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "Request headers. The default includes Authorization, Content-Type and the headers of the API's credentials."}
                        allowCredentials: {type: boolean, description: "Browsers may send cookies. Not with the origin *. Default false."}
                overrides:
                  type: object
                  description: Replace what the API, its rules, its document or a hook says. Maps merge by key, and rateLimits apply in addition to the API's.
                  properties: *settings
