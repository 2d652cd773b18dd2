#include "watcher/roots.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/conditions.h"
#include "lib/plan/members.h"
#include "lib/plan/reasons.h"
#include "lib/plan/world.h"
#include "watcher/compare.h"
#include "watcher/graph.h"
#include "watcher/key_check.h"
#include "watcher/requeue.h"
#include "watcher/upgrade.h"

enum {
	MAX_RECORDS = 4096, /* of one object; a world is smaller */
};

static bool read_dependency(const struct index *ix, const struct json *d, struct edge_spec *ret)
{
	ret->kind = kind_by_name(json_get_str(d, "kind"));
	ret->ns = json_get_str(d, "namespace");
	ret->name = json_get_str(d, "name");
	ret->recorded = graph_version_parse(json_get_str(d, "resourceVersion"));
	ret->role = EDGE_INPUT;
	return graph_is_watched(ix, ret->kind) && ret->ns && ret->name;
}

static bool read_child(
	const struct index *ix, const struct json *c, const char *ns, struct edge_spec *ret)
{
	const char *version = json_get_str(c, "version");

	ret->kind = kind_by_name(json_get_str(c, "kind"));
	ret->ns = ns;
	ret->name = json_get_str(c, "name");
	ret->role = EDGE_CHILD;
	ret->recorded = compare_by_version(ret->kind) ? graph_version_parse(version)
						      : graph_fingerprint(version);
	ret->state = graph_fingerprint(json_get_str(c, "state"));
	return graph_is_watched(ix, ret->kind) && ret->name;
}

static void read_records(
	struct index *ix, struct root *r, const struct json *object, const char *ns)
{
	const struct json *dependencies = json_path(object, "status", "dependencies", NULL);
	const struct json *children = json_path(object, "status", "children", NULL);
	size_t most = json_len(dependencies) + json_len(children);
	struct edge_spec *specs = arena_alloc(ix->scratch, (most + 1) * sizeof(*specs));
	size_t n = 0;

	json_foreach (d, dependencies)
		n += n < MAX_RECORDS && read_dependency(ix, d, &specs[n]);
	json_foreach (c, children)
		n += n < MAX_RECORDS && read_child(ix, c, ns, &specs[n]);
	graph_set_edges(ix, r, specs, n);
}

static bool certificate_expires(const struct json *object)
{
	const char *reason =
		json_get_str(status_condition(object, COND_CERTIFICATES_VALID), "reason");

	return str_eq(reason, REASON_CERT_EXPIRES_SOON) || str_eq(reason, REASON_CERT_EXPIRED) ||
	       json_path(object, "status", STATUS_EXPIRING_SECRET, NULL);
}

static bool policy_is_pending(const struct json *object)
{
	const struct json *applied = status_condition(object, COND_POLICY_APPLIED);

	return applied && !str_eq(json_get_str(applied, "status"), "True");
}

static uint8_t used_percent_read(const struct json *object)
{
	int64_t highest = 0;
	int64_t percent;

	json_foreach (used, json_path(object, "status", STATUS_USED_PERCENT, NULL))
		if (json_int(used, &percent) && percent > highest)
			highest = percent;
	return highest < UINT8_MAX ? (uint8_t)highest : UINT8_MAX;
}

/* Until a status has a record, the labels that were seen first count as observed. */
static void read_labels(struct index *ix, struct labels *labels, const struct json *object)
{
	const char *recorded = json_str(json_path(object, "status", STATUS_OBSERVED_LABELS, NULL));

	labels->live = graph_fingerprint(labels_version(ix->scratch, object));
	if (recorded || labels->observed == 0)
		labels->observed = recorded ? graph_fingerprint(recorded) : labels->live;
	if (labels->live == labels->observed)
		labels->told = 0;
}

void roots_update(struct index *ix, struct node *n, const struct json *object)
{
	const int64_t observed = json_get_int(json_get(object, "status"), "observedGeneration", 0);
	struct root *r = graph_root(ix, n);
	char uid[UID_SIZE];

	graph_uid_copy(uid, object);
	if (!str_eq(uid, r->uid) || r->gone) {
		/* New, or another one of the same name. */
		graph_not_due(ix, r);
		memcpy(r->uid, uid, sizeof(uid));
		r->gone = false;
		r->forced = false;
		r->told_generation = 0;
		r->told_deleting = false;
		r->upgrade = (struct upgrade){ 0 };
		r->labels = (struct labels){ 0 };
		r->traced_generation = 0;
		r->trace[0] = r->trace[1] = 0;
	}
	r->generation = meta_generation(object);
	/* A restore removes observedGeneration to ask for another reconcile of the same generation.
	 */
	if (observed < r->observed)
		r->told_generation = 0;
	r->observed = observed;
	if (n->kind == KIND_TARGET_ENDPOINT ||
		json_path(object, "status", STATUS_OBSERVED_LABELS, NULL))
		read_labels(ix, &r->labels, object);
	else
		r->labels = (struct labels){ 0 };
	r->deleting = meta_deleting(object);
	r->ready = status_is_settled(object);
	r->has_problem = json_path(object, "status", "problem", NULL) != NULL;
	r->has_failure = r->has_problem && status_has_failure(n->kind, object);
	r->expires = certificate_expires(object);
	r->lacks_policy = policy_is_pending(object);
	r->is_unenforced = str_eq(
		json_get_str(status_condition(object, COND_ACCESS_ENFORCED), "status"), "False");
	r->lacks_documents =
		str_eq(json_get_str(status_condition(object, COND_PROGRAMMED), "reason"),
			REASON_IMAGE_WITHOUT_DOCUMENTS);
	if (n->kind == KIND_API || n->kind == KIND_SHARED_GATEWAY)
		upgrade_read(ix, r, object);
	if (n->kind == KIND_API)
		key_check_read(ix, r, object);
	r->used_percent = used_percent_read(object);
	r->patient = false;
	requeue_read(ix, r, object);
	graph_not_waiting(ix, r);
	read_records(ix, r, object, json_get_str(json_get(object, "metadata"), "namespace"));
}
