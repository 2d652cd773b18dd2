# RateLimiting: how many calls an operation, a subscription or an application may make.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ratelimitings.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  scope: Namespaced
  # Clusters that had version 1.x have true here, with which the API server refuses defaults.
  preserveUnknownFields: false
  names:
    kind: RateLimiting
    listKind: RateLimitingList
    plural: ratelimitings
    singular: ratelimiting
    shortNames: [rl]
    categories: [apim]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Policy, type: string, priority: 1, jsonPath: .status.policyName}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Problem, type: string, jsonPath: .status.problem}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A named limit on the number of calls. OpenAPI documents, subscriptions and applications refer to it by name.
          required: [spec]
          properties:
            apiVersion:
              type: string
              description: wso2.com/v1alpha1
            kind:
              type: string
              description: RateLimiting
            metadata:
              type: object
            spec:
              type: object
              description: The desired state. The operator never changes it.
              required: [timeUnit, requestCount]
              properties:
                type:
                  type: string
                  pattern: (?i)^(advance|subscription|application)$
                  default: advance
                  description: >-
                    What the limit applies to: advance (an API or operation), subscription or application. Case-insensitive.
                    Defaults to advance.
                timeUnit:
                  type: string
                  pattern: (?i)^(sec|min|hour|day|week|month|year)$
                  description: The unit of the period, one of sec, min, hour, day, week, month or year.
                unitTime:
                  type: integer
                  format: int64
                  minimum: 1
                  default: 1
                  description: The length of the period, as a multiple of timeUnit. Defaults to 1.
                requestCount:
                  type: object
                  description: The limit on the number of calls.
                  required: [limit]
                  properties:
                    limit:
                      type: integer
                      format: int64
                      minimum: 1
                      description: The number of calls allowed per period.
                burst:
                  type: object
                  description: A second limit for each caller and API, with a period below an hour. Requires type subscription.
                  required: [limit, timeUnit]
                  properties:
                    limit:
                      type: integer
                      format: int64
                      minimum: 1
                      description: The number of calls allowed in the burst's period.
                    timeUnit:
                      type: string
                      pattern: (?i)^(sec|min)$
                      description: The unit of the burst's period, sec or min.
                    unitTime:
                      type: integer
                      format: int64
                      minimum: 1
                      description: The length of the burst's period, as a multiple of its timeUnit. Defaults to 1.
                per:
                  type: object
                  description: >-
                    Gives each caller a separate counter. Requires type advance and exactly one of claim, header and address.
                    Calls that lack the value share one counter.
                  properties:
                    claim:
                      type: string
                      maxLength: 1024
                      description: Count by a claim in the caller's token, such as sub or azp. Each issuer has its own counters.
                    header:
                      type: string
                      maxLength: 1024
                      description: >-
                        Count by a request header. Callers can choose its value, unless a proxy in front of the gateway sets it.
                    address:
                      type: boolean
                      description: Count by the client's IP address. An IPv6 /64 network counts as one address.
                overrides:
                  type: array
                  maxItems: 1000
                  description: Different limits for specific values of per.claim or per.address.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [value, limit]
                    properties:
                      value:
                        type: string
                        maxLength: 256
                        description: The value of the claim, or one IP address.
                      limit:
                        type: integer
                        format: int64
                        minimum: 1
                        description: The number of calls allowed per period for this value. Replaces requestCount.limit.
                      cost:
                        type: integer
                        format: int64
                        minimum: 1
                        maximum: 100000000000000
                        description: The cost allowed per period for this value. Replaces cost.limit.
                countTogether:
                  type: boolean
                  description: >-
                    With type advance, the routes and operations of a document that name this limit share one counter. With
                    type subscription, each caller has one counter for all APIs of the namespace. Defaults to false.
                stopOnQuotaReach:
                  type: boolean
                  description: Whether calls over the limit are refused. If false, they are only counted. Defaults to true.
                description:
                  type: string
                  description: A human-readable description of the limit.
                cost:
                  type: object
                  description: >-
                    A limit on the cost of calls, such as the tokens of a language model, in addition to the limit on calls.
                    Requires spec.cost in the API, and cannot be combined with bandwidth.
                  required: [limit]
                  properties:
                    limit:
                      type: integer
                      format: int64
                      minimum: 1
                      maximum: 100000000000000
                      description: The cost allowed per period.
                bandwidth:
                  type: object
                  description: A limit on the amount of data transferred, in addition to the limit on calls.
                  properties:
                    dataAmount:
                      type: string
                      description: The amount of data allowed per period, as a quoted number.
                    dataUnit:
                      type: string
                      description: The unit of dataAmount, one of KB, MB or GB (powers of 1024).
                conditions:
                  type: object
                  description: >-
                    Restricts the limit to calls that satisfy all of these conditions. By default, the limit applies to every
                    call.
                  properties:
                    headerCondition:
                      type: object
                      description: Matches calls that have a given header.
                      properties:
                        headerName:
                          type: string
                          description: The header that a call must have to be counted.
                        headerValue:
                          type: string
                          description: The value that the header must have. By default, any value matches.
                    ipCondition:
                      type: object
                      description: Matches calls from given IP addresses.
                      properties:
                        type:
                          type: string
                          description: Whether the condition matches one address (IPSPECIFIC) or a range (IPRANGE).
                        specificIp:
                          type: string
                          description: The address to match if the type is IPSPECIFIC.
                        negation:
                          type: boolean
                          description: Inverts the condition, so that it matches all other addresses.
                        startIp:
                          type: string
                          description: First address of a range.
                        endIp:
                          type: string
                          description: Last address of a range.
                    jwtClaimsCondition:
                      type: object
                      description: Matches calls whose JSON Web Token has a given claim.
                      properties:
                        claimUrl:
                          type: string
                          description: The claim that a caller must have to be counted.
                        attribute:
                          type: string
                          description: The value that the claim must have or, if the claim is a list, contain.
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
                        description: "Accepted, Published, UnusedFields, Ready, Reconciling, Stalled."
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
                      kind:
                        type: string
                        description: Kind of the object that was read, such as ConfigMap.
                      namespace:
                        type: string
                        description: Namespace of the object.
                      name:
                        type: string
                        description: Name of the object.
                      resourceVersion:
                        type: string
                        description: The version that was read; empty when the object did not exist.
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
                      kind:
                        type: string
                        description: Kind of the created object, such as Deployment.
                      name:
                        type: string
                        description: Name of the object.
                      version:
                        type: string
                        description: A fingerprint of the object as the API server stores it.
                      state:
                        type: string
                        description: >-
                          The object's state in one word, such as Available or Failed. Empty if there is no state to report.
                      applied:
                        type: string
                        description: A fingerprint of the object as the operator applied it.
                lastValidSpec:
                  type: string
                  description: >-
                    The last valid spec of an application or subscription limit, as JSON. It remains in effect while the current
                    spec is invalid.
                policyName:
                  type: string
                  description: The name of the limit in the namespace's policy document.
                alias:
                  type: string
                  description: >-
                    The part of the name before the first hyphen. It also refers to this limit, unless another limit uses it.
