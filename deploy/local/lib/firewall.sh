# shellcheck shell=bash
# The host's firewall. Docker's drops what nodes send to each other, and ufw also what they send to the API server.
firewall_rules=("INPUT -i $BRIDGE -j ACCEPT" "FORWARD -i $BRIDGE -o $BRIDGE -j ACCEPT")

# A chain that accepts everything gets no rule.
firewall_open() {
	local rule
	for rule in "${firewall_rules[@]}"; do
		iptables -w -S "${rule%% *}" 2>/dev/null | grep >/dev/null -E '^-A |^-P \w+ DROP' || continue
		# shellcheck disable=SC2086 # several words
		iptables -w -I $rule
	done
}

firewall_restore() {
	local rule
	for rule in "${firewall_rules[@]}"; do
		# shellcheck disable=SC2086
		while iptables -w -D $rule 2>/dev/null; do :; done
	done
}
