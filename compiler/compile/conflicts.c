#include "compiler/compile/conflicts.h"

#include <string.h>

#include "compiler/guard/binding.h"
#include "compiler/lint/matches.h"
#include "compiler/lint/rule_effects.h"
#include "compiler/mcp/tools.h"
#include "compiler/policy/attached.h"
#include "compiler/setting/backends.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

static struct place place_in(const struct model *m, const char *path)
{
	return (struct place){
		.path = path, .at = json_get(m->reader.root, path), .around = m->reader.root
	};
}

/* Warns of paths of m that lie below the base path of another document. They are unreachable,
 * because the gateway searches only the document with the longest matching base path. */
static void check_shadowed_paths(struct model *m, const struct model *other)
{
	if (!m->base_path || !other->base_path || !str_starts(other->base_path, m->base_path) ||
		other->base_path[strlen(m->base_path)] != '/')
		return;
	const char *rest = other->base_path + strlen(m->base_path);
	const size_t n = strlen(rest);

	vec_foreach (const struct model_path *, p, &m->paths)
		if (p->operations.n > 0 && str_starts(p->template, rest) &&
			(p->template[n] == '/' || p->template[n] == '\0'))
			reader_warn(&m->reader, "Unreachable", p->place,
				"is unreachable, because calls below %.200s/ go to %.200s; move the path there, or change a base path",
				other->base_path, other->reader.document);
}

static void check_duplicates(struct model *m, const struct model *other)
{
	if (m->base_path && !m->base_path_place.is_field && str_eq(m->base_path, other->base_path))
		reader_refuse(&m->reader, "DuplicateBasePath", m->base_path_place,
			"\"%.200s/\" is also the base path of %.200s; change one of them",
			m->base_path, other->reader.document);
	if (*m->title && *m->version && str_eq(m->title, other->title) &&
		str_eq(m->version, other->version))
		reader_refuse(&m->reader, "DuplicateApi", place_in(m, "info"),
			"has the same title and version as %.200s; change one of them",
			other->reader.document);
}

/* Reports a base path that collides with the gateway's own /health. */
static void check_health(struct model *m)
{
	static const char health[] = "/health";
	const size_t n = sizeof(health) - 1;

	if (!m->base_path)
		return;
	if (strncmp(m->base_path, health, n) == 0 &&
		(m->base_path[n] == '/' || m->base_path[n] == '\0'))
		reader_refuse(&m->reader, "InvalidBasePath", m->base_path_place,
			"\"/health\" is reserved for the gateway; choose another base path");
}

static bool has_endpoint_errors(const struct model *m)
{
	vec_foreach (const struct toolkit_diagnostic *, d, &m->reader.diagnostics->list)
		if ((d->document == m->reader.document || !*d->document) &&
			d->severity == TOOLKIT_ERROR && strstr(d->code, "Endpoint"))
			return true;
	return false;
}

static void route_check_endpoint(struct model *m, const struct model_operation *op)
{
	if (!op->production && !op->sandbox && !op->contract.fixed_response &&
		!backends_are_given(m, op) && !backends_are_given(m, NULL))
		reader_refuse(&m->reader, "NoEndpoint", op->place,
			"has no backend; add backends: [{url: \"http://HOST:PORT\"}] to this route, or set spec.backends for all routes");
}

/* Reports the operations that have no backend, with a single error if that is true of all. */
static void check_operations_have_endpoints(struct model *m)
{
	static const char remedy[] = "add x-wso2-production-endpoints: {urls: [http://…]}";
	size_t missing = 0;
	size_t all = 0;

	vec_foreach (const struct model_path *, p, &m->paths) {
		vec_foreach (const struct model_operation *, op, &p->operations) {
			if (op->route) {
				route_check_endpoint(m, op);
				continue;
			}
			all++;
			missing += !op->production && !op->sandbox && !op->is_mocked;
			if (!op->secured && !op->production && op->sandbox && !op->is_mocked)
				reader_warn(&m->reader, "NoEndpoint", op->place,
					"every call gets 403, because an open operation never uses the sandbox; %s",
					remedy);
		}
	}
	if (missing == 0 || has_endpoint_errors(m) || backends_are_given(m, NULL))
		return;
	if (missing == all) {
		reader_refuse(&m->reader, "NoEndpoint", place_in(m, ""),
			"no operation has an endpoint; %s at the root, or set spec.backends of the API",
			remedy);
		return;
	}
	vec_foreach (const struct model_path *, p, &m->paths)
		vec_foreach (const struct model_operation *, op, &p->operations)
			if (!op->route && !op->production && !op->sandbox && !op->is_mocked)
				reader_refuse(&m->reader, "NoEndpoint", op->place,
					"no endpoint; %s here or at the root", remedy);
}

