# shellcheck shell=bash
# Helpers for the scenarios whose backend is server.mjs. Source this file after ../../lib.sh.

PODS_IMAGE=$LOCAL_REGISTRY/pods:$$

# pods_prepare: pushes the image, and makes a certificate for the Service "stock", which the Secret "stock-ca" vouches for.
pods_prepare() {
	now "the backend has an image" env HOME="$OWN_HOME" "$E2E/backends/pods/image.sh" "docker://$PODS_IMAGE"
	openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=stock -addext subjectAltName=DNS:stock -keyout "$TMP/tls.key" -out "$TMP/tls.crt" 2>/dev/null
	k create secret generic stock-tls --from-file=KEY="$TMP/tls.key" --from-file=CERTIFICATE="$TMP/tls.crt" >/dev/null
	k create secret generic stock-ca --from-file=certificate.crt="$TMP/tls.crt" >/dev/null
	no_limits
}

pods_deploy() { # NAME REPLICAS
	k apply -f - >/dev/null <<-END
		{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1}, spec: {replicas: $2, selector: {matchLabels: {app: $1}},
		  template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: server, image: "$PODS_IMAGE", envFrom: [{secretRef: {name: stock-tls}}],
		    readinessProbe: {httpGet: {path: /ready, port: 8080}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 1}}]}}}}
	END
}

pods_await() { quietly_within 120 "the pods of $1 run" k rollout status "deployment/$1" --timeout=1s; }

# client SCRIPT [ARGUMENT…]: runs a script of this folder, which prints its own results.
client() {
	NS=$NS PATIENCE=$PATIENCE NODE_PATH=$TREE/build/tools/socket-io/node_modules node "$E2E/backends/pods/$1" "${@:2}"
}
