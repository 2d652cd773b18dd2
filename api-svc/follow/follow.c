/* A fetch has three steps, because a reconcile itself does no I/O. follow_fetch_is_due decides
 * whether to fetch, the service then makes the request, and follow_apply stores the response.
 *
 * A struct check is the result for a status condition. Its `type` is NULL (CHECK_NONE) if there is
 * nothing to report, and its "patience" is how long a failure may last before the API is
 * Stalled. */
#include "api-svc/follow/follow.h"

#include "api-svc/follow/breaking.h"
#include "api-svc/follow/response.h"
#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/inputs.h"
#include "lib/api/apictl.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/gzip.h"
#include "lib/base/hash.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

#define ENTRY "openapi.json"
#define ANNOTATION_SOURCE "apim.wso2.com/source-hash"
#define ANNOTATION_PORT "apim.wso2.com/service-port"
#define ANNOTATION_PREFIX "apim.wso2.com/path-prefix"

enum {
	MAX_PLAIN = 256 * 1024,	  /* a larger document is stored compressed */
	MAX_STORED = 1000 * 1000, /* a ConfigMap holds 1 MiB */
	/* A prime number. The pod is chosen by the time modulo the number of pods, so retries then
	 * reach different pods. */
	RETRY_S = 31,
	HTTP_OK = 200,
	HTTP_PORT = 80,
};

static const char *stored_name(const struct world *w)
{
	return api_fetched_name(w->arena, w->root_ref.name);
}

static const struct json *stored_map(const struct world *w)
{
	return world_get(w, KIND_CONFIG_MAP, w->root_ref.ns, stored_name(w));
}

static struct span stored_bytes(const struct world *w)
{
	size_t n = 0;
	const char *bytes = data_entry(w->arena, stored_map(w), ENTRY, &n);

	return (struct span){ bytes ? bytes : "", n };
}

/* Makes the followed Service the API's backend, unless spec.backends is set. While the Service or
 * its annotation is missing, the port of the last fetch is used, so that the gateway is
 * unchanged. */
void follow_read(struct inputs *in)
{
	struct arena *a = in->arena;
	struct json *settings;
	const char *port;
	struct source s;

	if (!in->api.from_service || !in->api.settings || json_get(in->api.settings, "backends"))
		return;
	(void)source_read(in->world, in->api.from_service, &s);
	port = meta_annotation(stored_map(in->world), ANNOTATION_PORT);
	if (s.port == 0)
		s.port = integer_or(port, 1, UINT16_MAX, HTTP_PORT);
	settings = json_dup(a, in->api.settings);
	in->api.settings = settings;
	json_set(a, settings, "backends",
		json_format(a, "[{'url':%s}]",
			arena_printf(a, "http://%s:%lld", s.name, (long long)s.port)));
}

/* ---- when to fetch ---- */

/* Returns whether an object still has the version that the last reconcile recorded. A missing
 * object is recorded as "". */
static bool input_is_unchanged(const struct world *w, enum kind kind, const char *name)
{
	const char *version = meta_version(world_get(w, kind, w->root_ref.ns, name));

	return str_eq(world_dependency(w, (struct ref){ kind, w->root_ref.ns, name }),
		version ? version : "");
}

/* Returns whether nothing has changed since the last successful fetch. That is true for most
 * reconciles, which then need no list of pods. */
static bool status_is_current(const struct world *w, const char *service)
{
	const struct json *c = status_condition(w->root, COND_DOCUMENT_FETCHED);

	return str_eq(json_get_str(c, "status"), "True") &&
	       input_is_unchanged(w, KIND_SERVICE, service) &&
	       input_is_unchanged(w, KIND_ENDPOINT_SLICE, service) &&
	       input_is_unchanged(w, KIND_CONFIG_MAP, stored_name(w));
}

/* Reads the Service, its EndpointSlices and its pods. The pods are listed a round after the slices,
 * so they are at least as new. */
void follow_need(const struct inputs *in, struct needs *n)
{
	const char *service = in->api.from_service;
	struct source s;

	need_input(n, KIND_SERVICE, in->ns, service);
	if (!service || in->rollback.entry)
		return;
	need_input(n, KIND_ENDPOINT_SLICE, in->ns, service);
	const bool source_is_valid = source_read(in->world, service, &s).type == NULL;

	if (source_is_valid && !status_is_current(in->world, service))
		need_list(n, KIND_POD, in->ns, s.selector);
}

/* Hashes the document's source and its stored content. A manual edit of the ConfigMap changes the
 * hash, and so causes a new fetch. */
