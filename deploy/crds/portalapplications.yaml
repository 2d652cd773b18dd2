# PortalApplication: an application of the portal, its keys and the APIs that it subscribed to. The portal writes it.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: portalapplications.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  scope: Namespaced
  names:
    kind: PortalApplication
    listKind: PortalApplicationList
    plural: portalapplications
    singular: portalapplication
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Application, type: string, jsonPath: .spec.name}
        - {name: Owner, type: string, jsonPath: .spec.owner}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A PortalApplication is an application registered in the portal. The portal manages the object, and stores no secrets
            in it.
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              description: The application with its keys and subscriptions.
              type: object
              required: [name, owner]
              properties:
                name: {type: string, description: The name that its owner gave it.}
                owner: {type: string, description: "A user, or group:NAME for all members of a group of the identity provider."}
                formerOwner: {type: string, description: "The owner before the last transfer, to whom earlier calls are billed."}
                ownerChanged: {type: integer, format: int64, description: "When the owner last changed, in Unix time."}
                contact: {type: string, description: An email address for the publishers of its APIs.}
                number: {type: integer, format: int64, description: A number that is unique in the installation. Gateways use it as the key of rate-limit counters.}
                policy: {type: string, description: Tier of the application.}
                description: {type: string, description: The owner's description of the application.}
                tokenType: {type: string, enum: [JWT, OAUTH], description: The form of its access tokens. OAUTH means opaque.}
                attributes: {type: object, additionalProperties: {type: string}, description: Names and values that its owner has set.}
                keys:
                  type: array
                  description: OAuth clients, one for production and one for the sandbox.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      type: {type: string, enum: [PRODUCTION, SANDBOX], description: Whether the client's tokens reach the production or the sandbox backend.}
                      generation: {type: integer, format: int64, description: The generation of the newest consumer secret.}
                      changed: {type: integer, format: int64, description: "When the generation began, in Unix time. Used only if the secrets field is absent."}
                      secrets:
                        type: array
                        description: The generations that are accepted, oldest first. Times are Unix times.
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          properties:
                            generation: {type: integer, format: int64, description: The number from which the secret is derived.}
                            issued: {type: integer, format: int64, description: When the secret was created.}
                            expires: {type: integer, format: int64, description: "When the secret expires, or 0 if it never does."}
                            name: {type: string, description: The name that its owner gave it.}
                            suffix: {type: string, description: The last four characters of the secret.}
                      validitySeconds: {type: integer, format: int64, description: The lifetime of access tokens in seconds.}
                      callbackUrl: {type: string, description: Kept for clients of WSO2's REST API. No grant uses it.}
                      ownerGroups:
                        type: array
                        description: >-
                          The group of a team, or the groups of a person whose record has none yet. They determine which restricted scopes are granted.
                        x-kubernetes-list-type: atomic
                        items: {type: string}
                      revokedBefore: {type: integer, format: int64, description: A Unix time that is part of the ids of new tokens. It rises whenever all tokens are revoked.}
                      endedBelow: {type: integer, format: int64, description: The secrets below this generation are either listed or have no valid token left.}
                      grants:
                        type: object
                        description: The scopes that the client's tokens have had, by the id of each API. The tokens are revoked if the owner loses one.
                        additionalProperties: {type: array, x-kubernetes-list-type: atomic, items: {type: string}}
                apiKeys:
                  description: The API keys that were issued. The keys themselves are not stored.
                  type: array
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      id: {type: string, description: The id by which the key is revoked.}
                      type: {type: string, enum: [PRODUCTION, SANDBOX], description: Which backend the key reaches.}
                      issued: {type: integer, format: int64, description: The Unix time of its creation.}
                      expires: {type: integer, format: int64, description: "When the key expires, or 0 if it never does."}
                      name: {type: string, description: The name that its owner gave it.}
                      suffix: {type: string, description: The last four characters of the key.}
                      subscriptions: {type: array, x-kubernetes-list-type: atomic, items: {type: string}, description: "The ids of the subscriptions that the key covers. An item that begins with former- names an API whose subscription the key has outlasted."}
                subscriptions:
                  description: The APIs that the application subscribes to.
                  type: array
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      id: {type: string, description: Id of the subscription.}
                      api: {type: string, description: Id of the API in the portal.}
                      policy: {type: string, description: The plan.}
                      policyChanged: {type: integer, format: int64, description: "When the plan last changed, in Unix time."}
                      requestedPolicy: {type: string, description: A requested plan that is waiting for a publisher's approval.}
                      formerPolicy: {type: string, description: The plan before the last change.}
                      user: {type: string, description: "The user who subscribed, or made the last request."}
                      reason: {type: string, description: The reason that the user gave for the pending request.}
                      requested: {type: integer, format: int64, description: The Unix time of the last request.}
                      decision:
                        type: object
                        description: A publisher's response to the last request.
                        properties:
                          policy: {type: string, description: The plan that was requested.}
                          approved: {type: boolean, description: False if it was declined.}
                          reason: {type: string, description: The publisher's text for the subscriber.}
                          time: {type: integer, format: int64, description: The Unix time of the decision.}
                      status: {type: string, enum: [UNBLOCKED, BLOCKED, PROD_ONLY_BLOCKED, ON_HOLD, REJECTED], description: "The state of the subscription. UNBLOCKED means active, and ON_HOLD means waiting for a publisher's approval."}
                      rank: {type: integer, format: int64, description: A token that cannot list all subscriptions leaves out those with the highest rank.}
                      keepsCredentials: {type: boolean, description: "A namespace's publisher has blocked the subscription. Its credentials are refused at this API, but are not revoked."}
                      provisional: {type: boolean, description: "The subscription was made while no API was running, and has not been checked against that API's restrictions yet."}
                      since: {type: integer, format: int64, description: The Unix time of its creation.}
