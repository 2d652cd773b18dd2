#include "lib/api/caller/expiry.h"

#include <string.h>
#include <time.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/json/json.h"

enum {
	DATE_LENGTH = sizeof("2027-12-31") - 1,
	TIME_LENGTH = sizeof("2027-12-31T18:00:00") - 1,
	DAY_S = 24 * 3600,
};

bool expiry_parse(struct arena *a, const char *text, int64_t *ret_s)
{
	struct tm zone = { 0 };
	const char *rest;

	if (strlen(text) == DATE_LENGTH && clock_parse(text, ret_s)) {
		*ret_s += DAY_S;
		return true;
	}
	if (strlen(text) <= TIME_LENGTH ||
		!clock_parse(arena_printf(a, "%.*sZ", TIME_LENGTH, text), ret_s))
		return false;
	rest = text + TIME_LENGTH;
	if (*rest == '.')
		rest += 1 + strspn(rest + 1, "0123456789");
	rest = strptime(rest, "%z", &zone);
	*ret_s -= zone.tm_gmtoff;
	return rest && !*rest;
}

bool expiry_is_date(const char *text)
{
	int64_t ignored_s;

	return strlen(text) == DATE_LENGTH && clock_parse(text, &ignored_s);
}

bool expiry_is_ambiguous(const char *text)
{
	return strlen(text) > DATE_LENGTH && strcmp(text + DATE_LENGTH, "T00:00:00Z") == 0;
}

int64_t expiry_of(const struct json *consumer)
{
	return json_get_int(json_get(consumer, "claims"), EXPIRY_CLAIM, INT64_MAX);
}

static bool any_has_expired(const struct json *consumers, int64_t now_s)
{
	json_foreach (consumer, consumers)
		if (expiry_of(consumer) <= now_s)
			return true;
	return false;
}

const struct json *expiry_apply(struct arena *a, const struct json *consumers, int64_t now_s)
{
	/* A copy of the list can take several megabytes. */
	if (!any_has_expired(consumers, now_s))
		return consumers;
	struct json *list = json_array(a);

	json_foreach (consumer, consumers) {
		struct json *copy = json_dup(a, consumer);

		if (expiry_of(consumer) <= now_s) {
			json_set(a, json_sub(a, copy, "claims"), EXPIRY_KEYS_CLAIM,
				json_dup(a, json_get(consumer, "keySha256")));
			json_set(a, copy, "keySha256", json_array(a));
		}
		json_add(list, copy);
	}
	return list;
}
