#include "bus-access/recovery.h"

#include <string.h>
#include <sys/statvfs.h>

#include "bus-access/access.h"
#include "lib/base/arena.h"
#include "lib/bus/admin.h"
#include "lib/json/json.h"
#include "lib/svc/log.h"

enum {
	INTERVAL_MS = 5000,
	MIN_FREE_BYTES = 128 * 1024, /* the largest message that the server accepts */
};

/* The server's health check is not enough. It misses the failed writes of a single server's
 * consumers, and reports a stream that could not be opened on a full volume like a damaged one. */
static bool volume_check(const char *store_dir, struct err *err)
{
	struct statvfs volume;

	if (statvfs(store_dir, &volume) != 0 || volume.f_blocks == 0 ||
		volume.f_bavail * volume.f_frsize >= MIN_FREE_BYTES)
		return true;
	if (store_remove_single_server(store_dir))
		log_info("deleted the streams of the former single server to make room",
			kv_str("path", store_dir));
	return err_set(err, ERR_LIMIT,
		"the bus's volume ran out of space: if that happens again, enlarge it; see docs/how-to/manage-bus-access.md");
}

/* Ignores the problems that a restart does not solve, such as an election or a damaged stream. */
static bool writes_check(struct recovery *r, struct bus *system, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *problems = NULL;
	struct err ignored;

	if (monotonic_ms() < r->due_ms)
		return true;
	if (!bus_health_problems(system, a, &problems, &ignored))
		problems = NULL;
	r->due_ms = monotonic_ms() + INTERVAL_MS;
	json_foreach (problem, problems) {
		const char *text = json_get_str(problem, "error");

		if (text &&
			(strstr(text, " write error: ") || strstr(text, "JetStream not enabled")))
			return err_set(err, ERR_UNAVAILABLE, "the server cannot write: %s", text);
	}
	return true;
}

bool recovery_check(struct recovery *r, struct bus *system, const char *store_dir, struct err *err)
{
	if (r->session != bus_session(system))
		*r = (struct recovery){ .session = bus_session(system) };
	if (!r->needs_restart) {
		if (volume_check(store_dir, &r->reason) && writes_check(r, system, &r->reason))
			return true;
		r->needs_restart = true;
		log_error("the server needs a restart, failing its probes",
			kv_str("err", r->reason.msg));
	}
	*err = r->reason;
	return false;
}
