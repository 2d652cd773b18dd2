# EventSubscriber: lets one program or team read the events of some namespaces from the message bus.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: eventsubscribers.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  # It can name any namespace, so rights within one namespace must not be enough to create it.
  scope: Cluster
  names:
    kind: EventSubscriber
    listKind: EventSubscriberList
    plural: eventsubscribers
    singular: eventsubscriber
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Namespaces, type: string, jsonPath: .spec.namespaces}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Message, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            An EventSubscriber grants read access to events. The operator creates the Secret <name>-events with an address, a user
            and a password. Deleting the EventSubscriber revokes the access.
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata:
              type: object
              properties:
                name: {type: string, maxLength: 63}
            spec:
              type: object
              description: Which events may be read, and where the Secret goes.
              required: [namespaces, secretNamespace]
              properties:
                namespaces:
                  type: array
                  description: >-
                    The namespaces whose events may be read. "*" selects all namespaces and the portal's events. Changing the list
                    deletes the subscriber's consumers.
                  minItems: 1
                  maxItems: 100
                  x-kubernetes-list-type: set
                  items: {type: string, maxLength: 63, pattern: '^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$'}
                secretNamespace:
                  type: string
                  description: The namespace of the Secret.
                  maxLength: 63
                  pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: "cannot be changed: delete the EventSubscriber and create it again"}
            status:
              type: object
              description: Written by the operator.
              default: {observedGeneration: -1}
              properties:
                observedGeneration: {type: integer, format: int64, description: The generation that this status is about.}
                secret:
                  type: object
                  description: >-
                    The Secret that the operator created. It is recorded here because the operator cannot read Secrets in other
                    namespaces.
                  properties:
                    uid: {type: string, description: The UID of the Secret.}
                    hash: {type: string, description: A hash of the Secret's data.}
                conditions:
                  type: array
                  description: Ready is True when the subscriber can connect and its stream receives events.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string, description: Ready.}
                      status: {type: string, enum: ["True", "False", Unknown], description: Whether the condition holds.}
                      reason: {type: string, description: A machine-readable reason in CamelCase.}
                      message: {type: string, description: The cause and the remedy.}
                      observedGeneration: {type: integer, format: int64, description: The generation that this condition is about.}
                      lastTransitionTime: {type: string, format: date-time, description: When the status last changed.}
