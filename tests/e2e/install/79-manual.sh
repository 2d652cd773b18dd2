#!/usr/bin/env bash
# Runs the commands of the tutorial, and of the how-to pages that continue its example.
# full (manual): it builds and rolls out many gateways, one after the other
# shellcheck source=tests/e2e/lib.sh
. "$(dirname "$(readlink -f "$0")")/../lib.sh"
# shellcheck source=tests/e2e/manual.sh
. "$E2E/manual.sh"
story "the commands of the manual work as printed"

mapfile -t pages < <(tutorial_pages)
same "the table of contents lists every page of the tutorial" "$(cd docs && printf '%s\n' tutorial/*.md | sort)" "$(printf '%s\n' "${pages[@]}" | sort)"
# shellcheck disable=SC2016 # the backticks are Markdown
now "the tutorial needs neither apictl, jq nor openssl" lacks '\<(apictl|jq|openssl)\>' sed -n '/^```sh$/,/^```$/p' docs/tutorial/*.md

# The tutorial looks up its backend's image in the Deployment that the demo creates.
k create deployment products-deployment --image="$(image products)" --replicas=0 >/dev/null

# The how-to pages need apictl, the document of the fifth page, and the backend that the last page removes.
PATH=$(readlink -f "$B/bin"):$PATH
manual_run "${pages[@]:0:5}" how-to/let-an-agent-call-an-api.md "${pages[@]:5:${#pages[@]}-6}" \
	how-to/upgrade.md how-to/migrate-from-ingress-nginx.md "${pages[-1]}"
