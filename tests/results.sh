# shellcheck shell=bash
# Stores what has passed in the parts of the full run, so that RESUME=1 can leave it out. Sourced.
#
# The result of a test file depends on that file, and on all other files of the tree apart from test files and Markdown.
# Markdown counts for a test that names a page or the manual. The result of a whole stage depends on the whole tree.
# Nothing is stored or left out unless $RESULT_SCOPE names the running stage of a part.

# These variables select other programs or other tests.
RESULT_VARIABLES=(B BUILD BUILDER CASES CC CFLAGS CLUSTER E2E FROM HISTORIES KUBEBUILDER_ASSETS MINUTES MODE NODES PART SAN SEED SEEDS T UPGRADE)

tree_files() { git -c core.quotePath=false ls-files -co --exclude-standard -- "$@" | LC_ALL=C sort; }

# Hashes the files that the input lists. For a deleted file, the error message is hashed instead.
files_hash() { { xargs -rd '\n' sha256sum 2>&1 || true; } | sha256sum | cut -c1-32; }

conformance_files() { grep -rlE --include='*.py' '^@pytest.mark.story' tests/conformance; }

# Prints the test files on which no other test depends.
independent_tests() {
	local file imports
	tree_files 'tests/e2e/*[0-9][0-9]-*.sh' 'tests/integration*/test_*' 'tests/unit/*.c' |
		grep -vFf <(grep -rhoE --include='*.sh' '/(test_\w+|[0-9]{2}-[a-z0-9-]+)\.sh' tests)
	imports=$(grep -rhE --include='*.py' '^\s*(from|import) ' tests)
	for file in $(conformance_files); do
		grep -qw "$(basename "$file" .py)" <<<"$imports" || echo "$file"
	done
}

# results_open FOLDER: hashes the tree, for this shell and its children.
results_open() {
	export RESULTS=$1 RESULT_COMMIT RESULT_TREE RESULT_SOURCES RESULT_PAGES
	mkdir -p "$RESULTS"
	RESULT_COMMIT=$(git describe --always --abbrev=8 --dirty) || return
	RESULT_TREE=$(tree_files | files_hash)
	RESULT_PAGES=$(tree_files '*.md' | files_hash)
	RESULT_SOURCES=$({ tree_files ':!*.md' | grep -vxFf <(independent_tests); command -v cc /usr/sbin/nginx; } | files_hash)
}

# result_path NAME [ARGUMENT...]: prints where the result of that test file or stage is stored, or nothing outside of a part.
result_path() {
	local variable
	[[ -n ${RESULT_SCOPE:-} ]] || return 0
	printf '%s/' "$RESULTS"
	{
		printf '%s\0' "$RESULT_SCOPE" "$RESULT_SOURCES" "$@"
		for variable in "${RESULT_VARIABLES[@]}"; do echo "${!variable:-}"; done
		if [[ -f $1 ]]; then
			cat "$1"
			! grep -qE '\.md\b|\bdocs\b|manual' "$1" || echo "$RESULT_PAGES"
		else
			echo "$RESULT_TREE"
		fi
	} | sha256sum | cut -c1-32
}

# result_replay PATH: prints the stored result if this run may use it. Otherwise it fails, and deletes the result, so that no
# earlier success hides the next failure.
result_replay() {
	[[ -f $1 ]] || return
	[[ ${RESUME:-} == 1 && ${CI:-} != true ]] && cat "$1" && return
	rm -f "$1"
	return 1
}

# result_store PATH NAME LOG: stores the results in the log of a command that has succeeded, unless one of them is a failure.
result_store() {
	[[ -n $1 ]] && ! grep -qaE '^(\[  FAILED  \]|not ok -) ' "$3" || return 0
	{
		echo "earlier - $2, at $RESULT_COMMIT"
		grep -aE '^(\[ +OK \]|ok -|skip -) ' "$3" || true
	} >"$1.$$"
	mv "$1.$$" "$1"
}

results_store_part() { printf '%s\t%s\t%s\n' "$RESULT_COMMIT" "$RESULT_TREE" "$2" >"$RESULTS/part-$1"; } # PART COUNTS

# results_table PART...: prints the latest run of each part on this machine, in Markdown.
results_table() {
	local part commit tree counts
	printf '\n%s\n%s\n' '| Part | Commit | Tree | Result |' '|---|---|---|---|'
	for part; do
		[[ -f $RESULTS/part-$part ]] || continue
		IFS=$'\t' read -r commit tree counts <"$RESULTS/part-$part"
		echo "| $part | $commit | $([[ $tree == "$RESULT_TREE" ]] && echo this || echo another) | $counts |"
	done
}
