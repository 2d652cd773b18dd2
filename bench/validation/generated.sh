#!/usr/bin/env bash
# bench/validation/generated.sh DOCUMENT...: requests of schemathesis through a gateway.
# Fails if a valid request is refused or an invalid one arrives, and prints these requests.
set -euo pipefail
: "${1:?usage: bench/validation/generated.sh DOCUMENT...}"
mapfile -t documents < <(readlink -f "$@")
cd "$(dirname "$(readlink -f "$0")")/../.."
make -s gateway build/release/bin/toolkit build/tools/schemathesis
status=0
{
	cat <<TEXT
# Generated requests

\`bench/validation/generated.sh DOCUMENT...\`, commit $(git rev-parse --short HEAD), $(date +%F), $(build/tools/schemathesis/bin/schemathesis --version | tr -d ,), seed 1.

Each operation of a published document gets up to 50 valid and 50 invalid requests. The gateway has \`validation.requests: enforce\`.
The documents lose their servers, their security and their XML request bodies, which the gateway does not validate.
"Path refused" counts the [documented refusals of paths](../../docs/reference/openapi.md#requests).
"Form incomplete" counts refused forms that the client did not send as generated: it drops an empty list, and the values of an object.
Goal: no other valid request is refused, and no invalid one arrives.

TEXT
	HYPOTHESIS_STORAGE_DIRECTORY=build/hypothesis PYTHONHASHSEED=0 build/tools/schemathesis/bin/python -B bench/validation/generated.py build/release/bin "${documents[@]}" || status=$?
} >build/validation-requests.md
cat build/validation-requests.md
exit "$status"
