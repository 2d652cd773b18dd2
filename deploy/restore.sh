#!/usr/bin/env bash
# restore.sh BACKUP [NAMESPACE...]: restores the output of backup.sh, or only these namespaces of it. See docs/backup.md.
# It replaces existing objects, deletes none, and can be run again after a failure. It needs kubectl and jq.
# shellcheck disable=SC2016 # the variables in single quotes are jq's
set -euo pipefail
if (($# == 0)) || [[ $1 == -* ]]; then
	sed -n '2,3s/^# //p' "$0" >&2
	exit 2
fi
here=$(dirname "$(readlink -f "$0")")
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
ATTEMPTS=5
MANAGER=apim-restore # as in restore.jq

fail() { echo "error: $*" >&2; exit 1; }
query() { jq -c -L "$here" "include \"restore\"; $1" "${@:2}"; } # FILTER ARGUMENT...

# A set is a file in $tmp with one saved object on each line.

# compare SET FILTER: runs the filter on {saved, live} for each object of the set. `live` is null if the object does not exist.
compare() {
	[[ -s $tmp/$1 ]] || return 0
	kubectl get -f "$tmp/$1" --ignore-not-found --show-managed-fields -o json >"$tmp/live" &&
		query "(\$live | by_key) as \$live | inputs | {saved: ., live: \$live[key]} | $2" -n --slurpfile live "$tmp/live" "$tmp/$1"
}

# write SET FILTER VERB [FLAG...]: sends the objects that the filter prints. A running controller can cause conflicts, so it retries.
write() {
	local attempt
	for ((attempt = 1; attempt <= ATTEMPTS; attempt++)); do
		compare "$1" "changes($2)" >"$tmp/changes" || return 1
		[[ -s $tmp/changes ]] || return 0
		kubectl "${@:3}" --field-manager="$MANAGER" --validate=false -f "$tmp/changes" >/dev/null 2>"$tmp/errors" && return
		sleep "$attempt"
	done
	cat "$tmp/errors" >&2
	return 1
}

contents_restore() {
	write "$1" 'select(.live) | replacement' replace
	write "$1" 'select(.live | not) | .saved | manifest' create
}

# The API server gives each field that a request changes to the sender, so the former managers need a request of their own.
managers_restore() {
	local patch
	write "$1" with_managers replace
	compare "$1" last_applied_patch >"$tmp/patches"
	while read -r patch; do
		printf '%s\n' "$patch" >"$tmp/patch"
		kubectl patch -f "$tmp/patch" --type=merge --patch-file="$tmp/patch" --field-manager=kubectl-client-side-apply >/dev/null
	done <"$tmp/patches"
}

backup_read() { # BACKUP [NAMESPACE...]
	local namespace
	if ! jq -c 'select(.kind == "List" and (.items | length > 0))' "$1" >"$tmp/backup" || [[ ! -s $tmp/backup ]]; then
		fail "$1 is not a backup; pass a file that backup.sh wrote"
	fi
	query saved_items "$tmp/backup" >"$tmp/all"
	query 'select(home | is_chosen)' "$tmp/all" --args "${@:2}" >"$tmp/items"
	for namespace in "${@:2}"; do
		[[ -n $(query 'select(home == $name).kind' --arg name "$namespace" "$tmp/items") ]] ||
			fail "$1 has no namespace \"$namespace\"; it has $(query 'map(home // empty) | unique | join(", ")' -rs "$tmp/all")"
	done
	query 'select(is_reconciled | not)' "$tmp/items" >"$tmp/inputs"
	query 'select(is_reconciled)' "$tmp/items" >"$tmp/owners"
}

# Creates the missing CRDs. The backups of earlier releases have none, so those beside this script stand in.
definitions_restore() {
	query '.restore.definitions[]?' "$tmp/backup" >"$tmp/definitions"
	if [[ ! -s $tmp/definitions ]]; then
		echo "warning: this backup has no field managers, rollbacks or holders of base paths; see docs/how-to/upgrade.md" >&2
		kubectl create --dry-run=client --validate=false -f "$here/crds" -o json |
			query 'join_helm_release($all)' --slurpfile all "$tmp/all" >"$tmp/definitions"
	fi
	compare definitions 'select(.live | . == null or is_unfinished).saved' >"$tmp/new-definitions"
	write new-definitions 'select(.live | not) | .saved | manifest' create
	managers_restore new-definitions
	kubectl wait --for=condition=Established --timeout=2m -f "$tmp/definitions" >/dev/null
}

# Sorts the records of the chosen namespaces' base paths into `claims`, and `lost-claims` for those that others have taken since.
claims_choose() { # [NAMESPACE...]
	echo '{"items": []}' >"$tmp/holders"
	(($# == 0)) || kubectl get configmaps -n wso2-system -l apim.wso2.com/holder -o json >"$tmp/holders"
	query 'map(select(is_claim)) | (($holders[0].items | map(.data)) - map(.data)) as $newer
		| .[] | select(.data.namespace | is_chosen) | {record: ., is_lost: (.data | overlaps($newer[]))}' \
		-s --slurpfile holders "$tmp/holders" "$tmp/all" --args "$@" >"$tmp/verdicts"
	query 'select(.is_lost | not).record' "$tmp/verdicts" >"$tmp/claims"
	query 'select(.is_lost).record' "$tmp/verdicts" >"$tmp/lost-claims"
	query '.data | "warning: API \(.namespace)/\(.api) must claim \(.host)\(.path) again, because another API has claimed an overlapping path since"' \
		-r "$tmp/lost-claims" >&2
}

# Generated objects come before their owners, so that a running operator finds them and does not start from nothing.
generated_restore() {
	query 'generated_for($owners; $lost)' --slurpfile owners "$tmp/lost-owners" --slurpfile lost "$tmp/lost-claims" "$tmp/backup" >"$tmp/generated"
	write generated 'select(.live | not) | .saved | manifest | orphan' create || is_complete=false
	write generated 'select(.live | is_unfinished) | with_managers' replace
}

owner_references_restore() {
	compare lost-owners '.live // empty' >"$tmp/new-owners"
	query '($owners | by_key) as $owners | inputs | with_new_uids($owners)' -n --slurpfile owners "$tmp/new-owners" "$tmp/generated" >"$tmp/children"
	write children with_owner replace
}

backup_read "$@"
is_complete=true
trap '(($? == 0)) || echo "error: the restore is incomplete; correct the error above, and run this command again" >&2; rm -rf "$tmp"' EXIT
definitions_restore
claims_choose "${@:2}"
contents_restore inputs
contents_restore claims
managers_restore inputs

# An owner that still has its uid was never lost, and has a newer status and newer children than the backup.
compare owners 'select(.live.metadata.uid != .saved.metadata.uid).saved' >"$tmp/lost-owners"
generated_restore
contents_restore owners
write lost-owners with_status replace --subresource=status
managers_restore owners
owner_references_restore

# While a holder was missing, a running operator may have given its path to another API.
contents_restore claims
managers_restore claims
$is_complete
echo "restored $(cat "$tmp"/{items,generated} | grep -c '') objects"
