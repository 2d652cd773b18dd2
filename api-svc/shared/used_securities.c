#include "api-svc/shared/used_securities.h"

#include <string.h>

#include "api-svc/inputs/deleted_security.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/names.h"
#include "api-svc/pod/credentials.h"
#include "api-svc/pod/deny_lists.h"
#include "api-svc/shared/members.h"
#include "api-svc/shared/packs.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"

/* ---- packed files ---- */

const char *security_file_find(
	const struct inputs *in, const struct pack *pack, const char *security)
{
	const char *ending = arena_printf(in->arena, "_%s" SECURITY_FILE_SUFFIX, security);

	json_foreach (entry, json_get(pack->live, "data"))
		if (str_eq(strchr(json_key(entry), '_'), ending))
			return json_key(entry);
	return NULL;
}

struct security_file security_file_read(
	const struct inputs *in, const struct pack *pack, const char *key)
{
	const struct json *data = json_get(pack->live, "data");

	if (!key)
		return (struct security_file){ 0 };
	return (struct security_file){ json_get(data, key),
		json_get(data, arena_printf(in->arena, "%s" SECURITY_VERSION_SUFFIX, key)) };
}

static struct security_file packed_file(const struct inputs *in, const char *security)
{
	const struct packs packs = packs_read(in, PACK_ACCESS);
	struct security_file file = { 0 };

	for (const struct pack *pack = packs.at; pack < packs.at + packs.n && !file.text; pack++)
		file = security_file_read(in, pack, security_file_find(in, pack, security));
	return file;
}

/* ---- who uses what ---- */

static struct used_security *use_add(
	struct arena *a, struct vec *all, const char *name, struct member *m)
{
	struct used_security *found = NULL;

	vec_foreach (struct used_security *, s, all)
		if (str_eq(s->name, name))
			found = s;
	if (!found) {
		found = arena_alloc(a, sizeof(*found));
		found->name = name;
		vec_add(a, all, found);
	}
	if (found->members.n == 0 || found->members.at[found->members.n - 1] != m)
		vec_add(a, &found->members, m);
	return found;
}

/* Adds a use for each <security>.json among the files. */
static void files_add(struct arena *a, struct vec *all, const struct json *files, struct member *m)
{
	json_foreach (file, files) {
		const char *key = json_key(file);

		if (!str_ends(key, SECURITY_FILE_SUFFIX))
			continue;
		struct used_security *s = use_add(
			a, all, arena_dupn(a, key, strlen(key) - strlen(SECURITY_FILE_SUFFIX)), m);

		if (json_get(files, arena_printf(a, "%s" SECURITY_VERSION_SUFFIX, key)))
			s->copier = m;
		else
			s->deny_list = file;
	}
}

/* While a member's list of Securities is missing, it keeps all files that it may be using. */
static void packed_files_add(const struct inputs *in, struct vec *all, struct member *m)
{
	const struct packs packs = packs_read(in, PACK_ACCESS);

	for (size_t i = 0; i < packs.n; i++) {
		files_add(in->arena, all, pack_files(in, &packs.at[i], m->name), m);
		files_add(in->arena, all, pack_files(in, &packs.at[i], ""), m);
	}
}

/* Returns whether a member has used its namespace's own default Security. While the record of that
 * is missing, a closed file must stay closed. */
static bool member_had_own_default(const struct inputs *in, const struct member *m)
{
	const struct json *secret;

	if (member_source(in, m, names_deny_lists(in->arena, m->name), &secret) == SOURCE_AWAITED)
		return deny_lists_entry_is_deleted(
			in->arena, json_str(packed_file(in, DEFAULT_SECURITY).text));
	return meta_annotation(secret, ANNOTATION_OWN_DEFAULT) != NULL;
}

struct vec used_securities_find(const struct inputs *in, const struct vec *members)
{
	struct arena *a = in->arena;
	struct vec all = { 0 };

