# Makes `images` of an overlay apply to TOOLKIT_IMAGE, RUNTIME_IMAGE and KANIKO_IMAGE too.
images:
  - {kind: Deployment, path: "spec/template/spec/containers[]/env[]/value"}
