#include "cli/apictl/portal/lookup.h"

#include <ctype.h>

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"
#include "cli/apictl/portal/client.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/json/json.h"

enum {
	MAX_PATH = 4096,
	SHOWN = 4, /* the number of matches that fit into an error message */
	UUID_CHARACTERS = 36,
};

/* The APIs that match a search equally well. */
struct matches {
	const struct json *at[SHOWN];
	size_t n; /* may be more than SHOWN */
};

/* Compares two names, ignoring case, hyphens, underscores and spaces. */
static bool names_match(const char *x, const char *y)
{
	for (; x && y; x++, y++) {
		x += strspn(x, "-_ ");
		y += strspn(y, "-_ ");
		if (tolower((unsigned char)*x) != tolower((unsigned char)*y))
			return false;
		if (!*x)
			return true;
	}
	return false;
}

static const char *search_path(struct arena *a, const struct args *args)
{
	struct str query;
	struct str path;

	str_init(&query, a, MAX_PATH);
	str_init(&path, a, MAX_PATH);
	str_addf(&query, "name:\"%s\"", args->name);
	if (args->version)
		str_addf(&query, " version:\"%s\"", args->version);
	if (args->provider)
		str_addf(&query, " provider:\"%s\"", args->provider);
	str_add(&path, "/apis");
	query_add(&path, "query", query.ptr);
	return path.ptr;
}

/* Reports whether x matches better than y: first by exact name, then by the preferred version,
 * which may be NULL. */
static bool matches_better(
	const struct args *args, const char *version, const struct json *x, const struct json *y)
{
	bool exact = str_eq(json_get_str(x, "name"), args->name);

	if (exact != str_eq(json_get_str(y, "name"), args->name))
		return exact;
	return version && str_eq(json_get_str(x, "version"), version) &&
	       !str_eq(json_get_str(y, "version"), version);
}

static bool fail_not_found(const struct portal *p, const struct args *args, struct err *err)
{
	return err_set(err, ERR_NOT_FOUND,
		"API \"%s\"%s%s is not in portal %s: see 'apictl list apis -e %s'", args->name,
		args->version ? ", version " : "", args->version ? args->version : "", p->env.name,
		p->env.name);
}

static bool is_id(const char *name)
{
	return strlen(name) == UUID_CHARACTERS &&
	       strspn(name, "0123456789abcdefABCDEF-") == UUID_CHARACTERS;
}

static bool find_by_id(
	struct portal *p, const struct args *args, const struct json **ret, struct err *err)
{
	const struct portal_request q = { .part = PUBLISHER,
		.method = "GET",
		.path = arena_printf(p->cli->arena, "/apis/%s", args->name),
		.accepted = 404 };
	struct portal_response r;

	if (!portal_send(p, &q, &r, err))
		return false;
	*ret = r.json;
	/* The API must exist, and match the version and the provider if those were given. */
	return (r.status != 404 && !str_empty(json_get_str(r.json, "id")) &&
		       (!args->version || str_eq(json_get_str(r.json, "version"), args->version)) &&
		       (!args->provider ||
			       str_eq(json_get_str(r.json, "provider"), args->provider))) ||
	       fail_not_found(p, args, err);
}

const char *api_address(struct portal *p, const struct json *api)
{
	const struct portal_request q = { .part = STORE,
		.method = "GET",
		.path = arena_printf(p->cli->arena, "/apis/%s", json_get_str(api, "id")) };
	struct err ignored = { .code = ERR_NONE };
	struct portal_response r;

	/* This request may fail, because WSO2's portal lists only published APIs in its store. */
	if (!portal_send(p, &q, &r, &ignored) || !json_is_array(json_get(r.json, "endpointURLs")))
		return NULL;
	json_foreach (endpoint, json_get(r.json, "endpointURLs"))
		json_foreach (url, json_get(endpoint, "URLs"))
			if (!str_empty(json_str(url)))
				return json_str(url);
	return "";
}

void api_warn_if_idle(struct portal *p, const struct json *api, const char *file)
{
	const char *address = api_address(p, api);

	if (address && !*address)
		(void)fprintf(stderr,
			"Warning: no gateway with an address serves %s %s; start one: apictl add api -n NAME "
			"--from-file=%s\n",
			json_get_str(api, "name"), json_get_str(api, "version"), file);
}

