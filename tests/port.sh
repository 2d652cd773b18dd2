# shellcheck shell=bash
# free_port: prints a port that nothing uses and that no other test has been given.
#
# A port is often bound long after it was chosen. So all tests of a user take theirs in turn, from one counter.
# The range lies above the conformance suite's, and below node ports and those of outgoing connections.
free_port() {
	local counter=/tmp/apim-test-ports.$UID first=15000 size=15000 taken
	{
		flock 9
		read -r taken <&9 || taken=0
		while taken=$(((taken + 1) % size)) && [[ -n $(ss -Htan "sport = :$((first + taken))") ]]; do :; done
		echo "$taken" >"$counter"
	} 9<>"$counter"
	echo $((first + taken))
}
