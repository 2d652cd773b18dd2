#include "api-svc/pod/deny_lists.h"

#include <string.h>

#include "api-svc/inputs/api_policies.h"
#include "api-svc/inputs/deleted_security.h"
#include "api-svc/inputs/gateways.h"
#include "api-svc/inputs/inputs.h"
#include "api-svc/inputs/membership.h"
#include "api-svc/inputs/portal_status.h"
#include "api-svc/inputs/securities.h"
#include "api-svc/names.h"
#include "api-svc/pod/pod.h"
#include "compiler/bundle.h"
#include "lib/api/name.h"
#include "lib/api/portal.h"
#include "lib/api/security.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/plan/plan.h"
#include "lib/plan/world.h"

#define SUFFIX ".json"
#define ANNOTATION_CREDENTIALS "apim.wso2.com/credentials"

enum {
	MAX_CREDENTIALS = 100, /* limits what one member makes its SharedGateway read */
	MAX_BASE64_BYTES = 1000 * 1024 / 3 * 4, /* of all entries; a Secret holds 1 MiB */
};

static const char *secret_name(const struct inputs *in)
{
	return names_deny_lists(in->arena, in->name);
}

static const struct json *live_secret(const struct inputs *in)
{
	return world_get(in->world, KIND_SECRET, in->ns, secret_name(in));
}

struct vec deny_lists_securities(const struct inputs *in)
{
	struct vec names = { 0 };

	json_foreach (entry, json_get(live_secret(in), "data")) {
		const char *key = json_key(entry);

		if (key && str_ends(key, SUFFIX))
			vec_add(in->arena, &names,
				arena_dupn(in->arena, key, strlen(key) - strlen(SUFFIX)));
	}
	json_foreach (type, in->served_securities)
		if (!vec_has_str(&names, json_key(type)))
			vec_add(in->arena, &names, arena_dup(in->arena, json_key(type)));
	return names;
}

struct vec deny_lists_credentials(struct arena *a, const struct json *secret)
{
	const char *text = meta_annotation(secret, ANNOTATION_CREDENTIALS);
	struct vec names = { 0 };
	struct err ignored;

	json_foreach (name, text ? json_parse(a, text, strlen(text), &ignored) : NULL)
		if (json_is_str(name) && name_is_subdomain(json_str(name)) &&
			names.n < MAX_CREDENTIALS)
			vec_add(a, &names, arena_dup(a, json_str(name)));
	return names;
}

/* Returns the annotations that list a member's gateways and its copies of credentials, or NULL for
 * another API. As in credentials_apply, unused copies are kept until the end of a rollout. */
static struct json *member_annotations(const struct inputs *in, bool keeps_unused)
{
	struct arena *a = in->arena;
	struct json *annotations = membership_annotations(in);
	struct vec names = deny_lists_credentials(a, keeps_unused ? live_secret(in) : NULL);

	for (const struct toolkit_security *s = in->securities;
		s < in->securities + in->n_securities; s++)
		if (security_has_secrets(s) && !vec_has_str(&names, s->name))
			vec_add(a, &names, arena_dup(a, s->name));
	if (annotations)
		json_set_str(a, annotations, ANNOTATION_CREDENTIALS,
			json_text(a, json_of_texts(a, &names)));
	return annotations;
}

/* Returns whether the Secret is to record that the API uses its namespace's own default Security.
 */
static bool own_default_is_used(const struct inputs *in, bool keeps_unused)
{
	if (str_eq(in->ns, in->world->system_ns))
		return false;
	return (keeps_unused && in->had_own_default) ||
	       world_get(in->world, KIND_SECRET, in->ns,
		       security_policy_name(in->arena, DEFAULT_SECURITY));
}

static struct json *secret_annotations(const struct inputs *in, bool keeps_unused)
{
	struct json *annotations = member_annotations(in, keeps_unused);

	if (!own_default_is_used(in, keeps_unused))
		return annotations;
	annotations = annotations ? annotations : json_object(in->arena);
	json_set_str(in->arena, annotations, ANNOTATION_OWN_DEFAULT, "true");
	return annotations;
}

void deny_lists_need(const struct inputs *in, struct needs *n)
{
	const struct vec names = deny_lists_securities(in);
	struct child recorded;

	if (world_child(in->world, KIND_SECRET, secret_name(in), &recorded))
		need_kept_child(n, KIND_SECRET, in->ns, secret_name(in));
	vec_foreach (const char *, name, &names)
		security_need_presence(in, n, name);
}

const char *deny_lists_entry(const struct inputs *in, const char *security)
{
	struct arena *a = in->arena;
	struct toolkit_security s;
	struct security_policy policy;
	const char *text;

	if (!securities_policy_get(in, security, &policy))
		return NULL;
	/* Pods that started before a Security got a shared key mount only this entry. */
	if (!securities_get_public(in, security, &s) && policy.type != SECURITY_JWT)
		return NULL;
	text = json_canonical(a, security_policy_public_json(a, &policy));
	return base64_encode(a, text, strlen(text));
}

const char *deny_lists_close(struct arena *a, const char *file, const char *closure)
{
	size_t n;
	const char *text = file ? base64_decode(a, file, strlen(file), &n) : NULL;

	text = security_policy_close(a, text, closure);
	return text ? base64_encode(a, text, strlen(text)) : NULL;
}

bool deny_lists_entry_is_deleted(struct arena *a, const char *file)
{
	size_t n = 0;
	const char *text = file ? base64_decode(a, file, strlen(file), &n) : NULL;
	struct security_policy policy;
	struct err ignored;

	return text && security_policy_read(a, text, n, &policy, &ignored) &&
	       str_eq(policy.closure, SECURITY_DELETED);
}

