#include "cli/apictl/cli/since.h"

#include <string.h>
#include <time.h>

#include "cli/apictl/cli/duration.h"
#include "lib/base/arena.h"
#include "lib/base/clock.h"

enum {
	DAY_S = 24 * 60 * 60,
};

bool since_time_parse(struct arena *a, const char *text, int64_t *ret_s)
{
	struct tm tm = { 0 };
	const char *zone = strptime(text, "%Y-%m-%dT%H:%M:%S", &tm);
	const char *end = zone ? strptime(zone + strspn(zone, ".0123456789"), "%z", &tm) : NULL;

	if (!end || *end)
		return clock_parse(text, ret_s);
	if (!clock_parse(arena_printf(a, "%.*sZ", (int)(zone - text), text), ret_s))
		return false;
	*ret_s -= tm.tm_gmtoff;
	return true;
}

bool since_parse(struct cli *cli, const char *text, int64_t *ret_s, struct err *err)
{
	int64_t duration;

	if (duration_parse(text, &duration))
		*ret_s = cli->now_s - duration;
	else if (!since_time_parse(cli->arena, text, ret_s))
		return cli_misused(cli, err,
			"--since is \"%.40s\": use a form like 30m, 1h, 2d or 2026-12-24T18:00:00Z",
			text);
	return *ret_s <= cli->now_s + DAY_S ||
	       cli_misused(cli, err, "--since is \"%.40s\", which is in the future", text);
}