static const char *source_hash(struct arena *a, const struct source *s, struct span bytes)
{
	return json_sha256(
		a, json_format(a, "[%s,%l,%j,%s,%s,%s]", s->name, s->port, s->target_port, s->path,
			   s->revision, sha256_hex(a, bytes.at, bytes.n)));
}

/* Checks whether the stored document is current. Returns CHECK_NONE if it has to be fetched. */
static struct check stored_check(const struct world *w, const char *service, struct source *ret)
{
	const struct check current = check_ok(w->arena, COND_DOCUMENT_FETCHED, REASON_FETCHED,
		"ConfigMap \"%s\" has the document of Service \"%s\"", stored_name(w), service);
	struct check obstacle = source_read(w, service, ret);

	if (obstacle.type)
		return obstacle;
	if (status_is_current(w, service))
		return current;
	obstacle = source_choose_pod(w, ret);
	if (obstacle.type)
		return obstacle;
	if (str_eq(meta_annotation(stored_map(w), ANNOTATION_SOURCE),
		    source_hash(w->arena, ret, stored_bytes(w))))
		return current;
	return CHECK_NONE;
}

bool follow_fetch_is_due(const struct world *w, struct source *ret)
{
	const char *service =
		json_str(json_path(w->root, "spec", "definition", "fromService", NULL));

	return service && !stored_check(w, service, ret).type;
}

/* ---- what was fetched ---- */

static const char *source_text(struct arena *a, const struct source *s)
{
	return arena_printf(a, "GET %s of Service \"%s\"", s->path, s->name);
}

/* Returns the remedy for a response other than 200, or for a request that got none. */
static const char *fetch_remedy(const struct world *w, const struct json *response)
{
	const int64_t status = json_get_int(response, "status", 0);

	if (json_get_bool(response, "timedOut", false))
		return arena_printf(w->arena,
			"NetworkPolicies and a service mesh must admit api-svc in namespace %s, and the pod must respond in time",
			w->system_ns);
	if (status == 0)
		return arena_printf(w->arena,
			"the port must serve plain HTTP at the pod's address; a service mesh or NetworkPolicy may also reject api-svc in namespace %s",
			w->system_ns);
	if (status == 401 || status == 403)
		return "api-svc sends no credentials, so let the service serve this path without a login";
	if (status == 404 || status == 405)
		return "enable the document in the service, or correct the path in the Service's annotation";
	if (status / 100 == 3)
		return "redirects are not followed, so annotate the final path, and serve it without a login or HTTPS";
	if (status == 400 || status == 421 || status == 426)
		return "the port must serve plain HTTP, and accept the Service's name as Host";
	return "see the log of the service";
}

/* Reports a failed fetch and schedules a retry, because correcting a NetworkPolicy causes no
 * event. */
static struct check failed_fetch_check(
	const struct world *w, const struct source *s, const struct json *response)
{
	const char *before =
		json_get_str(status_condition(w->root, COND_DOCUMENT_FETCHED), "reason");
	const char *error = json_get_str(response, "error");
	struct arena *a = w->arena;
	const bool failed_before = str_eq(before, REASON_FETCH_FAILED);

	if (!error)
		error = arena_printf(a, "status %d", (int)json_get_int(response, "status", 0));
	return check_again(
		check_failed(a, COND_DOCUMENT_FETCHED, REASON_FETCH_FAILED, PATIENCE_LATE,
			"%s: %s; %s", source_text(a, s), error, fetch_remedy(w, response)),
		failed_before ? RETRY_S : PLAN_POLL_S);
}

/* Validates and stores the document. Returns why it is refused, or NULL. */
static const char *document_store(
	struct plan *p, const struct inputs *in, const struct source *s, const char *body)
{
	struct arena *a = p->arena;
	struct err err;
	struct fetched fetched;

	if (!response_read(a, body, stored_bytes(p->world), &fetched, &err))
		return arena_dup(a, err.msg);
	const char *text = fetched.text;
	/* The stored document is no edit, and the API reports its errors. */
	const char *errors =
		str_eq(fetched.sha256, fetched.stored_sha256) ? NULL : definitions_try(in, text);
	struct span bytes = span_of(text);
	const bool is_packed = bytes.n > MAX_PLAIN;
	struct json *annotations = json_object(a);

