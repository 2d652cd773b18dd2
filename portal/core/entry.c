#include "portal/core/entry.h"

#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	GATEWAY_PORT = 9095, /* the default of httpsPort in apim-config */
};

/* ---- lifecycle ---- */

static const char *const states[STATE_COUNT] = { "CREATED", "PROTOTYPED", "PUBLISHED", "BLOCKED",
	"DEPRECATED", "RETIRED" };

static const struct {
	enum lifecycle from, to;
	const char *action;
} transitions[] = {
	{ STATE_CREATED, STATE_PUBLISHED, "Publish" },
	{ STATE_CREATED, STATE_PROTOTYPED, "Deploy as a Prototype" },
	{ STATE_PROTOTYPED, STATE_PUBLISHED, "Publish" },
	{ STATE_PROTOTYPED, STATE_CREATED, "Demote to Created" },
	{ STATE_PROTOTYPED, STATE_PROTOTYPED, "Deploy as a Prototype" },
	{ STATE_PUBLISHED, STATE_BLOCKED, "Block" },
	{ STATE_PUBLISHED, STATE_PROTOTYPED, "Deploy as a Prototype" },
	{ STATE_PUBLISHED, STATE_PROTOTYPED, "Demote to Prototyped" },
	{ STATE_PUBLISHED, STATE_CREATED, "Demote to Created" },
	{ STATE_PUBLISHED, STATE_DEPRECATED, "Deprecate" },
	{ STATE_PUBLISHED, STATE_PUBLISHED, "Publish" },
	{ STATE_BLOCKED, STATE_PUBLISHED, "Re-Publish" },
	{ STATE_BLOCKED, STATE_DEPRECATED, "Deprecate" },
	{ STATE_DEPRECATED, STATE_RETIRED, "Retire" },
	{ STATE_DEPRECATED, STATE_PUBLISHED, "Re-Publish" },
	{ STATE_RETIRED, STATE_PUBLISHED, "Re-Publish" },
};

const char *lifecycle_name(enum lifecycle s)
{
	return states[s];
}

bool lifecycle_parse(const char *text, enum lifecycle *ret)
{
	for (int s = 0; s < STATE_COUNT; s++)
		if (str_eq_nocase(text, states[s])) {
			*ret = (enum lifecycle)s;
			return true;
		}
	return false;
}

bool lifecycle_next(enum lifecycle from, const char *action, enum lifecycle *ret)
{
	for (size_t i = 0; i < ARRAY_LEN(transitions); i++)
		if (transitions[i].from == from && str_eq_nocase(transitions[i].action, action)) {
			*ret = transitions[i].to;
			return true;
		}
	return false;
}

const char *lifecycle_actions(struct arena *a, enum lifecycle from)
{
	struct str s;

	str_init(&s, a, 512);
	for (size_t i = 0; i < ARRAY_LEN(transitions); i++)
		if (transitions[i].from == from)
			str_addf(&s, "%s%s", s.len > 0 ? ", " : "", transitions[i].action);
	return s.ptr;
}

/* ---- one entry ---- */

/* Formats a hash of the namespace and name as a version 4 UUID. */
char *catalog_id(struct arena *a, struct ref portal_api)
{
	const char *text = arena_printf(a, "%s/%s", portal_api.ns, portal_api.name);
	unsigned char h[SHA256_BYTES];

	sha256(text, strlen(text), h);
	return arena_printf(a,
		"%02x%02x%02x%02x-%02x%02x-4%01x%02x-%02x%02x-%02x%02x%02x%02x%02x%02x", h[0], h[1],
		h[2], h[3], h[4], h[5], (unsigned int)h[6] & 15, h[7], (h[8] & 63) | 128, h[9],
		h[10], h[11], h[12], h[13], h[14], h[15]);
}

struct ref gateway_ref(struct arena *a, enum kind kind, const char *gateway)
{
	char *name = arena_dup(a, gateway);
	const char *ns = strsep(&name, "/");

	return (struct ref){ kind, ns, name ? name : "" };
}

static const char *text_or(const struct json *spec, const char *key, const char *otherwise)
{
	const char *text = json_get_str(spec, key);

	return text ? text : otherwise;
}

const char *visibility_name(enum visibility v)
{
	static const char *const names[] = { "public", "signedIn", "roles" };

	return names[v];
}

enum visibility visibility_of(const struct json *spec)
{
	const char *word = json_get_str(spec, "visibility");

	if (str_eq_nocase(word, "public"))
		return VISIBLE_TO_ALL;
	return str_eq_nocase(word, "roles") ? VISIBLE_TO_ROLES : VISIBLE_SIGNED_IN;
}

