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
              description: What is wanted. Only people and their tools write it; the operator never does.
              required: [type, timeUnit, unitTime, requestCount]
              properties:
                type:
                  type: string
                  pattern: (?i)^(advance|subscription|application)$
                  description: >-
                    What is counted: advance (calls of an API or operation), subscription or application. Upper and lower case do not
                    matter.
                timeUnit:
                  type: string
                  pattern: (?i)^(sec|min|hour|day|week|month|year)$
                  description: sec, min, hour, day, week, month or year.
                unitTime:
                  type: integer
                  format: int64
                  minimum: 1
                  description: Length of a period, in timeUnit.
                requestCount:
                  type: object
                  description: How many calls.
                  required: [limit]
                  properties:
                    limit:
                      type: integer
                      format: int64
                      minimum: 1
                      description: Calls in a period.
                per:
                  type: object
                  description: >-
                    One counter for each caller, instead of one for all. Needs type advance and exactly one member. Calls
                    without the value share one counter.
                  properties:
                    claim:
                      type: string
                      maxLength: 1024
                      description: A claim of the caller's token, such as sub or azp. Each issuer has its own counters.
                    header:
                      type: string
                      maxLength: 1024
                      description: A request header. Callers choose its value, unless a proxy in front of the gateway sets it.
                    address:
                      type: boolean
                      description: The client's address. An IPv6 /64 is one address.
                overrides:
                  type: array
                  maxItems: 1000
                  description: Other limits for some values of per.claim or per.address.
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
                        description: Calls in a period, instead of requestCount.limit.
                stopOnQuotaReach:
                  type: boolean
                  description: Refuse calls over the limit (default) or let them pass and count them.
                description:
                  type: string
                  description: For people.
                bandwidth:
                  type: object
                  description: A limit on the amount of data that calls move, beside their number.
                  properties:
                    dataAmount:
                      type: string
                      description: The data in a period, as a number in a string.
                    dataUnit:
                      type: string
                      description: KB, MB or GB, in powers of 1024.
                conditions:
                  type: object
                  description: Which calls the limit is for, all of them if absent; every condition that is given has to be satisfied.
                  properties:
                    headerCondition:
                      type: object
                      description: Calls with a certain header.
                      properties:
                        headerName:
                          type: string
                          description: Only calls with this header count.
                        headerValue:
                          type: string
                          description: Its value; by default any.
                    ipCondition:
                      type: object
                      description: Calls from certain addresses.
                      properties:
                        type:
                          type: string
                          description: Only calls from one address (IPSPECIFIC) or from a range (IPRANGE) count.
                        specificIp:
                          type: string
                          description: One address.
                        negation:
                          type: boolean
                          description: Calls from all other addresses instead.
                        startIp:
                          type: string
                          description: First address of a range.
                        endIp:
                          type: string
                          description: Last address of a range.
                    jwtClaimsCondition:
                      type: object
                      description: Calls of those whose JSON Web Token has a certain claim.
                      properties:
                        claimUrl:
                          type: string
                          description: Only callers with this claim count.
                        attribute:
                          type: string
                          description: Its value, or one of them if it is a list.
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
                        description: "Accepted, Published, UnusedFields, Ready, Reconciling, Stalled."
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
                      kind:
                        type: string
                        description: Kind of the object that was read, such as ConfigMap.
                      namespace:
                        type: string
                        description: Its namespace.
                      name:
                        type: string
                        description: Its name.
                      resourceVersion:
                        type: string
                        description: The version that was read; empty when the object did not exist.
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
                      kind:
                        type: string
                        description: Kind of the object that was made, such as Deployment.
                      name:
                        type: string
                        description: Its name.
                      version:
                        type: string
                        description: Fingerprint of what the API server holds.
                      state:
                        type: string
                        description: How it fares, in a word, such as Available or Failed; empty when there is nothing to tell.
                      applied:
                        type: string
                        description: Fingerprint of what the operator sent.
                lastValidSpec:
                  type: string
                  description: Of an application or subscription limit, as JSON. It stays in force while the spec is invalid.
                policyName:
                  type: string
                  description: Name under which the policy stands in the namespace's policy document.
                alias:
                  type: string
                  description: A shorter name that also works, the part before the first hyphen, while nothing else claims it.
