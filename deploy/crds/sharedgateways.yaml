# SharedGateway: gateway pods that serve several APIs of one namespace.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: sharedgateways.wso2.com
  labels:
    app.kubernetes.io/part-of: apim-operator
spec:
  group: wso2.com
  scope: Namespaced
  names:
    kind: SharedGateway
    listKind: SharedGatewayList
    plural: sharedgateways
    singular: sharedgateway
    categories: [apim]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Initial-Replicas, type: integer, jsonPath: .spec.replicas}
        - {name: Members, type: integer, jsonPath: .status.memberCount}
        - {name: Endpoint, type: string, jsonPath: .status.endpoint}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Problem, type: string, jsonPath: .status.problem}
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A SharedGateway runs one Deployment, Service and autoscaler for its members, which are the APIs in its namespace that
            name it in spec.sharedGateway.
          properties:
            apiVersion: {type: string, description: wso2.com/v1alpha1}
            kind: {type: string, description: SharedGateway}
            metadata: {type: object}
            spec:
              type: object
              description: The desired state. Except for hosts, each field has the same meaning as in an API with its own pods.
              default: {}
              properties:
                hosts:
                  type: array
                  description: The host names that members may name in their spec.hosts.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string, description: "A host name such as api.example.com, or a wildcard for one label such as *.apps.example.com."}
                      tlsSecretName:
                        type: string
                        description: >-
                          A Secret of type kubernetes.io/tls with this host's certificate. Without a usable one,
                          the host has the certificate of the wildcard above it, or else the gateway's.
                      redirectTo:
                        type: string
                        description: >-
                          An exact host of this list, to which all calls are redirected with status 308. That host must not
                          redirect.
                replicas:
                  type: integer
                  format: int64
                  minimum: 0
                  default: 1
                  description: The initial number of gateway pods, which is also the autoscaler's minimum. Defaults to 1.
                environmentVariables:
                  type: array
                  description: Environment variables for the gateway container, each written as KEY=VALUE.
                  x-kubernetes-list-type: atomic
                  items: {type: string}
                resources:
                  type: object
                  description: The compute resources of the gateway container, capped at the administrator's maximum.
                  properties:
                    requests:
                      type: object
                      description: The resources that a node reserves for the container.
                      properties:
                        cpu: {x-kubernetes-int-or-string: true, description: "The gateway's CPU request. In a default installation, it is 20m."}
                        memory: {x-kubernetes-int-or-string: true, description: "The gateway's memory request. In a default installation, it is 32Mi."}
                    limits:
                      type: object
                      description: The maximum resources that the container may use.
                      properties:
                        cpu: {x-kubernetes-int-or-string: true, description: "The gateway's CPU limit. In a default installation, it is 2."}
                        memory: {x-kubernetes-int-or-string: true, description: "The gateway's memory limit. In a default installation, it is 128Mi."}
                autoscaling:
                  type: object
                  description: Configures the gateway's autoscaler. The minimum number of pods is spec.replicas.
                  properties:
                    maxReplicas:
                      type: integer
                      description: The maximum number of pods, capped at the administrator's maximum.
                      minimum: 1
                    cpuPercent:
                      type: integer
                      description: >-
                        The target CPU utilization, as a percentage of the CPU request. Replaces the metrics in the operator's
                        configuration.
                      minimum: 1
                      maximum: 1000
                placement:
                  type: object
                  description: Where the gateway's pods run.
                  properties:
                    nodeSelector:
                      type: object
                      description: Has the same meaning as in a pod spec.
                      additionalProperties: {type: string}
                    affinity:
                      type: object
                      description: Has the same meaning as in a pod spec.
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      type: array
                      description: >-
                        Tolerations, as in a pod spec. Only taints that the administrator lists in toleratedTaints can be
                        tolerated.
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        properties:
                          key: {type: string, description: Matched against the taint's field of the same name.}
                          operator: {type: string, description: Equal or Exists.}
                          value: {type: string, description: Matched against the taint's field of the same name.}
                          effect: {type: string, description: Matched against the taint's field of the same name.}
                          tolerationSeconds: {type: integer, description: How many seconds a pod tolerates a NoExecute taint before it is evicted.}
                    spreadOver:
                      type: array
                      description: >-
                        Node labels, such as topology.kubernetes.io/zone. Where possible, pods are spread across the values of
                        these labels.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                drainSeconds:
                  type: integer
                  minimum: 1
                  maximum: 3600
                  description: How many seconds open calls and streams have to finish when a pod is replaced. Defaults to 20.
                disruptionBudget:
                  type: object
                  description: Creates a PodDisruptionBudget for the gateway.
                  properties:
                    maxUnavailable:
                      type: integer
                      description: The maximum number of pods that may be evicted at a time.
                      minimum: 1
                tlsSecretName: {type: string, description: A Secret of type kubernetes.io/tls with the certificate that callers see.}
                service:
                  type: object
                  description: The gateway's Service.
                  properties:
                    type:
                      type: string
                      enum: [ClusterIP, LoadBalancer]
                      description: >-
                        ClusterIP gives the gateway no load balancer, even in the default operatorMode. If it has an Ingress or is
                        shared, its pods are then replaced to trust one proxy. LoadBalancer confirms the load balancer of that mode.
                    port: {type: integer, minimum: 1, maximum: 65535, description: "The Service's HTTPS port, such as 443. Defaults to httpsPort, on which the pods listen in any case."}
                    annotations:
                      type: object
                      description: Annotations for the Service, for example to request an internal load balancer.
                      additionalProperties: {type: string}
                    dualStack: {type: boolean, description: "Give the Service both an IPv4 and an IPv6 address, if the cluster supports both."}
                    loadBalancerClass:
                      type: string
                      description: >-
                        The load balancer implementation, such as service.k8s.aws/nlb. Defaults to that of the cluster. To change
                        the class of a running gateway, you must also delete its Service.
                    loadBalancerSourceRanges:
                      type: array
                      description: The CIDR ranges from which the load balancer accepts connections. Defaults to all addresses.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
                    redirectHTTP:
                      type: boolean
                      description: Opens port 80 of the gateway's own load balancer, which redirects GET and HEAD to HTTPS. Defaults to false.
                    acmeHosts:
                      type: array
                      description: >-
                        Up to 100 host names whose HTTP-01 challenges port 80 forwards to cert-manager's solver. Needs redirectHTTP.
                        With this field, the gateway starts before the Secret of tlsSecretName exists.
                      x-kubernetes-list-type: atomic
                      items: {type: string}
            status:
              type: object
              description: The observed state. Only the operator writes it.
              # The default keeps tools that use kstatus from treating a new object as reconciled.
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
                        description: "The type of the condition, such as Accepted, ResolvedRefs, Programmed, Exposed, Ready, Reconciling or Stalled."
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
                      kind: {type: string, description: "Kind of the object that was read, such as ConfigMap."}
                      namespace: {type: string, description: Namespace of the object.}
                      name: {type: string, description: Name of the object.}
                      resourceVersion: {type: string, description: The version that was read; empty when the object did not exist.}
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
                      kind: {type: string, description: "Kind of the created object, such as Deployment."}
                      name: {type: string, description: Name of the object.}
                      version: {type: string, description: A fingerprint of the object as the API server stores it.}
                      state:
                        type: string
                        description: >-
                          The object's state in one word, such as Available or Failed. Empty if there is no state to report.
                      applied: {type: string, description: A fingerprint of the object as the operator applied it.}
                volumes:
                  type: object
                  description: The Secrets and ConfigMaps that the gateway's pods mount.
                  properties:
                    hashes:
                      type: object
                      description: A salted hash of each volume's contents.
                      additionalProperties: {type: string}
                    changedAt: {type: string, description: When the contents last changed. Present only while a pod may still have the old contents.}
                endpoint: {type: string, description: "The external address of the gateway, or <pending>."}
                replicas:
                  type: integer
                  format: int64
                  description: The spec.replicas that the gateway was deployed with.
                expiringSecret: {type: string, description: "With hosts, the Secret whose certificate expires first. Present only if that is soon or has happened."}
                memberCount: {type: integer, description: The number of APIs that the gateway serves.}
                usedPercent:
                  type: object
                  description: How full the gateway is. At 100, it refuses new members or new callers.
                  properties:
                    documents: {type: integer, description: "The room for the members' documents, hooks and settings."}
                    credentials: {type: integer, description: The room for the credentials and deny lists of their Securities.}
                    memory: {type: integer, description: The memory for loaded members. Absent if no ready pod reports it.}
                members:
                  type: array
                  description: The gateway's members.
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string, description: Name of the API.}
                      revision: {type: string, description: The newest revision that the API offers. Absent until its image is built.}
                      reason: {type: string, description: "Why the gateway refuses that revision: BasePathTaken or SharedGatewayFull."}
                      message: {type: string, description: Explains the refusal.}
                      basePaths:
                        type: array
                        description: The base paths that the API holds in this gateway.
                        items: {type: string}
                      hosts:
                        type: array
                        description: The hosts at which the API may have an Ingress or another route.
                        items: {type: string}
                      hostNames:
                        type: array
                        description: The API's spec.hosts in its newest admitted revision. Absent if it is served at every host.
                        items: {type: string}
                packs:
                  type: object
                  description: The Secrets in which the pods get the members' documents, settings and credentials.
                  properties:
                    hash: {type: string, description: A salted hash of their contents.}
                    changedAt: {type: string, description: When the contents last changed. Present only for a few seconds.}
