# Counts the results in logs of hack/check.sh: awk -f hack/count.awk [-v all=1] LOG...
#
# Prints what failed, with all=1 also what passed and how long it took, and "N passed, N failed". Fails if something failed or nothing ran.

function filter(file) {
	file = FILENAME
	return all && sub(/^.*\/tests\//, "tests/", file) && sub(/(\.some)?\.log$/, "", file) ? "\n# repeat with T=" file : ""
}

/^\[ +OK \] |^ok - / {
	passed++
	if (all)
		print
}

all && /^# .*: [0-9]+s(, CPU .*)?$|^earlier - /

# cmocka names what failed twice: when it happens, and at the end after "[  FAILED  ] 1 test(s), listed below:".
/^\[  FAILED  \] / && !/listed below:$/ && !((FILENAME, $4) in seen) {
	seen[FILENAME, $4]
	failures[++failed] = $0 " (" FILENAME ")" filter()
}

/^not ok - / {
	failures[++failed] = $0 filter()
}

END {
	for (i = 1; i <= failed; i++)
		print failures[i]
	if (passed + failed == 0 && ENVIRON["T"] != "")
		print "T is \"" ENVIRON["T"] "\", which matches no test: use a part of a test's name or of its file's path"
	printf "%d passed, %d failed\n", passed, failed
	exit failed > 0 || passed == 0
}
