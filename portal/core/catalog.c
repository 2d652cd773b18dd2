#include "portal/core/catalog.h"

#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/indexer.h"

enum {
	GATEWAY_PORT = 9095, /* the default of httpsPort in apim-config */
};

struct catalog {
	const struct indexer *apis;
	const char *ns; /* the namespace that contains the imports */
	struct arena *arena;
	struct vec entries;
	uint64_t changes; /* indexer_changes at the time when the entries were computed */
	bool computed;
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

static enum visibility visibility_of(const struct json *spec)
{
	const char *word = json_get_str(spec, "visibility");

	if (str_eq_nocase(word, "public"))
		return VISIBLE_TO_ALL;
	return str_eq_nocase(word, "roles") ? VISIBLE_TO_ROLES : VISIBLE_SIGNED_IN;
}

/* Returns "<uid> <state>". The uid is that of the API that owns the PortalAPI, so a recreated API
 * does not inherit the state that a publisher chose for its predecessor. */
static const char *declared_state(struct arena *a, const struct json *object, enum lifecycle state)
{
	const struct json *owner =
		json_first(json_path(object, "metadata", "ownerReferences", NULL));
	const char *uid = json_get_str(owner, "uid");

	return arena_printf(a, "%s %s", uid ? uid : "", lifecycle_name(state));
}

void entry_decode(struct arena *a, const struct json *object, struct entry *e)
{
	const struct json *spec = json_get(object, "spec");
	const char *successor = json_get_str(spec, "successor");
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
		.roles = json_texts(a, json_get(spec, "roles")),
		.approval = json_get_bool(spec, "approval", false),
		.policies = json_texts(a, json_get(spec, "policies")),
		.plans = json_len(json_get(spec, "plans")) > 0 ? json_get(spec, "plans") : NULL,
		.tags = json_texts(a, json_get(spec, "tags")),
		.security = json_texts(a, json_get(spec, "security")),
		.scopes = json_get(spec, "scopes"),
		.limit = json_get(spec, "limit"),
		.operations = json_get(spec, "operations"),
		.api = { KIND_API, r.ns, json_get_str(spec, "api") },
		.digest = json_get_str(spec, "digest"),
		.errors = json_get_str(spec, "errors"),
		.has_limit_headers = json_get_bool(spec, "limitHeaders", false),
		.auth_header = text_or(spec, "authHeader", "Authorization"),
		.mcp_path = text_or(spec, "mcpPath", "/mcp"),
		.deprecated_s = json_get_int(spec, "deprecated", 0),
		.document = r };
	e->usage_id = e->id;
	if (successor)
		e->successor = catalog_id(a, (struct ref){ KIND_PORTAL_API, r.ns, successor });
	(void)clock_parse(json_get_str(spec, "sunset"), &e->sunset_s);
	(void)lifecycle_parse(json_get_str(spec, "state"), &e->state);
	if (e->api.name)
		e->declared_state = declared_state(a, object, e->state);
	if (e->policies.n == 0) /* a WSO2 client crashes on an API without a tier */
		vec_add(a, &e->policies, arena_dup(a, "Unlimited"));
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

/* ---- overrides by publishers ---- */

struct json *entry_settings(struct arena *a, const struct entry *e)
{
	return json_format(a,
		"{'audience':{'visibility':%s,'roles':%j},'approval':%b,'sunset':%s,'successor':%s}",
		visibility_name(e->visibility), json_of_texts(a, &e->roles), e->approval,
		e->sunset_s > 0 ? clock_date(a, e->sunset_s) : "",
		e->successor ? e->successor : "");
}

/* Returns the value of a setting. A publisher's override applies only while the declared value
 * still equals "over", the value that the publisher replaced. */
static const struct json *setting_in_force(const struct entry *e, const char *name)
{
	const struct json *declared = json_get(e->declared, name);
	const struct json *override = json_get(e->overrides, name);

	return json_equal(json_get(override, "over"), declared) ? json_get(override, "value")
								: declared;
}

static void apply_overrides(struct arena *a, struct entry *e)
{
	const struct json *audience;

	e->declared = entry_settings(a, e);
	audience = setting_in_force(e, "audience");
	e->visibility = visibility_of(audience);
	e->roles = json_texts(a, json_get(audience, "roles"));
	e->approval = json_is_true(setting_in_force(e, "approval"));
	e->successor = json_str(setting_in_force(e, "successor"));
	if (str_empty(e->successor))
		e->successor = NULL;
	if (!clock_parse(json_str(setting_in_force(e, "sunset")), &e->sunset_s))
		e->sunset_s = 0;
}

/* ---- the catalog ---- */

struct gathering {
	struct catalog *catalog;
	struct vec running;
	struct vec imported;
};

/* Decodes one PortalAPI and adds it to the running or the imported entries. */
static bool entry_gather(void *arg, const char *text, size_t n)
{
	struct gathering *g = arg;
	struct arena *a = g->catalog->arena;
	struct entry *e = arena_alloc(a, sizeof(*e));
	struct err err;
	const struct json *object = json_parse(a, text, n, &err);

	if (!object)
		return true;
	entry_decode(a, object, e);
	/* An import is a PortalAPI in the portal's namespace that names no running API. */
	if (!e->api.name && str_eq(e->document.ns, g->catalog->ns)) {
		const char *overrides = meta_annotation(object, CATALOG_SETTINGS);

		e->overrides = overrides ? json_parse(a, overrides, strlen(overrides), &err) : NULL;
		e->id = e->document.name;
		e->import = e->document;
		e->stores_only_state = meta_annotation(object, CATALOG_STATE_OF) != NULL;
		e->declared_state = meta_annotation(object, CATALOG_STATE_OVER);
		/* An import that once described a running API is restricted to an empty list of
		 * roles, so that deleting the API does not reveal the import. */
		if (meta_annotation(object, CATALOG_JOINED)) {
			e->visibility = VISIBLE_TO_ROLES;
			e->roles = (struct vec){ .n = 0 };
		}
		vec_add(a, &g->imported, e);
	} else {
		vec_add(a, &g->running, e);
	}
	return true;
}

static bool same_api(const struct entry *x, const struct entry *y)
{
	return str_eq(x->title, y->title) && str_eq(x->version, y->version);
}

/* Returns the running API that an import or a state record belongs to, or NULL. An API with the
 * same id matches directly. Otherwise an import matches by title and version, provided that exactly
 * one API has them. */
static struct entry *find_running_api(const struct gathering *g, const struct entry *import)
{
	struct entry *found = NULL;

