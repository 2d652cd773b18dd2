# Three servers of the bus, and two replicas of each service: docs/how-to/scale-the-operator.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [budgets.yaml]
configMapGenerator:
  - name: nats-config
    namespace: wso2-system
    behavior: merge
    files: [cluster.conf]
    options: {disableNameSuffixHash: true}
patches:
  - path: nats.yaml
  - target: {kind: Deployment, labelSelector: app.kubernetes.io/part-of=apim-operator}
    patch: |
      - {op: add, path: /spec/replicas, value: 2}
  - target: {kind: Deployment, name: watcher}
    patch: |
      - {op: add, path: /spec/template/spec/containers/0/env/0, value: {name: BUS_REPLICAS, value: "3"}}
