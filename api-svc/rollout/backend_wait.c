#include "api-svc/rollout/backend_wait.h"

#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/stage/stage.h"
#include "api-svc/workload/target_endpoints.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

void backends_annotate(const struct inputs *in, struct json *deployment)
{
	struct json *metadata = json_sub(in->arena, deployment, "metadata");

	if (in->is_shared_gateway)
		return; /* its members record their own backends */
	json_set_str(in->arena, json_sub(in->arena, metadata, "annotations"), ANNOTATION_BACKENDS,
		targets_urls(in));
}

static bool has_word(const char *words, const char *word)
{
	size_t n = strlen(word);

	for (const char *at = words; (at = strstr(at, word)); at += n)
		if ((at == words || at[-1] == ' ') && (at[n] == ' ' || at[n] == '\0'))
			return true;
	return false;
}

static bool is_ready(const struct json *target_endpoint)
{
	const struct json *c = status_condition(target_endpoint, COND_PROGRAMMED);

	return json_get_int(json_get(target_endpoint, "status"), "observedGeneration", 0) ==
		       meta_generation(target_endpoint) &&
	       str_eq(json_get_str(c, "status"), "True");
}

/* Returns the condition's message. For a backend in another namespace it returns only the reason,
 * because the message may quote the backend's log. */
static const char *backend_message(
	const struct inputs *in, const struct backend *b, const struct json *condition)
{
	return json_get_str(condition, str_eq(b->ref.ns, in->ns) ? "message" : "reason");
}

static struct check wait_check(
	const struct inputs *in, const struct backend *b, const struct json *target_endpoint)
{
	const struct json *c = status_condition(target_endpoint, COND_PROGRAMMED);
	const char *why = backend_message(in, b, c);
	const char *message = arena_printf(in->arena,
		"the rollout waits until TargetEndpoint \"%s\" in namespace \"%s\" is ready%s%s",
		b->ref.name, b->ref.ns, str_empty(why) ? "" : ": ", why ? why : "");

	if (str_eq(json_get_str(c, "status"), "False"))
		return check_failed(in->arena, COND_PROGRAMMED, REASON_TARGET_ENDPOINT_NOT_READY,
			PATIENCE_LATE, "%s", message);
	return check_progressing(
		in->arena, COND_PROGRAMMED, REASON_TARGET_ENDPOINT_NOT_READY, "%s", message);
}

/* Returns the URLs that the serving gateway calls, or NULL if they are not known. */
static const char *called_urls(const struct inputs *in)
{
	if (!in->gateways.routed)
		return meta_annotation(world_get(in->world, KIND_DEPLOYMENT, in->ns, in->name),
			ANNOTATION_BACKENDS);
	const struct stage newest = stage_of_secret(in, gateways_secret(in, in->gateways.routed));
	const char *urls = stage_file(in->arena, &newest, STAGE_BACKENDS);

	return newest.text && !urls ? "" : urls;
}

struct check backends_wait_check(const struct inputs *in)
{
	const char *called = called_urls(in);

	if (!called)
		return CHECK_NONE;
	vec_foreach (const struct backend *, b, &in->backends) {
		const struct json *te = world_get(in->world, b->ref.kind, b->ref.ns, b->ref.name);

		if (!has_word(called, b->url) && !is_ready(te))
			return wait_check(in, b, te);
	}
	return CHECK_NONE;
}

struct check backends_check(const struct inputs *in)
{
	vec_foreach (const struct backend *, b, &in->backends) {
		const struct json *te = world_get(in->world, b->ref.kind, b->ref.ns, b->ref.name);
		const struct json *c = status_condition(te, COND_BACKENDS_READY);

		if (!c)
			c = status_condition(te, COND_PROGRAMMED);
		if (!str_eq(json_get_str(c, "status"), "False"))
			continue;
		return check_failed(in->arena, COND_BACKENDS_READY,
			REASON_TARGET_ENDPOINT_NOT_READY, PATIENCE_LATE,
			"TargetEndpoint \"%s/%s\": %s", b->ref.ns, b->ref.name,
			backend_message(in, b, c));
	}
	return CHECK_NONE;
}
