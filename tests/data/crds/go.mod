// Where the definitions of other projects' kinds come from: integration tests apply them.
module crds

go 1.27.0

require (
	github.com/openshift/api v0.0.0-20250710004639-926605d3338b
	github.com/prometheus-operator/prometheus-operator v0.85.0
	istio.io/api v1.24.0
)
