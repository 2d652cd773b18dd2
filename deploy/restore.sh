#!/usr/bin/env bash
# shellcheck disable=SC2016 # the variables in single quotes are jq's
# restore.sh [OPTION...] BACKUP [NAMESPACE...]: restores the output of backup.sh, or only these namespaces of it. See docs/backup.md.
# It deletes no object, and can be run again after a failure. It needs kubectl and jq.
# If objects have changed since the backup, it lists them and stops, unless you pass --missing or --replace.
#
#   --missing       only create the missing objects, and keep those that differ
#   --replace       also return the changed objects to the backup, which undoes later revocations
#   --dry-run       print the changes without making them
#   --context NAME  use this context of kubectl instead of the current one
#   --force         restore even if the cluster has APIs and other keys than the backup
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
ATTEMPTS=5
MANAGER=apim-restore # as in restore.jq

fail() { echo "error: $*" >&2; exit 1; }
query() { jq -c -L "$here" "include \"restore\"; include \"restore-plan\"; $1" "${@:2}"; } # FILTER ARGUMENT...
kubectl() { command kubectl ${context:+"--context=$context"} "$@"; }

usage() { # [ERROR]
	(($# == 0)) || echo "error: $1" >&2
	sed -n '3,/^set/s/^# \{0,1\}//p' "$0" >&2
	exit 2
}

arguments_parse() {
	context='' is_missing_only=false is_replacing=false is_dry_run=false is_forced=false operands=()
	while (($# > 0)); do
		case $1 in
		--missing) is_missing_only=true ;;
		--replace) is_replacing=true ;;
		--dry-run) is_dry_run=true ;;
		--force) is_forced=true ;;
		--context=?*) context=${1#*=} ;;
		--context | --context=)
			[[ $1 == --context && ${2:-} == [^-]* ]] || usage "--context needs a name from \"kubectl config get-contexts\""
			context=$2
			shift
			;;
		-h | --help) usage ;;
		-*) usage "there is no option $1" ;;
		*) operands+=("$1") ;;
		esac
		shift
	done
	((${#operands[@]} > 0)) || usage
	! { $is_missing_only && $is_replacing; } || usage "--missing keeps the objects that --replace replaces; pass only one of them"
}

# A set is a file in $tmp with one saved object on each line.

# compare SET FILTER: runs the filter on {saved, live} for each object of the set. `live` is null if the object does not exist.
compare() {
	[[ -s $tmp/$1 ]] || return 0
	kubectl get -f "$tmp/$1" --ignore-not-found --show-managed-fields -o json >"$tmp/live" &&
		query "(\$live | by_key) as \$live | inputs | {saved: ., live: \$live[key]} | $2" -n --slurpfile live "$tmp/live" "$tmp/$1"
}

# write SET FILTER VERB [FLAG...]: sends the objects that the filter prints. A running controller can cause conflicts, so it retries
# the objects that failed. Sending the others again would make the controller write them again, too.
write() {
	local attempt
	cp "$tmp/$1" "$tmp/pending"
	for ((attempt = 1; attempt <= ATTEMPTS; attempt++)); do
		compare pending "changes($2)" >"$tmp/changes" || return 1
		[[ -s $tmp/changes ]] || return 0
		kubectl "${@:3}" --field-manager="$MANAGER" --validate=false -f "$tmp/changes" -o json >"$tmp/written" 2>"$tmp/errors" && return
		query '($written | by_key) as $written | inputs | select($written[key] | not)' -n --slurpfile written "$tmp/written" "$tmp/pending" >"$tmp/failed"
		mv "$tmp/failed" "$tmp/pending"
		sleep "$attempt"
	done
	cat "$tmp/errors" >&2
	return 1
}

contents_restore() {
	! $is_replacing || write "$1" 'select(.live) | replacement' replace
	write "$1" 'select(.live | not) | .saved | manifest' create
}

# A running operator changes the records of claims while their holders are missing, so every restore but --missing writes them again.
claims_restore() {
	$is_missing_only || write claims 'select(.live) | replacement' replace
	write claims 'select(.live | not) | .saved | manifest' create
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
	if ! jq -c 'select(.kind == "List" and any(.items[]; .kind == "Namespace" or (.apiVersion | startswith("wso2.com/"))))' "$1" >"$tmp/backup" || [[ ! -s $tmp/backup ]]; then
		fail "$1 is not a backup; pass a file that backup.sh wrote"
	fi
	query saved_items "$tmp/backup" >"$tmp/all"
	query 'select(is_wanted)' "$tmp/all" --args "${@:2}" >"$tmp/items"
	for namespace in "${@:2}"; do
		[[ -n $(query 'select(home == $name).kind' --arg name "$namespace" "$tmp/items") ]] ||
			fail "$1 has no namespace \"$namespace\"; it has $(query 'map(home // empty) | unique | join(", ")' -rs "$tmp/all")"
	done
}

# Prints the context, and keeps it for all later requests, even if another terminal changes the current one.
cluster_open() {
	[[ -n $context ]] || context=$(kubectl config current-context 2>/dev/null) || true
	echo "context: ${context:-(none)}"
	{
		kubectl get crds -o 'jsonpath={range .items[?(@.spec.group=="wso2.com")]}{.spec.names.kind}{"\n"}{end}'
		kubectl get --raw /apis/admissionregistration.k8s.io/v1 | jq -r '.resources[].kind'
		printf '%s\n' Namespace ConfigMap Secret NetworkPolicy
	} | jq -R . >"$tmp/kinds"
}

# Each installation generates its own apim-api-keys. A cluster without that Secret may need it from this backup.
cluster_check() {
	local live saved apis
	grep -qx '"API"' "$tmp/kinds" || return 0
	live=$(kubectl get secret apim-api-keys -n wso2-system --ignore-not-found -o json | jq -cS .data)
	saved=$(query 'select(key == "v1/Secret/wso2-system/apim-api-keys").data' -S "$tmp/all")
	[[ -n $live && $live != "$saved" ]] || return 0
	apis=$(kubectl get apis.wso2.com --all-namespaces -o name)
	[[ -z $apis ]] || fail "this cluster has APIs, and its Secret wso2-system/apim-api-keys differs from the backup," \
		"so it may be another installation; choose the cluster with --context, or add --force"
}

# Stops if the restore would undo a change that somebody has made since the backup.
conflicts_check() { # [NAMESPACE...]
	local conflicts
	conflicts=$(query '"  " + conflicts' -rs "$tmp/pairs" --args "$@")
	[[ -z $conflicts ]] || fail "nothing was restored, because these objects have changed since the backup:
$conflicts
Add --missing to keep them as they are, or --replace to return them to the backup, which also undoes revocations."
}

# Compares the chosen objects with the cluster, prints what will happen, and sorts those to write into `inputs`, `claims` and `owners`.
plan_make() { # [NAMESPACE...]
	local kinds=(--slurpfile kinds "$tmp/kinds")
	query 'select(is_claim | not)' "$tmp/items" | cat - "$tmp/claims" >"$tmp/chosen"
	query 'select(.kind | IN($kinds[]))' "${kinds[@]}" "$tmp/chosen" >"$tmp/served"
	query 'select(.kind | IN($kinds[]) | not)' "${kinds[@]}" "$tmp/chosen" >"$tmp/unserved"
	query 'select(is_admission_policy) | "warning: \(title) is left out, because it needs Kubernetes 1.30; see docs/rights.md"' -r "$tmp/unserved" >&2
	compare served . >"$tmp/pairs"
	query 'select(is_admission_policy | not) | {saved: .}' "$tmp/unserved" >>"$tmp/pairs"
	$is_missing_only || $is_replacing || conflicts_check "$@"
	query "plan($is_missing_only; $is_replacing)" -s "$tmp/pairs" --args "$@" >"$tmp/plan"
	query plan_line -r "$tmp/plan"
	query 'select(.action | IN("keep", "skip") | not).saved' "$tmp/plan" >"$tmp/items"
	query 'select(is_reconciled or is_claim | not)' "$tmp/items" >"$tmp/inputs"
	query 'select(is_claim)' "$tmp/items" >"$tmp/claims"
	query 'select(is_reconciled)' "$tmp/items" >"$tmp/owners"
}

# Creates the missing CRDs. The backups of earlier releases have none, so those beside this script stand in.
definitions_restore() {
	query '.restore.definitions[]?' "$tmp/backup" >"$tmp/definitions"
	if [[ ! -s $tmp/definitions ]]; then
		echo "warning: this backup has no field managers, rollbacks or holders of base paths; see CHANGELOG.md#upgrade-from-050" >&2
		kubectl create --dry-run=client --validate=false -f "$here/crds" -o json |
			query 'join_helm_release($all)' --slurpfile all "$tmp/all" >"$tmp/definitions"
	fi
	compare definitions 'select(.live | . == null or is_unfinished).saved' >"$tmp/new-definitions"
	write new-definitions 'select(.live | not) | .saved | manifest' create
	managers_restore new-definitions
	local await=(kubectl wait --for=condition=Established --timeout=2m -f "$tmp/definitions")
	# kubectl wait fails at once for a CRD that has no conditions yet.
	"${await[@]}" >/dev/null 2>&1 || { sleep 2 && "${await[@]}" >/dev/null; }
}

# Sorts the records of the chosen namespaces' base paths into `claims`, and `lost-claims` for those that others have taken since.
claims_choose() { # [NAMESPACE...]
	echo '{"items": []}' >"$tmp/holders"
	if (($# > 0)) || $is_missing_only; then kubectl get configmaps -n wso2-system -l apim.wso2.com/holder -o json >"$tmp/holders"; fi
	query 'map(select(is_claim)) | (($holders[0].items | map(.data)) - map(.data)) as $newer
		| .[] | select(any(home, .data.namespace; is_chosen)) | {record: ., is_lost: (.data | overlaps($newer[]))}' \
		-s --slurpfile holders "$tmp/holders" "$tmp/all" --args "$@" >"$tmp/verdicts"
	query 'select(.is_lost | not).record' "$tmp/verdicts" >"$tmp/claims"
	query 'select(.is_lost).record' "$tmp/verdicts" >"$tmp/lost-claims"
	query '.data | "warning: API \(.namespace)/\(.api) must claim \(.host)\(.path) again, because another API has claimed an overlapping path since"' \
		-r "$tmp/lost-claims" >&2
}

# Generated objects come before their owners, so that a running operator finds them and does not start from nothing.
# With --missing, the gateways wait for the operator to write their credentials, because the saved ones may have been revoked.
generated_restore() {
	query 'generated_for($owners; $lost) | select($is_missing_only and has_credentials | not)' --argjson is_missing_only "$is_missing_only" \
		--slurpfile owners "$tmp/lost-owners" --slurpfile lost "$tmp/lost-claims" "$tmp/backup" >"$tmp/generated"
	compare generated 'select(.live | not).saved' | query 'former_address_line($owners)' -r --slurpfile owners "$tmp/lost-owners"
	write generated 'select(.live | not) | .saved | manifest | orphan' create || is_complete=false
	write generated 'select(.live | is_unfinished) | with_managers' replace
}

owner_references_restore() {
	compare lost-owners '.live // empty' >"$tmp/new-owners"
	query '($owners | by_key) as $owners | inputs | with_new_uids($owners)' -n --slurpfile owners "$tmp/new-owners" "$tmp/generated" >"$tmp/children"
	write children with_owner replace
}

arguments_parse "$@"
set -- "${operands[@]}"
backup_read "$@"
cluster_open
$is_forced || cluster_check
claims_choose "${@:2}"
plan_make "${@:2}"
if $is_dry_run; then
	echo "this was a dry run, so nothing was changed"
	exit
fi

is_complete=true
trap '(($? == 0)) || echo "error: the restore is incomplete; correct the error above, and run this command again" >&2; rm -rf "$tmp"' EXIT
definitions_restore
contents_restore inputs
claims_restore
managers_restore inputs

# An owner that still has its uid was never lost, and has a newer status and newer children than the backup.
compare owners 'select(.live.metadata.uid != .saved.metadata.uid).saved' >"$tmp/lost-owners"
generated_restore
contents_restore owners
write lost-owners with_status replace --subresource=status
managers_restore owners
owner_references_restore

# While a holder was missing, a running operator may have given its path to another API.
claims_restore
managers_restore claims
$is_complete
echo "restored $(cat "$tmp"/{items,generated} | grep -c '') objects"