void compile_check_fields(struct reader *whole, const struct vec *models)
{
	const struct model *first = models->n > 0 ? models->at[0] : NULL;

	/* An operation with errors may be missing from its model. */
	if (whole->diagnostics->errors == 0)
		matches_check(models);
	if (models->n > 1 && first->routes.n > 0)
		reader_refuse(whole, "InvalidRoute", place_get(whole, first->fields, "routes"),
			"cannot be combined with %zu documents; make an API for each document, or a separate API for the routes",
			models->n);
	if (models->n > 1 && first->base_path_place.is_field)
		reader_refuse(whole, "DuplicateBasePath", first->base_path_place,
			"would be the base path of %zu documents; make an API for each document, or remove the field and set x-wso2-basePath in each",
			models->n);
	if (whole->diagnostics->errors == 0)
		rule_effects_check(models);
}

void compile_check_models(struct reader *whole, const struct vec *models)
{
	size_t operations = 0;

	vec_foreach (struct model *, m, models) {
		for (size_t i = 0; i < m_i; i++)
			check_duplicates(m, models->at[i]);
		vec_foreach (const struct model *, other, models)
			check_shadowed_paths(m, other);
		check_health(m);
		tools_check_path(m, models);
		check_operations_have_endpoints(m);
		vec_foreach (const struct model_path *, p, &m->paths)
			operations += p->operations.n;
	}
	bindings_check(models);
	if (operations > CONTRACT_MAX_OPERATIONS)
		reader_refuse(whole, "LimitExceeded", (struct place){ .path = "" },
			"%zu operations in all documents, the limit is %d", operations,
			CONTRACT_MAX_OPERATIONS);
}

static bool any_has_retries(const struct vec *operations)
{
	vec_foreach (const struct model_operation *, op, operations)
		if (backends_are_retried(op, op->production) ||
			backends_are_retried(op, op->sandbox))
			return true;
	return false;
}

static bool model_has_retries(const struct model *m)
{
	vec_foreach (const struct model_path *, p, &m->paths)
		if (any_has_retries(&p->operations))
			return true;
	return m->inherited.attempts > 1;
}

static void root_check_retry_on(const struct vec *models)
{
	vec_foreach (const struct model *, m, models)
		if (model_has_retries(m))
			return;
	vec_foreach (struct model *, m, models) {
		/* A policy's retryOn has no place, and is meant for the APIs that have retries. */
		const struct place own = setting_place(m, NULL, "x-apim-retry-on");

		if (own.at)
			reader_refuse(&m->reader, "InvalidSetting", own,
				"has no effect, because no operation has retries; set spec.retries to 1 or more, or remove this setting");
	}
}

/* Checks rule i, of which each model has a copy. */
static void rule_check_retry_on(const struct vec *models, size_t i)
{
	struct model *first = models->at[0];
	const struct model_rule *rule = first->rules.at[i];
	const struct place p = place_get(&first->reader, rule->place, "retryOn");
	size_t n_matches = 0;

	vec_foreach (const struct model *, m, models) {
		const struct model_rule *own = m->rules.at[i];

		if (!p.at || any_has_retries(&own->operations))
			return;
		n_matches += own->operations.n;
	}
	if (n_matches > 0)
		reader_refuse(&first->reader, "InvalidSetting", p,
			"has no effect, because none of the rule's operations has retries; set retries to 1 or more, or remove this setting");
}

void compile_check_retry_on(const struct vec *models)
{
	const struct model *first = models->n > 0 ? models->at[0] : NULL;

	/* An override that forbids retries must not make the API invalid. */
	if (!first || first->reader.diagnostics->errors > 0 ||
		policy_find_override(first, NULL, "retries"))
		return;
	root_check_retry_on(models);
	for (size_t i = 0; i < first->rules.n; i++)
		rule_check_retry_on(models, i);
}
