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
            A TargetEndpoint is a backend that APIs and OpenAPI documents refer to by name. If it has an image, the operator also
            runs it as a separate Deployment (privateJet), in the gateway's pod (sidecar) or as a Knative Service (serverless).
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
              description: The desired state. The operator never changes it.
              required: [deploy]
              properties:
                protocol:
                  type: string
                  description: The backend's protocol, http or https. Ignored if applicationProtocol is set.
                applicationProtocol:
                  type: string
                  pattern: (?i)^(http|https|)$
                  description: The backend's protocol, http (the default) or https.
                port:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 65535
                  description: The port of the Service. Defaults to 80 for http and 443 for https. Ignored if ports is set.
                targetPort:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 65535
                  description: The port that the container listens on. Defaults to the Service's port. Ignored if ports is set.
                ports:
                  type: array
                  description: The ports of the Service. Gateways call the first one.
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
                        description: The port of the Service. 0 means 80 for http and 443 for https.
                      targetPort:
                        type: integer
                        format: int32
                        minimum: 0
                        maximum: 65535
                        description: The port that the container listens on. 0 means the same as the Service's port.
                deploy:
                  type: object
                  description: The backend's workload.
                  properties:
                    name:
                      type: string
                      description: The name of the container. Defaults to the TargetEndpoint's name.
                    dockerImage:
                      type: string
                      description: >-
                        The backend's image. If omitted, no pods are started, and the TargetEndpoint refers to an existing Service
                        of the same name.
                    count:
                      type: integer
                      format: int32
                      description: A legacy field for the number of replicas. Ignored if minReplicas is set.
                    minReplicas:
                      type: integer
                      format: int32
                      description: >-
                        The initial number of replicas, which is also the autoscaler's minimum. Defaults to 1, or to 0 in
                        serverless mode.
                    maxReplicas:
                      type: integer
                      format: int32
                      description: The maximum number of replicas. The default comes from the operator's configuration.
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
                      description: >-
                        Run the container under the restricted Pod Security Standard. The image must have a numeric user other
                        than 0.
                mode:
                  type: string
                  pattern: (?i)^(privateJet|sidecar|serverless|)$
                  description: "How the backend is deployed: privateJet (the default), sidecar or serverless. Case-insensitive."
                type:
                  type: string
                  description: Accepted for compatibility, and ignored.
                hostname:
                  type: string
                  description: Accepted for compatibility, and ignored.
                endpointName:
                  type: string
                  description: Accepted for compatibility, and ignored.
                endpointSecurity:
                  type: object
                  description: Accepted for compatibility, and ignored.
                  properties:
                    username:
                      type: string
                      description: Accepted for compatibility, and ignored.
                    password:
                      type: string
                      description: Accepted for compatibility, and ignored.
                    type:
                      type: string
                      description: Accepted for compatibility, and ignored.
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
                  description: A hash of the metadata.labels that were reconciled.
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
                        description: "Accepted, Programmed, BackendsReady, ReplicasAvailable, UnusedFields, Ready, Reconciling, Stalled."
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
                url:
                  type: string
                  description: The URL at which gateways call this backend.
