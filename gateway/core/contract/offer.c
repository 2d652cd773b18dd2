/* Reads and writes the offer, the file that tells nginx's workers which configuration to serve: a
 * new candidate if it is usable, and otherwise the last accepted one. */
#include "gateway/core/contract/offer.h"

#include "lib/base/arena.h"
#include "lib/base/file.h"
#include "lib/json/json.h"

static struct json *offered_json(struct arena *a, const struct offered *o)
{
	return json_format(
		a, "{'name':%s,'contract':%s,'error':%s}", o->name, o->contract, o->error);
}

static struct offered offered_of(const struct json *v)
{
	return (struct offered){ .name = json_get_str(v, "name"),
		.contract = json_get_str(v, "contract"),
		.error = json_get_str(v, "error") };
}

bool offer_write(const char *run_dir, const struct offer *o, struct err *err)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct json *v = json_format(a, "{'accepted':%j,'candidate':%j,'newIssuers':%s}",
		offered_json(a, &o->accepted), offered_json(a, &o->candidate), o->new_issuers);

	return file_replace(a, arena_printf(a, "%s/" OFFER_FILE, run_dir), json_text(a, v), err);
}

bool offer_read(struct arena *a, const char *path, struct offer *ret, struct err *err)
{
	size_t n = 0;
	const char *text = file_read(a, path, JSON_MAX_TEXT, &n, err);
	const struct json *v = text ? json_parse(a, text, n, err) : NULL;

	*ret = (struct offer){ .accepted = offered_of(json_get(v, "accepted")),
		.candidate = offered_of(json_get(v, "candidate")),
		.new_issuers = json_get_str(v, "newIssuers") };
	return v != NULL;
}
