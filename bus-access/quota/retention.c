/* Keeps the counters of a deleted API for seven days, unless their room is needed earlier.
 *
 * An API can be missing only because a restore has not reached it yet. The seven days therefore
 * begin when the API is first found missing, and not at the log's last write. An empty file on the
 * server's volume preserves that time across restarts.
 */
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "bus-access/quota/quota.h"
#include "lib/api/api.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"
#include "lib/bus/admin.h"

enum {
	KEPT_S = 7 * 24 * 60 * 60,
	RECHECK_MS = 60 * 60 * 1000, /* a watch that restarts can miss a deletion */
};

/* Returns the API's name from a subject "quotas.NAMESPACE.API.mgw-replicas". The result is empty
 * for the namespace's log of plans, and if the variable GATEWAY_REPLICAS has given a log another
 * name. */
static struct span log_api(const struct tenant *t, const struct tenant_log *log)
{
	const char *name = log->subject + strlen(BUS_QUOTA_PREFIX) + strlen(t->ns) + 1;
	const size_t n = strcspn(name, ".");

	return (struct span){ name, str_eq(name + n, "." API_REPLICAS) ? n : 0 };
}

static const char *marker_path(
	struct arena *a, const struct quota_store *s, const struct tenant_log *log)
{
	return arena_printf(a, "%s/deleted-%.200s", s->store_dir, log->subject);
}

/* Updates log->deleted_s. A log that names no API is in use while its namespace has any API. */
static bool log_refresh(const struct quota_store *s, const struct tenant *t, struct tenant_log *log,
	struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span api = log_api(t, log);
	const char *marker = marker_path(a, s, log);
	struct kube_query query = { .kind = KIND_API, .ns = t->ns, .limit = 1 };
	struct vec found = { 0 };
	struct stat st;

	if (api.n > 0)
		query.fields = arena_printf(a, "metadata.name=%.*s", (int)api.n, api.at);
	if (!s->kube.list(s->kube.self, a, &query, &found, err))
		return false;
	log->due_ms = monotonic_ms() + RECHECK_MS;
	if (found.n > 0) {
		log->deleted_s = 0;
		(void)unlink(marker);
	} else if (stat(marker, &st) == 0) {
		log->deleted_s = st.st_mtime;
	} else if (log->deleted_s == 0) {
		log->deleted_s = time(NULL);
		return file_replace(a, marker, "", err);
	}
	return true;
}

static bool log_purge(
	struct quota_store *s, struct tenant *t, struct tenant_log *log, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	if (!bus_purge(s->bus, BUS_STREAM_QUOTAS, log->subject, err))
		return false;
	(void)unlink(marker_path(a, s, log));
	tenant_forget_log(&s->tenants, t, log);
	return true;
}

bool retention_check(
	struct quota_store *s, struct tenant *t, struct tenant_log *log, struct err *err)
{
	if (!log_refresh(s, t, log, err))
		return false;
	return log->deleted_s == 0 || time(NULL) - log->deleted_s < KEPT_S ||
	       log_purge(s, t, log, err);
}

void retention_note_event(struct tenant *t, const char *api, bool is_deleted)
{
	for (struct tenant_log *log = t->logs; log; log = log->next) {
		const struct span name = log_api(t, log);

		if ((name.n == 0 || span_is(name, api)) && (is_deleted || log->deleted_s != 0))
			log->due_ms = 0;
	}
}

bool retention_make_room(struct quota_store *s, const struct tenant *writer, const char *subject,
	size_t n, struct err *err)
{
	while (!tenant_has_room(&s->tenants, writer, subject, n)) {
		struct tenant *t = NULL;
		struct tenant_log *log =
			tenants_find_evictable(&s->tenants, writer, subject, n, &t);

		if (!log)
			break;
		/* The API may have returned since the last check. */
		if (!log_refresh(s, t, log, err) ||
			(log->deleted_s != 0 && !log_purge(s, t, log, err)))
			return false;
	}
	return true;
}
