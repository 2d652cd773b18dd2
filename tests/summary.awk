# The end of a run: the failed tests, the command that repeats each, and "N passed, N failed".
#
# Each line of input is a stage: name, exit status, log, command and part, with tabs between them. In a log, a line
# "# repeat with T=file" follows a failed test: with that variable, make runs only the test's file.
# A stage that this machine cannot run has the status "skipped", followed by the reason. With CI=true, it counts as failed.
# A test that does not apply to this build or cluster prints "skip - name: reason".
# A file that RESUME=1 leaves out prints "earlier - name", and then its stored results.
BEGIN { FS = "\t" }

function failure_add(test, command) {
	failures[++failed] = "  " substr(test, 1, 200) "\n      " command
}

$2 == "skipped" {
	if (ENVIRON["CI"] == "true")
		failure_add("stage \"" $1 "\" cannot run, and CI=true allows no skipping", $3)
	else
		skips[++skipped] = "  stage \"" $1 "\"\n      " $3
	next
}

{
	n = 0
	split("", filters)
	split("", has_filter)
	split("", printed)
	while ((getline line <$3) > 0) {
		if (line ~ /^(\[ +OK \]|ok -) /) {
			passed++
		} else if (line ~ /^\[  FAILED  \] / && line !~ /listed below:$/) {
			split(line, words, " ")
			tests[++n] = words[4]
		} else if (sub(/^not ok - /, "", line)) {
			tests[++n] = line
		} else if (sub(/^skip - /, "", line)) {
			skips[++skipped] = "  " line
		} else if (sub(/^earlier - /, "", line)) {
			resumed[++earlier] = "  " line
		} else if (sub(/^# repeat with/, "", line)) {
			filters[n] = line
			has_filter[tests[n]]
		}
	}
	close($3)
	# A test is named when it fails, and again with its filter.
	for (i = 1; i <= n; i++)
		if ((i in filters || !(tests[i] in has_filter)) && !printed[tests[i], filters[i]]++)
			failure_add(tests[i], $4 ($4 ~ /^make / ? filters[i] : ""))
	if ($2 != 0 && n == 0)
		failure_add("stage \"" $1 "\"; stages that need it did not run", $4)
}

END {
	for (i = 1; i <= earlier; i++)
		print (i == 1 ? "\nPassed earlier:\n" : "") resumed[i]
	for (i = 1; i <= failed; i++)
		print (i == 1 ? "\nFailed:\n" : "") failures[i]
	for (i = 1; i <= skipped; i++)
		print (i == 1 ? "\nSkipped:\n" : "") skips[i]
	printf "\n%d passed, %d failed%s\n", passed, failed, skipped ? ", " skipped " skipped" : ""
	exit failed > 0 || passed == 0
}
