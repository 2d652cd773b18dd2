# PortalAPI: an API as the portal lists it. The operator writes one beside each API; an import writes one beside the portal.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: portalapis.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  scope: Namespaced
  names:
    kind: PortalAPI
    listKind: PortalAPIList
    plural: portalapis
    singular: portalapi
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Title, type: string, jsonPath: .spec.title}
        - {name: Version, type: string, jsonPath: .spec.version}
        - {name: State, type: string, jsonPath: .spec.state}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A PortalAPI is an API's entry in the portal. Do not edit it directly. Use the portal, apictl or the API's spec.portal
            instead.
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              description: What the portal shows about the API.
              type: object
              required: [title, version]
              properties:
                title: {type: string, description: info.title of the document.}
                version: {type: string, description: info.version of the document.}
                context: {type: string, description: Base path at the gateway.}
                scheme: {type: string, enum: [http, https], description: The URL scheme of the gateway. Defaults to https.}
                port: {type: integer, minimum: 1, maximum: 65535, description: The port of the gateway. Defaults to 9095.}
                description: {type: string, description: The text that introduces the API.}
                provider: {type: string, description: The user who published the API.}
                state:
                  description: The declared lifecycle state. The API's status.portal.state also reflects the changes of publishers.
                  type: string
                  enum: [CREATED, PROTOTYPED, PUBLISHED, BLOCKED, DEPRECATED, RETIRED]
                visibility:
                  type: string
                  enum: [public, signedIn, roles]
                  description: Who can see the API in the portal. The value "roles" restricts it to the groups in spec.roles.
                roles: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: The groups that can see the API if visibility is set to roles.}
                approval: {type: boolean, description: Whether a publisher must approve each subscription.}
                unoffered:
                  type: boolean
                  description: >-
                    The API names neither security nor portal, or the project was not imported. Subscriptions need approval
                    until the manifest or an import offers the API.
                deprecated: {type: integer, format: int64, description: "When the API was deprecated, in Unix time."}
                successor: {type: string, description: The PortalAPI in this namespace that replaces this one.}
                sunset: {type: string, format: date, description: The day on which a deprecated API ends.}
                category: {type: string, description: The category by which the catalogue sorts and filters the API.}
                digest: {type: string, description: The digest of the gateway image that serves these operations.}
                authHeader: {type: string, description: The header that carries tokens and passwords. Defaults to Authorization.}
                errors: {type: string, description: The format of the gateway's errors. Defaults to wso2.}
                limitHeaders: {type: boolean, description: Whether responses include RateLimit headers.}
                sharedCertificate: {type: boolean, description: Whether the API's SharedGateway has a tlsSecretName for the API's address.}
                mcpPath: {type: string, description: "The path of the MCP endpoint, relative to the base path. Defaults to /mcp."}
                policies:
                  type: array
                  description: Tiers that a subscription can have.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                plans:
                  type: array
                  description: The tiers of spec.portal.plans, with the limits that the gateway enforces.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      name: {type: string, description: The name of the tier.}
                      title: {type: string, description: The plan's display name. Defaults to its name.}
                      description: {type: string, description: The description of the plan's RateLimiting.}
                      approval: {type: boolean, description: A publisher has to approve each subscriber.}
                      customers: {type: boolean, description: Whether the plan is offered to users with the customer role.}
                      onePerOwner: {type: boolean, description: Whether the plan is limited to one application per owner.}
                      unavailable: {type: boolean, description: "The gateway has no such tier, so nobody can subscribe to it."}
                      limit:
                        type: object
                        description: The number of calls and the amount of data allowed per period. Absent for an unlimited plan.
                        properties:
                          count: {type: integer, format: int64, description: The number of calls allowed per period.}
                          seconds: {type: integer, format: int64, description: The length of the period.}
                          months: {type: integer, format: int64, description: "The length of a calendar period in months. If it is set, the seconds field assumes 30 days for a month and 365 for a year."}
                          bytes: {type: integer, format: int64, description: The number of bytes allowed per period.}
                          cost: {type: integer, format: int64, description: The cost allowed per period.}
                          soft: {type: boolean, description: "Calls over the limit are counted, but not refused."}
                          shared: {type: boolean, description: An application has one counter for all APIs of the namespace.}
                          burst:
                            type: object
                            description: A second limit with a short period, which each API counts separately.
                            properties:
                              count: {type: integer, format: int64, description: The number of calls allowed per period.}
                              seconds: {type: integer, format: int64, description: The length of the period.}
                tags: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: Keywords for the portal's search.}
                security:
                  type: array
                  description: How callers authenticate. One or more of jwt, oauth, basic and apiKey.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                scopes:
                  description: The scopes that a token can have.
                  type: array
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      name: {type: string, description: The name of the scope as it appears in a token.}
                      description: {type: string, description: What the scope allows.}
                      roles: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "To get the scope, an application's owner must belong to one of these groups."}
                limit:
                  type: object
                  description: The number of calls and the amount of data allowed per period.
                  properties:
                    name: {type: string, description: The name of the tier.}
                    count: {type: integer, format: int64, description: The number of calls allowed per period.}
                    seconds: {type: integer, format: int64, description: The length of the period.}
                    months: {type: integer, format: int64, description: "The length of a calendar period in months. If it is set, the seconds field assumes 30 days for a month and 365 for a year."}
                    bytes: {type: integer, format: int64, description: The number of bytes allowed per period.}
                    cost: {type: integer, format: int64, description: The cost allowed per period.}
                    per: {type: string, description: "Each claim, header or address has its own counter. Missing if all callers share one."}
                    perName: {type: string, description: The name of that claim or header.}
                operations:
                  type: array
                  description: The operations that the gateway serves, with the rules that it enforces.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      method: {type: string, description: The HTTP method.}
                      path: {type: string, description: "The operation's path, relative to the base path."}
                      documentPath: {type: string, description: "The operation's key in the document's paths, if it differs from path."}
                      description: {type: string, description: "The beginning of the operation's description, used for searching."}
                      summary: {type: string, description: The operation's summary in the document.}
                      tags: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: The operation's tags in the document.}
                      fields: {type: string, description: "The names of parameters and properties, separated by spaces and used for searching."}
                      route: {type: boolean, description: "The operation is one method of a route, and is not in the document."}
                      mock: {type: boolean, description: The gateway responds with an example of the document.}
                      sandbox: {type: boolean, description: The operation has a backend for sandbox keys.}
                      tool: {type: string, description: "The operation's name as an MCP tool, if it is one."}
                      issuers: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "The issuers whose JWTs the operation accepts, if the portal is not among them."}
                      scopes: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "The operation's scopes. A caller needs one of them, unless allScopes is true."}
                      soapScopes:
                        type: array
                        description: The scopes of each security alternative that checks tokens by SOAP, if the operation's alternatives differ in their scopes.
                        x-kubernetes-list-type: atomic
                        items: {type: array, x-kubernetes-list-type: atomic, items: {type: string}}
                      allScopes: {type: boolean, description: A caller needs all of the operation's scopes.}
                      limit:
                        type: object
                        description: The operation's own rate limit, in the same format as spec.limit.
                        properties:
                          name: {type: string, description: The name of the tier.}
                          count: {type: integer, format: int64, description: The number of calls allowed per period.}
                          seconds: {type: integer, format: int64, description: The length of the period.}
                          months: {type: integer, format: int64, description: "The length of a calendar period in months. If it is set, the seconds field assumes 30 days for a month and 365 for a year."}
                          bytes: {type: integer, format: int64, description: The number of bytes allowed per period.}
                          cost: {type: integer, format: int64, description: The cost allowed per period.}
                          per: {type: string, description: "Each claim, header or address has its own counter. Missing if all callers share one."}
                          perName: {type: string, description: The name of that claim or header.}
                      security: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "How callers of this operation authenticate, in the same format as spec.security."}
                      apiKey:
                        type: object
                        description: Where an API key is sent.
                        properties:
                          name: {type: string, description: The name of the header or parameter.}
                          in: {type: string, enum: [header, query], description: The part of the request that carries the key.}
                          required: {type: boolean, description: Whether the key is required in addition to other credentials.}
                          consumersOnly: {type: boolean, description: "The operation accepts only the keys of a Security's consumers, and none of the portal."}
                      open: {type: boolean, description: The gateway itself requires no credentials.}
                      signIn: {type: boolean, description: "Callers must have signed in at the API's authentication service, even if open is true."}
                api: {type: string, description: The API object in this namespace whose gateway serves this entry.}
                documentSet:
                  type: object
                  description: Identifies the documents that the API serves together. Absent if it has only one.
                  properties:
                    count: {type: integer, description: The number of documents.}
                    hash: {type: string, description: "A hash of their base paths, titles and versions."}
                edited:
                  type: object
                  description: The Unix time of the last edit of state, audience and approval in the API's manifest. Settings that were never edited are absent.
                  additionalProperties: {type: integer, format: int64}
                project: {type: string, description: The ConfigMap with the project that was imported.}
                document: {type: string, description: "The OpenAPI document as JSON, without backend addresses and passwords. A document over 1 MB is compressed with gzip and encoded in base64."}