/* Returns a closed entry that replaces `last`. If that was lost, the pods still need one, because
 * they trust their stage alone while they have no file. */
static const char *entry_close(
	const struct inputs *in, const char *security, const char *last, const char *closure)
{
	struct arena *a = in->arena;
	const char *type = json_get_str(in->served_securities, security);

	if (!last && type) {
		const char *empty = json_text(a, json_format(a, "{'type':%s}", type));

		last = base64_encode(a, empty, strlen(empty));
	}
	return deny_lists_close(a, last, closure);
}

static void entry_update(const struct inputs *in, const char *security, struct json *data)
{
	struct arena *a = in->arena;
	const char *key = arena_printf(a, "%s" SUFFIX, security);
	const char *entry = deny_lists_entry(in, security);
	struct security_policy policy;

	if (!entry && security_is_deleted(in, security))
		entry = entry_close(in, security, json_get_str(data, key), SECURITY_DELETED);
	else if (!entry && securities_policy_get(in, security, &policy))
		entry = entry_close(in, security, json_get_str(data, key), SECURITY_OTHER_TYPE);
	if (entry)
		json_set_str(a, data, key, entry);
}

/* Closes the Securities with the largest lists until the API server accepts the Secret. Otherwise
 * no further revocation would reach the pods. */
static void entries_fit(struct arena *a, struct json *data)
{
	for (size_t tries = json_len(data); tries > 0; tries--) {
		const char *largest = NULL;
		size_t total = 0, largest_bytes = 0;

		json_foreach (entry, data) {
			const size_t bytes = span_of(json_str(entry)).n;

			total += bytes;
			if (bytes > largest_bytes && str_ends(json_key(entry), SUFFIX)) {
				largest = arena_dup(a, json_key(entry));
				largest_bytes = bytes;
			}
		}
		if (total <= MAX_BASE64_BYTES || !largest)
			return;
		json_set_str(a, data, largest,
			deny_lists_close(a, json_get_str(data, largest), SECURITY_DENY_TOO_LARGE));
	}
}

/* Adds the Securities of the candidate for a SharedGateway, whose pods need a file for each. A
 * policy update can have Securities that the API's present documents do not name. */
static void candidate_entries_add(
	const struct plan *p, const struct inputs *in, const char *gateway, struct json *data)
{
	struct arena *a = in->arena;
	const struct plan_apply *secret =
		plan_apply_find(p, KIND_SECRET, names_member(a, in->name, gateway));
	const char *text = secret ? data_entry(a, secret->body, STAGE_CANDIDATE, NULL) : NULL;
	struct toolkit_inputs stage = { .policies = NULL };
	struct err ignored;

	if (!text || !stage_read(a, text, strlen(text), &stage, &ignored))
		return;
	for (size_t i = 0; i < stage.n_securities; i++)
		if (!security_has_secrets(&stage.securities[i]))
			entry_update(in, stage.securities[i].name, data);
}

/* Writes the Secret with the deny list of each Security, and the portal's blocks. keeps_unused
 * retains the entries that the API no longer uses, because old pods need them until the rollout
 * ends. */
static void secret_apply(struct plan *p, const struct inputs *in, bool keeps_unused)
{
	const struct json *last = keeps_unused ? json_get(live_secret(in), "data") : NULL;
	const struct vec names = keeps_unused ? deny_lists_securities(in) : (struct vec){ 0 };
	struct json *data = last ? json_dup(p->arena, last) : json_object(p->arena);
	const struct vec of_policies = api_policies_objects(in, "security");
	const char *blocks = portal_status_entry(in, PORTAL_BLOCKS_FILE);

	json_set_str(p->arena, data, PORTAL_BLOCKS_FILE,
		blocks ? base64_encode(p->arena, blocks, strlen(blocks)) : NULL);
	vec_foreach (const char *, name, &names)
		entry_update(in, name, data);
	/* APIPolicies are enforced even on an invalid API, so their Securities need entries too. */
	vec_foreach (const char *, name, &of_policies)
		if (!inputs_are_valid(in))
			entry_update(in, name, data);
	for (size_t i = 0; i < in->n_securities; i++)
		if (!security_has_secrets(&in->securities[i]))
			entry_update(in, in->securities[i].name, data);
	vec_foreach (const char *, gateway, &in->gateways.shared)
		candidate_entries_add(p, in, gateway, data);
	entries_fit(p->arena, data);
	if (own_default_is_used(in, keeps_unused))
		json_set_bool(p->arena, p->status, STATUS_OWN_DEFAULT, true);
	else if (in->had_own_default)
		plan_requeue(p, 1); /* to read the installation's default Security */
	/* Reconcile again, to remove the dependency on the Security of a dropped entry. */
	json_foreach (entry, json_get(live_secret(in), "data"))
		if (!json_get(data, json_key(entry)))
			plan_requeue(p, 1);
	plan_apply(p,
		json_format(p->arena,
			"{'apiVersion':'v1','kind':'Secret','metadata':{'name':%s,'annotations':%j},'type':'Opaque','data':%j}",
			secret_name(in), secret_annotations(in, keeps_unused), data),
		PLAN_URGENT);
}

void deny_lists_apply(struct plan *p, const struct inputs *in, bool rolled_out)
{
	if ((in->conf.deploy && inputs_are_valid(in)) || inputs_have_child(in, KIND_DEPLOYMENT) ||
		gateways_have_started(in) || membership_exists(in, in->name))
		secret_apply(p, in, !rolled_out);
}

struct json *deny_lists_source(const struct inputs *in)
{
	return json_format(in->arena, "{'secret':{'name':%s}}", secret_name(in));
}