	if (!errors && fetched.is_changed)
		errors = definitions_find_lost_guards(in, stored_bytes(p->world), text);
	if (errors)
		return errors;
	if (is_packed)
		bytes.at = gzip_pack(a, text, bytes.n, &bytes.n);
	if (bytes.n > MAX_STORED)
		return "the document does not fit into a ConfigMap even when compressed; leave out examples";
	json_set_str(a, annotations, ANNOTATION_CREATED_BY, CREATED_BY_OPERATOR);
	json_set_str(a, annotations, ANNOTATION_SOURCE, source_hash(a, s, bytes));
	json_set_str(a, annotations, ANNOTATION_PORT, arena_printf(a, "%lld", (long long)s->port));
	json_set_str(a, annotations, ANNOTATION_PREFIX, fetched.path_prefix);
	const struct plan_amendment comparison = breaking_prepare(
		in, stored_map(p->world), stored_bytes(p->world), &fetched, annotations);

	plan_apply_and_amend(p,
		json_format(a,
			"{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':%s,'annotations':%j},"
			"%s:{'" ENTRY "':%s}}",
			stored_name(p->world), annotations, is_packed ? "binaryData" : "data",
			is_packed ? base64_encode(a, bytes.at, bytes.n) : text),
		PLAN_UNOWNED, comparison);
	return NULL;
}

static struct check response_apply(struct plan *p, const struct inputs *in, const struct source *s)
{
	const struct json *response = json_get(p->world->observed, "document");
	const int exceeded_limit = (int)json_get_int(response, "limit", 0);
	struct arena *a = p->arena;
	const char *refusal;

	if (exceeded_limit > 0)
		refusal = arena_printf(a,
			"the response has more than %d bytes; leave out examples, or put the document into a ConfigMap",
			exceeded_limit);
	else if (json_get_int(response, "status", 0) == HTTP_OK)
		refusal = document_store(p, in, s, json_get_str(response, "body"));
	else
		return failed_fetch_check(p->world, s, response);
	if (refusal)
		return check_failed(a, COND_DOCUMENT_FETCHED, REASON_INVALID_DEFINITION,
			PATIENCE_NONE, "%s: %s", source_text(a, s), refusal);
	return check_progressing(a, COND_DOCUMENT_FETCHED, REASON_PROGRESSING,
		"the document of Service \"%s\" is being stored", s->name);
}

/* Returns a warning if the backend probably lacks the service's path prefix, and otherwise `ok`. */
static struct check prefix_check(const struct world *w, const struct source *s, struct check ok)
{
	const char *prefix = meta_annotation(stored_map(w), ANNOTATION_PREFIX);
	const struct json *spec = json_get(w->root, "spec");

	if (!prefix || json_len(json_get(spec, "backends")) > 0)
		return ok;
	/* A prefix that equals spec.basePath is the public path, such as FastAPI's root_path, which
	 * the backend does not expect in requests. */
	if (str_eq(prefix, json_get_str(spec, "basePath")) && !str_starts(s->path, prefix))
		return ok;
	return check_failed(w->arena, COND_DOCUMENT_FETCHED, REASON_PATH_PREFIX_DROPPED,
		PATIENCE_NONE,
		"the document of Service \"%s\" has the path prefix %.256s, but calls are forwarded without it; "
		"set spec.backends to [{url: \"http://%s:%lld%.256s\"}], or to that URL without the path if the service expects none",
		s->name, prefix, s->name, (long long)s->port, prefix);
}

void follow_apply(struct plan *p, struct inputs *in)
{
	struct source s;
	struct check c;

	if (!in->api.from_service || in->rollback.entry)
		return;
	c = stored_check(p->world, in->api.from_service, &s);
	if (!c.type) /* a fetch was due, so there is a response to process */
		c = response_apply(p, in, &s);
	if (c.state == CHECK_OK)
		c = breaking_await(p->world, stored_map(p->world), c);
	plan_check(p, c.state == CHECK_OK ? prefix_check(p->world, &s, c) : c);
	/* While a new document is being stored, the result for the old one is obsolete. */
	if (c.state != CHECK_PROGRESSING)
		breaking_report(p, stored_map(p->world));
	/* A failed fetch blocks the API only if no earlier document is stored. */
	if (stored_map(p->world) || c.state != CHECK_FAILED)
		return;
	/* A failure without a grace period needs an edit. Any other may resolve itself. */
	if (c.patience == PATIENCE_NONE)
		inputs_problem(in, PROBLEM_INVALID, c.reason, "%s", c.message);
	else
		inputs_problem(
			in, PROBLEM_UNRESOLVED, REASON_DEFINITION_NOT_FOUND, "%s", c.message);
}
