/* Measures the memory that all of the gateway's processes use, from /proc. An occasional, slow
 * survey finds the processes and their exact usage. Between surveys, footprint_measure gives a fast
 * estimate. */
#include "gateway/nginx/overload/footprint.h"

#include <pthread.h>

#include "gateway/core/contract/setting.h"
#include "gateway/nginx/limit/counters.h"
#include "gateway/nginx/overload/cgroup.h"
#include "gateway/nginx/overload/workers.h"

enum {
	MAX_PROCESSES = NGX_MAX_PROCESSES,
	MAX_FILE_BYTES = 8192,
	SOCKET_BYTES = 4608, /* the kernel's socket, inode, file and epoll entry */
};

/* AddressSanitizer alone takes more memory than a pod has, so only sockets count in such builds. */
#ifdef __SANITIZE_ADDRESS__
static const bool counts_processes = false;
#else
static const bool counts_processes = true;
#endif

/* statm is cheap to read, but counts a page once for each process that has inherited it, and mixes
 * shared memory with files. smaps_rollup is exact but slow, so a survey stores the difference. */
static struct process {
	long pid;
	int statm_fd;
	int64_t correction;
} processes[MAX_PROCESSES];
static size_t n_processes;
static pthread_mutex_t processes_lock = PTHREAD_MUTEX_INITIALIZER;
static long root_pid;
static const struct apim *root;
static _Atomic int64_t reserved_bytes;

bool footprint_configure(ngx_conf_t *cf UNUSED, struct apim *m UNUSED)
{
	const char *launcher = getenv(SETTING_LAUNCHER_PID);

	root_pid = launcher ? strtol(launcher, NULL, 10) : getpid();
	return true;
}

bool footprint_start(struct apim *m, ngx_cycle_t *cycle UNUSED)
{
	root = m;
	footprint_survey(0);
	return true;
}

static int proc_open(long pid, const char *name)
{
	char path[96];

	(void)snprintf(path, sizeof(path), "/proc/%ld/task/%ld/%s", pid, pid, name);
	return open(path, O_RDONLY | O_CLOEXEC);
}

/* Returns the file's text, which is valid until the next call, and empty after an error. */
static char *proc_read(int fd)
{
	static char text[MAX_FILE_BYTES];
	const ssize_t n = fd < 0 ? 0 : pread(fd, text, sizeof(text) - 1, 0);

	text[ngx_max(n, 0)] = '\0';
	return text;
}

static char *proc_read_once(long pid, const char *name)
{
	const int fd = proc_open(pid, name);
	char *text = proc_read(fd);

	if (fd >= 0)
		(void)close(fd);
	return text;
}

/* Returns the process's resident memory that no file backs, or 0 if it has ended. The first three
 * numbers in statm are the total, resident and file-backed pages. */
static int64_t process_anonymous_bytes(const struct process *p)
{
	char *at = strchrnul(proc_read(p->statm_fd), ' ');
	const int64_t resident = strtoll(at, &at, 10);
	const int64_t file_backed = strtoll(at, NULL, 10);

	return (resident - file_backed) * (int64_t)ngx_pagesize;
}

static int64_t rollup_bytes(const char *rollup, const char *key)
{
	const char *line = strstr(rollup, key);

	return line ? 1024 * strtoll(line + strlen(key), NULL, 10) : 0;
}

/* Computes the correction from the proportional set size (Pss), which divides each shared page
 * among its processes. */
static void process_survey(struct process *p)
{
	const char *rollup = proc_read_once(p->pid, "smaps_rollup");
	const int64_t share =
		rollup_bytes(rollup, "Pss_Anon:") + rollup_bytes(rollup, "Pss_Shmem:");

	/* Linux has these keys since 5.3. Without them, inherited pages count several times. */
	p->correction = share > 0 ? share - rollup_bytes(rollup, "Anonymous:") : 0;
	p->statm_fd = proc_open(p->pid, "statm");
}

static void process_add(long pid)
{
	for (size_t i = 0; i < n_processes; i++)
		if (processes[i].pid == pid)
			return;
	if (pid > 0 && n_processes < MAX_PROCESSES)
		processes[n_processes++].pid = pid;
}

static void children_add(long parent)
{
	char *at = proc_read_once(parent, "children");

	for (long pid; (pid = strtol(at, &at, 10)) > 0;)
		process_add(pid);
}

void footprint_survey(ngx_msec_t max_age_ms)
{
	static ngx_msec_t surveyed_at_ms;
	static ngx_atomic_uint_t surveyed_starts;

	workers_forget_dead();
	if (ngx_current_msec - surveyed_at_ms < max_age_ms && surveyed_starts == workers->n_starts)
		return;
	surveyed_at_ms = ngx_current_msec;
	surveyed_starts = workers->n_starts;

	(void)pthread_mutex_lock(&processes_lock);
	for (size_t i = 0; i < n_processes; i++)
		if (processes[i].statm_fd >= 0)
			(void)close(processes[i].statm_fd);
	reserved_bytes = (int64_t)counters_untouched_bytes(root);
	n_processes = 0;
	process_add(root_pid);
	for (size_t i = 0; i < workers->n; i++) /* not every kernel lists children */
		process_add(workers->rows[i].pid);
	/* The list grows during the loop, which therefore reaches all descendants. */
	for (size_t i = 0; i < n_processes; i++) {
		process_survey(&processes[i]);
		children_add(processes[i].pid);
	}
	(void)pthread_mutex_unlock(&processes_lock);
}

int64_t footprint_reserved(void)
{
	return reserved_bytes;
}

int64_t footprint_measure(void)
{
	int64_t bytes = cgroup_read_socket_bytes();

	(void)pthread_mutex_lock(&processes_lock);
	for (size_t i = 0; counts_processes && i < n_processes; i++) {
		const int64_t anonymous = process_anonymous_bytes(&processes[i]);

		if (anonymous > 0)
			bytes += anonymous + processes[i].correction;
	}
	(void)pthread_mutex_unlock(&processes_lock);
	for (size_t i = 0; i < workers->n; i++)
		bytes += SOCKET_BYTES * workers_get_load(i)->n_sockets;
	return bytes;
}
