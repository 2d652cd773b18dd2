# Makes another awk program read the files that a list names, one on each line: awk -f hack/listed.awk -f PROGRAM -v list=FILE

BEGIN {
	ARGV[ARGC++] = "/dev/null" # with an empty list, awk would read its standard input
	while ((getline listed <list) > 0)
		ARGV[ARGC++] = listed
}
