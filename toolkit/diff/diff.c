#include "toolkit/diff/diff.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "toolkit/diff/message.h"
#include "toolkit/diff/path.h"
#include "toolkit/diff/schema.h"
#include "toolkit/diff/traffic.h"
#include "toolkit/openapi/extension.h"
#include "toolkit/openapi/openapi.h"
#include "toolkit/openapi/security.h"

/* ---- operations ---- */

static bool schemes_are_kept(const struct model_security *old, const struct model_security *fresh)
{
	vec_foreach (const struct model_name *, x, &old->names)
		vec_foreach (const struct model_name *, y, &fresh->names)
			if (str_eq(x->name, y->name) &&
				(!str_eq(x->scheme, y->scheme) || x->in != y->in ||
					!str_eq(x->place_name, y->place_name)))
				return false;
	return true;
}

/* Each former entry has to be there still. */
static bool security_is_kept(const struct model_operation *old, const struct model_operation *fresh)
{
	const struct json *before = old->security ? old->security->place.at : NULL;
	const struct json *after = fresh->security ? fresh->security->place.at : NULL;
	const char *scope = json_get_str(fresh->place.at, "x-scope");

	json_foreach (entry, before)
		if (!diff_list_has(after, entry))
			return false;
	if (before && after && !schemes_are_kept(old->security, fresh->security))
		return false;
	return old->secured && (fresh->optional || !old->optional) &&
	       (json_len(before) > 0 || json_len(after) == 0) &&
	       str_eq(scope, json_get_str(old->place.at, "x-scope")) &&
	       (old->contract.all_scopes || !fresh->contract.all_scopes || fresh->scopes->n < 2);
}

/* A scheme of Swagger 2 is its own flow. */
static bool flow_is_kept(const struct json *old, const struct json *fresh)
{
	static const char *const keys[] = { "flow", "authorizationUrl", "tokenUrl", "refreshUrl",
		"openIdConnectUrl" };

	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		if (json_get(old, keys[i]) &&
			!json_equal(json_get(old, keys[i]), json_get(fresh, keys[i])))
			return false;
	return fresh != NULL;
}

static void flows_compare(struct diff *d, const char *name)
{
	const struct json *old = security_scheme_declared(d->old, name).at;
	const struct place fresh = security_scheme_declared(d->fresh, name);

	if (!old || !fresh.at || d->old->swagger2 != d->fresh->swagger2)
		return;
	if (!flow_is_kept(old, fresh.at))
		reader_refuse(
			d->fresh, "SecurityChanged", fresh, "has another flow or URL for tokens");
	json_foreach (flow, json_get(old, "flows"))
		if (json_key(flow) &&
			!flow_is_kept(flow, json_path(fresh.at, "flows", json_key(flow), NULL)))
			reader_refuse(d->fresh, "SecurityChanged", fresh,
				"has lost or changed flows.%.64s, by which callers get tokens",
				json_key(flow));
}

/* Once for each scheme that an operation names. */
static void schemes_compare(struct diff *d, const struct model *old)
{
	struct json *used = json_object(d->a);

	vec_foreach (const struct model_path *, path, &old->paths)
		vec_foreach (const struct model_operation *, op, &path->operations)
			json_foreach (entry, op->security ? op->security->place.at : NULL)
				json_foreach (scheme, json_is_object(entry) ? entry : NULL)
					json_set_bool(d->a, used, json_key(scheme), true);
	json_foreach (scheme, used)
		flows_compare(d, json_key(scheme));
}

static void security_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	if (fresh->secured && !security_is_kept(old, fresh))
		reader_refuse(d->fresh, "SecurityChanged", fresh->place, "needs %s",
			old->secured ? "other credentials or scopes"
				     : "credentials now, but needed none before");
	else if (old->secured && !fresh->secured)
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"needs no credentials any more; check that everybody may call it");
	else if (fresh->optional && !old->optional)
		reader_warn(d->fresh, "OperationOpened", fresh->place,
			"a client certificate is enough now; check that its holders may call it");
}

static void backends_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	if (old->is_mocked && (fresh->is_mocked || fresh->production))
		return;
	if (fresh->is_mocked)
		reader_refuse(d->fresh, "BackendRemoved", fresh->place,
			"is mocked now: examples answer instead of the backend");
	else if ((old->production || old->is_mocked) && !fresh->production)
		reader_refuse(d->fresh, "BackendRemoved", fresh->place,
			"has no production backend any more");
	else if (old->sandbox && !fresh->sandbox)
		reader_refuse(d->fresh, "BackendRemoved", fresh->place,
			"has no sandbox backend any more");
}

