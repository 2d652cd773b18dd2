# SCC restricted-v2 for namespace @NS@.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: restricted-v2}
webhooks:
  - name: scc.example.com
    clientConfig: {url: "@URL@", caBundle: "@CA@"}
    rules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: "@NS@"}}
    admissionReviewVersions: [v1]
    sideEffects: None
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: restricted-v2}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: "@NS@"}}
  variables:
    - {name: contexts, expression: "(object.spec.containers + object.spec.?initContainers.orValue([])).map(c, c.securityContext)"}
  validations:
    - message: "unable to validate against any security context constraint: runAsUser and fsGroup must be in the ranges: [1000650000, 1000659999]"
      expression: >-
        object.spec.securityContext.runAsUser >= 1000650000 && object.spec.securityContext.fsGroup >= 1000650000 &&
        variables.contexts.all(c, !has(c.runAsUser) || c.runAsUser >= 1000650000)
    - message: "unable to validate against any security context constraint: privileges, capabilities, seccomp profile, host or volume type"
      expression: >-
        variables.contexts.all(c, !has(c.privileged) && !c.allowPrivilegeEscalation && c.capabilities.drop == ['ALL'] && !has(c.capabilities.add)) &&
        object.spec.securityContext.seccompProfile.type == 'RuntimeDefault' &&
        !has(object.spec.hostNetwork) && !has(object.spec.hostPID) && !has(object.spec.hostIPC) &&
        object.spec.?volumes.orValue([]).all(v, has(v.configMap) || has(v.secret) || has(v.emptyDir) || has(v.projected) || has(v.downwardAPI))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: restricted-v2}
spec: {policyName: restricted-v2, validationActions: [Deny]}