void entry_decode(struct arena *a, const struct json *object, struct entry *e)
{
	const struct json *spec = json_get(object, "spec");
	const char *successor = json_get_str(spec, "successor");
	const struct json *owners = json_path(object, "metadata", "ownerReferences", NULL);
	const struct ref r = ref_of(object);

	*e = (struct entry){ .id = catalog_id(a, r),
		.title = text_or(spec, "title", r.name),
		.version = text_or(spec, "version", ""),
		.context = text_or(spec, "context", ""),
		.scheme = text_or(spec, "scheme", "https"),
		.port = json_get_int(spec, "port", GATEWAY_PORT),
		.provider = text_or(spec, "provider", "admin"),
		.description = text_or(spec, "description", ""),
		.category = json_get_str(spec, "category"),
		.state = STATE_PUBLISHED,
		.visibility = visibility_of(spec),
		.lacks_visibility = !json_get(spec, "visibility"),
		.roles = json_texts(a, json_get(spec, "roles")),
		.approval = json_get_bool(spec, "approval", false),
		.is_unoffered = json_get_bool(spec, "unoffered", false),
		.policies = json_texts(a, json_get(spec, "policies")),
		.plans = json_len(json_get(spec, "plans")) > 0 ? json_get(spec, "plans") : NULL,
		.tags = json_texts(a, json_get(spec, "tags")),
		.security = json_texts(a, json_get(spec, "security")),
		.scopes = json_get(spec, "scopes"),
		.limit = json_get(spec, "limit"),
		.operations = json_get(spec, "operations"),
		.api = { KIND_API, r.ns, json_get_str(spec, "api") },
		.api_uid = json_get_str(json_first(owners), "uid"),
		.digest = json_get_str(spec, "digest"),
		.errors = json_get_str(spec, "errors"),
		.has_limit_headers = json_get_bool(spec, "limitHeaders", false),
		.has_shared_certificate = json_get_bool(spec, "sharedCertificate", false),
		.auth_header = text_or(spec, "authHeader", "Authorization"),
		.mcp_path = text_or(spec, "mcpPath", "/mcp"),
		.deprecated_s = json_get_int(spec, "deprecated", 0),
		.document_set = json_get(spec, "documentSet"),
		.annotations = json_path(object, "metadata", "annotations", NULL),
		.edited = json_get(spec, "edited"),
		.document = r };
	e->usage_id = e->id;
	if (successor)
		e->successor = catalog_id(a, (struct ref){ KIND_PORTAL_API, r.ns, successor });
	(void)clock_parse(json_get_str(spec, "sunset"), &e->sunset_s);
	(void)lifecycle_parse(json_get_str(spec, "state"), &e->state);
	if (e->api.name)
		e->gateway = arena_printf(a, "%s/%s", e->api.ns, e->api.name);
	if (e->policies.n == 0) /* a WSO2 client crashes on an API without a tier */
		vec_add(a, &e->policies, arena_dup(a, "Unlimited"));
}

bool operation_is_route(const struct json *operation)
{
	return json_get_bool(operation, "route", false);
}

const char *operation_document_path(const struct json *operation)
{
	const char *key = json_get_str(operation, "documentPath");

	return key ? key : json_get_str(operation, "path");
}

bool entry_is_deprecated(const struct entry *e)
{
	return e->state == STATE_DEPRECATED || e->state == STATE_RETIRED;
}

bool lifecycle_blocks_calls(enum lifecycle s)
{
	return s == STATE_BLOCKED || s == STATE_RETIRED;
}

bool entry_has_id(const struct entry *e, const char *id)
{
	return id && (str_eq(id, e->id) || str_eq(id, e->other_id));
}

bool entry_is_absent(const struct entry *e)
{
	return e->gateway && !e->api.name;
}

bool entries_are_namesakes(const struct entry *x, const struct entry *y)
{
	return str_eq(x->title, y->title) && str_eq(x->version, y->version);
}

/* ---- settings ---- */

struct json *entry_settings(struct arena *a, const struct entry *e)
{
	return json_format(a,
		"{'audience':{'visibility':%s,'roles':%j},'approval':%b,'sunset':%s,'successor':%s}",
		visibility_name(e->visibility), json_of_texts(a, &e->roles), e->approval,
		e->sunset_s > 0 ? clock_date(a, e->sunset_s) : "",
		e->successor ? e->successor : "");
}

struct json *entry_restrictions(struct arena *a, const struct entry *import)
{
	struct entry e = *import;

	if (e.lacks_visibility && !json_get(e.overrides, "audience"))
		e.visibility = VISIBLE_TO_ALL;
	return entry_settings(a, &e);
}

struct json *entry_declaration(struct arena *a, const struct entry *e)
{
	struct json *settings = entry_settings(a, e);

	json_set_str(a, settings, "state", lifecycle_name(e->state));
	return settings;
}

void entry_hide(struct entry *e)
{
	e->visibility = VISIBLE_TO_ROLES;
	e->roles = (struct vec){ 0 };
}
