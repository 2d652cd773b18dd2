# shellcheck shell=bash
# PATIENCE: the seconds after which a wait fails. It proves no speed. PATIENCE_SCALE=3 triples it, for a slow machine.
[[ ${PATIENCE_SCALE:=1} =~ ^[1-9][0-9]?$ ]] || { echo "PATIENCE_SCALE is \"$PATIENCE_SCALE\": use a number from 1 to 99" >&2 && exit 2; }
PATIENCE=$((120 * PATIENCE_SCALE))

# patience_for SECONDS: the deadline of a step that may take so long.
patience_for() { echo $(($1 * PATIENCE_SCALE > PATIENCE ? $1 * PATIENCE_SCALE : PATIENCE)); }

# poll SECONDS OUTPUT COMMAND…: repeats the command until it succeeds, or fails after that time. The file OUTPUT has its last output.
#
# A probe with kubectl takes processor time from what it waits for. So the pause is a quarter of the time waited, from 0.1 to 1 s.
poll() {
	local poll_since=${EPOCHREALTIME//[!0-9]/} poll_ms
	until "${@:3}" >"$2" 2>&1; do
		poll_ms=$(((${EPOCHREALTIME//[!0-9]/} - poll_since) / 1000))
		((poll_ms < $1 * 1000)) || return 1
		sleep "$((poll_ms < 400 ? 100 : poll_ms > 4000 ? 1000 : poll_ms / 4))e-3"
	done
}
