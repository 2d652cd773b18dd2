# TargetEndpoint: a backend that OpenAPI documents refer to by name.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: targetendpoints.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  scope: Namespaced
  # Clusters that had version 1.x have true here, with which the API server refuses defaults.
  preserveUnknownFields: false
  names:
    kind: TargetEndpoint
    listKind: TargetEndpointList
    plural: targetendpoints
    singular: targetendpoint
    shortNames: [te]
    categories: [apim]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: URL, type: string, jsonPath: .status.url}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Problem, type: string, jsonPath: .status.problem}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A backend that OpenAPI documents refer to by its name. With an image the operator also runs it, as a Deployment of its
            own (privateJet), inside the gateway's pod (sidecar) or as a Knative Service (serverless).
          required: [spec]
          properties:
            apiVersion:
              type: string
              description: wso2.com/v1alpha1
            kind:
              type: string
              description: TargetEndpoint
            metadata:
              type: object
            spec:
              type: object
              description: What is wanted. Only people and their tools write it; the operator never does.
              required: [deploy]
              properties:
                protocol:
                  type: string
                  description: http or https. Has no effect beside applicationProtocol.
                applicationProtocol:
                  type: string
                  pattern: (?i)^(http|https|)$
                  description: http (default) or https.
                port:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 65535
                  description: Port of the Service; default 80 for http, 443 for https. Has no effect beside ports.
                targetPort:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 65535
                  description: Port that the container listens on; default port. Has no effect beside ports.
                ports:
                  type: array
                  description: Ports of the Service. OpenAPI documents mean the first.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [name, port]
                    properties:
                      name:
                        type: string
                        description: Name of the port.
                      port:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 65535
                        description: Port of the Service; 0 is 80 for http, 443 for https.
                      targetPort:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 65535
                        description: Port that the container listens on; 0 is port.
                deploy:
                  type: object
                  description: The backend's workload.
                  properties:
                    name:
                      type: string
                      description: Name of the container; default the TargetEndpoint's name.
                    dockerImage:
                      type: string
                      description: Image of the backend. Without one nothing is started, and an existing Service of this name is meant.
                    count:
                      type: integer
                      format: int32
                      description: Replicas, in the oldest form. Has no effect beside minReplicas.
                    minReplicas:
                      type: integer
                      format: int32
                      description: Replicas to start with and the least that the autoscaler keeps; default 1, of serverless 0.
                    maxReplicas:
                      type: integer
                      format: int32
                      description: The most replicas that the autoscaler makes; the default stands in the operator's configuration.
                    requestCPU:
                      type: string
                      description: CPU request, such as 500m.
                    reqMemory:
                      type: string
                      description: Memory request, such as 512Mi.
                    cpuLimit:
                      type: string
                      description: CPU limit.
                    memoryLimit:
                      type: string
                      description: Memory limit.
                    restricted:
                      type: boolean
                      description: Run the container as Pod Security restricted demands. Its image needs a numeric user other than 0.
                mode:
                  type: string
                  pattern: (?i)^(privateJet|sidecar|serverless|)$
                  description: privateJet (default), sidecar or serverless. Upper and lower case do not matter.
                type:
                  type: string
                  description: Accepted without effect.
                hostname:
                  type: string
                  description: Accepted without effect.
                endpointName:
                  type: string
                  description: Accepted without effect.
                endpointSecurity:
                  type: object
                  description: Accepted without effect.
                  properties:
                    username:
                      type: string
                      description: Accepted without effect.
                    password:
                      type: string
                      description: Accepted without effect.
                    type:
                      type: string
                      description: Accepted without effect.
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
                observedLabels:
                  type: string
                  description: A hash of the metadata.labels that were reconciled.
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
                        description: "Accepted, Programmed, UnusedFields, Ready, Reconciling, Stalled."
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
                url:
                  type: string
                  description: What the name stands for in OpenAPI documents.
