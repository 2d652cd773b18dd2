#!/usr/bin/env bash
# A dedicated and a shared gateway call an ordinary Service with HTTP, TLS and gRPC, and a TargetEndpoint, while their pods change.
# alone: it checks times that the product promises
# full (backends): it builds an image with Node.js
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it pushes an image to the cluster's registry"
# shellcheck source=tests/e2e/backends/pods/lib.sh
. "$E2E/backends/pods/lib.sh"
story "gateways follow the pods of their backends"
pods_prepare
pods_deploy blue 1
pods_deploy green 1
k apply -f - >/dev/null <<END
{apiVersion: v1, kind: Service, metadata: {name: stock},
  spec: {selector: {app: blue}, ports: [{name: http, port: 8080}, {name: tls, port: 8443}, {name: grpc, port: 50051}]}}
---
{apiVersion: wso2.com/v1alpha1, kind: TargetEndpoint, metadata: {name: orders},
  spec: {targetPort: 8080, deploy: {dockerImage: "$PODS_IMAGE", minReplicas: 2, maxReplicas: 2}}}
---
{apiVersion: wso2.com/v1alpha1, kind: SharedGateway, metadata: {name: shop}, spec: {replicas: 1}}
END
for name in dedicated member; do
	give "$name-swagger" <<END
openapi: 3.0.0
info: {title: $name, version: v1}
x-wso2-basePath: /$name
x-wso2-disable-security: true
x-wso2-production-endpoints: {urls: ["http://stock:8080"], advanceEndpointConfig: {circuitBreaker: {statusCodes: [500]}}}
paths:
  /http: {post: {}}
  /events: {get: {}}
  /tls: {post: {x-wso2-production-endpoints: {urls: ["https://stock:8443"]}}}
  /grpc: {post: {x-wso2-production-endpoints: {urls: ["http://stock.$NS.svc.cluster.local:50051"]}}}
  /slow: {post: {x-wso2-production-endpoints: orders}}
END
done
api dedicated '{"definition": {"configmapName": "dedicated-swagger", "endpointCertificates": ["stock-ca"]}}'
api member '{"definition": {"configmapName": "member-swagger", "endpointCertificates": ["stock-ca"]}, "sharedGateway": "shop"}'
for name in blue green orders; do pods_await $name; done
for name in dedicated member; do
	within 180 "the API $name is ready" ready $name
	quietly_within 30 "it responds" curl -fsSk -d '' "https://$(k get service $name -o jsonpath='{.spec.clusterIP}'):9095/$name/tls"
done
client callers.mjs dedicated member
