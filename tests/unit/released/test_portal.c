/* What a released portal stored: the present portal gives the same responses from it.
 *
 * tests/released/<version>/portal.json has the objects, the totals of usage, and requests with
 * their responses. A response may have gained members. */
#include <fnmatch.h>
#include <glob.h>

#include "gateway/core/auth/revoked.h"
#include "lib/api/portal.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/application.h"
#include "portal/core/catalog.h"
#include "portal/core/indexer.h"
#include "portal/core/portal.h"
#include "portal/core/route.h"
#include "portal/core/txn.h"
#include "portal/identity/task.h"
#include "portal/keys/keygen.h"
#include "portal/keys/keyring.h"
#include "portal/keys/signing.h"
#include "portal/server/routes.h"
#include "portal/usage/month.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/live.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"
#include "tests/unit/portal/stored.h"

struct replay {
	struct arena *arena;
	const struct json *file;
	struct memory memory;
	struct portal portal;
	struct signing_key key;
	struct str subscriptions; /* as office_check found them */
};

/* The recording has no private keys, so the Secret gets a new one for each role. */
static void keyring_complete(struct replay *r, struct json *secret)
{
	static const char *const entries[] = { "current.pem", "next.pem", "api-keys.pem" };
	struct arena *a = r->arena;
	const char *pem = keygen_rsa(a, r->memory.now_ms / 1000);

	for (size_t i = 0; i < ARRAY_LEN(entries); i++)
		json_set_str(a, json_sub(a, secret, "data"), entries[i],
			base64_encode(a, pem, strlen(pem)));
	assert_true(signing_key_read(a, pem, strlen(pem), &r->key));
}

/* A JSON Web Token with the same claims and the new key's signature. Other values stay. */
static const char *token_sign_again(struct replay *r, const char *value)
{
	const char *claims = strchr(value, '.');
	struct err err;
	size_t n;

	if (!str_starts(value, "eyJ") || !claims)
		return value;
	claims = base64url_decode(r->arena, claims + 1, strcspn(claims + 1, "."), &n);
	return signing_token(r->arena, &r->key, json_parse(r->arena, claims, n, &err));
}

/* Takes the upgrade step that keeps the role of people who are in no listed group. */
static void default_role_keep(struct arena *a, struct json *settings)
{
	struct json *data = json_sub(a, settings, "data");

	if (!json_get(data, "defaultRole") && !json_get(data, "subscribers"))
		json_set_str(a, data, "defaultRole", "subscriber");
}

static void objects_load(struct replay *r)
{
	json_foreach (recorded, json_get(r->file, "objects")) {
		struct json *object = json_dup(r->arena, recorded);
		const struct ref ref = ref_of(object);

		if (str_eq(ref.name, KEYRING_SECRET))
			keyring_complete(r, object);
		if (ref.kind == KIND_CONFIG_MAP && str_eq(ref.name, PORTAL_PEOPLE_CONFIG_MAP))
			default_role_keep(r->arena, object);
		/* The store in memory counts its own versions. */
		json_set_str(
			r->arena, json_sub(r->arena, object, "metadata"), "resourceVersion", "0");
		store_slot(&r->memory.store, ref)->json = object;
		portal_cache_object(&r->portal, ref, object);
	}
}

/* Returns the recorded monthly totals as the stream BILLS has them after the migration. */
static struct json *bills_convert(const struct replay *r, struct arena *a)
{
	struct json *bills = json_object(a);

	json_foreach (record, json_get(r->file, "records")) {
		const char *subject = json_get_str(record, "subject");

		if (str_starts(subject, MONTH_PREFIX))
			json_set_str(a, bills, subject, json_get_str(record, "text"));
		if (str_starts(subject, MONTH_LEGACY_PREFIX))
			json_foreach (m, month_convert(a, subject, json_get_str(record, "text")))
				json_set_str(a, bills, json_key(m), month_merge(a, NULL, m));
	}
	return bills;
}

static void totals_read(void *self, struct arena *a, struct txn_totals *wanted)
{
	const struct replay *r = self;

	stored_bills_read(bills_convert(r, a), a, wanted);
	wanted->first_day_s = json_get_int(r->file, "firstDay", 0);
	json_foreach (total, json_get(r->file, "totals")) {
		const char *subject = arena_printf(a, "totals.%s.%s.day",
			json_get_str(total, "api"), json_get_str(total, "application"));

		if (fnmatch(wanted->filter, subject, 0) == 0)
			vec_add(a, &wanted->texts, json_text(a, total));
	}
}

