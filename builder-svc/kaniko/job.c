#include "builder-svc/kaniko/job.h"

#include "lib/api/build.h"
#include "lib/api/derived_name.h"
#include "lib/api/name.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/reasons.h"

enum {
	HASH_LABEL_DIGITS = 40,
	SUFFIX_DIGITS = 8,
	ATTEMPT_MAX = 16,
};

const char *job_name(struct arena *a, const char *api)
{
	return name_fit(a, api, "-kaniko", LABEL_MAX_CHARS);
}

static const char *with_digits(struct arena *a, const char *api, const char *digits)
{
	return name_fit(
		a, api, arena_printf(a, "-kaniko-%.*s", SUFFIX_DIGITS, digits), LABEL_MAX_CHARS);
}

const char *job_name_by_all(struct arena *a, const char *api, const struct build_request *r)
{
	char *text = arena_printf(a, "%s/%s/%s", r->input_hash, build_force(a, r), r->image);

	return with_digits(a, api, sha256_hex(a, text, strlen(text)));
}

const char *job_name_by_hash(struct arena *a, const char *api, const struct build_request *r)
{
	return *build_force(a, r) ? job_name_by_all(a, api, r) : with_digits(a, api, r->input_hash);
}

const char *job_name_by_attempt(struct arena *a, const char *api, const struct build_request *r)
{
	const char *attempt = r->attempt;

	if (str_empty(attempt) || strlen(attempt) > ATTEMPT_MAX || !name_is_label(attempt))
		return job_name_by_hash(a, api, r);
	return name_fit(a, api, arena_printf(a, "-kaniko-%s", attempt), LABEL_MAX_CHARS);
}

const char *job_hash_label(struct arena *a, const char *input_hash)
{
	return arena_printf(a, "%.*s", HASH_LABEL_DIGITS, input_hash);
}

bool job_is_for(struct arena *a, const struct json *job, const struct build_request *r)
{
	const char *force = meta_annotation(job, ANNOTATION_FORCE);
	const char *documents = meta_annotation(job, ANNOTATION_DOCUMENTS);

	return str_eq(meta_label(job, LABEL_INPUT_HASH), job_hash_label(a, r->input_hash)) &&
	       str_eq(meta_annotation(job, ANNOTATION_IMAGE), r->image) &&
	       str_eq(force ? force : "", build_force(a, r)) &&
	       (!documents || str_eq(documents, arena_printf(a, "%zu", r->definitions.n)));
}

struct ref job_api(const struct json *job)
{
	json_foreach (owner, json_path(job, "metadata", "ownerReferences", NULL))
		if (kind_by_name(json_get_str(owner, "kind")) == KIND_API)
			return (struct ref){ KIND_API, ref_of(job).ns,
				json_get_str(owner, "name") };
	return (struct ref){ KIND_API, meta_label(job, LABEL_OWNER_NAMESPACE),
		meta_annotation(job, ANNOTATION_OWNER) };
}

const char *job_copy_name(struct arena *a, const char *job, size_t document)
{
	return arena_printf(a, "%s-%zu", job, document + 1);
}

/* Containers have no dots in their names. */
const char *job_container_name(struct arena *a, const char *api)
{
	char *name = arena_dup(a, name_fit(a, api, "gen-container", LABEL_MAX_CHARS));

	for (char *p = name; *p; p++)
		if (*p == '.')
			*p = '-';
	return name;
}

struct json *job_labels(struct arena *a, const struct job *j)
{
	struct json *l = json_object(a);
	const char *name = name_fit(a, j->api, "-job", LABEL_MAX_CHARS);

	json_set_str(a, l, "app.kubernetes.io/name", name);
	json_set_str(a, l, LABEL_PART_OF, PART_OF);
	json_set_str(a, l, LABEL_INPUT_HASH, job_hash_label(a, j->request->input_hash));
	/* On the pod too: who sees it end knows whose build it was. */
	json_set_str(a, l, LABEL_OWNER_KIND, "api");
	json_set_str(a, l, LABEL_OWNER_NAMESPACE, j->api_ns);
	if (strlen(j->api) <= LABEL_MAX_CHARS)
		json_set_str(a, l, LABEL_OWNER, j->api);
	return l;
}

bool job_is_rootless(const struct json *job)
{
	const struct json *containers =
		json_path(job, "spec", "template", "spec", "containers", NULL);

	return json_is_true(
		json_path(json_first(containers), "securityContext", "runAsNonRoot", NULL));
}
