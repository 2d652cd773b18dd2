#include "gateway/nginx/revision/report.h"

#include "gateway/nginx/auth/jwks.h"
#include "gateway/nginx/auth/revocation_files.h"
#include "gateway/nginx/client/certificates.h"
#include "gateway/nginx/credential_files.h"
#include "gateway/nginx/revision/progress.h"
#include "gateway/nginx/revision/room.h"
#include "gateway/nginx/send.h"
#include "lib/json/json.h"

static const char *revision_name(struct arena *a, const struct apim *m)
{
	return arena_dupn(a, m->revision.data, m->revision.len);
}

/* Describes the pod's files, and the revision unless m is NULL. */
static struct json *served_json(struct arena *a, const struct apim *root, const struct apim *m)
{
	struct json *report = json_object(a);
	struct json *files = json_object(a);

	for (ngx_uint_t i = 0; root->mounted_files && i < root->mounted_files->nelts; i++) {
		const ngx_keyval_t *file = (const ngx_keyval_t *)root->mounted_files->elts + i;

		json_set_str(
			a, files, (const char *)file->key.data, (const char *)file->value.data);
	}
	if (m) {
		json_set_str(a, report, "revision", revision_name(a, m));
		credential_files_describe(a, m, json_sub(a, report, "credentials"), files);
	}
	if (!m || !m->member->name)
		certificates_describe(a, root, files);
	revocation_files_describe(a, root, files);
	json_set(a, report, "files", files);
	return report;
}

void report_publish(const struct apim *root, const struct trials *t)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct apim *m = t->member->current;
	const char *served = m ? json_text(a, served_json(a, root, m)) : "";

	/* The id tells the member from an earlier one in its slot. */
	progress_set_served(
		root, t->offer.slot, arena_printf(a, "%lld %s", (long long)t->offer.id, served));
}

/* Describes the refused revision. Returns NULL if none is refused. */
static struct json *refused_json(struct arena *a, const struct apim *root, const struct trials *t)
{
	static const char form[] = "{'revision':%s,'reason':%s,'message':%s}";
	const struct trial *trial = t->offer.candidate.contract ? &t->candidate : &t->accepted;
	const struct apim *m = t->member->current;
	struct err err;

	if (trial->reason)
		return json_format(a, form, trial->offered->name, trial->reason, trial->err.msg);
	if (m && jwks_are_tried(m) && !trials_check_new_issuers(root, t, &err))
		return json_format(a, form, revision_name(a, m), "IssuerKeysUnavailable", err.msg);
	return NULL;
}

/* What is served is reported only when all workers agree on it. */
static struct json *member_json(struct arena *a, const struct apim *root, const struct trials *t)
{
	struct json *report = progress_is_agreed(root, t->offer.slot)
				      ? served_json(a, root, t->member->current)
				      : json_object(a);

	json_set(a, report, "refused", refused_json(a, root, t));
	return report;
}

static struct json *summary_json(
	struct arena *a, const struct apim *root, const struct trials *named)
{
	struct json *unserved = json_array(a);

	for (const struct trials *t = named; t; t = t->next)
		if (t->accepted.reason && !t->member->current)
			json_add_str(a, unserved, t->member->name);
	return json_format(
		a, "{'memoryPercent':%d,'unserved':%j}", (int)room_used_percent(root), unserved);
}

static struct json *shared_json(ngx_http_request_t *r, struct arena *a, const struct trials *named)
{
	const struct apim *root = apim_root_of(r);
	struct json *pod =
		progress_is_agreed(root, 0) ? served_json(a, root, NULL) : json_object(a);
	u_char key[] = "api";
	struct json *members;
	ngx_str_t wanted;

	json_set(a, pod, "gateway", summary_json(a, root, named));
	if (ngx_http_arg(r, key, sizeof(key) - 1, &wanted) == NGX_OK) {
		for (const struct trials *t = named; t; t = t->next)
			if (span_is(span_of_ngx(&wanted), t->member->name))
				return member_json(a, root, t);
		return pod;
	}
	members = json_sub(a, pod, "members");
	for (const struct trials *t = named; t; t = t->next)
		json_append(a, members, t->member->name, member_json(a, root, t));
	return pod;
}

ngx_int_t report_send(ngx_http_request_t *r, const struct trials *members)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const struct apim *root = apim_root_of(r);
	struct ctx *ctx = ctx_ensure(r);
	const struct json *report;

	if (!ctx)
		return NGX_HTTP_INTERNAL_SERVER_ERROR;
	if (!(r->method & (NGX_HTTP_GET | NGX_HTTP_HEAD)))
		return NGX_HTTP_NOT_ALLOWED;
	ctx->is_quiet = true;
	report = apim_is_shared(root) ? shared_json(r, tmp, members->next)
				      : member_json(tmp, root, members);
	return response_send(r, NGX_HTTP_OK, span_of("application/json"),
		span_of(json_text(ctx->arena, report)));
}