	vec_foreach (struct member *, m, members) {
		const struct json *secret;

		if (member_source(in, m, names_deny_lists(a, m->name), &secret) == SOURCE_AWAITED)
			packed_files_add(in, &all, m);
		const struct vec copies = deny_lists_credentials(a, secret);

		files_add(a, &all, json_get(secret, "data"), m);
		vec_foreach (const char *, name, &copies)
			use_add(a, &all, name, m)->copier = m;
		vec_foreach (struct used_security *, s, &all)
			if (str_eq(s->name, DEFAULT_SECURITY) && member_had_own_default(in, m))
				s->had_own_default = true;
	}
	return all;
}

/* ---- contents ---- */

static const struct object *policy_find(const struct inputs *in, const struct used_security *s)
{
	return world_find(in->world, KIND_SECRET, in->ns, security_policy_name(in->arena, s->name));
}

/* Returns the gateway's inputs, changed to resolve the Security's name as its members do. */
static struct inputs inputs_for(const struct inputs *gateway, const struct used_security *s)
{
	struct inputs in = *gateway;

	in.had_own_default = s->had_own_default;
	return in;
}

void used_securities_need(const struct inputs *in, struct needs *n)
{
	const struct vec members = members_read(in);
	const struct vec all = used_securities_find(in, &members);

	vec_foreach (const struct used_security *, s, &all) {
		const struct object *policy = policy_find(in, s);
		const struct inputs of_members = inputs_for(in, s);

		security_need_presence(&of_members, n, s->name);
		if (s->copier && policy && !policy->json)
			member_source_need(in, s->copier,
				names_credentials(in->arena, s->copier->name, s->name), n);
	}
}

static struct security_file present_file(const struct inputs *in, const struct used_security *s)
{
	const struct object *policy = s->copier ? policy_find(in, s) : NULL;
	struct arena *a = in->arena;
	struct security_policy parsed;
	struct toolkit_security ignored;

	if (policy && policy->json && securities_policy_get(in, s->name, &parsed) &&
		!securities_get_public(in, s->name, &ignored))
		return (struct security_file){ json_path(policy->json, "data", SECURITY_POLICY_KEY,
						       NULL),
			json_string(a, credentials_version(in, policy->json)) };
	const char *deny_list = deny_lists_entry(in, s->name);

	return (struct security_file){ deny_list ? json_string(a, deny_list) : NULL, NULL };
}

static struct security_file copied_file(const struct inputs *in, const struct used_security *s)
{
	const struct json *copy;

	if (!s->copier)
		return (struct security_file){ s->deny_list, NULL };
	member_source(in, s->copier, names_credentials(in->arena, s->copier->name, s->name), &copy);
	return (struct security_file){ json_path(copy, "data", SECURITY_POLICY_KEY, NULL),
		json_path(copy, "data", CREDENTIALS_VERSION, NULL) };
}

static struct security_file file_close(struct arena *a, struct security_file last)
{
	const char *text = deny_lists_close(a, json_str(last.text), SECURITY_DELETED);

	return (struct security_file){ text ? json_string(a, text) : NULL,
		last.version ? json_string(a, CREDENTIALS_CLOSED) : NULL };
}

/* A member's copy comes last, because it could undo a revocation that the pods already have. */
struct security_file used_security_file(const struct inputs *in, const struct used_security *s)
{
	const struct inputs of_members = inputs_for(in, s);
	struct security_file file = present_file(&of_members, s);

	if (file.text)
		return file;
	file = packed_file(in, s->name);
	if (!file.text)
		file = copied_file(in, s);
	return security_is_deleted(&of_members, s->name) ? file_close(in->arena, file) : file;
}

const char *used_securities_default_closer(const struct inputs *in, const struct vec *members)
{
	struct inputs of_members = *in;

	of_members.had_own_default = true;
	if (!security_is_deleted(&of_members, DEFAULT_SECURITY))
		return NULL;
	vec_foreach (const struct member *, m, members)
		if (m->is_packed && member_had_own_default(in, m))
			return m->name;
	return NULL;
}