static void settings_compare(struct diff *d, const struct json *old, struct place fresh)
{
	const struct vec names = extensions_with_diff_warning(d->a);

	vec_foreach (const char *, name, &names)
		if (!diff_values_are_equal(d, json_get(old, name), json_get(fresh.at, name)))
			reader_warn(d->fresh, "BehaviorChanged", place_get(d->fresh, fresh, name),
				"changed; check that callers can cope with it");
}

static void operations_compare(
	struct diff *d, const struct model_operation *old, const struct model_operation *fresh)
{
	security_compare(d, old, fresh);
	backends_compare(d, old, fresh);
	diff_body_size(d, old, fresh);
	settings_compare(d, old->place.at, fresh->place);
	if (d->old->swagger2 == d->fresh->swagger2)
		diff_messages(d, old, fresh);
}

static const struct model_operation *path_operation(
	const struct model_path *path, enum method method)
{
	vec_foreach (const struct model_operation *, op, &path->operations)
		if (op->method == method)
			return op;
	return NULL;
}

/* Paths of one shape are joined, so there is at most one. */
static const struct model_path *path_find(
	const struct model *m, const struct vec *shapes, const char *shape)
{
	vec_foreach (const char *, other, shapes)
		if (str_eq(other, shape))
			return m->paths.at[other_i];
	return NULL;
}

/* Until a path has its own, GET answers for HEAD, and the gateway answers OPTIONS for everybody. */
static void implied_compare(
	struct diff *d, const struct model_path *old, const struct model_path *fresh)
{
	const struct model_operation *head = path_operation(fresh, METHOD_HEAD);
	const struct model_operation *options = path_operation(fresh, METHOD_OPTIONS);
	const struct model_operation *get = path_operation(old, METHOD_GET);

	if (head && get && !path_operation(old, METHOD_HEAD))
		security_compare(d, get, head);
	if (options && !path_operation(old, METHOD_OPTIONS))
		security_compare(d, &(struct model_operation){ .secured = false }, options);
}

static void takeover_compare(struct diff *d, const struct model_path *old,
	const struct model_operation *op, const struct model_operation *now)
{
	const struct toolkit_diagnostics *found = d->fresh->diagnostics;
	const size_t before = found->errors + found->warnings;

	operations_compare(d, op, now);
	if (found->errors + found->warnings > before)
		reader_warn(d->fresh, "PathShadowed", now->place,
			"takes calls from %.200s, so it is compared with that operation",
			old->template);
}

/* The first matching path decides, also if it lacks the method. */
static void shadow_compare(
	struct diff *d, const struct model_path *old, const struct model_path *added)
{
	bool takes_calls = false;

	vec_foreach (const struct model_operation *, op, &old->operations) {
		const struct model_operation *now = path_operation(added, op->method);

		if (!template_takes_calls(d->old, added->template, old->template, op))
			continue;
		takes_calls = true;
		if (now)
			takeover_compare(d, old, op, now);
		else
			reader_refuse(d->fresh, "OperationRemoved", added->place,
				"hides %s %.200s: calls that match both paths get 405",
				method_name(op->method), old->template);
	}
	if (takes_calls)
		implied_compare(d, old, added);
}

/* fresh: NULL if the path was removed. */
static void paths_compare(
	struct diff *d, const struct model_path *old, const struct model_path *fresh)
{
	if (fresh)
		implied_compare(d, old, fresh);
	vec_foreach (const struct model_operation *, op, &old->operations) {
		const struct model_operation *now =
			fresh ? path_operation(fresh, op->method) : NULL;

		if (now)
			operations_compare(d, op, now);
		else
			reader_refuse(d->old, "OperationRemoved", op->place, "was removed");
	}
}

static struct vec paths_added(struct arena *a, const struct model *old, const struct model *fresh)
{
	struct json *known = json_object(a);
	struct vec added = { 0 };

	vec_foreach (const struct model_path *, path, &old->paths)
		json_set_bool(a, known, contract_template_shape(a, path->template), true);
	vec_foreach (struct model_path *, path, &fresh->paths)
		if (!json_get(known, contract_template_shape(a, path->template)))
			vec_add(a, &added, path);
	return added;
}

static bool words_contain(const struct contract_words *all, const char *word)
{
	for (size_t i = 0; i < all->n; i++)
		if (str_eq(all->at[i], "*") || str_eq_nocase(all->at[i], word))
			return true;
	return false;
}

