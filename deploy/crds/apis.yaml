# API: an OpenAPI document that is to be served by a gateway of its own.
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
        - {name: Initial-Replicas, type: integer, jsonPath: .spec.replicas}
        - {name: Mode, type: string, jsonPath: .status.mode}
        - {name: Endpoint, type: string, jsonPath: .status.endpoint}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Image, type: string, priority: 1, jsonPath: .status.image.ref}
        - {name: Security, type: string, priority: 1, jsonPath: .status.summary.security}
        - {name: Open, type: integer, priority: 1, jsonPath: .status.summary.openOperations}
        - {name: Validation, type: string, priority: 1, jsonPath: .status.summary.validation}
        - {name: Limits, type: string, priority: 1, jsonPath: .status.summary.limits}
        - {name: Gateway, type: string, priority: 1, jsonPath: .status.image.builtBy}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Problem, type: string, jsonPath: .status.problem}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            One or several OpenAPI documents that a gateway of their own serves. The operator compiles them into an image, runs
            it, and reports here how far it is.
          required: [spec]
          properties:
            apiVersion: {type: string, description: wso2.com/v1alpha1}
            kind: {type: string, description: API}
            metadata: {type: object}
            spec:
              type: object
              description: What is wanted. Only people and their tools write it; the operator never does.
              required: [definition]
              properties:
                definition:
                  type: object
                  description: Where the OpenAPI documents are.
                  # Which of the first two forms is used depends on the release that an object was written for.
                  anyOf:
                    - required: [configmapName]
                    - required: [swaggerConfigmapNames]
                    - required: [fromService]
                  properties:
                    configmapName:
                      type: string
                      description: >-
                        A ConfigMap of the same namespace with the OpenAPI document and the files that it refers to. Has no effect
                        beside a non-empty swaggerConfigmapNames.
                    swaggerConfigmapNames:
                      type: array
                      description: >-
                        ConfigMaps of the same namespace, each with one OpenAPI document and its files. With two or more, one
                        gateway serves them all. A name that occurs twice counts once.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                    fromService:
                      type: string
                      description: >-
                        A Service of the same namespace whose pods serve the document, at the path in its annotation
                        apim.wso2.com/openapi. The gateway follows each of its releases. It is also the backend, unless backends
                        is set. Needs basePath and publishedVersion, and security unless an APIPolicy names a Security.
                    overlays:
                      type: array
                      description: >-
                        ConfigMaps of the same namespace whose entries are OpenAPI Overlay documents, version 1.0 or 1.1. They correct
                        the API's documents, in this order, and the result becomes part of the image.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                    type: {type: string, description: Accepted without effect. Clients write swagger.}
                    interceptors:
                      type: object
                      description: >-
                        Code that ran in the gateway of earlier releases. This gateway runs none, so an API with interceptors is
                        not built (condition Built, reason InterceptorNotSupported). Hooks do the same in Lua.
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
                        ConfigMaps of the same namespace whose entries are scripts, as tenant.lua: hooks that the document names in
                        x-apim-request-hook and x-apim-response-hook. They become part of the image.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                    endpointCertificates:
                      type: array
                      description: >-
                        Secrets with an entry certificate.crt: certificates that the gateway trusts in backends.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                basePath:
                  type: string
                  description: The path below which callers find the API, such as /orders/v1. Replaces that of the only document.
                publishedVersion:
                  type: string
                  description: The version for subscriptions and the portal. Default info.version, which generated documents often change.
                backends:
                  type: array
                  description: Replace all production backends of the documents. Calls are divided by weight.
                  minItems: 1
                  maxItems: 32
                  items:
                    type: object
                    properties:
                      url: {type: string, description: "Such as http://orders-svc:8000. Set either this or targetEndpoint."}
                      targetEndpoint: {type: string, description: "A TargetEndpoint, as name or name.namespace."}
                      weight: {type: integer, minimum: 0, maximum: 1000000, description: "Its share of the calls. Default 1, or 0 if it has the field when."}
                      when:
                        type: object
                        description: Calls with this header go to this backend, whatever the weights, and past the response cache.
                        required: [header]
                        properties:
                          header: {type: string, description: "Such as X-Canary."}
                          value: {type: string, description: "Compared exactly. Default: any value."}
                ejection:
                  type: object
                  description: Skips a backend that keeps failing, and then tries it again. At most half of the backends with a weight are out.
                  properties:
                    failures: {type: integer, minimum: 1, maximum: 1000, description: "Statuses 5xx or attempts without a response, in a row. Default 5."}
                    seconds: {type: integer, minimum: 1, maximum: 3600, description: How long it is skipped. Default 30.}
                security:
                  type: array
                  description: Securities, as alternatives. They replace the documents' schemes. Scopes and open operations stay.
                  minItems: 1
                  maxItems: 16
                  items: {type: string}
                authHeader:
                  type: object
                  description: Where callers send their token or password. If it is set, an API key may stand there, too. Replaces x-wso2-auth-header.
                  properties:
                    name: {type: string, description: "The header. Default Authorization. With another one, Authorization reaches the backend."}
                    scheme: {type: string, description: "A word that may stand before a token instead of Bearer, such as token. Empty: the token may stand alone."}
                tokenFrom:
                  type: object
                  description: Further places of a token, for pages and WebSockets. The header goes first, then the query.
                  properties:
                    cookie: {type: string, description: "A cookie's name. It counts only from the same origin, or from one that cors allows with credentials."}
                    query: {type: string, description: "A query parameter's name, such as access_token."}
                forwardToken: {type: boolean, description: "The backend gets the caller's verified token in Authorization. Only an APIPolicy can forward tokens of the operator's or a policy's Security. Default false."}
                authorization:
                  type: object
                  description: An outside service that decides about each call after authentication, in the form of OPA's data API.
                  required: [url]
                  properties:
                    url: {type: string, description: "Such as http://opa:8181/v1/data/orders/allow."}
                    timeoutMs: {type: integer, minimum: 1, maximum: 60000, description: Without a response in this time the call is refused. Default 1000.}
                    headers: {type: array, maxItems: 64, items: {type: string}, description: Request headers that the service gets. It never gets credentials.}
                rateLimits:
                  type: array
                  description: RateLimitings of type advance. They replace the tiers Default and Unauthenticated.
                  maxItems: 4
                  items: {type: string}
                validation:
                  type: object
                  description: Checks against the documents' schemas. With report a violation is logged and counted, and the call passes.
                  properties:
                    requests: {type: string, enum: [none, report, enforce], description: Default as the operator is configured.}
                    responses: {type: string, enum: [none, report, enforce], description: Default as the operator is configured.}
                    readOnly: {type: string, enum: [refuse, allow], description: "With allow, a request may contain read-only members. Default refuse."}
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
                cors:
                  type: object
                  description: The web pages that may call the API. Replaces x-wso2-cors.
                  required: [allowOrigins]
                  properties:
                    allowOrigins: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "Such as https://shop.example, https://*.shop.example for its subdomains, or * for all."}
                    allowMethods: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "Default GET, PUT, POST, DELETE, PATCH, OPTIONS; in OpenAPI 3.2 also QUERY."}
                    allowHeaders: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "Request headers. The default includes Authorization, Content-Type and the headers of the API's credentials."}
                    allowCredentials: {type: boolean, description: "Browsers may send cookies. Not with the origin *. Default false."}
                compression: {type: boolean, description: Compress responses with gzip for callers that accept it. Default false.}
                errors:
                  type: string
                  enum: [wso2, problem]
                  description: The form of the gateway's own errors. problem is RFC 9457, with 502, 503 and 504 for backends. Default wso2.
                encodedSlashes: {type: boolean, description: "Accept %2F in a path parameter, and forward it as it came. Default false."}
                encodedSemicolons: {type: boolean, description: "Accept %3B in a path parameter, and forward it encoded. Default false."}
                preserveHost: {type: boolean, description: "The backend gets the caller's Host header instead of its own name. Default false."}
                rewriteCookiePaths: {type: boolean, description: "The Path of the backend's cookies is moved below the base path. Default false."}
                timeoutSeconds: {type: integer, minimum: 1, maximum: 86400, description: How long the gateway waits for the backend.}
                retries: {type: integer, minimum: 0, maximum: 10, description: Further attempts after a failed call to the backend.}
                maxBodySize: {x-kubernetes-int-or-string: true, description: "The largest request body, in bytes or such as 10Mi."}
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
                operations:
                  type: array
                  description: Rules for operations. All that match apply in order, and the later one wins for each setting.
                  maxItems: 256
                  items:
                    type: object
                    required: [match]
                    properties:
                      match: {type: string, description: "An operationId, METHOD /path without the base path, tag:NAME, or * for all operations."}
                      optional: {type: boolean, description: "The rule may match no operation. Use it for an operation that only some releases have."}
                      open: {type: boolean, description: "Callers need no credentials. true is refused with tag:NAME."}
                      scopes: {type: array, items: {type: string}, description: "Replace the document's scopes. Callers need all of them."}
                      claims:
                        type: object
                        description: "Each of these claims must have one of its values, as in {realm_access.roles: [admin]}. Other callers get 403."
                        additionalProperties: {type: array, minItems: 1, items: {x-kubernetes-preserve-unknown-fields: true}}
                      rateLimits: {type: array, maxItems: 4, items: {type: string}, description: "RateLimitings, besides the API's. Each operation counts alone."}
                      hidden: {type: boolean, description: "Calls get 404, and the portal does not show the operation."}
                      timeoutSeconds: {type: integer, minimum: 1, maximum: 86400, description: Replaces the API's.}
                      retries: {type: integer, minimum: 0, maximum: 10, description: Replaces the API's.}
                      maxBodySize: {x-kubernetes-int-or-string: true, description: Replaces the API's.}
                      validation:
                        type: object
                        description: Each member replaces the API's.
                        properties:
                          requests: {type: string, enum: [none, report, enforce], description: Default as spec.validation.}
                          responses: {type: string, enum: [none, report, enforce], description: Default as spec.validation.}
                          readOnly: {type: string, enum: [refuse, allow], description: Default as spec.validation.}
                      tool:
                        type: object
                        description: The operation as a tool of spec.mcp. With tag:NAME or *, a rule can only disable tools.
                        properties:
                          enabled: {type: boolean, description: "Default true for GET, and false for other methods."}
                          name: {type: string, pattern: "^[A-Za-z0-9_.-]{1,128}$", description: Default the operationId.}
                          description: {type: string, description: Replaces the operation's summary and description.}
                interceptorConfName:
                  type: string
                  description: A ConfigMap with Ballerina interceptors, in the oldest form. Not supported.
                mode:
                  type: string
                  pattern: (?i)^(privateJet|sidecar|shared|serverless|)$
                  description: >-
                    privateJet (default), sidecar, shared or serverless. With one document its x-wso2-mode goes before; with
                    several the default is shared. Upper and lower case do not matter.
                replicas:
                  type: integer
                  format: int64
                  minimum: 0
                  default: 1
                  description: Gateway pods to start with and the least that the autoscaler keeps. Default 1.
                updateTimeStamp:
                  type: string
                  description: >-
                    A changed value makes the operator look again and is the suffix of the build's Job. Not needed for an update.
                override: {type: boolean, description: Build although an image of this content exists; once per change of the spec.}
                version: {type: string, description: First part of the image tag when there are several documents. Default v1.0.0.}
                environmentVariables:
                  type: array
                  description: Environment of the gateway container, each entry KEY=VALUE.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                image:
                  type: string
                  description: >-
                    A gateway image that exists already: nothing is built; updateTimeStamp and override have no effect.
                imageStageVersion:
                  type: integer
                  minimum: 1
                  description: >-
                    status.image.stageVersion of the API that built spec.image. Needed only if a condition of the API asks for it.
                apiEndPoint: {type: string, description: Deprecated and without effect. See status.endpoint.}
                ingressHostname: {type: string, description: "Host of the Ingress. Asks for an Ingress, whatever the operator's mode is."}
                httpRoute:
                  type: object
                  description: Asks for an HTTPRoute of the Gateway API in any operatorMode. Missing members come from ConfigMap gateway-configs.
                  properties:
                    parentRef:
                      type: object
                      description: The Gateway that serves the API.
                      properties:
                        name: {type: string, description: Name of the Gateway.}
                        namespace: {type: string, description: "Namespace of the Gateway; by default that of the API."}
                        sectionName: {type: string, description: "One listener of the Gateway; by default all."}
                    hostnames:
                      type: array
                      description: The hosts of the API, at most 16.
                      items: {type: string}
                rollbackTo:
                  type: string
                  description: The first digits of a digest in status.history. That image runs, and edits of the documents wait.
                resources:
                  type: object
                  description: Of the gateway container, up to the administrator's maximum.
                  properties:
                    requests:
                      type: object
                      description: What a node reserves.
                      properties:
                        cpu: {x-kubernetes-int-or-string: true, description: The CPU that a node reserves for a pod. Default 20m as shipped.}
                        memory: {x-kubernetes-int-or-string: true, description: The memory that a node reserves for a pod. Default 32Mi as shipped.}
                    limits:
                      type: object
                      description: The most that it may use.
                      properties:
                        cpu: {x-kubernetes-int-or-string: true, description: The most CPU that a pod may use. Default 2 as shipped.}
                        memory: {x-kubernetes-int-or-string: true, description: The most memory that a pod may use. Default 128Mi as shipped.}
                autoscaling:
                  type: object
                  description: Of the gateway. Its minimum is spec.replicas.
                  properties:
                    maxReplicas:
                      type: integer
                      description: The most pods, up to the administrator's maximum.
                      minimum: 1
                    cpuPercent:
                      type: integer
                      description: Of the requested CPU. Replaces the metrics of the configuration.
                      minimum: 1
                      maximum: 1000
                placement:
                  type: object
                  description: Where the gateway's pods run.
                  properties:
                    nodeSelector:
                      type: object
                      description: As in a pod.
                      additionalProperties: {type: string}
                    affinity:
                      type: object
                      description: As in a pod.
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      type: array
                      description: As in a pod, for the taints that the administrator lists in toleratedTaints.
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        properties:
                          key: {type: string, description: Of the taint.}
                          operator: {type: string, description: Equal or Exists.}
                          value: {type: string, description: Of the taint.}
                          effect: {type: string, description: Of the taint.}
                          tolerationSeconds: {type: integer, description: With effect NoExecute.}
                    spreadOver:
                      type: array
                      description: Node labels, as topology.kubernetes.io/zone. Pods are spread over their values where possible.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                drainSeconds:
                  type: integer
                  minimum: 1
                  maximum: 3600
                  description: How long open calls and streams may finish when a pod is replaced. Default 20.
                disruptionBudget:
                  type: object
                  description: Asks for a PodDisruptionBudget.
                  properties:
                    maxUnavailable:
                      type: integer
                      description: Pods that may be evicted at a time.
                      minimum: 1
                tlsSecretName: {type: string, description: A Secret of type kubernetes.io/tls with the certificate that callers see.}
                backendSecrets:
                  type: array
                  description: >-
                    Secrets with credentials for backends. Entries: api (the name of this API), backends (the URLs that may get
                    them), and username and password, header and value, or tls.crt and tls.key.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                service:
                  type: object
                  description: The gateway's Service.
                  properties:
                    annotations:
                      type: object
                      description: For example those that ask for an internal load balancer.
                      additionalProperties: {type: string}
                    dualStack: {type: boolean, description: "An IPv4 and an IPv6 address, where the cluster has both."}
                portal:
                  type: object
                  description: How the portal lists the API, where one is installed. A change builds no image.
                  properties:
                    state:
                      type: string
                      enum: [CREATED, PROTOTYPED, PUBLISHED, BLOCKED, DEPRECATED, RETIRED]
                      description: Where the API is in its life. Default PUBLISHED.
                    visibility:
                      type: string
                      enum: [public, signedIn, roles]
                      description: >-
                        Who finds the API: everybody, people who have signed in (default), or those with one of the roles below.
                    roles:
                      type: array
                      description: Roles that find the API, with visibility roles.
                      x-kubernetes-list-type: atomic
                      items:
                        type: string
                    approval:
                      type: boolean
                      description: A subscription waits until a publisher accepts it. Default false.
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
                            description: What the portal calls the plan. Default is its name.
                          approval:
                            type: boolean
                            description: A publisher has to approve each subscriber of this plan. Default false.
                          customers:
                            type: boolean
                            description: The plan is offered to the portal's role customer. Customers see only APIs with such a plan. Default false.
                          onePerOwner:
                            type: boolean
                            description: Only one application of each user or group can have the plan. Default false.
                    successor:
                      type: string
                      description: The API of this namespace that replaces this one. The portal links to it after the deprecation.
                    sunset:
                      type: string
                      format: date
                      description: The day on which a deprecated API ends, as "2027-06-30". Responses have it in header Sunset.
                    category:
                      type: string
                      description: The heading under which the catalogue lists the API, as "Payments".
            status:
              type: object
              description: What is. Only the operator writes it.
              # Until it has: so that an object that nobody has looked at is not taken for a settled one (kstatus).
              default: {observedGeneration: -1}
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The metadata.generation that this status speaks of.
                conditions:
                  type: array
                  description: >-
                    What is known about the object, one entry per type. Ready sums up; its reason is that of the first condition
                    that is not met. A condition with an observedGeneration below metadata.generation is out of date.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, lastTransitionTime]
                    properties:
                      type:
                        type: string
                        maxLength: 316
                        description: "Accepted, ResolvedRefs, Built, Programmed, Exposed, PoliciesResolved, UnusedFields, Ready, Reconciling, Stalled."
                      status:
                        type: string
                        enum: ["True", "False", "Unknown"]
                        description: Whether the condition holds.
                      reason:
                        type: string
                        minLength: 1
                        maxLength: 1024
                        description: Why, as one CamelCase word for programs.
                      message:
                        type: string
                        maxLength: 32768
                        description: Why, for people. Names the object, field or line that has to change.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When status last changed.
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The metadata.generation that this condition speaks of.
                problem:
                  type: string
                  description: The message of the first condition that needs attention, shortened. Absent when all is well.
                problemReason: {type: string, description: The reason of that condition. Each change of it is an event on the bus.}
                issuersHash:
                  type: string
                  description: Identifies the issuers whose keys the gateway fetches. APIs of a namespace with the same value share their checks.
                requeue:
                  type: object
                  description: The next reconcile that happens without a change. Absent when none is needed.
                  properties:
                    at:
                      type: string
                      format: date-time
                      description: When it is due.
                    intervalSeconds:
                      type: integer
                      format: int64
                      description: It is repeated at this interval until the status changes.
                dependencies:
                  type: array
                  description: >-
                    Every object that was read to arrive at this status. A change of one of them makes the operator look again.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [kind, name]
                    properties:
                      kind: {type: string, description: "Kind of the object that was read, such as ConfigMap."}
                      namespace: {type: string, description: Its namespace.}
                      name: {type: string, description: Its name.}
                      resourceVersion: {type: string, description: The version that was read; empty when the object did not exist.}
                children:
                  type: array
                  description: >-
                    Every object in the same namespace that the operator made for this one. It is put right when somebody else
                    changes it.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [kind, name]
                    properties:
                      kind: {type: string, description: "Kind of the object that was made, such as Deployment."}
                      name: {type: string, description: Its name.}
                      version: {type: string, description: Fingerprint of what the API server holds.}
                      state:
                        type: string
                        description: How it fares, in a word, such as Available or Failed; empty when there is nothing to tell.
                      applied: {type: string, description: Fingerprint of what the operator sent.}
                mode: {type: string, description: The mode in effect.}
                policies:
                  type: array
                  description: The APIPolicies that select this API, the strongest last. Condition PolicyApplied says whether the gateway serves them.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      name: {type: string, description: Of the APIPolicy.}
                      mode: {type: string, description: enforce or report.}
                      changes: {type: array, items: {type: string}, description: "What it changes, or in mode report would change."}
                      error: {type: string, description: Why the APIPolicy is not valid.}
                      security:
                        type: array
                        description: The policy's Securities that apply to this API, each with name, type and the issuer, audience and claims of its securityConfig.
                        items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                      rateLimits:
                        type: array
                        description: The policy's RateLimitings that apply to this API, each with name, requestCount, unitTime, timeUnit, per and stopOnQuotaReach. hasConditions is true if it also has conditions or overrides.
                        items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                summary:
                  type: object
                  description: What guards the revision that all pods serve. apictl explain has the details.
                  properties:
                    security: {type: string, description: The Securities in use.}
                    openOperations: {type: integer, description: How many operations need no credentials.}
                    validation: {type: string, description: "The modes in which requests are validated; cluster stands for enableRequestValidation."}
                    limits: {type: string, description: The rate limits of the API and of its operations.}
                policyHash: {type: string, description: Identifies the enforced APIPolicies that the gateway serves.}
                boundSchemes:
                  type: array
                  description: The Securities that schemes of the documents have found. The default Security never replaces them.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                backendHosts:
                  type: array
                  description: The hosts in the URLs of backends that may name Services. Condition BackendsReady reports a missing Service or port.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                volumes:
                  type: object
                  description: The Secrets and ConfigMaps that the gateway's pods mount.
                  properties:
                    hashes:
                      type: object
                      description: A salted hash of the contents of each.
                      additionalProperties: {type: string}
                    changedAt: {type: string, description: When contents changed. Present while a pod may still have the old ones.}
                history:
                  type: array
                  description: The last ten images that were rolled out, the newest first.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      digest: {type: string, description: For spec.rollbackTo.}
                      sourcesHash:
                        type: string
                        description: Of the ConfigMaps with its documents and hooks. A rollback compares them with the present ones.
                      ref: {type: string, description: Repository and tag.}
                      inputHash: {type: string, description: As in status.image.}
                      title: {type: string, description: As in status.image.}
                      version: {type: string, description: As in status.image.}
                      builtBy: {type: string, description: As in status.image.}
                      stageVersion: {type: integer, description: As in status.image.}
                      time:
                        type: string
                        description: When it was rolled out.
                        format: date-time
                      documents:
                        type: array
                        description: ConfigMaps with its documents, in gzip.
                        x-kubernetes-list-type: atomic
                        items: {type: string}
                endpoint: {type: string, description: "Address under which the gateway can be reached from outside, or <pending>."}
                urls:
                  type: array
                  description: Where callers reach each document, with scheme, port and base path. Absent while Exposed is not True.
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
                    ref: {type: string, description: Repository and tag.}
                    digest: {type: string, description: The digest that the gateway's pods are started from.}
                    inputHash:
                      type: string
                      description: SHA-256 over everything that went into the image. Equal inputs are not built twice.
                    title: {type: string, description: info.title of its first document.}
                    version: {type: string, description: info.version of its first document.}
                    builtBy: {type: string, description: The release of the operator that built it.}
                    stageVersion: {type: integer, description: "Which settings the image supports. Absent means 1: no settings in spec."}
                revision:
                  type: string
                  description: Identifies the image, issuers, limits and backends that all pods run. Header X-Apim-Revision of /health has it.
