#include "lib/svc/outage.h"

#include "lib/svc/log.h"

enum {
	US_PER_MS = 1000,
	US_PER_S = 1000 * 1000,
};

bool outage_goes_on(struct outage *o, const char *why, bool refused, int64_t now_us)
{
	if (!o->lasts)
		*o = (struct outage){ .lasts = true, .since_us = now_us };
	if (refused && !o->refused)
		o->refused_us = now_us;
	o->refused = refused;
	if (!o->logged && now_us - o->since_us >= OUTAGE_LOG_MS * US_PER_MS) {
		o->logged = true;
		log_error("message bus unavailable, retrying", kv_str("err", why));
	}
	if (!refused || now_us - o->refused_us < OUTAGE_REFUSED_MS * US_PER_MS)
		return true;
	log_error(
		"message bus refuses user or password, or TLS fails, exiting: a restart reads Secret apim-bus-credentials again",
		kv_str("err", why));
	return false;
}

void outage_ends(struct outage *o, int64_t now_us)
{
	if (o->logged)
		log_info("message bus available again",
			kv_int("seconds", (now_us - o->since_us) / US_PER_S));
	*o = (struct outage){ .lasts = false };
}
