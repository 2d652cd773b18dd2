#include "gateway/launcher/prepare.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <nginx.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/load.h"
#include "gateway/core/telemetry/usage.h"
#include "gateway/launcher/cgroup.h"
#include "gateway/launcher/clients.h"
#include "gateway/launcher/folder.h"
#include "gateway/launcher/key.h"
#include "gateway/launcher/mounted.h"
#include "gateway/launcher/render.h"
#include "gateway/launcher/settings.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

/* truncate: O_TRUNC or 0. */
static bool write_file(const char *path, int truncate, const char *bytes, size_t n, struct err *err)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | truncate, 0644);
	ssize_t written = fd < 0 ? -1 : write(fd, bytes, n);
	bool ok = written == (ssize_t)n;

	if (fd >= 0 && close(fd) != 0)
		ok = false;
	return ok || err_set(err, ERR_INVALID, "%s: %s", path, strerrordesc_np(errno));
}

static unsigned int max_files(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_max > UINT_MAX)
		return 0;
	return (unsigned int)limit.rlim_max;
}

static bool has_ipv6(void)
{
	int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd >= 0)
		(void)close(fd);
	return fd >= 0 && access("/proc/net/if_inet6", R_OK) == 0;
}

/* Pages that processes of a running gateway may have mapped: shortened, they would kill them. */
static bool write_pages(struct arena *a, const struct settings *s, struct err *err)
{
	static const char *const names[] = { "state", USAGE_COUNTS };
	static const char page[4096];

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (!write_file(arena_printf(a, "%s/%s", s->run_dir, names[i]), 0, page,
			    sizeof(page), err))
			return false;
	return true;
}

static bool make_run_dir(struct arena *a, const struct settings *s, bool has_key, struct err *err)
{
	if (mkdir(s->run_dir, 0750) != 0 && errno != EEXIST)
		return err_set(err, ERR_INVALID, "%s: %s", s->run_dir, strerrordesc_np(errno));
	/* A restarted container finds its earlier files, but not the count of later writes. */
	folder_remove(arena_printf(a, "%s/cache", s->run_dir));
	return (has_key || key_make(s->run_dir, err)) && write_pages(a, s, err);
}

static bool write_conf(struct arena *a, const struct settings *s, const struct contract *c,
	bool has_key, struct err *err)
{
	const struct cgroup_memory cgroup =
		cgroup_memory_find(a, "/sys/fs/cgroup", "/proc/self/cgroup");
	const unsigned int memory_mib = s->memory_mib ? s->memory_mib : cgroup.mib;
	const unsigned int workers = workers_fit_memory(cpu_workers("/sys/fs/cgroup"), memory_mib);
	struct surroundings around = {
		.has_http2_directive = nginx_version >= 1025001,
		.workers = s->workers ? s->workers : workers,
		.memory_mib = memory_mib,
		.memory_limit_file = s->memory_mib ? NULL : cgroup.limit_file,
		.memory_stat_file = cgroup.stat_file,
		.max_files = max_files(),
		.ipv6 = has_ipv6(),
		.is_root = geteuid() == 0,
		.user_key = has_key,
		.trust = certificate_files(a, s->trust_dir, s->ca_bundle),
		.mounted = mounted_directives(a, s),
	};
	const char *conf;

	if (!clients_gather(a, s, &around.client_trust, err))
		return false;
	conf = render(a, s, c, &around, err);
	return conf && write_file(arena_printf(a, "%s/nginx.conf", s->run_dir), O_TRUNC, conf,
			       strlen(conf), err);
}

static bool fill(
	struct arena *a, const struct settings *s, bool is_running, bool has_key, struct err *err)
{
	const struct contract *c = contract_load_file(a, s->contract, err);

	return c && (is_running || make_run_dir(a, s, has_key, err)) &&
	       write_conf(a, s, c, has_key, err);
}

static bool fill_in_own_process(const struct settings *s, bool is_running, bool has_key)
{
	pid_t pid = fork();
	int status;

	if (pid == 0) {
		AUTO(arena_auto) struct arena *a = arena_new();
		struct err err;

		if (fill(a, s, is_running, has_key, &err))
			exit(EXIT_SUCCESS);
		(void)fprintf(stderr, "gateway: %s\n", err.msg);
		exit(EXIT_FAILURE);
	}
	while (pid > 0 && waitpid(pid, &status, 0) < 0)
		if (errno != EINTR)
			return false;
	return pid > 0 && WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

bool prepare(const struct settings *s)
{
	return fill_in_own_process(s, false, mounted_read(s).has_key);
}

bool prepare_reload(const struct settings *s, bool has_key)
{
	return fill_in_own_process(s, true, has_key);
}

void prepare_state(const struct settings *s, enum gateway_state state)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	int fd = open(arena_printf(a, "%s/state", s->run_dir), O_WRONLY | O_CLOEXEC);
	unsigned char byte = (unsigned char)state;

	if (fd < 0 || pwrite(fd, &byte, 1, 0) != 1)
		(void)fprintf(stderr,
			"gateway: cannot write the state file; check that GATEWAY_RUN_DIR is writable\n");
	if (fd >= 0)
		(void)close(fd);
}
