# Tells kustomize which fields of the operator's kinds refer to other objects (docs/how-to/from-staging-to-production.md).
nameReference:
  - kind: ConfigMap
    fieldSpecs:
      - {kind: API, path: spec/definition/configmapName}
      - {kind: API, path: spec/definition/swaggerConfigmapNames}
      - {kind: API, path: spec/definition/overlays}
      - {kind: API, path: spec/definition/hooks}
  - kind: Secret
    fieldSpecs:
      - {kind: API, path: spec/tlsSecretName}
      - {kind: API, path: spec/backendSecrets}
      - {kind: API, path: spec/definition/endpointCertificates}
      - {kind: SharedGateway, path: spec/tlsSecretName}
      - {kind: SharedGateway, path: spec/hosts/tlsSecretName}
      - {kind: Security, path: spec/certificate}
      - {kind: Security, path: spec/credentials}
      - {kind: Security, path: spec/sharedKey/secret}
      - {kind: Security, path: spec/securityConfig/certificate}
      - {kind: Security, path: spec/securityConfig/credentials}
      - {kind: Security, path: spec/securityConfig/sharedKey/secret}
  - kind: Security
    fieldSpecs:
      - {kind: API, path: spec/security}
      - {kind: API, path: spec/operations/security}
      - {kind: API, path: spec/routes/security}
      - {kind: APIPolicy, path: spec/defaults/security}
      - {kind: APIPolicy, path: spec/overrides/security}
  - kind: RateLimiting
    fieldSpecs:
      - {kind: API, path: spec/rateLimits}
      - {kind: API, path: spec/operations/rateLimits}
      - {kind: API, path: spec/routes/rateLimits}
      - {kind: API, path: spec/portal/plans/name}
      - {kind: Security, path: spec/consumers/plan}
      - {kind: APIPolicy, path: spec/defaults/rateLimits}
      - {kind: APIPolicy, path: spec/overrides/rateLimits}
  - kind: TargetEndpoint
    fieldSpecs:
      - {kind: API, path: spec/backends/targetEndpoint}
      - {kind: API, path: spec/operations/backends/targetEndpoint}
      - {kind: API, path: spec/routes/backends/targetEndpoint}
  - kind: SharedGateway
    fieldSpecs: [{kind: API, path: spec/sharedGateway}]
  - kind: Service
    fieldSpecs: [{kind: API, path: spec/definition/fromService}]
  - kind: Gateway
    fieldSpecs: [{kind: API, path: spec/httpRoute/parentRef/name}]
