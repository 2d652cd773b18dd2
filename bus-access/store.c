/* Maintains JetStream's folders on the server's volume. */
#include <errno.h>
#include <ftw.h>
#include <glob.h>
#include <stdio.h>
#include <unistd.h>

#include "bus-access/access.h"
#include "lib/api/access/bus.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/bus/topology.h"
#include "lib/svc/options.h"

#define GLOBAL_ACCOUNT "$G"
#define CLUSTER_FOLDER "/cluster" /* as in deploy/bus/three/cluster.conf */

enum {
	OPEN_FOLDERS = 8,
};

static const char *account_folder(const struct access *x, const char *account)
{
	return arena_printf(x->arena, "%s/jetstream/%s", x->options->store_dir, account);
}

/* Moves the streams of earlier releases out of the global account, which cannot export subjects. If
 * both folders exist, as after a downgrade, the folder of the operator's account is kept because it
 * has the longer history. */
static bool adopt_global_account(const struct access *x, struct err *err)
{
	const char *former = account_folder(x, GLOBAL_ACCOUNT);

	if (rename(former, account_folder(x, OPERATOR_ACCOUNT)) == 0 || errno == ENOENT ||
		errno == ENOTEMPTY || errno == EEXIST)
		return true;
	return err_set(err, ERR_UNAVAILABLE, "rename %s: %s", former, strerrordesc_np(errno));
}

static bool folder_is_in_use(const struct access *x, const char *folder)
{
	vec_foreach (const struct object *, subscriber, &x->subscribers)
		if (str_ends(folder, meta_uid(subscriber->json)))
			return true;
	vec_foreach (const char *, ns, &x->namespaces)
		if (str_eq(strrchr(folder, '/') + 1, bus_quota_user(x->arena, ns)))
			return true;
	return false;
}

static int remove_entry(
	const char *path, const struct stat *st UNUSED, int type UNUSED, struct FTW *at UNUSED)
{
	return remove(path);
}

static void folders_remove_unused(const struct access *x, const char *pattern)
{
	glob_t found = { 0 };

	if (glob(account_folder(x, pattern), 0, NULL, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++)
			if (!folder_is_in_use(x, found.gl_pathv[i]))
				(void)nftw(found.gl_pathv[i], remove_entry, OPEN_FOLDERS,
					FTW_DEPTH | FTW_PHYS);
	globfree(&found);
}

bool store_remove_single_server(const char *store_dir)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const char *folder = arena_printf(a, "%s/../jetstream", store_dir);

	return str_ends(store_dir, CLUSTER_FOLDER) &&
	       nftw(folder, remove_entry, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS) == 0;
}

bool store_has_earlier_quotas(const struct access *x, const char *ns)
{
	const char *folder = account_folder(x, bus_quota_user(x->arena, ns));

	return access(arena_printf(x->arena, "%s/streams/" BUS_STREAM_QUOTAS, folder), F_OK) == 0;
}

bool store_prepare(const struct access *x, struct err *err)
{
	folders_remove_unused(x, ACCOUNT_PREFIX "*");
	folders_remove_unused(x, bus_quota_user(x->arena, "*"));
	return adopt_global_account(x, err);
}
