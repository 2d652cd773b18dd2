#include "gateway/launcher/cgroup.h"

#include <libgen.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lib/base/arena.h"
#include "lib/base/file.h"
#include "lib/base/str.h"

enum {
	MOST_UNLIMITED = 4,
	MIB_PER_WORKER = 16, /* an idle worker takes about a quarter of this */
};

unsigned int cpu_of_quota(long quota, long period)
{
	if (quota <= 0 || period <= 0)
		return 0;
	return (unsigned int)((quota + period - 1) / period);
}

unsigned int cpu_parse_max(const char *text)
{
	long quota, period;

	if (sscanf(text, "%12ld %12ld", &quota, &period) != 2)
		return 0;
	return cpu_of_quota(quota, period);
}

static bool read_line(const char *root, const char *name, char *to, size_t size)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	AUTO(file_auto) FILE *f = fopen(arena_printf(a, "%s/%s", root, name), "rbe");

	return f && fgets(to, (int)size, f);
}

static unsigned int limit(const char *root)
{
	static const char *const v1[] = { "cpu", "cpu,cpuacct" };
	char quota[64], period[64];

	if (read_line(root, "cpu.max", quota, sizeof(quota)))
		return cpu_parse_max(quota);
	for (size_t i = 0; i < ARRAY_LEN(v1); i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		const char *dir = arena_printf(a, "%s/%s", root, v1[i]);

		if (read_line(dir, "cpu.cfs_quota_us", quota, sizeof(quota)) &&
			read_line(dir, "cpu.cfs_period_us", period, sizeof(period)))
			return cpu_of_quota(strtol(quota, NULL, 10), strtol(period, NULL, 10));
	}
	return 0;
}

unsigned int cpu_workers(const char *root)
{
	unsigned int n = limit(root);
	unsigned int here = 1;
	cpu_set_t set;

	if (sched_getaffinity(0, sizeof(set), &set) == 0)
		here = (unsigned int)CPU_COUNT(&set);
	if (n == 0)
		return here < MOST_UNLIMITED ? here : MOST_UNLIMITED;
	return n < here ? n : here;
}

/* The path behind a marker such as ":memory:", or "". */
static const char *path_find(struct arena *a, const char *membership, const char *marker)
{
	AUTO(file_auto) FILE *f = fopen(membership, "rbe");
	char line[PATH_MAX];

	while (f && fgets(line, sizeof(line), f)) {
		const char *at = strstr(line, marker);

		if (at)
			return arena_dupn(
				a, at + strlen(marker), strcspn(at, "\n") - strlen(marker));
	}
	return "";
}

static struct cgroup_memory memory_describe(struct arena *a, const char *file, const char *text)
{
	/* Without a limit, the file contains "max", or almost 2^63 in version 1. */
	const unsigned long long mib = strtoull(text, NULL, 10) >> 20;
	struct cgroup_memory memory = { .mib = mib <= UINT_MAX ? (unsigned int)mib : 0,
		.limit_file = file };

	/* A cgroup without a limit may be a whole desktop's, with the sockets of other programs. */
	if (memory.mib > 0 && str_ends(file, "/memory.max"))
		memory.stat_file = arena_printf(a, "%s/memory.stat", dirname(arena_dup(a, file)));
	return memory;
}

/* A container may have its own cgroup mounted as the root, and still see the node's path. */
struct cgroup_memory cgroup_memory_find(struct arena *a, const char *root, const char *membership)
{
	const char *const files[] = {
		arena_printf(a, "%s/memory.max", path_find(a, membership, "0::")),
		"memory.max",
		arena_printf(
			a, "memory%s/memory.limit_in_bytes", path_find(a, membership, ":memory:")),
		"memory/memory.limit_in_bytes",
	};
	char text[64];

	for (size_t i = 0; i < ARRAY_LEN(files); i++)
		if (read_line(root, files[i], text, sizeof(text)))
			return memory_describe(a, arena_printf(a, "%s/%s", root, files[i]), text);
	return (struct cgroup_memory){ 0 };
}

unsigned int workers_fit_memory(unsigned int workers, unsigned int memory_mib)
{
	return memory_mib == 0 ? workers : MIN(workers, MAX(memory_mib / MIB_PER_WORKER, 1));
}
