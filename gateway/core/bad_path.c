#include "gateway/core/bad_path.h"

#include "gateway/core/decision.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/public_path.h"
#include "gateway/core/http/reading.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"

#define SLASHES "encodedSlashes"
#define SEMICOLONS "encodedSemicolons"
#define SPELLING "another spelling of a guarded path"
#define AMBIGUOUS ", which a backend could read as another path"

static const struct wording {
	const char *reason;  /* for the log */
	const char *cause;   /* for the caller */
	const char *setting; /* that allows the character */
} wordings[] = {
	[AMBIGUITY_SEMICOLON] = { "path parameter", "it has a semicolon", SEMICOLONS },
	[AMBIGUITY_EMPTY_SEGMENT] = { "doubled slash in the path", "it has //", SLASHES },
	[AMBIGUITY_BACKSLASH] = { "backslash in the path", "it has %5C", SLASHES },
	[AMBIGUITY_ENCODED_SLASH] = { "encoded slash in the path", "it has %2F", SLASHES },
	[AMBIGUITY_ENCODED_SEMICOLON] = { "path parameter", "it has %3B", SEMICOLONS },
	[AMBIGUITY_SPELLING] = { SPELLING,
		"a backend could read it as another path, for example in another letter case" },
	[AMBIGUITY_SUFFIX] = { SPELLING, "it has a dot, and a backend could drop the suffix" },
	[AMBIGUITY_LAST_SLASH] = { "the last slash differs from the document",
		"its last slash is missing or superfluous" },
};

static bool refuse(struct decision *d, const char *reason, const char *cause, const char *detail)
{
	fault_describe(d->a, REFUSAL_BAD_PATH,
		arena_printf(d->a, "%s: %s", refusals[REFUSAL_BAD_PATH].description, cause),
		d->verdict);
	d->verdict->reason = reason;
	d->verdict->detail = detail;
	d->verdict->operation = NULL;
	return false;
}

bool bad_path_refuse_malformed(struct decision *d, const char *reason)
{
	return refuse(d, reason, reason, NULL);
}

/* Continues the cause with the rule that the character breaks. The call must have an API. */
static const char *rule_describe(const struct decision *d, const struct path_refusal *refusal)
{
	const char *setting = wordings[refusal->ambiguity].setting;
	const bool is_route =
		d->route.path ? d->route.path->is_route : d->route.api->has_only_routes;

	if (refusal->obstacle == PATH_HAS_RIVAL)
		return setting ? AMBIGUOUS : "";
	if (refusal->obstacle == PATH_NEEDS_SETTING)
		return arena_printf(d->a, ", which needs the API's setting %s", setting);
	if (refusal->obstacle == PATH_IS_SHOWN)
		return ", which an API with an authorization service or a request hook refuses";
	if (refusal->ambiguity == AMBIGUITY_BACKSLASH ||
		(refusal->ambiguity == AMBIGUITY_SEMICOLON && is_route))
		return ", which is allowed only in the part that a route's * matches";
	if (refusal->ambiguity != AMBIGUITY_SEMICOLON)
		return ", and matches no path of the API";
	return d->route.api->allows_encoded_semicolons
		       ? ", which must be sent as %3B"
		       : ", which needs %3B and the API's setting " SEMICOLONS;
}

/* Suggests a route for a page that differs from a stricter route only in its suffix. Returns "" if
 * the call is no GET of a route, or if its path cannot be written as a route. */
static const char *page_route_suggest(const struct decision *d)
{
	const struct contract_path *wide = d->route.path;
	const struct contract_operation *get = path_find_get(wide);
	const char *path = arena_dupn(d->a, d->route.rest.at, d->route.rest.n);
	struct err ignored;

	if (!get || !(d->request->method & (METHOD_GET | METHOD_HEAD)) ||
		!path_is_wildcard_route(wide) || strpbrk(path, "{*") ||
		!contract_template_ok(path, &ignored))
		return "";
	return arena_printf(d->a,
		"; if it is a page of its own, add the route {path: \"%s\", methods: [GET]%s} with the other settings of %s",
		route_forward(d->a, &d->route, span_of("")).at,
		operation_is_open(get) ? ", open: true" : "", wide->template);
}

static const char *rival_describe(const struct decision *d, const struct path_refusal *refusal)
{
	const struct contract_path *rival = refusal->rival;

	if (!rival)
		return "a backend could read it as a path of another API";
	return arena_printf(d->a, "a backend could read it as the stricter %s %s%s%s",
		rival->is_route ? "route" : "path",
		refusal->rival_api == d->route.api ? "" : refusal->rival_api->base_path,
		rival->template,
		refusal->ambiguity == AMBIGUITY_SUFFIX ? page_route_suggest(d) : "");
}

bool bad_path_refuse(struct decision *d, const struct path_refusal *refusal, bool may_name_settings)
{
	const struct wording *w = &wordings[refusal->ambiguity];
	const char *whole =
		d->route.api ? arena_printf(d->a, "%s%s", w->cause, rule_describe(d, refusal))
			     : w->cause;

	return refuse(d, w->reason, may_name_settings ? whole : w->cause,
		refusal->obstacle == PATH_HAS_RIVAL ? rival_describe(d, refusal) : whole);
}

bool bad_path_refuse_at_backend(struct decision *d, const char *rival)
{
	enum ambiguity ambiguity = target_needs_cut(&d->target);

	if (!ambiguity && d->target.has_encoded_slash)
		ambiguity = AMBIGUITY_ENCODED_SLASH;
	if (!ambiguity && d->target.has_encoded_semicolon)
		ambiguity = AMBIGUITY_ENCODED_SEMICOLON;
	return refuse(d, "the backend's path belongs to a guarded operation",
		ambiguity ? arena_printf(d->a, "%s" AMBIGUOUS, wordings[ambiguity].cause)
			  : "a backend could read it as another path",
		arena_printf(d->a, "a stricter route or operation has the path %s at the backend",
			rival));
}

bool bad_path_refuse_host(struct decision *d)
{
	return refuse(d, wordings[AMBIGUITY_EMPTY_SEGMENT].reason, "it has //" AMBIGUOUS,
		"the backend's path would begin with //, which could be read as a host name; to merge the slashes, set mergeSlashes");
}
