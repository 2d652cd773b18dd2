#!/usr/bin/env bash
# bench/validation/run.sh [--prepare | SUITE]: validation beside ajv and jsonschema-rs.
# With SUITE, a checkout of json-schema-org/JSON-Schema-Test-Suite, it runs those tests instead. Needs node, npm, h2load and valgrind.
set -euo pipefail
suite=${1:+$(readlink -f -- "$1")}
cd "$(dirname "$(readlink -f "$0")")/../.."
peers=$PWD/build/validation-peers
make -s gateway build/release/libgateway.a build/release/bin/toolkit
[[ -d $peers/node_modules ]] || npm install --silent --prefix "$peers" ajv@8 ajv-formats@3
[[ -d $peers/python ]] || pip install --quiet --target "$peers/python" 'jsonschema-rs>=0.66'
read -ra libraries < <(pkg-config --libs libcrypto libcjson libpcre2-8 lua5.4 expat zlib)
cc -std=c23 -D_GNU_SOURCE -O2 -g -I. bench/validation/engine.c build/release/libgateway.a -o "$peers/engine" "${libraries[@]}" -lm
[[ ${1:-} != --prepare ]] || exit 0
NODE_PATH=$peers/node_modules PYTHONPATH=$peers/python:bench/gateway python3 -B bench/validation/run.py build/release "$peers/engine" ${suite:+"$suite"}
