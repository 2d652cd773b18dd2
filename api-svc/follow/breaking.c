#include "api-svc/follow/breaking.h"

#include "api-svc/follow/response.h"
#include "api-svc/inputs/definitions.h"
#include "api-svc/inputs/diagnostics.h"
#include "api-svc/inputs/inputs.h"
#include "compiler/diff/diff.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"

enum {
	MAX_COMPARISON_BYTES = 64 * 1024 * 1024,
	MAX_COMPARISON_S =
		30, /* after that time, a comparison without a result has been interrupted */
};

/* The two documents of a comparison. */
struct release {
	struct inputs in;
	struct span stored;
	struct fetched fetched;
};

static const struct json *annotation_read(struct arena *a, const struct json *config_map)
{
	const char *text = meta_annotation(config_map, ANNOTATION_COMPARISON);
	struct err ignored;

	return text ? json_parse(a, text, strlen(text), &ignored) : NULL;
}

/* Returns the condition's message and sets its reason, or returns NULL if nothing breaks. */
static const char *changes_find(
	const struct inputs *in, struct span stored, const char *text, const char **ret_reason)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct toolkit_inputs before, after;
	struct toolkit_diagnostics found = { 0 };

	*ret_reason = REASON_NOT_COMPARED;
	if (!definitions_with_text(a, in, stored, &before) ||
		!definitions_with_text(a, in, span_of(text), &after))
		return "the API's overlays cannot be applied to both documents; review the changes yourself";
	toolkit_diff_release(a, &before, &after, MAX_COMPARISON_BYTES, &found);
	vec_foreach (struct toolkit_diagnostic *, d, &found.list) {
		if (d->severity == TOOLKIT_ERROR && !str_eq(d->code, REASON_NOT_COMPARED))
			*ret_reason = REASON_BREAKING_RELEASE;
		/* Drop the locations. They refer to the converted text, which the document's
		 * authors never see. */
		d->document = "";
		d->file = NULL;
		d->line = 0;
	}
	return found.errors > 0 ? diagnostics_errors(in->arena, &found) : NULL;
}

static void release_compare(const void *arg, struct json *config_map)
{
	const struct release *release = arg;
	struct arena *a = release->in.arena;
	struct json *result = json_format(a, "{'previous':%s}", release->fetched.stored_sha256);
	const char *reason;
	const char *changes =
		changes_find(&release->in, release->stored, release->fetched.text, &reason);

	if (changes) {
		json_set_str(a, result, "reason", reason);
		json_set_str(a, result, "message", utf8_repair(a, changes));
	}
	json_set_str(a, json_sub(a, json_sub(a, config_map, "metadata"), "annotations"),
		ANNOTATION_COMPARISON, json_text(a, result));
}

struct plan_amendment breaking_prepare(const struct inputs *in, const struct json *config_map,
	struct span stored, const struct fetched *fetched, struct json *annotations)
{
	struct arena *a = in->arena;
	const char *previous = json_get_str(annotation_read(a, config_map), "previous");
	struct plan_amendment comparison = { 0 };
	struct json *result = json_object(a);

	if (str_eq(fetched->sha256, previous)) {
		/* The backend was rolled back. Forget the hash, so that deploying the newer release
		 * again is compared and not taken for a rollback. */
		previous = NULL;
	} else if (fetched->is_changed) {
		struct release *release = arena_alloc(a, sizeof(*release));

		*release = (struct release){ *in, stored, *fetched };
		comparison = (struct plan_amendment){ release_compare, release };
		previous = fetched->stored_sha256;
		json_set_str(a, result, "reason", REASON_NOT_COMPARED);
		json_set_str(a, result, "message",
			"the comparison was interrupted, and is not repeated; review the changes yourself");
		json_set_int(a, result, "pendingUntil", in->world->now_s + MAX_COMPARISON_S);
	}
	json_set_str(a, result, "previous", previous);
	json_set_str(a, annotations, ANNOTATION_COMPARISON, json_text(a, result));
	return comparison;
}

struct check breaking_await(const struct world *w, const struct json *config_map, struct check ok)
{
	const int64_t left_s =
		json_get_int(annotation_read(w->arena, config_map), "pendingUntil", 0) - w->now_s;

	if (left_s <= 0)
		return ok;
	return check_again(check_progressing(w->arena, COND_DOCUMENT_FETCHED, REASON_PROGRESSING,
				   "the document is being compared with the previous one"),
		left_s);
}

void breaking_report(struct plan *p, const struct json *config_map)
{
	struct arena *a = p->arena;
	const struct json *result = annotation_read(a, config_map);
	const struct json *reported = status_condition(p->world->root, COND_BREAKING_CHANGES);
	const bool breaks = str_eq(json_get_str(result, "reason"), REASON_BREAKING_RELEASE);
	struct check c;

	if (!json_get_str(result, "message"))
		return;
	c = check_failed(a, COND_BREAKING_CHANGES,
		breaks ? REASON_BREAKING_RELEASE : REASON_NOT_COMPARED, PATIENCE_NONE,
		"the last release of the service %s callers: %.2000s",
		breaks ? "breaks" : "may break", json_get_str(result, "message"));
	plan_check(p, c);
	/* resourceVersion makes the event unique. Otherwise the event for a repeated release would
	 * be dropped as a duplicate. */
	if (breaks && !str_eq(json_get_str(reported, "message"), c.message))
		plan_cloud_event(p, "api.breaking",
			json_format(a,
				"{'reason':%s,'message':%s,'configMap':%s,'resourceVersion':%s}",
				c.reason, c.message, ref_of(config_map).name,
				meta_version(config_map)));
}
