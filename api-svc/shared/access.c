#include "api-svc/shared/access.h"

#include <string.h>

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/shared/blocks.h"
#include "api-svc/shared/members.h"
#include "api-svc/shared/packs.h"
#include "api-svc/shared/trim.h"
#include "api-svc/shared/used_securities.h"
#include "api-svc/stage/release.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/json/edit.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

enum {
	MAX_KEY = 253, /* characters in the name of a Secret's entry */

	/* New callers leave room in a pack for edits of known ones, and those leave room for deny
	 * lists. */
	NEW_CALLERS_MAX_BYTES = 900 * 1024,
	KNOWN_CALLERS_MAX_BYTES = 920 * 1024,
	DENY_LISTS_MAX_BYTES = 1020 * 1024,
};

/* A file for the pods. It is in several packs while it moves from one to another. */
struct item {
	const struct used_security *security;
	const char *key;
	struct security_file wanted;
	struct security_file packed[ACCESS_PACKS];
	struct pack *home; /* the pack that it is placed in, or NULL */
};

struct packing {
	struct plan *plan;
	const struct inputs *in;
	struct packs *packs;
	struct vec items; /* struct item * */
};

/* ---- files ---- */

static size_t file_bytes(struct security_file file)
{
	return release_file_bytes(file.text) + release_file_bytes(file.version);
}

static const char *file_decode(struct arena *a, struct security_file file)
{
	const char *text = json_str(file.text);
	size_t n;

	text = text ? base64_decode(a, text, strlen(text), &n) : NULL;
	return text ? text : "";
}

static struct security_file file_trim(struct arena *a, struct security_file wanted,
	struct security_file packed, size_t spare_bytes)
{
	if (!wanted.version || json_equal(wanted.text, packed.text))
		return wanted;
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *whole = file_decode(scratch, wanted);
	const char *trimmed =
		trim_additions(scratch, whole, file_decode(scratch, packed), spare_bytes);

	if (trimmed != whole)
		wanted.text =
			trimmed ? json_string(a, base64_encode(scratch, trimmed, strlen(trimmed)))
				: NULL;
	return wanted;
}

/* ---- placing ---- */

/* Adds an item, and reserves the space that it has now, so that no other can displace it. Packs
 * that an earlier release wrote may have a file for each member, which the shared file replaces. */
static void item_add(struct packing *g, const struct used_security *s, struct security_file wanted)
{
	const struct inputs *in = g->in;
	struct item *item = arena_alloc(in->arena, sizeof(*item));

	*item = (struct item){ .security = s, .wanted = wanted };
	item->key = arena_printf(in->arena, "_%s" SECURITY_FILE_SUFFIX, s->name);
	for (size_t i = 0; i < ACCESS_PACKS; i++) {
		struct pack *pack = &g->packs->at[i];

		item->packed[i] =
			security_file_read(in, pack, security_file_find(in, pack, s->name));
		pack->bytes += file_bytes(item->packed[i]);
	}
	vec_add(in->arena, &g->items, item);
}

/* Puts the file into pack i, unless the pack would exceed the limit. */
static bool item_write(const struct packing *g, const struct item *item, size_t i,
	struct security_file file, size_t limit)
{
	struct arena *a = g->in->arena;
	struct pack *pack = &g->packs->at[i];
	const char *version_key = arena_printf(a, "%s" SECURITY_VERSION_SUFFIX, item->key);
	const size_t bytes = pack->bytes - file_bytes(item->packed[i]) + file_bytes(file);

	if (!file.text || bytes > limit || strlen(version_key) > MAX_KEY)
		return false;
	pack->bytes = bytes;
	json_share_str(a, pack->data, item->key, file.text);
	json_share_str(a, pack->data, version_key, file.version);
	return true;
}

