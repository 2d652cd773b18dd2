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
          description: An application of the portal. No secret is stored in it. The portal writes it.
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
                contact: {type: string, description: An email address for the publishers of its APIs.}
                number: {type: integer, format: int64, description: Unique in the installation; gateways count limits by it.}
                policy: {type: string, description: Tier of the application.}
                description: {type: string, description: Free text of its owner.}
                tokenType: {type: string, enum: [JWT, OAUTH], description: The form of its access tokens. OAUTH means opaque.}
                attributes: {type: object, additionalProperties: {type: string}, description: Names and values that its owner has set.}
                keys:
                  type: array
                  description: OAuth clients, one for production and one for the sandbox.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      type: {type: string, enum: [PRODUCTION, SANDBOX], description: Which backend its tokens reach.}
                      generation: {type: integer, format: int64, description: Of the newest consumer secret.}
                      changed: {type: integer, format: int64, description: "When the generation began, in Unix time. Read only if secrets is missing."}
                      secrets:
                        type: array
                        description: The generations that are accepted, oldest first. Times are Unix times.
                        x-kubernetes-list-type: atomic
                        items:
                          type: object
                          properties:
                            generation: {type: integer, format: int64, description: The number from which the secret is derived.}
                            issued: {type: integer, format: int64, description: When the secret was created.}
                            expires: {type: integer, format: int64, description: 0 for a secret that does not expire.}
                            name: {type: string, description: The name that its owner gave it.}
                            suffix: {type: string, description: Its last four characters.}
                      validitySeconds: {type: integer, format: int64, description: Of access tokens.}
                      callbackUrl: {type: string, description: Kept for clients of WSO2's REST API. No grant uses it.}
                      ownerGroups:
                        type: array
                        description: Groups of the owner when the secret was last changed, for scopes that need one.
                        x-kubernetes-list-type: atomic
                        items: {type: string}
                      revokedBefore: {type: integer, format: int64, description: Tokens issued before this Unix time are refused.}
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
                      expires: {type: integer, format: int64, description: 0 for a key that does not expire.}
                      name: {type: string, description: The name that its owner gave it.}
                      suffix: {type: string, description: Its last four characters.}
                subscriptions:
                  description: The APIs that it has subscribed to.
                  type: array
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      id: {type: string, description: Id of the subscription.}
                      api: {type: string, description: Id of the API in the portal.}
                      policy: {type: string, description: The plan.}
                      policyChanged: {type: integer, format: int64, description: "When the plan last changed, in Unix time."}
                      requestedPolicy: {type: string, description: Another plan that waits for a publisher's approval.}
                      formerPolicy: {type: string, description: The plan before the last change.}
                      user: {type: string, description: "The user who subscribed, or made the last request."}
                      reason: {type: string, description: That user's reason for the request that waits.}
                      requested: {type: integer, format: int64, description: The Unix time of the last request.}
                      decision:
                        type: object
                        description: A publisher's response to the last request.
                        properties:
                          policy: {type: string, description: The plan that was requested.}
                          approved: {type: boolean, description: False if it was declined.}
                          reason: {type: string, description: The publisher's text for the subscriber.}
                          time: {type: integer, format: int64, description: The Unix time of the decision.}
                      status: {type: string, enum: [UNBLOCKED, BLOCKED, PROD_ONLY_BLOCKED, ON_HOLD, REJECTED], description: UNBLOCKED is active. ON_HOLD waits for a publisher's approval.}
                      since: {type: integer, format: int64, description: The Unix time of its creation.}
