#include "builder-svc/direct/direct.h"

#include <string.h>

#include "builder-svc/build/auth.h"
#include "builder-svc/build/build.h"
#include "builder-svc/build/result.h"
#include "builder-svc/build/state.h"
#include "builder-svc/registry/append.h"
#include "compiler/bundle.h"
#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

static void direct_read(struct build *b)
{
	b->attempt = (struct attempt){ .is_read = true,
		.phase = ATTEMPT_NONE,
		.name = "direct",
		.builder = "direct",
		.title = "builder-svc" };
	if (b->auth.login.has_helper)
		build_problem_set(b, REASON_REGISTRY_NOT_CONFIGURED,
			arena_printf(b->arena,
				"Secret \"%s/%s\" names a credential helper, which runs only in a Job: set builder to kaniko in ConfigMap controller-config",
				b->w->system_ns, b->config.conf.registry.secret));
}

static void direct_needs(const struct build *b, struct needs *n)
{
	if (state_of(b) != STATE_PENDING)
		return;
	need_child(n, KIND_SECRET, b->w->root_ref.ns, build_settings_name(b));
	vec_foreach (const char *, name, &b->record.request.definitions)
		need_child(n, KIND_CONFIG_MAP, b->w->root_ref.ns, name);
}

/* ---- what is pushed ---- */

static bool fail_missing_input(
	const struct build *b, enum kind kind, const char *name, struct err *err)
{
	return err_set(err, ERR_CONFLICT, "%s not found: api-svc creates it again",
		ref_text(b->arena, (struct ref){ kind, b->w->root_ref.ns, name }));
}

static bool document_find(
	const struct build *b, size_t i, struct toolkit_document *ret, struct err *err)
{
	const struct build_request *r = &b->record.request;
	const struct json *map =
		world_get(b->w, KIND_CONFIG_MAP, b->w->root_ref.ns, r->definitions.at[i]);
	const char *key;
	size_t count;

	ret->name = r->definitions.at[i];
	/* Read the entry that the request names, or else the ConfigMap's only entry. */
	if (i < r->entries.n)
		ret->text = data_entry(b->arena, map, r->entries.at[i], &ret->n);
	else if (!data_only_entry(b->arena, map, &key, &ret->text, &ret->n, &count))
		ret->text = NULL;
	return ret->text || fail_missing_input(b, KIND_CONFIG_MAP, ret->name, err);
}

/* Returns the bundle, the one file that is added to the runtime image, or NULL on error. It is made
 * from the API's documents and build settings. */
static const char *bundle_make(const struct build *b, struct err *err)
{
	const struct build_request *r = &b->record.request;
	const char *name = build_settings_name(b);
	struct toolkit_document *documents =
		arena_alloc(b->arena, (r->definitions.n + 1) * sizeof(*documents));
	struct toolkit_inputs in = { 0 };
	size_t n = 0;
	const char *settings = data_entry(b->arena,
		world_get(b->w, KIND_SECRET, b->w->root_ref.ns, name), GATEWAY_CONF_KEY, &n);
	bool ok = settings ? stage_read(b->arena, settings, n, &in, err)
			   : fail_missing_input(b, KIND_SECRET, name, err);

	for (size_t i = 0; ok && i < r->definitions.n; i++)
		ok = document_find(b, i, &documents[i], err);
	in.documents = documents;
	in.n_documents = r->definitions.n;
	return ok ? bundle_text(b->arena, &in, err) : NULL;
}

/* Describes the image to push. Fails if the bundle's hash differs from the one in the build
 * request. */
static bool direct_prepare(const struct build *b, struct append *ret, struct err *err)
{
	const struct build_request *r = &b->record.request;
	const struct build_recipe *recipe = build_recipe_trusted(b);
	const char *force = build_force(b->arena, r);
	struct json *labels;

	if (!recipe || !r->documents_sha256)
		return err_set(err, ERR_CONFLICT, "%s", build_recipe_problem(b));
	labels = recipe->labels ? json_dup(b->arena, recipe->labels) : json_object(b->arena);
	/* The label changes the digest, so that a forced build replaces the pods. */
	json_set_str(b->arena, labels, ANNOTATION_FORCE, *force ? force : NULL);
	*ret = (struct append){ .image = b->config.image,
		.login = b->auth.login,
		.plain_http = b->config.conf.registry.insecure,
		.path = BUNDLE_IN_IMAGE,
		.content = bundle_make(b, err),
		.labels = labels };
	if (!ret->content || !image_parse_pinned(b->arena, recipe->runtime_image, &ret->base, err))
		return false;
	ret->base_login = auth_login(b, &ret->base);
	if (!str_eq(sha256_hex(b->arena, ret->content, strlen(ret->content)), r->documents_sha256))
		return err_set(err, ERR_CONFLICT,
			"the documents or hooks have changed since the build was requested");
	return true;
}

/* ---- the result of the push ---- */

/* Records the result of the push, which has already run before this reconcile. */
static void direct_start(const struct build *b, struct plan *p)
{
	const struct push_outcome *push = &b->lookup.push;
	struct build failed = *b;

	if (push->is_premature) {
		result_waiting(b, p, REASON_BUILD_PENDING, push->error);
		return;
	}
	/* Unless builds have their own namespace, gateway pods pull the image with the push
	 * Secret. */
	auth_push_write(b, p);
	result_started(b, p);
	if (push->digest) {
		result_built(b, p, push->digest);
		return;
	}
	failed.attempt.reason = REASON_BUILD_FAILED;
	failed.attempt.message = push->error;
	result_failed(&failed, p);
}

static void nothing_to_do(const struct build *b UNUSED, struct plan *p UNUSED)
{
}

static bool no_advice(
	const struct build *b UNUSED, const char *refusal UNUSED, struct plan *p UNUSED)
{
	return false;
}

const struct builder direct_builder = {
	.read = direct_read,
	.needs = direct_needs,
	.prepare = direct_prepare,
	.start = direct_start,
	.release = nothing_to_do,
	.discard = nothing_to_do,
	.finish = nothing_to_do,
	.explain_refusal = no_advice,
};