static struct web_response request_send(struct replay *r, const struct json *dialog)
{
	struct arena *a = r->arena;
	char *query = arena_dup(a, json_get_str(dialog, "path"));
	struct web_request request = { .method = json_get_str(dialog, "method"),
		.path = strsep(&query, "?"),
		.body = "",
		.peer = "10.0.0.1" };
	const char *field = strsep(&query, "=");
	struct clock_ops clock = memory_clock(&r->memory);
	struct kube_ops kube = memory_kube(&r->memory);
	struct txn t = { .arena = a,
		.portal = &r->portal,
		.router = &portal_router,
		.request = &request,
		.usage = &(struct totals_ops){ r, totals_read },
		.clock = &clock,
		.now_s = r->memory.now_ms / 1000 };

	if (field)
		web_add(a, &request.query, field, query);
	web_add(a, &request.headers, "Host", strrchr(json_get_str(r->file, "url"), '/') + 1);
	if (!str_empty(json_get_str(dialog, "authorization")))
		web_add(a, &request.headers, "Authorization",
			json_get_str(dialog, "authorization"));
	json_foreach (value, json_get(dialog, "form"))
		web_add(a, &request.form, json_key(value), token_sign_again(r, json_str(value)));
	txn_run(&t, router_handle, &kube);
	response_join(a, &t.response);
	return t.response;
}

static bool json_includes(const struct json *whole, const struct json *part)
{
	size_t i = 0;

	if (json_len(part) == 0)
		return whole && json_equal(whole, part);
	json_foreach (v, part)
		if (!json_includes(
			    json_key(v) ? json_get(whole, json_key(v)) : json_at(whole, i++), v))
			return false;
	return i == 0 || i == json_len(whole);
}

static const char *live_list_get(struct replay *r)
{
	return request_send(r, json_format(r->arena, "{'method':'GET','path':%s}", LIVE_PATH)).body;
}

/* The first version of the live list is no longer served. The present one must refuse whatever that
 * list refused. */
static void first_live_list_check(struct replay *r, const char *recorded)
{
	const char *live = live_list_get(r);
	char *lines = arena_dup(r->arena, recorded);

	for (char *line; (line = strsep(&lines, "\n")) && *line;) {
		const bool is_revocation = !strchr(line, ' ');
		const bool is_refusal = str_ends(line, " blocked") || str_ends(line, " suspended");

		/* A wildcard stands for any id with its prefix. */
		if ((is_revocation && !live_text_refuses(r->arena, live, line)) ||
			(is_refusal && !strstr(live, line)))
			fail_msg("the live list no longer has the effect of %s:\n%s", line, live);
	}
}

/* A CSV file may have gained columns after its last one. */
static bool csv_matches(const char *text, const char *expected)
{
	for (const char *end; (end = strstr(expected, "\r\n")); expected = end + 2) {
		const size_t n = (size_t)(end - expected);
		const char *text_end = strstr(text, "\r\n");

		if (!text_end || strncmp(text, expected, n) != 0 ||
			(text[n] != ',' && text[n] != '\r'))
			return false;
		text = text_end + 2;
	}
	return str_eq(text, expected);
}

/* Only pods of 0.9.0 and earlier have read this line of the live list. */
static const char *text_without_bindings_line(const char *text)
{
	static const char line[] = "portal:bindings known\n";

	return str_starts(text, line) ? text + strlen(line) : text;
}

static void dialog_check(struct replay *r, const struct json *dialog)
{
	struct arena *a = r->arena;
	const struct web_response response = request_send(r, dialog);
	const struct json *expected = json_get(dialog, "response");
	const char *text = response.body ? response.body : "";
	struct err err;

	if (str_eq(json_get_str(dialog, "path"), "/gateway/live"))
		first_live_list_check(r, json_str(expected));
	else if (response.status != json_get_int(dialog, "status", 0) ||
		 !(json_str(expected)
				 ? csv_matches(text, text_without_bindings_line(json_str(expected)))
				 : json_includes(
					   json_parse(a, text, strlen(text), &err), expected)))
		fail_msg("%s: the response was\n%s\nand is now %d\n%s",
			json_get_str(dialog, "name"), json_text(a, expected), response.status,
			text);
}

