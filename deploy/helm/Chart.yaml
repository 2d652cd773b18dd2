# deploy/dist/chart.sh adds the manifests, the configuration keys, the digests of the images, and the version.
apiVersion: v2
name: apim-operator
description: API management for Kubernetes. Builds and runs a gateway for each API, from routes or an OpenAPI document.
version: 0.0.0
kubeVersion: ">=1.27.0-0"
