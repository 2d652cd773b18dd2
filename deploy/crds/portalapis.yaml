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
          description: An API as the portal lists it. Programs write it; to change an entry, use the portal, apictl or spec.portal of the API.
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
                scheme: {type: string, enum: [http, https], description: "How the gateway serves it; missing: https."}
                port: {type: integer, minimum: 1, maximum: 65535, description: "Port of the gateway; missing: 9095."}
                description: {type: string, description: The text that introduces the API.}
                provider: {type: string, description: The user who published it.}
                state:
                  description: Its lifecycle state.
                  type: string
                  enum: [CREATED, PROTOTYPED, PUBLISHED, BLOCKED, DEPRECATED, RETIRED]
                visibility:
                  type: string
                  enum: [public, signedIn, roles]
                  description: Who finds it in the portal. With roles, those in the field roles.
                roles: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: The groups that find it if visibility is roles.}
                approval: {type: boolean, description: A subscription waits until the publisher accepts it.}
                deprecated: {type: integer, format: int64, description: "When it was deprecated, in Unix time."}
                successor: {type: string, description: The PortalAPI of this namespace that replaces it.}
                sunset: {type: string, format: date, description: The day on which a deprecated API ends.}
                category: {type: string, description: Its heading in the catalogue.}
                digest: {type: string, description: Of the gateway's image that has these operations.}
                authHeader: {type: string, description: "The header with tokens and passwords; missing: Authorization."}
                errors: {type: string, description: "The format of the gateway's errors; missing: wso2."}
                limitHeaders: {type: boolean, description: Responses have RateLimit headers.}
                mcpPath: {type: string, description: "The MCP endpoint, below the context; missing: /mcp."}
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
                      title: {type: string, description: "Its name for people; missing: name."}
                      description: {type: string, description: That of the RateLimiting.}
                      approval: {type: boolean, description: A publisher has to approve each subscriber.}
                      customers: {type: boolean, description: It is offered to the role customer.}
                      onePerOwner: {type: boolean, description: Only one application of each owner can have it.}
                      unavailable: {type: boolean, description: "The gateway has no such tier, so nobody can subscribe to it."}
                      limit:
                        type: object
                        description: Calls in so many seconds; bytes is a limit of data. Missing for an unlimited plan.
                        properties:
                          count: {type: integer, format: int64, description: The calls in a period.}
                          seconds: {type: integer, format: int64, description: The length of the period.}
                          months: {type: integer, format: int64, description: "The length of a period that follows the calendar. Then seconds has 30 days for a month, and 365 for a year."}
                          bytes: {type: integer, format: int64, description: The data in a period.}
                          soft: {type: boolean, description: "Calls over the limit are counted, but not refused."}
                tags: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: Words for the search.}
                security:
                  type: array
                  description: How callers prove who they are, one or more of jwt, oauth, basic and apiKey.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                scopes:
                  description: The scopes that a token can have.
                  type: array
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      name: {type: string, description: The scope as a token has it.}
                      description: {type: string, description: What the scope allows.}
                      roles: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: The owner of an application needs one of these groups to get it.}
                limit:
                  type: object
                  description: Calls in so many seconds; bytes is a limit of data.
                  properties:
                    name: {type: string, description: The name of the tier.}
                    count: {type: integer, format: int64, description: The calls in a period.}
                    seconds: {type: integer, format: int64, description: The length of the period.}
                    months: {type: integer, format: int64, description: "The length of a period that follows the calendar. Then seconds has 30 days for a month, and 365 for a year."}
                    bytes: {type: integer, format: int64, description: The data in a period.}
                    per: {type: string, description: "Each claim, header or address has its own counter. Missing if all callers share one."}
                    perName: {type: string, description: The name of that claim or header.}
                operations:
                  type: array
                  description: What the gateway serves, as it enforces it.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      method: {type: string, description: The HTTP method.}
                      path: {type: string, description: Below the base path.}
                      documentPath: {type: string, description: "Its key in the document's paths, if that differs from path."}
                      description: {type: string, description: "The beginning of its description, for the search."}
                      summary: {type: string, description: Its summary in the document.}
                      tags: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: Its tags in the document.}
                      fields: {type: string, description: "Names of parameters and properties between spaces, for the search."}
                      mock: {type: boolean, description: The gateway responds with an example of the document.}
                      tool: {type: string, description: "Its name at the MCP endpoint, if it is a tool."}
                      issuers: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "The issuers of its JWTs, if the portal is not among them."}
                      scopes: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: One of them is needed.}
                      limit:
                        type: object
                        description: As the API's, for this operation alone.
                        properties:
                          name: {type: string, description: The name of the tier.}
                          count: {type: integer, format: int64, description: The calls in a period.}
                          seconds: {type: integer, format: int64, description: The length of the period.}
                          months: {type: integer, format: int64, description: "The length of a period that follows the calendar. Then seconds has 30 days for a month, and 365 for a year."}
                          bytes: {type: integer, format: int64, description: The data in a period.}
                          per: {type: string, description: "Each claim, header or address has its own counter. Missing if all callers share one."}
                          perName: {type: string, description: The name of that claim or header.}
                      security: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "As the API's, for this operation alone."}
                      apiKey:
                        type: object
                        description: Where an API key is sent.
                        properties:
                          name: {type: string, description: The name of the header or parameter.}
                          in: {type: string, enum: [header, query], description: The part of the request that has it.}
                          required: {type: boolean, description: It is needed in addition to other credentials.}
                      open: {type: boolean, description: No credentials are needed.}
                api: {type: string, description: The API of this namespace whose gateway serves it.}
                project: {type: string, description: The ConfigMap with the project that was imported.}
                document: {type: string, description: "The OpenAPI document as JSON, without backend addresses and passwords. Over 1 MB, it is in gzip and base64."}
