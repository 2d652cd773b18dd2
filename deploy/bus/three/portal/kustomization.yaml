# Beside the component above, for an installation with the portal.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [budget.yaml]
