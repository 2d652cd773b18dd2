#include "tests/support/released/cluster.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "tests/support/unit.h"

static const struct json *condition(const struct json *root, const char *type)
{
	json_foreach (c, json_path(root, "status", "conditions", NULL))
		if (str_eq(json_get_str(c, "type"), type))
			return c;
	return NULL;
}

void cluster_assert_ready(struct sim *s)
{
	size_t apis = 0;

	for (enum kind kind = KIND_API; kind_is_ours(kind); kind++)
		vec_foreach (const struct slot *, x, &s->store.slots[kind]) {
			const struct json *ready = condition(x->json, COND_READY);

			if (!str_eq(json_get_str(ready, "status"), "True"))
				fail_msg("%s is not Ready: %s %s", ref_text(s->arena, x->ref),
					json_get_str(ready, "reason"),
					json_get_str(ready, "message"));
			apis += kind == KIND_API;
		}
	assert_true(apis > 0);
}

static const char *text_of(struct arena *a, const struct json *v)
{
	return v ? json_canonical(a, v) : "nothing";
}

static void is_the_same(struct sim *s, struct ref ref, const char *what, const struct json *was,
	const struct json *is)
{
	if (!str_eq(text_of(s->arena, was), text_of(s->arena, is)))
		fail_msg("%s: %s was\n%s\nand is now\n%s", ref_text(s->arena, ref), what,
			text_of(s->arena, was), text_of(s->arena, is));
}

size_t cluster_count_rollouts(struct sim *s, const char *name)
{
	size_t n = 0;

	vec_foreach (const struct change *, c, &s->store.history[KIND_DEPLOYMENT])
		n += str_eq(c->ref.name, name) && c->before && c->after &&
		     !json_equal(json_path(c->before, "spec", "template", NULL),
			     json_path(c->after, "spec", "template", NULL));
	return n;
}

static bool is_member(const struct json *api)
{
	return json_path(api, "spec", "sharedGateway", NULL) != NULL;
}

const char *api_gateway_name(const struct json *api)
{
	return is_member(api) ? json_str(json_path(api, "spec", "sharedGateway", NULL))
			      : ref_of(api).name;
}

size_t cluster_count_builds(struct sim *s)
{
	size_t n = 0;

	vec_foreach (const struct change *, c, &s->store.history[KIND_JOB])
		n += !c->before;
	return n;
}

/* Autoscalers get spec.behavior, so that a burst adds no pods. It replaces no pod. */
static const struct json *spec_without_behavior(struct arena *a, const struct json *object)
{
	struct json *spec = json_dup(a, json_get(object, "spec"));

	json_remove(spec, "behavior");
	return spec;
}

/* The input of a build, a certificate whose key the recording leaves out, and a stage, which is
 * named after its pod template. A member's stage and its pack name the new image. */
static bool secret_is_rewritten(const char *name)
{
	return str_ends(name, "-mgw-conf") || str_ends(name, ".mgw-tls") ||
	       strstr(name, "-stage-") || strstr(name, ".member-of.") ||
	       strstr(name, ".release-") || str_ends(name, ".state");
}

/* Returns an entry of a Secret or ConfigMap. A member's file in an access pack becomes a file that
 * all members share, in any of those packs. */
static const struct json *entry_find(struct sim *s, struct ref ref, const char *key)
{
	const struct json *found = json_path(store_get(&s->store, ref), "data", key, NULL);

	vec_foreach (const struct slot *, x, &s->store.slots[KIND_SECRET])
		if (!found && strstr(ref.name, ".access-") && str_eq(x->ref.ns, ref.ns))
			found = json_path(x->json, "data", strchr(key, '_'), NULL);
	return found;
}

/* A rollback needs the entries of the history, with their documents and the groups of scopes. */
static void history_is_kept(struct sim *s, const struct json *was, const struct json *is)
{
	static const char *const members[] = { "ref", "documents", "scopeGroups" };

	json_foreach (entry, json_path(was, "status", "history", NULL)) {
		const struct json *kept = NULL;

		json_foreach (candidate, json_path(is, "status", "history", NULL))
			if (json_equal(json_get(candidate, "digest"), json_get(entry, "digest")))
				kept = candidate;
		for (size_t i = 0; i < ARRAY_LEN(members); i++)
			if (json_get(entry, members[i]))
				is_the_same(s, ref_of(was), members[i], json_get(entry, members[i]),
					json_get(kept, members[i]));
	}
}

/* Returns a Security's file without what withdraws an issuer or a certificate. Each key gains the
 * name of its Secret, and the gateway's copy gains the entries, which released pods ignore. */
static const struct json *policy_without_additions(
	struct arena *a, const struct json *entry, bool had_entries)
{
	size_t n = 0;
	const char *text = base64_decode(a, json_str(entry), strlen(json_str(entry)), &n);
	struct err ignored;
	struct json *policy = json_parse(a, text, n, &ignored);

	assert_non_null(policy);
	if (!had_entries)
		json_remove(policy, "entries");
	json_foreach (issuer, json_get(policy, "entries"))
		json_foreach (key, json_get(issuer, "keys"))
			json_remove((struct json *)(uintptr_t)key, "secret");
	return policy;
}

static void entry_is_kept(struct sim *s, struct ref ref, const struct json *was)
{
	const char *key = json_key(was);
	const struct json *is = entry_find(s, ref, key);

	if (ref.kind == KIND_SECRET && str_ends(key, ".json") && is && !json_equal(was, is)) {
		was = policy_without_additions(s->arena, was, true);
		is = policy_without_additions(s->arena, is, json_get(was, "entries") != NULL);
	}
	is_the_same(s, ref, key, was, is);
}

void cluster_assert_taken_over(struct sim *s, const struct json *file)
{
	json_foreach (item, json_get(file, "objects")) {
		const struct json *was = json_get(item, "object");
		struct ref ref = ref_of(was);
		const struct json *is = store_get(&s->store, ref);

		if (ref.kind == KIND_API) {
			assert_int_equal(
				cluster_count_rollouts(s, ref.name), is_member(was) ? 0 : 1);
			history_is_kept(s, was, is);
		}
		if (ref.kind == KIND_SHARED_GATEWAY)
			assert_in_range(cluster_count_rollouts(s, ref.name), 0, 1);
		if (ref.kind == KIND_SERVICE || ref.kind == KIND_HPA || ref.kind == KIND_INGRESS ||
			ref.kind == KIND_HTTP_ROUTE || ref.kind == KIND_BACKEND_TLS_POLICY)
			is_the_same(s, ref, "spec", spec_without_behavior(s->arena, was),
				spec_without_behavior(s->arena, is));
		if ((ref.kind == KIND_SECRET && !secret_is_rewritten(ref.name)) ||
			str_ends(ref.name, "-fetched"))
			json_foreach (entry, json_get(was, "data"))
				entry_is_kept(s, ref, entry);
	}
	assert_true(cluster_count_builds(s) <= s->store.slots[KIND_API].n);
}
