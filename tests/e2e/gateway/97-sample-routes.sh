#!/usr/bin/env bash
# The sample "routes": the calls of its README.
# full (features): a further sample
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
story "routes put two services behind one gateway"
key=$(sed -n 's/^KEY=//p' deploy/samples/routes/README.md)
sample routes/backends.yaml | k apply -f - >/dev/null
sample routes/api.yaml | k apply -f - >/dev/null

within 180 "the API is ready" ready shop
within 60 "an open route reaches its own backend" prints Apples request 200 shop /products/101
within 60 "another one changes the path" prints Rex request 200 shop /pets/55
now "the third needs credentials" request 401 shop /inventory/301
now "and accepts the README's key" request 200 shop /inventory/301 -H "api_key: $key"
now "a path without a route is not forwarded" request 404 shop /reviews/301
