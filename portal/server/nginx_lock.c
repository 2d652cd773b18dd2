#include "portal/server/nginx_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

static int shared_folder_open(void)
{
	return open("/run/portal", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

bool nginx_lock_take(void)
{
	const int fd = shared_folder_open();

	return fd >= 0 && flock(fd, LOCK_EX) == 0;
}

bool nginx_lock_is_held(void)
{
	const int fd = shared_folder_open();

	if (fd < 0)
		return false;
	const bool is_held = flock(fd, LOCK_SH | LOCK_NB) != 0;

	(void)close(fd);
	return is_held;
}
