# shellcheck shell=bash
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
