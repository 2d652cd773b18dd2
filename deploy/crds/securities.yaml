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
            A Security defines how callers authenticate. APIs and OpenAPI documents refer to it by name. Operations that name no
            Security use default-security-jwt.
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
              description: The desired state. The operator never changes it.
              required: [type]
              properties:
                type:
                  type: string
                  pattern: (?i)^(JWT|Oauth|basic|apiKey)$
                  description: The type of credentials, one of JWT, Oauth, basic or apiKey (case-insensitive).
                securityConfig:
                  type: array
                  description: >-
                    One entry per issuer or user. The fields of a single entry may be set directly under spec instead, but are
                    ignored there if this list is set.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      certificate:
                        type: string
                        description: >-
                          A Secret whose only entry is a PEM or DER certificate, or for JWT a PEM public key. The entry may have any name. Applies to types JWT and Oauth.
                      alias:
                        type: string
                        description: Accepted for compatibility, and ignored.
                      endpoint:
                        type: string
                        description: The URL of the key manager. Applies to type Oauth.
                      introspectionUrl:
                        type: string
                        description: >-
                          The URL for token introspection (RFC 7662), used exactly as written. Applies to type Oauth, as an
                          alternative to endpoint.
                      external:
                        type: boolean
                        description: >-
                          If true (the default), tokens are checked by introspection (RFC 7662). Set it to false for an older API
                          Manager that requires SOAP (validateKey). Applies to type Oauth.
                      credentials:
                        type: string
                        description: >-
                          A Secret with the keys username and password. Required for types Oauth and basic. For type apiKey, it
                          defines the user who may request keys.
                      issuer:
                        type: string
                        description: >-
                          The iss claim that tokens must carry. Applies to types JWT and apiKey. It is optional with sharedKey.
                          Without certificate, jwksURL and sharedKey, a JWT issuer's keys are found by OpenID discovery.
                      audience:
                        type: string
                        description: >-
                          The aud claim that tokens must carry, or "*" for any. Without it, a token that names another service is
                          refused, unless claims names the client. Applies to types JWT, Oauth and apiKey.
                      proxyVerifiesBinding:
                        type: boolean
                        description: >-
                          States that a proxy in front of the gateway verifies the binding of tokens (the claim cnf), so that the
                          gateway does not. Applies to types JWT and Oauth.
                      validateSubscription:
                        type: boolean
                        description: Accept only tokens of applications that subscribe to the API. Applies to type JWT.
                      validateAllowedAPIs:
                        type: boolean
                        description: Accept only keys that were issued for the API. Applies to type apiKey.
                      jwksURL:
                        type: string
                        description: >-
                          The URL at which the issuer publishes its keys. Applies to type JWT, as an alternative to certificate.
                      sharedKey:
                        type: object
                        description: >-
                          The key with which an application signs its tokens (HS256, HS384 or HS512). Applies to type JWT, as an
                          alternative to certificate and jwksURL.
                        required: [secret, entry]
                        properties:
                          secret: {type: string, description: The name of a Secret in this namespace.}
                          entry: {type: string, description: "The Secret's entry with the key, which must have at least 32 bytes."}
                          base64:
                            type: boolean
                            description: Set this to true if the application decodes the entry from base64. By default, its exact bytes are the key.
                      claims:
                        type: object
                        description: >-
                          The claims that tokens must carry, each with its accepted values, as in {client_id: [shop, kiosk]}.
                          Applies to type JWT.
                        additionalProperties: {type: array, minItems: 1, items: {x-kubernetes-preserve-unknown-fields: true}}
                      scopePrefix:
                        type: string
                        description: >-
                          A prefix for the scopes that MCP clients should request, such as api://shop/ for Entra ID. Applies to
                          type JWT.
                certificate:
                  type: string
                  description: Shorthand for the same field in a single securityConfig entry.
                alias:
                  type: string
                  description: Accepted for compatibility, and ignored.
                endpoint:
                  type: string
                  description: Shorthand for the same field in a single securityConfig entry.
                introspectionUrl:
                  type: string
                  description: Shorthand for the same field in a single securityConfig entry.
                external:
                  type: boolean
                  description: Shorthand for the same field in a single securityConfig entry.
                credentials:
                  type: string
                  description: Shorthand for the same field in a single securityConfig entry.
                issuer:
                  type: string
                  description: Shorthand for the same field in a single securityConfig entry.
                jwksURL:
                  type: string
                  description: Shorthand for the same field in a single securityConfig entry.
                sharedKey:
                  type: object
                  description: Shorthand for the same field in a single securityConfig entry.
                  required: [secret, entry]
                  properties:
                    secret: {type: string, description: The name of a Secret in this namespace.}
                    entry: {type: string, description: "The Secret's entry with the key, which must have at least 32 bytes."}
                    base64:
                      type: boolean
                      description: Set this to true if the application decodes the entry from base64. By default, its exact bytes are the key.
                validateSubscription:
                  type: boolean
                  description: Shorthand for the same field in a single securityConfig entry.
                validateAllowedAPIs:
                  type: boolean
                  description: Shorthand for the same field in a single securityConfig entry.
                audience:
                  type: string
                  description: Shorthand for the same field in a single securityConfig entry.
                proxyVerifiesBinding:
                  type: boolean
                  description: Shorthand for the same field in a single securityConfig entry.
                claims:
                  type: object
                  description: Shorthand for the same field in a single securityConfig entry.
                  additionalProperties: {type: array, minItems: 1, items: {x-kubernetes-preserve-unknown-fields: true}}
                scopePrefix:
                  type: string
                  description: Shorthand for the same field in a single securityConfig entry.
                deny:
                  type: array
                  description: Callers that get 403 even though their credentials are valid. Applies to all types.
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
                  description: >-
                    The callers that a Security of type apiKey accepts. If this list is present, even if it is empty, no other
                    keys are accepted.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  maxItems: 5000
                  items:
                    type: object
                    required: [name, keySha256]
                    properties:
                      name: {type: string, description: "The consumer's name. It is used as the sub claim in limits, headers, logs and usage data."}
                      keySha256:
                        type: array
                        description: >-
                          The SHA-256 hash of the consumer's key in hex, or up to four hashes during a rotation. Run apictl key
                          new to generate a key and its hash.
                        minItems: 1
                        maxItems: 4
                        items: {type: string, pattern: "^[0-9a-fA-F]{64}$"}
                      scopes: {type: array, items: {type: string}, description: The scopes granted to the consumer's keys.}
                      claims:
                        type: object
                        description: "Additional claims for use in rules, limits and headers, as in {tenant: red}."
                        x-kubernetes-preserve-unknown-fields: true
                      plan:
                        type: string
                        maxLength: 253
                        description: The name of a RateLimiting of type subscription, which limits this consumer's calls.
                      expires:
                        type: string
                        description: >-
                          When the consumer's keys begin to get 401: a time such as "2027-12-31T18:00:00Z", or the end of a date
                          such as "2027-12-31" in UTC. By default, they never expire.
                        maxLength: 64
                        pattern: '^\d{4}-\d\d-\d\d(T\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d))?$'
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
                        description: "Accepted, ResolvedRefs, CertificatesValid, IssuersUsable, KeyCompromised, UnusedFields, Ready, Reconciling, Stalled."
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
