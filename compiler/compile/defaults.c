#include "compiler/compile/defaults.h"

#include "compiler/bundle.h"
#include "compiler/compile/body.h"
#include "compiler/compile/conflicts.h"
#include "compiler/document/openapi.h"
#include "compiler/mcp/descriptions.h"
#include "compiler/policy/apply.h"
#include "compiler/setting/headers.h"
#include "compiler/setting/rule.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

/* A policy's default that may conflict with the API. Only defaults that are maps can conflict. */
struct candidate {
	const struct json *policy;
	struct json *defaults; /* the policy's `defaults`, which contain the field */
	const char *field;
	struct json *value;
};

static void skip_record(
	struct arena *a, const struct json *policy, const char *text, struct vec *skipped)
{
	struct toolkit_change *c = arena_alloc(a, sizeof(*c));

	*c = (struct toolkit_change){ .policy = json_get_str(policy, "name"),
		.is_report = json_get_bool(policy, "report", false),
		.text = text,
		.is_skipped = true };
	vec_add(a, skipped, c);
}

/* Drops a default for validation.<member> that is weaker than the validation that the cluster has
 * switched on. */
static void weaker_validation_drop(
	struct arena *a, struct json *policy, const char *member, struct vec *skipped)
{
	const char *mode = json_str(json_path(policy, "defaults", "validation", member, NULL));
	struct json *defaults = json_sub(a, policy, "defaults");

	if (!mode || str_eq(mode, "enforce"))
		return;
	skip_record(a, policy,
		arena_printf(a,
			"validation.%s: the default %s does not apply, because the cluster validates %s",
			member, mode, member),
		skipped);
	json_remove(json_sub(a, defaults, "validation"), member);
	if (!json_first(json_get(defaults, "validation")))
		json_remove(defaults, "validation");
}

static void candidates_add(struct arena *a, struct json *policy, struct vec *to)
{
	json_foreach (v, json_get(policy, "defaults")) {
		struct candidate *c = arena_alloc(a, sizeof(*c));

		*c = (struct candidate){ policy, json_sub(a, policy, "defaults"),
			arena_dup(a, json_key(v)), json_dup(a, v) };
		if (json_is_object(v))
			vec_add(a, to, c);
	}
}

/* The result of reading the documents with one choice of defaults. */
struct trial {
	const char *error;	 /* the first error, or NULL if the API is valid */
	size_t n_sharing_cookie; /* documents that accept the token's cookie from other origins */
};

/* Reports an error if the stage, the settings that a pod gets, is too large with these fields. */
static void stage_check_size(struct reader *whole, const struct toolkit_inputs *in,
	const struct json *fields, const struct vec *models)
{
	struct arena *a = whole->a;
	struct toolkit_inputs stage = *in;
	struct toolkit_scan unused = { 0 };
	struct json *resolved = policy_export(a, rules_resolve(a, fields, models), models, &unused);
	size_t n;

	stage.fields = descriptions_export(whole, resolved, models);
	n = strlen(stage_text(a, &stage));
	if (n > STAGE_MAX_PACKED)
		reader_refuse(whole, "LimitExceeded", (struct place){ .path = "" },
			"its settings take %zu kB when packed, the limit is %d kB", n / 1024,
			STAGE_MAX_PACKED / 1024);
}

/* Reads and checks the documents with these fields, without reporting anything to the user. */
static struct trial trial_run(
	struct arena *a, const struct toolkit_inputs *in, const struct json *fields)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct toolkit_diagnostics found = { 0 };
	struct reader whole = { .a = scratch, .diagnostics = &found, .document = "" };
	/* The same defaults must apply before and after the revision is accepted. */
	const struct toolkit_inputs accepted = { .fields = fields, .is_accepted_revision = true };
	struct vec models = { 0 };
	struct trial t = { 0 };

	for (size_t i = 0; i < in->n_documents && i < TOOLKIT_MAX_DOCUMENTS; i++) {
		struct model *m = openapi_read(scratch, &in->documents[i], &accepted, &found);

		if (!m)
			continue;
		headers_check_jwt(m, in->settings.jwt_header);
		const struct contract_cors *cors = operation_cors(&m->contract, NULL);

		if (m->contract.token_cookie && cors && cors->credentials)
			t.n_sharing_cookie++;
		vec_add(scratch, &models, m);
	}
	compile_check_models(&whole, &models);
	(void)bodies_read(scratch, &in->settings, &models);
	stage_check_size(&whole, in, fields, &models);
	vec_foreach (const struct toolkit_diagnostic *, d, &found.list)
		if (d->severity == TOOLKIT_ERROR && !t.error)
			t.error = toolkit_diagnostic_text(a, d);
	return t;
}

/* Returns why the API is worse off with a default than without any, or NULL if it is not. */
static const char *trials_compare(struct arena *a, struct trial without, struct trial with)
{
	if (with.error && !without.error)
		return arena_printf(a, "the API would be invalid: %.400s", with.error);
	if (with.n_sharing_cookie > without.n_sharing_cookie)
		return "other origins could call the API with the cookie of tokenFrom";
	return NULL;
}

/* Removes the defaults that would make the API invalid or unsafe. To find them, all candidates are
 * removed and then restored one by one, starting with the policy of the highest precedence. */
static void conflicts_remove(struct arena *a, const struct toolkit_inputs *in,
	const struct json *fields, const struct vec *candidates, struct vec *skipped)
{
	const struct trial with_all = trial_run(a, in, fields);
	struct trial without;
	bool is_harmed;

	if (!with_all.error && with_all.n_sharing_cookie == 0)
		return;
	vec_foreach (const struct candidate *, c, candidates)
		json_remove(c->defaults, c->field);
	without = trial_run(a, in, fields);
	/* If the API is no better without the defaults, the loop restores all without a trial. */
	is_harmed = trials_compare(a, without, with_all) != NULL;
	for (size_t i = candidates->n; i-- > 0;) {
		const struct candidate *c = candidates->at[i];
		const char *harm;

		json_set(a, c->defaults, c->field, c->value);
		harm = is_harmed ? trials_compare(a, without, trial_run(a, in, fields)) : NULL;
		if (!harm)
			continue;
		json_remove(c->defaults, c->field);
		skip_record(a, c->policy,
			arena_printf(
				a, "%s: the default does not apply, because %s", c->field, harm),
			skipped);
	}
}

const struct json *defaults_settle(
	struct arena *a, const struct toolkit_inputs *in, struct vec *skipped)
{
	struct vec candidates = { 0 };
	struct json *fields, *policies;

	if (!json_get(in->fields, FIELD_API_POLICIES))
		return in->fields;
	fields = json_dup(a, in->fields);
	policies = json_array(a);
	json_set(a, fields, FIELD_API_POLICIES, policies);
	json_foreach (given, json_get(in->fields, FIELD_API_POLICIES)) {
		struct json *policy = json_dup(a, given);

		json_add(policies, policy);
		if (!json_is_object(json_get(policy, "defaults")))
			continue;
		if (in->settings.validate_requests)
			weaker_validation_drop(a, policy, "requests", skipped);
		if (in->settings.validate_responses)
			weaker_validation_drop(a, policy, "responses", skipped);
		/* A policy that only reports changes nothing, so its defaults cannot conflict. */
		if (!json_get_bool(policy, "report", false))
			candidates_add(a, policy, &candidates);
	}
	if (candidates.n > 0)
		conflicts_remove(a, in, fields, &candidates, skipped);
	return fields;
}
