# Security: who may call the operations that name it.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: securities.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  scope: Namespaced
  # Clusters that had version 1.x have true here, with which the API server refuses defaults.
  preserveUnknownFields: false
  names:
    kind: Security
    listKind: SecurityList
    plural: securities
    singular: security
    shortNames: [sec]
    categories: [apim]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Security_Type, type: string, jsonPath: .spec.type}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Problem, type: string, jsonPath: .status.problem}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            How callers prove who they are. OpenAPI documents refer to it by name; operations that name none use
            default-security-jwt.
          required: [spec]
          properties:
            apiVersion:
              type: string
              description: wso2.com/v1alpha1
            kind:
              type: string
              description: Security
            metadata:
              type: object
            spec:
              type: object
              description: What is wanted. Only people and their tools write it; the operator never does.
              required: [type]
              properties:
                type:
                  type: string
                  pattern: (?i)^(JWT|Oauth|basic|apiKey)$
                  description: JWT, Oauth, basic or apiKey. Upper and lower case do not matter.
                securityConfig:
                  type: array
                  description: One entry per issuer. The fields beside it are the same for a single one and have no effect then.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      certificate:
                        type: string
                        description: A Secret whose only entry is a certificate, PEM or DER, under whatever key. JWT, Oauth.
                      alias:
                        type: string
                        description: Accepted without effect.
                      endpoint:
                        type: string
                        description: URL of the key manager. Oauth.
                      introspectionUrl:
                        type: string
                        description: The URL for token introspection (RFC 7662), used exactly as written. Oauth, instead of endpoint.
                      external:
                        type: boolean
                        description: >-
                          false: the key manager is an API Manager that is asked by SOAP (validateKey), as older ones want it.
                          True or absent: it is asked by introspection (RFC 7662). Oauth.
                      credentials:
                        type: string
                        description: A Secret with the entries username and password. Required for Oauth and basic. For apiKey, the user who may request keys.
                      issuer:
                        type: string
                        description: The iss claim that tokens must carry. JWT, apiKey. Without certificate and jwksURL, the keys of a JWT issuer are found by OpenID discovery.
                      audience:
                        type: string
                        description: The aud claim that tokens must carry; not checked when absent. JWT, Oauth, apiKey.
                      validateSubscription:
                        type: boolean
                        description: Accept only tokens of applications that are subscribed to the API. JWT.
                      validateAllowedAPIs:
                        type: boolean
                        description: Accept only keys that name the API. apiKey.
                      jwksURL:
                        type: string
                        description: Where the issuer publishes its keys, instead of certificate. JWT.
                      claims:
                        type: object
                        description: "Each of these claims must have one of its values, as in {client_id: [shop, kiosk]}. JWT."
                        additionalProperties: {type: array, minItems: 1, items: {x-kubernetes-preserve-unknown-fields: true}}
                      scopePrefix:
                        type: string
                        description: Stands before each scope that MCP clients should request, such as api://shop/ for Entra ID. JWT.
                certificate:
                  type: string
                  description: As in securityConfig, for a single entry.
                alias:
                  type: string
                  description: Accepted without effect.
                endpoint:
                  type: string
                  description: As in securityConfig, for a single entry.
                introspectionUrl:
                  type: string
                  description: As in securityConfig, for a single entry.
                external:
                  type: boolean
                  description: As in securityConfig, for a single entry.
                credentials:
                  type: string
                  description: As in securityConfig, for a single entry.
                issuer:
                  type: string
                  description: As in securityConfig, for a single entry.
                jwksURL:
                  type: string
                  description: As in securityConfig, for a single entry.
                validateSubscription:
                  type: boolean
                  description: As in securityConfig, for a single entry.
                validateAllowedAPIs:
                  type: boolean
                  description: As in securityConfig, for a single entry.
                audience:
                  type: string
                  description: As in securityConfig, for a single entry.
                claims:
                  type: object
                  description: As in securityConfig, for a single entry.
                  additionalProperties: {type: array, minItems: 1, items: {x-kubernetes-preserve-unknown-fields: true}}
                scopePrefix:
                  type: string
                  description: As in securityConfig, for a single entry.
                deny:
                  type: array
                  description: Callers that get 403 although their credentials are valid. All types.
                  x-kubernetes-list-type: atomic
                  maxItems: 1000
                  items:
                    type: object
                    required: [claim, values]
                    properties:
                      claim: {type: string, minLength: 1, description: "The claim's name, such as sub or realm_access.roles."}
                      values:
                        type: array
                        description: A caller is refused if its claim has one of these strings, integers or booleans.
                        minItems: 1
                        items: {x-kubernetes-preserve-unknown-fields: true}
                consumers:
                  type: array
                  description: The callers of type apiKey. With this list, even an empty one, only their keys are accepted.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  maxItems: 5000
                  items:
                    type: object
                    required: [name, keySha256]
                    properties:
                      name: {type: string, description: "The claim sub, for limits, headers, the log and usage."}
                      keySha256:
                        type: array
                        description: The SHA-256 of its key in hex, or of two keys during a rotation. apictl key new prints one.
                        minItems: 1
                        maxItems: 4
                        items: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
                      scopes: {type: array, items: {type: string}, description: The scopes that its keys have.}
                      claims:
                        type: object
                        description: "Further claims, for rules, limits and headers, as in {tenant: red}."
                        x-kubernetes-preserve-unknown-fields: true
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
                        description: "Accepted, ResolvedRefs, CertificatesValid, KeyCompromised, UnusedFields, Ready, Reconciling, Stalled."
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