/* Tries each pack, beginning with the one at index `first`. */
static bool item_find_home(const struct packing *g, struct item *item, size_t first,
	struct security_file file, size_t limit)
{
	for (size_t i = first; i < first + ACCESS_PACKS && !item->home; i++)
		if (item_write(g, item, i % ACCESS_PACKS, file, limit))
			item->home = &g->packs->at[i % ACCESS_PACKS];
	return item->home != NULL;
}

/* Returns the index of the pack with the item's most complete file. */
static size_t item_find_packed(const struct item *item)
{
	size_t largest = 0;

	for (size_t i = 1; i < ACCESS_PACKS; i++)
		if (file_bytes(item->packed[i]) > file_bytes(item->packed[largest]))
			largest = i;
	return largest;
}

/* Returns NULL if all of the item is placed, and otherwise UNFIT_ADDITIONS or UNFIT_ALL. */
static const char *item_place(const struct packing *g, struct item *item)
{
	const size_t first = packs_first_choice(g->packs, item->security->name);

	if (item_find_home(g, item, first, item->wanted, NEW_CALLERS_MAX_BYTES))
		return NULL;
	const size_t i = item_find_packed(item);
	const size_t taken = g->packs->at[i].bytes;

	if (item->wanted.version && !item->packed[i].text)
		return UNFIT_ALL;
	const struct security_file trimmed = file_trim(g->in->arena, item->wanted, item->packed[i],
		taken < KNOWN_CALLERS_MAX_BYTES ? KNOWN_CALLERS_MAX_BYTES - taken : 0);

	if (!item_find_home(g, item, i, trimmed, DENY_LISTS_MAX_BYTES))
		return UNFIT_ALL;
	return trimmed.text == item->wanted.text ? NULL : UNFIT_ADDITIONS;
}

/* A kubelet fetches the packs one by one, so a moved file also remains in its former packs until
 * the kubelets have its new one. Pods may get either file, so both take access away. */
static void item_leave_former_packs(const struct packing *g, const struct item *item)
{
	const bool is_moving =
		item->home && (!json_path(item->home->live, "data", item->key, NULL) ||
				      packs_have_just_changed(g->in));

	for (size_t i = 0; i < ACCESS_PACKS; i++) {
		struct security_file file = { 0 };

		if (!item->packed[i].text || item->home == &g->packs->at[i])
			continue;
		if (is_moving)
			file = file_trim(g->in->arena, item->wanted, item->packed[i], 0);
		if (file.text != item->wanted.text)
			file.version =
				item->packed[i].version; /* members wait for the whole edit */
		if (item_write(g, item, i, file, DENY_LISTS_MAX_BYTES))
			plan_revisit(g->plan, 1);
		else
			g->packs->at[i].bytes -= file_bytes(item->packed[i]);
	}
}

static void items_add(struct packing *g, const struct vec *members)
{
	struct vec packed = { 0 };

	vec_foreach (struct member *, m, members)
		if (m->is_packed)
			vec_add(g->in->arena, &packed, m);
	const struct vec securities = used_securities_find(g->in, &packed);

	vec_foreach (const struct used_security *, s, &securities) {
		const struct security_file wanted = used_security_file(g->in, s);

		if (wanted.text)
			item_add(g, s, wanted);
	}
}

const struct json *access_pack(
	struct plan *p, const struct inputs *in, const struct vec *members, struct packs *packs)
{
	struct packing g = { .plan = p, .in = in, .packs = packs };
	struct arena *a = in->arena;
	struct json *unfit = json_object(a);

	blocks_pack(in, members, &packs->at[0]);
	items_add(&g, members);
	vec_foreach (struct item *, item, &g.items) {
		const char *lacking = item_place(&g, item);

		vec_foreach (const struct member *, m, &item->security->members)
			if (lacking)
				json_set_str(a, json_sub(a, unfit, m->name), item->security->name,
					lacking);
	}
	vec_foreach (const struct item *, item, &g.items)
		item_leave_former_packs(&g, item);
	packs_record_use(p, packs, "credentials", NEW_CALLERS_MAX_BYTES, json_first(unfit) != NULL);
	return unfit;
}