static bool words_are_kept(const struct contract_words *old, const struct contract_words *fresh)
{
	for (size_t i = 0; i < old->n; i++)
		if (!words_contain(fresh, old->at[i]))
			return false;
	return true;
}

static bool cors_is_kept(const struct contract_cors *old, const struct contract_cors *fresh)
{
	return !old || (fresh && words_are_kept(&old->origins, &fresh->origins) &&
			       words_are_kept(&old->methods, &fresh->methods) &&
			       words_are_kept(&old->headers, &fresh->headers) &&
			       (fresh->credentials || !old->credentials));
}

static void roots_compare(struct diff *d, const struct model *old, const struct model *fresh)
{
	const struct place root = { .path = "", .at = d->fresh->root };
	const struct contract_api *x = &old->contract, *y = &fresh->contract;

	settings_compare(d, d->old->root, root);
	if (d->old->swagger2 != d->fresh->swagger2)
		reader_refuse(d->fresh, "NotCompared", root,
			"parameters and bodies of Swagger 2 cannot be compared with those of OpenAPI 3; convert the old document first");
	if (!str_eq(old->base_path, fresh->base_path))
		reader_refuse(d->fresh, "BasePathChanged", root,
			"the base path changed from %s/ to %s/", old->base_path, fresh->base_path);
	if (!str_eq(old->title, fresh->title) || !str_eq(old->version, fresh->version))
		reader_warn(d->fresh, "IdentityChanged", place_get(d->fresh, root, "info"),
			"title or version changed; subscriptions and endpoint variables that name the former ones no longer match");
	if (!cors_is_kept(x->cors, y->cors))
		reader_refuse(d->fresh, "CorsNarrowed", place_get(d->fresh, root, "x-wso2-cors"),
			"browsers lose an origin, a method, a header or their credentials");
	if (y->cors && !x->cors)
		reader_warn(d->fresh, "BehaviorChanged", place_get(d->fresh, root, "x-wso2-cors"),
			"is new and replaces the backend's CORS headers; check that it allows what the backend did");
	if (!str_eq(x->auth_header, y->auth_header))
		reader_refuse(d->fresh, "SecurityChanged",
			place_get(d->fresh, root, "x-wso2-auth-header"),
			"callers must now send credentials in another header");
	if (y->transport.client_cert == CLIENT_CERT_MANDATORY &&
		x->transport.client_cert != CLIENT_CERT_MANDATORY)
		reader_refuse(d->fresh, "SecurityChanged",
			place_get(d->fresh, root, "x-wso2-mutual-ssl"),
			"callers now need a client certificate");
	if (x->transport.client_cert == CLIENT_CERT_MANDATORY &&
		y->transport.client_cert != CLIENT_CERT_MANDATORY)
		reader_warn(d->fresh, "OperationOpened",
			place_get(d->fresh, root, "x-wso2-mutual-ssl"),
			"callers need no client certificate any more; check that they may call without one");
	if (y->transport.only != TRANSPORT_BOTH && y->transport.only != x->transport.only)
		reader_refuse(d->fresh, "TransportRemoved",
			place_get(d->fresh, root, "x-wso2-transports"),
			"the API is no longer served over one of http and https");
}

void toolkit_diff(struct arena *a, const struct toolkit_document *before,
	const struct toolkit_document *after, struct toolkit_diagnostics *ret)
{
	struct model *old = openapi_read(a, before, NULL, ret),
		     *fresh = openapi_read(a, after, NULL, ret);
	struct vec shapes = { 0 }, added;
	struct diff d;

	if (!old || !fresh || ret->errors > 0)
		return;
	*ret = (struct toolkit_diagnostics){ 0 }; /* warnings are for `check` */
	d = (struct diff){ a, &old->reader, &fresh->reader, NULL };
	roots_compare(&d, old, fresh);
	diff_traffic(&d, old, fresh);
	schemes_compare(&d, old);
	added = paths_added(a, old, fresh);
	vec_foreach (const struct model_path *, path, &fresh->paths)
		vec_add(a, &shapes, contract_template_shape(a, path->template));
	vec_foreach (const struct model_path *, path, &old->paths) {
		vec_foreach (const struct model_path *, other, &added)
			if (template_shadows(other->template, path->template))
				shadow_compare(&d, path, other);
		paths_compare(&d, path,
			path_find(fresh, &shapes, contract_template_shape(a, path->template)));
	}
	diff_release(&d);
}
