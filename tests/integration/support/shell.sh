# shellcheck shell=bash
# What test scripts share: a real API server around them, and a test per function. Sourced by test_*.sh.
#
# A script defines functions named test_…, each of which fails by a command that fails, and ends with run_tests.

TREE=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../..")
script=$(readlink -f "$0")
cd "$TREE" || exit 1
if [[ -z ${APISERVER:-} ]]; then
	exec tests/integration/support/with-apiserver.sh "$script" "$@"
fi
for dir in "${KUBEBUILDER_ASSETS:-}" "$TREE/build/tools/bin"; do
	[[ -z $dir || ! -x $dir/kubectl ]] || PATH=$dir:$PATH
done
TMP=$(mktemp -d)
trap 'rm -rf "$TMP"' EXIT
export HOME=$TMP KUBECACHEDIR=$TMP/kubectl-cache
unset XDG_CONFIG_HOME
# shellcheck source=tests/poll.sh
. tests/poll.sh
# shellcheck source=tests/port.sh
. tests/port.sh
# shellcheck source=tests/jq.sh
. tests/jq.sh

# AddressSanitizer reserves terabytes and keeps freed memory, so bounds of memory hold only without it.
is_sanitized() { [[ ${APICTL:-} == */san-* ]]; }

# Variables for a program that starts nginx. nginx is not sanitized, and loads a module that is; the conformance suite
# looks for its leaks.
nginx_variables=()
# shellcheck disable=SC2034 # tests use it
if is_sanitized; then nginx_variables=(ASAN_OPTIONS=detect_leaks=0 "LD_PRELOAD=$(gcc -print-file-name=libasan.so)"); fi

# plans_write: writes the whole plan of each golden case to $TMP/plans/SERVICE/CASE.json.
plans_write() {
	local apictl=${APICTL:-build/release/bin/apictl} service
	for service in tests/golden/*-svc; do mkdir -p "$TMP/plans/${service##*/}"; done
	GOLDEN_PLANS=$TMP/plans "${apictl%/bin/*}/tests/integration-tests" tests/golden/golden.c >"$TMP/plans.log" 2>&1 ||
		{ echo "the golden tests fail: run make golden"; return 1; }
}

# expect TEXT CMD…: CMD succeeds and prints exactly TEXT.
expect() {
	local want=$1 got
	shift
	got=$("$@" 2>&1) || { printf '%s failed: %s\n' "$*" "$got"; return 1; }
	same "$want" "$got"
}

# expect_failure STATUS TEXT CMD…: CMD fails so and says exactly TEXT.
expect_failure() {
	local status=$1 want=$2 got rc=0
	shift 2
	got=$("$@" 2>&1) || rc=$?
	((rc == status)) || { printf '%s: status %d, expected %d: %s\n' "$*" "$rc" "$status" "$got"; return 1; }
	same "$want" "$got"
}

# fails CMD…: CMD does not succeed. (`! CMD` would not end a test.)
fails() {
	if "$@"; then
		echo "succeeded, but should not: $*"
		return 1
	fi
}

# eventually CMD…: CMD succeeds within $PATIENCE seconds. A script may define diagnose, which then prints more.
diagnose() { :; }
eventually() {
	poll "$PATIENCE" /dev/null "$@" && return
	echo "never: $*"
	"$@" || true
	diagnose
	return 1
}

# crds_await ARGUMENT…: kubectl wait fails at once for a CRD that has no conditions yet, so it is repeated.
crds_await() { eventually kubectl wait --for=condition=Established --timeout=0 "$@"; }

same() {
	[[ $1 == "$2" ]] || { diff -u --label expected --label found <(echo "$1") <(echo "$2"); return 1; }
}

# note_failure PID FILE: as an ERR trap, writes where process PID failed. A command that fails may print nothing.
note_failure() {
	local i places=''
	((BASHPID == $1)) || return 0
	for ((i = 1; i < ${#FUNCNAME[@]} - 2; i++)); do places=" ${BASH_SOURCE[i]##*/}:${BASH_LINENO[i - 1]}$places"; done
	[[ -s $2 ]] || echo "at$places: ${BASH_COMMAND%%$'\n'*}" >"$2"
}

# Prints the part in the comment "full (PART): why" behind the test's name, or else in that of the file.
part_of() { sed -nE "s/^($1\(\) \{ )?# full \((.*)\): .*/\2/p" "$script" | tail -n 1 | grep . || echo every-change; }

run_tests() {
	local name test_since failed=0
	for name in $(declare -F | sed -n 's/^declare -f \(test_.*\)/\1/p'); do
		[[ -z ${PART:-} || $PART == "$(part_of "$name")" ]] || continue
		test_since=$SECONDS
		# Not as a condition: set -e would not hold inside.
		# shellcheck disable=SC2064 # a test may have variables of these names
		(set -eE; trap "note_failure $BASHPID '$TMP/$name.at'" ERR; "$name") >"$TMP/$name.log" 2>&1
		# shellcheck disable=SC2181
		if (($? == 0)); then
			echo "ok - ${name#test_}"
		else
			echo "not ok - ${name#test_}"
			sed -s 's/^/       /' "$TMP/$name".{log,at} 2>/dev/null
			failed=1
		fi
		((SECONDS - test_since < 5)) || echo "# ${name#test_}: $((SECONDS - test_since))s"
	done
	exit "$failed"
}