	vec_foreach (struct entry *, e, &g->running) {
		if (str_eq(e->id, import->id))
			return e;
		if (!import->stores_only_state && same_api(e, import)) {
			if (found)
				return NULL;
			found = e;
		}
	}
	return found;
}

/* Merges an import into the entry of its running API. Descriptive fields come from the import, and
 * the gateway's behaviour from the running API. */
static void import_merge(struct entry *running, const struct entry *import)
{
	running->id = import->id;
	running->import = import->import;
	running->stores_only_state = import->stores_only_state;
	/* Use the state that a publisher chose, unless the API has been recreated or has declared
	 * another state since. */
	if (!import->declared_state || str_eq(import->declared_state, running->declared_state)) {
		running->state = import->state;
		running->deprecated_s = import->deprecated_s;
	}
	running->overrides = import->overrides;
	if (import->stores_only_state)
		return;
	running->provider = import->provider;
	if (!running->plans)
		running->policies = import->policies;
	if (!str_empty(import->description))
		running->description = import->description;
	if (import->tags.n > 0)
		running->tags = import->tags;
}

static int by_title(const void *x, const void *y)
{
	const struct entry *a = *(const struct entry *const *)x;
	const struct entry *b = *(const struct entry *const *)y;
	int order = strcasecmp(a->title, b->title);

	order = order ? order : strcmp(a->version, b->version);
	return order ? order : strcmp(a->id, b->id);
}

/* Rebuilds the sorted entries from the cached PortalAPIs. An import and the running API that it
 * describes become one entry. */
static void entries_rebuild(struct catalog *c)
{
	struct gathering g = { .catalog = c };

	arena_reset(c->arena);
	c->entries = (struct vec){ .n = 0 };
	indexer_each(c->apis, NULL, entry_gather, &g);
	vec_foreach (struct entry *, import, &g.imported) {
		struct entry *running = find_running_api(&g, import);

		if (running)
			import_merge(running, import);
		else if (!import->stores_only_state)
			vec_add(c->arena, &c->entries, import);
	}
	vec_foreach (struct entry *, e, &g.running)
		vec_add(c->arena, &c->entries, e);
	vec_foreach (struct entry *, e, &c->entries)
		if (e->overrides)
			apply_overrides(c->arena, e);
	if (c->entries.n > 0)
		qsort(c->entries.at, c->entries.n, sizeof(void *), by_title);
}

struct catalog *catalog_new(const struct indexer *apis, const char *ns)
{
	struct catalog *c = calloc(1, sizeof(*c));

	if (!c)
		abort();
	c->apis = apis;
	c->ns = ns;
	c->arena = arena_new();
	return c;
}

void catalog_free(struct catalog *c)
{
	if (!c)
		return;
	arena_free(c->arena);
	free(c);
}

const struct vec *catalog_entries(struct catalog *c)
{
	if (!c->computed || c->changes != indexer_changes(c->apis)) {
		entries_rebuild(c);
		c->computed = true;
		c->changes = indexer_changes(c->apis);
	}
	return &c->entries;
}

const struct entry *catalog_by_id(struct catalog *c, const char *id)
{
	vec_foreach (const struct entry *, e, catalog_entries(c))
		if (str_eq(e->id, id))
			return e;
	return NULL;
}

const struct entry *catalog_successor(struct catalog *c, const struct entry *e)
{
	if (!e->successor)
		return NULL;
	vec_foreach (const struct entry *, other, catalog_entries(c))
		if (other != e &&
			(str_eq(other->id, e->successor) || str_eq(other->usage_id, e->successor)))
			return other;
	return NULL;
}
