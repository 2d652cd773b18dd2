/* How many processors and how much memory a container may use. */
#ifndef GATEWAY_LAUNCHER_CGROUP_H
#define GATEWAY_LAUNCHER_CGROUP_H

/* The cgroup's limit rounded up, at least 1, at most the processors this process may run on;
 * without a limit those, at most 4: more workers cost memory on every node and help few. root is
 * "/sys/fs/cgroup"; versions 1 and 2 are understood. */
unsigned int cpu_workers(const char *root);

/* "200000 100000" or "max 100000" (version 2): processors rounded up; 0: no limit. */
unsigned int cpu_parse_max(const char *text);

/* Version 1: quota and period in microseconds; quota -1: no limit. */
unsigned int cpu_of_quota(long quota, long period);

struct arena;

struct cgroup_memory {
	unsigned int mib;	/* the limit, or 0 if there is none */
	const char *limit_file; /* NULL without a cgroup */
	const char *stat_file;	/* NULL unless socket buffers count towards the limit */
};

/* Finds the memory limit of this process's cgroup. membership is "/proc/self/cgroup". */
struct cgroup_memory cgroup_memory_find(struct arena *a, const char *root, const char *membership);

/* Reduces a number of workers to what a memory limit has room for. A limit of 0 means none. */
unsigned int workers_fit_memory(unsigned int workers, unsigned int memory_mib);

#endif
