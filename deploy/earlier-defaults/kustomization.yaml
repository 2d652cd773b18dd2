# For an overlay that upgrades an installation of the first release: see docs/how-to/upgrade.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [builder]
patches:
  - path: keys.yaml
  - patch: |
      $patch: delete
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: services, namespace: wso2-system}
