#include "api-svc/shared/access.h"

#include <string.h>

#include "api-svc/inputs/inputs.h"
#include "api-svc/names.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/deny_lists.h"
#include "api-svc/shared/members.h"
#include "api-svc/shared/packs.h"
#include "api-svc/stage/release.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/edit.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

#define SUFFIX ".json"
#define VERSION_SUFFIX ".version"

enum {
	MAX_KEY = 253, /* characters in the name of a Secret's entry */
};

/* The files of one member's Security, which must be in the same pack. */
struct item {
	const char *member;
	const char *file; /* <security>.json */
	struct json *files;
	struct pack *pack; /* where it is now, or NULL */
	size_t packed_bytes;
};

void access_need(const struct inputs *in, struct needs *n)
{
	const struct vec members = members_read(in);

	vec_foreach (const struct member *, m, &members) {
		const char *name = names_deny_lists(in->arena, m->name);
		const struct json *deny_lists;

		if (!m->packed_uid && !world_get(in->world, KIND_SECRET, in->ns,
					      names_member(in->arena, m->name, in->name)))
			continue;
		member_source(in, m, name, &deny_lists);
		const struct vec copies = deny_lists_credentials(in->arena, deny_lists);

		vec_foreach (const char *, security, &copies)
			member_source_need(
				in, m, names_credentials(in->arena, m->name, security), n);
	}
}

static const char *version_file(struct arena *a, const char *file)
{
	return arena_printf(a, "%s" VERSION_SUFFIX, file);
}

/* Sets a Security's file and its version in `to` as they are in `from`, and returns `to`. */
static struct json *security_copy(
	struct arena *a, const char *file, const struct json *from, struct json *to)
{
	json_share_str(a, to, file, json_get(from, file));
	json_share_str(a, to, version_file(a, file), json_get(from, version_file(a, file)));
	return to;
}

/* Returns all files of a member. While a Security changes its type, its credentials replace its
 * deny list. */
static const struct json *files_collect(
	const struct inputs *in, const struct member *m, const struct json *packed)
{
	struct arena *a = in->arena;
	const struct json *secret;

	if (member_source(in, m, names_deny_lists(a, m->name), &secret) == SOURCE_AWAITED)
		return packed;
	const struct vec copies = deny_lists_credentials(a, secret);
	struct json *files =
		json_get(secret, "data") ? json_dup(a, json_get(secret, "data")) : json_object(a);

	vec_foreach (const char *, security, &copies) {
		const char *file = arena_printf(a, "%s" SUFFIX, security);

		if (member_source(in, m, names_credentials(a, m->name, security), &secret) ==
			SOURCE_AWAITED) {
			security_copy(a, file, packed, files);
			continue;
		}
		json_share_str(
			a, files, file, json_get(json_get(secret, "data"), SECURITY_POLICY_KEY));
		json_share_str(a, files, version_file(a, file),
			json_get(json_get(secret, "data"), CREDENTIALS_VERSION));
	}
	return files;
}

static struct pack *pack_find(struct packs *packs, const char *key)
{
	for (size_t i = 0; i < packs->n; i++)
		if (json_path(packs->at[i].live, "data", key, NULL))
			return &packs->at[i];
	return NULL;
}

/* Adds a member's items, and reserves the space that they have now. A Security that grows can
 * therefore displace no other. */
static void items_add(
	const struct inputs *in, const struct member *m, struct packs *packs, struct vec *items)
{
	struct arena *a = in->arena;
	struct json *packed = json_object(a);

	for (size_t i = 0; i < packs->n; i++)
		json_foreach (file, pack_files(in, &packs->at[i], m->name))
			json_share_str(a, packed, json_key(file), file);
	const struct json *files = files_collect(in, m, packed);

	json_foreach (entry, files) {
		const char *file = json_key(entry);

		if (!str_ends(file, SUFFIX))
			continue;
		struct item *item = arena_alloc(a, sizeof(*item));

		*item = (struct item){
			.member = m->name,
			.file = file,
			.files = security_copy(a, file, files, json_object(a)),
			.pack = pack_find(packs, arena_printf(a, "%s_%s", m->name, file)),
			.packed_bytes =
				release_files_bytes(security_copy(a, file, packed, json_object(a))),
		};
		if (item->pack)
			item->pack->bytes += item->packed_bytes;
		vec_add(a, items, item);
	}
}

/* Returns false if the item does not fit. It changes its pack only if it must, because pods may
 * lack it for a moment then. */
static bool item_place(const struct inputs *in, const struct item *item, struct packs *packs)
{
	const size_t bytes = release_files_bytes(item->files);
	struct pack *pack = item->pack;

	if (pack)
		pack->bytes -= item->packed_bytes;
	if (!pack || pack->bytes + bytes > PACK_MAX_BYTES)
		pack = packs_find_room(packs, item->member, bytes, PACK_MAX_BYTES);
	if (!pack ||
		strlen(item->member) + strlen(item->file) + strlen("_" VERSION_SUFFIX) > MAX_KEY)
		return false;
	pack->bytes += bytes;
	pack_add_files(in, pack, item->member, item->files);
	return true;
}

const struct json *access_pack(
	const struct inputs *in, const struct vec *members, struct packs *packs)
{
	struct json *unfit = json_object(in->arena);
	struct vec items = { 0 };

	vec_foreach (const struct member *, m, members)
		if (m->is_packed)
			items_add(in, m, packs, &items);
	vec_foreach (const struct item *, item, &items)
		if (!item_place(in, item, packs))
			json_set_str(in->arena, unfit, item->member,
				arena_dupn(in->arena, item->file,
					strlen(item->file) - strlen(SUFFIX)));
	return unfit;
}
