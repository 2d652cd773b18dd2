# The operator, without the portal. docs/how-to/install-in-other-ways.md has an overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [crds, controller-artifacts, controller-configs]
configurations: [kustomize-fields.yaml]
