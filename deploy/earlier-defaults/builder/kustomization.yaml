# For an overlay that upgrades from 0.1.0 and keeps its builds without root: see CHANGELOG.md#upgrade-from-010.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: controller-config, namespace: wso2-system}
      data: {builder: null}
  - patch: |
      apiVersion: v1
      kind: Namespace
      metadata:
        name: wso2-builds
        labels: {pod-security.kubernetes.io/enforce: restricted}
