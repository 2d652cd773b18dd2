#include "api-svc/inputs/membership.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

/* A JSON array with the gateways that the API has joined. */
#define ANNOTATION_JOINED "apim.wso2.com/shared-gateways"

/* A JSON object with the gateways that it has left, and the time until which each is listed. */
#define ANNOTATION_LEFT "apim.wso2.com/former-gateways"

enum {
	/* A slow replica can create an offer after another one has ended the membership. api-svc
	 * may not list Secrets, so it remembers the gateway for this long. */
	LEFT_S = 5 * 60,
};

static const struct json *record_get(
	const struct inputs *in, const char *api, const char *annotation)
{
	const char *text = meta_annotation(
		world_get(in->world, KIND_SECRET, in->ns, names_deny_lists(in->arena, api)),
		annotation);
	struct err ignored;

	return text ? json_parse(in->arena, text, strlen(text), &ignored) : NULL;
}

bool membership_exists(const struct inputs *in, const char *api)
{
	return record_get(in, api, ANNOTATION_JOINED) != NULL;
}

bool membership_lists(const struct inputs *in, const char *api, const char *gateway)
{
	return json_has_str(record_get(in, api, ANNOTATION_JOINED), gateway);
}

static void gateway_add(struct arena *a, struct vec *gateways, const char *name)
{
	if (name && name_is_service(name) && !vec_has_str(gateways, name))
		vec_add(a, gateways, arena_dup(a, name));
}

/* A lost record is rebuilt from its copy, and never costs the API the gateway that has its calls.
 */
void membership_read(struct inputs *in)
{
	const struct json *joined = record_get(in, in->name, ANNOTATION_JOINED);

	if (!joined)
		joined = json_path(in->world->root, "status", STATUS_SHARED_GATEWAYS, NULL);
	json_foreach (name, joined)
		gateway_add(in->arena, &in->gateways.shared, json_str(name));
	gateway_add(in->arena, &in->gateways.shared, in->gateways.routed);
}

/* ---- forgotten offers ---- */

/* Returns the API's offer to a gateway, whether or not it is recorded, or NULL. */
static const struct json *offer_get(const struct inputs *in, const char *gateway)
{
	const struct json *secret = world_get(
		in->world, KIND_SECRET, in->ns, names_member(in->arena, in->name, gateway));

	return str_eq(meta_label(secret, LABEL_OWNER), in->name) ? secret : NULL;
}

/* Returns the gateways that the API is about to join or has recently left. */
static struct vec unjoined_gateways(const struct inputs *in)
{
	struct vec named = { 0 };
	struct vec unjoined = { 0 };

	gateway_add(in->arena, &named, in->api.shared_gateway);
	json_foreach (entry, record_get(in, in->name, ANNOTATION_LEFT))
		gateway_add(in->arena, &named, json_key(entry));
	vec_foreach (char *, gateway, &named)
		if (!vec_has_str(&in->gateways.shared, gateway))
			vec_add(in->arena, &unjoined, gateway);
	return unjoined;
}

void membership_need(const struct inputs *in, struct needs *n)
{
	const struct vec unjoined = unjoined_gateways(in);

	if (in->api.shared_gateway || in->gateways.shared.n > 0)
		need_kept_child(n, KIND_SECRET, in->ns, names_deny_lists(in->arena, in->name));
	vec_foreach (const char *, gateway, &unjoined)
		need_child(n, KIND_SECRET, in->ns, names_member(in->arena, in->name, gateway));
}

bool membership_is_blocked(const struct inputs *in)
{
	const char *wanted = in->api.shared_gateway;

	return wanted && !vec_has_str(&in->gateways.shared, wanted) && offer_get(in, wanted);
}

/* ---- the next record ---- */

static struct vec joined_next(const struct inputs *in)
{
	struct vec joined = { 0 };

	if (!membership_is_blocked(in))
		gateway_add(in->arena, &joined, in->api.shared_gateway);
	vec_foreach (const char *, gateway, &in->gateways.shared)
		if (offer_get(in, gateway) || str_eq(gateway, in->gateways.routed))
			gateway_add(in->arena, &joined, gateway);
	return joined;
}

static struct json *left_next(const struct inputs *in, const struct vec *joined)
{
	const struct json *before = record_get(in, in->name, ANNOTATION_LEFT);
	const struct vec unjoined = unjoined_gateways(in);
	const int64_t now_s = in->world->now_s;
	struct json *left = json_object(in->arena);

	vec_foreach (const char *, gateway, &in->gateways.shared)
		json_set_int(in->arena, left, gateway, now_s + LEFT_S);
	vec_foreach (const char *, gateway, &unjoined) {
		const int64_t until_s =
			offer_get(in, gateway) ? now_s + LEFT_S : json_get_int(before, gateway, 0);

		if (until_s > now_s)
			json_set_int(in->arena, left, gateway, until_s);
	}
	vec_foreach (const char *, gateway, joined)
		json_remove(left, gateway);
	return json_first(left) ? left : NULL;
}

struct json *membership_annotations(const struct inputs *in)
{
	struct arena *a = in->arena;
	const struct vec joined = joined_next(in);
	const struct json *left = left_next(in, &joined);

	if (joined.n == 0 && !left)
		return NULL;
	return json_prune(json_format(a, "{%s:%s,%s:%s}", ANNOTATION_JOINED,
		json_text(a, json_of_texts(a, &joined)), ANNOTATION_LEFT,
		left ? json_canonical(a, left) : NULL));
}

void membership_finish(struct plan *p, const struct inputs *in, bool rolled_out UNUSED)
{
	const struct vec unjoined = unjoined_gateways(in);
	const struct vec joined = joined_next(in);
	const struct json *left = left_next(in, &joined);

	vec_foreach (const char *, gateway, &unjoined) {
		const struct json *forgotten = offer_get(in, gateway);

		if (forgotten)
			plan_delete(p, ref_of(forgotten), meta_uid(forgotten));
	}
	json_foreach (entry, left)
		plan_revisit(p, json_get_int(left, json_key(entry), 0) - in->world->now_s);
	if (joined.n > 0)
		json_set(p->arena, p->status, STATUS_SHARED_GATEWAYS,
			json_of_texts(p->arena, &joined));
}
