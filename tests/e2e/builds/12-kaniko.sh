#!/usr/bin/env bash
# As shipped, Kaniko's executor runs a Dockerfile and pushes the image that serves.
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
BUILDER='' story "Kaniko builds the image"
observe "evt.build.image-ready.$NS.>"
document store '!/products' | give store-swagger
api store
backend
within 180 "the API is ready" ready store
within 30 "and answers" request 200 store /store/1.0.0/products

kubectl logs -n wso2-builds "job/$NS.store-kaniko" -c storegen-container >"$TMP/log"
sed 's/^/# /' "$TMP/log"
now "Kaniko's log has the stage" grep -F "Building stage '$(image gateway)'" "$TMP/log"
now "its COPY" grep -E 'COPY .* /etc/gateway/documents.jsonl' "$TMP/log"
now "for which it does not unpack the runtime image" grep -F 'Skipping unpacking' "$TMP/log"
running=$(k get pods -l app=store -o jsonpath='{.items[0].spec.containers[0].image}')
now "and the push of the image that runs" grep -E "Pushed .*/$NS.store@${running#*@}" "$TMP/log"
now "the build's test gateway ended without an alert of nginx" lacks '\[alert\]' kubectl logs -n wso2-builds "job/$NS.store-kaniko" -c compile
now "condition Built names the builder" is store Built 'True BuildSucceeded: *by builder kaniko'
within 10 "so does the event image-ready" grep -F '"builder":"kaniko"' "$TMP/events"