static void migrate(struct replay *r)
{
	struct clock_ops clock = memory_clock(&r->memory);
	struct kube_ops kube = memory_kube(&r->memory);
	int status = 202;

	for (int run = 0; run < 100 && status == 202; run++) {
		struct txn t = { .arena = r->arena,
			.portal = &r->portal,
			.clock = &clock,
			.now_s = r->memory.now_ms / 1000 };

		txn_run(&t, identity_maintain, &kube);
		status = t.response.status;
	}
	assert_int_equal(status, 204);
}

static void recording_open(struct replay *r, const char *path)
{
	struct err err;
	size_t n;
	const char *text = test_file(r->arena, path, &n);

	r->file = json_parse(r->arena, text, n, &err);
	assert_true(json_len(json_get(r->file, "dialogs")) > 0);
	memory_init(&r->memory, r->arena);
	r->memory.now_ms = json_get_int(r->file, "now", 0) * 1000;
	portal_init(&r->portal, "wso2", "wso2-system", json_get_str(r->file, "url"));
	objects_load(r);
}

static void recording_replay(const char *path)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct replay r = { .arena = a };

	recording_open(&r, path);
	json_foreach (dialog, json_get(r.file, "dialogs"))
		dialog_check(&r, dialog);
	migrate(&r);
	json_foreach (dialog, json_get(r.file, "dialogs"))
		dialog_check(&r, dialog);
	portal_fini(&r.portal);
}

static void applications_tokens_revocations_and_usage_hold(void **state UNUSED)
{
	glob_t files;

	assert_int_equal(glob("tests/released/*/portal.json", 0, NULL, &files), 0);
	for (size_t i = 0; i < files.gl_pathc; i++)
		recording_replay(files.gl_pathv[i]);
	globfree(&files);
}

static void document_put(struct replay *r, const char *ns, const char *name, const char *title)
{
	memory_put(&r->memory,
		arena_printf(r->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'PortalAPI','metadata':{'namespace':'%s','name':'%s'},"
			"'spec':{'api':'%.*s','title':'%s','version':'v1','context':'/%s/v1','approval':true}}",
			ns, name, (int)strcspn(name, "."), name, title,
			str_lower(r->arena, title)));
	indexer_remove(r->portal.portal_apis, ns, name);
	indexer_put(r->portal.portal_apis, memory_get(&r->memory, KIND_PORTAL_API, ns, name));
	migrate(r);
}

/* Returns whether the live list lets an API's gateway accept the client's credentials from before
 * the join of the import "Payroll". */
static bool payroll_is_bound(struct replay *r, const char *api, const char *client)
{
	const char *text = live_list_get(r);
	const struct revoked *live = revoked_read_live(r->arena, text, strlen(text), api);

	return revoked_is_bound(
		live, r->arena, client, revoked_document(live, "/payroll/v1").key.text);
}

static void office_check(void *arg, const struct application *app)
{
	struct replay *r = arg;
	const char *client = client_id(r->arena, app->id, KEY_PRODUCTION);

	vec_foreach (const struct subscription *, s, &app->subscriptions) {
		const struct entry *e = catalog_by_id(r->portal.catalog, s->api);

		str_addf(&r->subscriptions, "%s %s %s\n", e->title, e->gateway, s->status);
	}
	assert_true(payroll_is_bound(r, "default/payroll", client));
	assert_false(payroll_is_bound(r, "prod/payroll", client));
}

static void migration_stores_the_matches_of_a_release(void **state UNUSED)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct replay r = { .arena = a };

	recording_open(&r, "tests/released/6-1046330/portal.json");
	migrate(&r);
	document_put(&r, "prod", "payroll", "Payroll");
	document_put(&r, "prod", "travel", "Travel");
	document_put(&r, "prod", "planned", "Planned");
	document_put(&r, "default", "canteen", "Kitchen");
	document_put(&r, "default", "canteen.2", "Menu");
	str_init(&r.subscriptions, a, 1000);
	applications_each(r.portal.applications, NULL, "\"office\"", office_check, &r);
	assert_string_equal(r.subscriptions.ptr, "Payroll default/payroll UNBLOCKED\n"
						 "Travel default/travel UNBLOCKED\n"
						 "Planned prod/planned ON_HOLD\n"
						 "Kitchen default/canteen UNBLOCKED\n");
	portal_fini(&r.portal);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(applications_tokens_revocations_and_usage_hold),
		cmocka_unit_test(migration_stores_the_matches_of_a_release),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
