#!/usr/bin/env bash
# client.sh python|typescript ARGUMENT...: runs client.py or client.cjs, after deploy/local/counterparts.sh mcp.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
tools=$here/../../../build/tools/mcp
[[ $1 == typescript ]] || exec "$tools/bin/python" "$here/client.py" "${@:2}"
NODE_PATH=$tools/node_modules exec node "$here/client.cjs" "${@:2}"
