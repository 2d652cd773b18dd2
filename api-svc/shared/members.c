#include "api-svc/shared/members.h"

#include <stdlib.h>
#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/membership.h"
#include "api-svc/names.h"
#include "api-svc/shared/packs.h"
#include "lib/api/name.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/orphan.h"
#include "lib/plan/world.h"

/* Returns the uid of each packed member, by name. */
static struct json *packed_uids(const struct inputs *in)
{
	const struct packs packs = packs_read(in, PACK_RELEASE);
	struct json *uids = json_object(in->arena);

	for (size_t i = 0; i < packs.n; i++)
		json_foreach (uid, pack_members(in, &packs.at[i]))
			json_set_str(in->arena, uids, json_key(uid), json_str(uid));
	return uids;
}

static void member_add(const struct inputs *in, struct vec *members, struct member member)
{
	struct member *m = arena_alloc(in->arena, sizeof(*m));

	*m = member;
	if (m->name && name_is_service(m->name))
		vec_add(in->arena, members, m);
}

/* Returns the APIs that name the gateway, and those that are only in its packs. */
static struct vec members_find(const struct inputs *in)
{
	const struct json *apis = world_get(in->world, KIND_API, in->ns, ALL_NAMES);
	struct json *packed = packed_uids(in);
	struct vec members = { 0 };

	json_foreach (api, json_get(apis, "items")) {
		const char *name = json_get_str(api, "name");

		if (!json_has_str(json_get(api, "gateways"), in->name))
			continue;
		member_add(in, &members,
			(struct member){ .name = name,
				.uid = json_get_str(api, "uid"),
				.created = json_get_str(api, "created"),
				.packed_uid = arena_dup(in->arena, json_get_str(packed, name)) });
		json_remove(packed, name);
	}
	json_foreach (uid, packed)
		member_add(in, &members,
			(struct member){ .name = json_key(uid),
				.uid = json_str(uid),
				.packed_uid = json_str(uid),
				.is_unlisted = true });
	return members;
}

/* A restore gives an API a new uid. A copy of its Secret from before the restore would look like
 * that of a deleted namesake. */
void member_source_need(
	const struct inputs *in, const struct member *m, const char *name, struct needs *n)
{
	if (m->packed_uid && !str_eq(m->packed_uid, m->uid))
		need_fresh_input(n, (struct ref){ KIND_SECRET, in->ns, name });
	else
		need_input(n, KIND_SECRET, in->ns, name);
}

void members_need(const struct inputs *in, struct needs *n)
{
	const struct vec members = members_find(in);
	const struct ref apis = { KIND_API, in->ns, ALL_NAMES };

	/* A restored gateway has no status, and a cached list may have the former uids. */
	if (world_dependency(in->world, apis))
		need_input(n, apis.kind, apis.ns, apis.name);
	else
		need_fresh_input(n, apis);
	vec_foreach (const struct member *, m, &members) {
		const char *secret = names_member(in->arena, m->name, in->name);
		const char *record = names_deny_lists(in->arena, m->name);

		if (!m->is_unlisted) {
			member_source_need(in, m, record, n);
			/* Reading the offer after the record ensures that it is not a forgotten
			 * one. */
			if (m->packed_uid || membership_lists(in, m->name, in->name))
				member_source_need(in, m, secret, n);
			continue;
		}
		/* Inputs may come from the cache, which is not enough to remove a member. */
		need_child(n, KIND_API, in->ns, m->name);
		need_child(n, KIND_SECRET, in->ns, secret);
		need_fresh_input(n, (struct ref){ KIND_SECRET, in->ns, record });
	}
}

/* Like the pods of an orphaned Deployment, an orphaned member serves until its API returns (ADR
 * 134). */
static bool member_has_left(const struct inputs *in, const struct member *m)
{
	const struct ref ref = { KIND_API, in->ns, m->name };
	const struct json *api = world_get(in->world, ref.kind, ref.ns, ref.name);
	const struct json *secret = world_get(
		in->world, KIND_SECRET, in->ns, names_member(in->arena, m->name, in->name));

	if (!api)
		return !object_is_orphan_of(secret, ref);
	/* A foreground deletion removes the Secret first, and may keep the API for long. */
	if (meta_deleting(api) || !membership_exists(in, m->name))
		return !secret;
	return !membership_lists(in, m->name, in->name);
}

static int member_compare(const void *left, const void *right)
{
	const struct member *x = *(const struct member *const *)left;
	const struct member *y = *(const struct member *const *)right;
	const int by_age = strcmp(x->created ? x->created : "", y->created ? y->created : "");

	return by_age != 0 ? by_age : strcmp(x->name, y->name);
}

struct vec members_read(const struct inputs *in)
{
	const struct vec found = members_find(in);
	struct vec members = { 0 };

	vec_foreach (struct member *, m, &found)
		if (!m->is_unlisted || !member_has_left(in, m))
			vec_add(in->arena, &members, m);
	if (members.n > 1)
		qsort((void *)members.at, members.n, sizeof(*members.at), member_compare);
	return members;
}

enum source_state member_source(
	const struct inputs *in, const struct member *m, const char *name, const struct json **ret)
{
	const struct json *secret = world_get(in->world, KIND_SECRET, in->ns, name);
	const struct ref api = { KIND_API, in->ns, m->name };

	*ret = NULL;
	if (m->uid && str_eq(json_get_str(meta_controller(secret), "uid"), m->uid)) {
		*ret = secret;
		return SOURCE_CONTROLLED;
	}
	if (m->is_unlisted || object_is_orphan_of(secret, api))
		return SOURCE_AWAITED;
	if (!str_eq(m->uid, m->packed_uid))
		return SOURCE_NONE;
	/* A Secret with the API's former uid is older than the files packed for its present one. */
	return !secret || object_is_child_of(secret, api) ? SOURCE_AWAITED : SOURCE_NONE;
}