static bool fail_ambiguous(
	struct portal *p, const struct args *args, const struct matches *found, struct err *err)
{
	struct str list;

	str_init(&list, p->cli->arena, MAX_PATH);
	for (size_t i = 0; i < found->n && i < SHOWN; i++) {
		const struct json *api = found->at[i];
		const char *address = api_address(p, api);

		str_addf(&list, "\n  %s %s of %s%s%s", json_get_str(api, "id"),
			json_get_str(api, "version"), json_get_str(api, "provider"),
			str_empty(address) ? "" : ", ", address ? address : "");
	}
	return err_set(err, ERR_CONFLICT, "%zu APIs match \"%s\": use -n ID%s%s", found->n,
		args->name, list.ptr, found->n > SHOWN ? "\n  ..." : "");
}

bool api_find_served(struct portal *p, const struct args *args, struct ref object,
	const struct json **ret, struct err *err)
{
	struct arena *a = p->cli->arena;
	const struct json *found;

	if (!portal_get(p, PUBLISHER, search_path(a, args), &found, err))
		return false;
	json_foreach (api, json_get(found, "list")) {
		if (!str_eq(json_get_str(api, "name"), args->name) ||
			!str_eq(json_get_str(api, "version"), args->version))
			continue;
		if (!portal_get(p, SITE, arena_printf(a, "/apis/%s", json_get_str(api, "id")), ret,
			    err))
			return false;
		if (str_eq(json_get_str(*ret, "namespace"), object.ns) &&
			str_eq(json_get_str(*ret, "object"), object.name))
			return true;
	}
	return fail_not_found(p, args, err);
}

static bool best_match_find(struct portal *p, const struct args *args,
	const char *preferred_version, const struct json **ret, struct err *err)
{
	struct matches best = { .n = 0 };
	const struct json *found;

	if (is_id(args->name))
		return find_by_id(p, args, ret, err);
	if (!portal_get(p, PUBLISHER, search_path(p->cli->arena, args), &found, err))
		return false;
	json_foreach (api, json_get(found, "list")) {
		/* The server's search also matches substrings. */
		if (!names_match(json_get_str(api, "name"), args->name) ||
			(args->version && !str_eq(json_get_str(api, "version"), args->version)))
			continue;
		/* Keep only the best matches: skip a worse one, and start over for a better one. */
		if (best.n > 0 && matches_better(args, preferred_version, best.at[0], api))
			continue;
		if (best.n > 0 && matches_better(args, preferred_version, api, best.at[0]))
			best.n = 0;
		if (best.n < SHOWN)
			best.at[best.n] = api;
		best.n++;
	}
	if (!best.n)
		return fail_not_found(p, args, err);
	if (best.n > 1)
		return fail_ambiguous(p, args, &best, err);
	*ret = best.at[0];
	return !str_empty(json_get_str(*ret, "id")) || fail_not_found(p, args, err);
}

bool api_find(struct portal *p, const struct args *args, const struct json **ret, struct err *err)
{
	return best_match_find(p, args, "1.0.0", ret, err);
}

bool api_find_to_change(
	struct portal *p, const struct args *args, const struct json **ret, struct err *err)
{
	return best_match_find(p, args, NULL, ret, err);
}

bool application_find(struct portal *p, const char *name, const char *owner,
	const struct json **ret, size_t *ret_matches, struct err *err)
{
	const struct json *found;
	struct str path;

	str_init(&path, p->cli->arena, MAX_PATH);
	str_add(&path, "/applications");
	query_add(&path, "query", name);
	query_add(&path, "user", owner);
	*ret = NULL;
	*ret_matches = 0;
	if (!portal_get(p, STORE, path.ptr, &found, err))
		return false;
	json_foreach (app, json_get(found, "list"))
		if (str_eq(json_get_str(app, "name"), name) &&
			(!owner || str_eq(json_get_str(app, "owner"), owner))) {
			*ret = app;
			(*ret_matches)++;
		}
	return true;
}
