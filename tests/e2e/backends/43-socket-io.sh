#!/usr/bin/env bash
# The real Socket.IO client and server, with two pods of the gateway and two of the backend.
# full (backends): it builds an image with Node.js
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
only_locally "it pushes an image to the cluster's registry"
# shellcheck source=tests/e2e/backends/pods/lib.sh
. "$E2E/backends/pods/lib.sh"
story "session affinity keeps each Socket.IO session on its pod"
pods_prepare
pods_deploy server 2
k expose deployment server --port=8080 >/dev/null
k expose deployment server --port=8080 --name=server-pods --cluster-ip=None >/dev/null
give chat-swagger <<END
openapi: 3.0.0
info: {title: chat, version: v1}
paths: {/socket.io/: {get: {}, post: {}}}
END
api chat '{"replicas": 2, "basePath": "/chat", "backends": [{"url": "http://server-pods:8080"}], "operations": [{"match": "*", "open": true}]}'
pods_await server
within 180 "the API is ready" ready chat
within 30 "a session can begin" request 200 chat '/chat/socket.io/?EIO=4&transport=polling'
client sessions.mjs none

pods=$(pods_of chat)
edit chat '{"sessionAffinity": {"address": true}}'
within 120 "affinity by address applies" ready chat
client sessions.mjs address
edit chat '{"sessionAffinity": {"address": null, "cookie": "route"}}'
within 120 "affinity by cookie applies" ready chat
now "without replacing a pod of the gateway" lacks . comm -23 <(echo "$pods") <(pods_of chat)
client sessions.mjs cookie

now "a headless Service causes no warning" lacks sessionAffinity condition chat UnusedFields
edit chat '{"backends": [{"url": "http://server:8080"}]}'
within 60 "the status names a Service that hides its pods, and the remedy" is chat UnusedFields '*Service "server" hides its pods*clusterIP: None*'
