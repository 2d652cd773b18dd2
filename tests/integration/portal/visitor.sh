#!/usr/bin/env bash
# visitor.sh: the reference, the company's pages and hostile texts, without signing in: make portal-browser.
# shellcheck disable=SC2317 # tests are called by name
set -uo pipefail
# shellcheck source=tests/integration/support/shell.sh
. "$(dirname "$0")/../support/shell.sh"
# shellcheck source=tests/integration/support/portal.sh
. tests/integration/support/portal.sh

front=$(free_port)
start_pages "$front"
trap 'kill "$nginx_pid"; rm -rf "$TMP"' EXIT

export TMP PORTAL=https://127.0.0.1:$front SHOTS=${SHOTS:-$bin/../screenshots}
PASSWORD=$(admin_password)
export PASSWORD
mkdir -p "$SHOTS"

test_visitor_reads_the_reference_and_hostile_texts_stay_inert() { timeout "$(patience_for 400)" python3 -B tests/integration/portal/visitor.py; }

run_tests
