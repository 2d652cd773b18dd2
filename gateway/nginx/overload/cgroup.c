#include "gateway/nginx/overload/cgroup.h"

/* The files stay open, because an overloaded worker may have no descriptor to spare. */
static int limit_fd = -1;
static int stat_fd = -1;
static size_t limit_mib;

bool cgroup_start(struct apim *m, ngx_cycle_t *cycle UNUSED)
{
	limit_mib = m->memory_mib;
	limit_fd = open(apim_text(m, &m->memory_limit_file, ""), O_RDONLY | O_CLOEXEC);
	stat_fd = open(apim_text(m, &m->memory_stat_file, ""), O_RDONLY | O_CLOEXEC);
	return true;
}

static bool text_read(int fd, char *text, size_t size)
{
	const ssize_t n = fd < 0 ? 0 : pread(fd, text, size - 1, 0);

	text[ngx_max(n, 0)] = '\0';
	return n > 0;
}

size_t cgroup_read_limit_mib(void)
{
	char text[32];

	if (text_read(limit_fd, text, sizeof(text))) {
		/* Without a limit, the file contains "max", or almost 2^63 in version 1. */
		const unsigned long long mib = strtoull(text, NULL, 10) >> 20;

		limit_mib = mib <= UINT_MAX ? mib : 0;
	}
	return limit_mib;
}

int64_t cgroup_read_socket_bytes(void)
{
	static const char key[] = "\nsock ";
	char text[4096];
	const char *line = text_read(stat_fd, text, sizeof(text)) ? strstr(text, key) : NULL;

	return line ? strtoll(line + strlen(key), NULL, 10) : 0;
}
