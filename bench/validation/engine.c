/* The gateway's validation of bodies, without HTTP, for run.py.
 *
 *   engine CONTRACT            prints 1 or 0 for each line of standard input: valid or not
 *   engine CONTRACT BODY N     prints the CPU time of one validation in ns, the mean of N
 *
 * The schema is that of the contract's first operation.
 */
#include "gateway/core/contract/load.h"
#include "gateway/core/validate/body.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"

static double cpu_ns(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (double)t.tv_sec * 1e9 + (double)t.tv_nsec;
}

static int lines_validate(struct arena *a, const struct body_check *check)
{
	char *line = NULL;
	size_t size = 0;

	for (ssize_t n; (n = getline(&line, &size, stdin)) > 0;)
		printf("%d\n", !body_validate(a, check, (struct span){ line, (size_t)n }).refusal);
	free(line);
	return 0;
}

static int body_time(struct arena *a, const struct body_check *check, struct span body, long n)
{
	const double start = cpu_ns();

	for (long i = 0; i < n; i++)
		if (body_validate(a, check, body).refusal) {
			(void)fputs("engine: the body is invalid\n", stderr);
			return 1;
		}
	printf("%.0f\n", (cpu_ns() - start) / (double)n);
	return 0;
}

int main(int argc, char **argv)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct err err = { .msg = "usage: engine CONTRACT [BODY N]" };
	const struct contract *c = argc > 1 ? contract_load_file(a, argv[1], &err) : NULL;
	struct body_check check = { .format = MEDIA_JSON, .level = VALIDATION_ENFORCE };
	struct span body = { 0 };

	if (c && argc == 4)
		body.at = file_read(a, argv[2], BODY_MAX_BYTES, &body.n, &err);
	if (!c || (argc > 2 && !body.at)) {
		(void)fprintf(stderr, "engine: %s\n", err.msg);
		return 2;
	}
	check.schema = c->schemas[c->apis->paths->operations->request->types->schema].compiled;
	return body.at ? body_time(a, &check, body, strtol(argv[3], NULL, 10))
		       : lines_validate(a, &check);
}
