#include "gateway/launcher/folder.h"

#include <ftw.h>
#include <stdio.h>

#include "lib/base/attr.h"

static int entry_remove(
	const char *path, const struct stat *st UNUSED, int type UNUSED, struct FTW *at UNUSED)
{
	return remove(path);
}

void folder_remove(const char *path)
{
	(void)nftw(path, entry_remove, 8, FTW_DEPTH | FTW_PHYS);
}
