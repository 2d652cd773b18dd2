/* From events of gateways to totals, and from totals to reports. */
#include "lib/bus/topology.h"
#include "portal/usage/callers.h"
#include "portal/usage/month.h"
#include "portal/usage/total.h"
#include "tests/unit/portal/rest/scene.h"

#define APPLICATION "0b6bd3c4-51c1-4d1c-9f0f-8a4d3c9be1aa"
#define CLIENT "P_BNV5HRCRYHI4T4HYUTJ4TPQ2Ua"
#define USAGE "/api/portal/v1/applications/" APPLICATION "/usage"
#define KEY "'keyId':'" CLIENT "-17.2'"
#define TODAY "2026-12-11T13:30:00Z"
#define YESTERDAY "2026-12-10T23:59:59Z"

static const char *put_both(struct scene *s)
{
	put(s, "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication','metadata':{'namespace':'wso2','name':'" APPLICATION
	       "'},"
	       "'spec':{'name':'till','owner':'ann'}}");
	return put_running(s, "Shop", "v1",
		",'operations':[{'method':'GET','path':'/a/{id}'},{'method':'GET','path':'/b'}]");
}

static struct vec *lines_of(struct scene *s, int64_t position, const char *time, const char *lines)
{
	const struct usage_event event = { "shop/a0",
		json_text(s->a, json_format(s->a, arena_printf(s->a, "{'to':'%s','usage':[%s]}",
							  time, lines))),
		position };
	struct vec *read = arena_alloc(s->a, sizeof(*read));

	usage_event_read(s->a, &s->portal, &event, s->memory.now_ms / 1000, read);
	return read;
}

static void store(struct scene *s, const char *time, const char *lines)
{
	vec_add(s->a, &s->totals,
		arena_dup(s->a, total_add(s->a, NULL, lines_of(s, 1, time, lines))));
}

static void assert_json(struct scene *s, const struct json *found, const char *expected)
{
	assert_string_equal(
		json_canonical(s->a, found), json_canonical(s->a, json_format(s->a, expected)));
}

static const struct json *of_first_row(struct answer report, const char *member)
{
	return json_get(json_first(json_get(report.json, "rows")), member);
}

static void errors_are_split_by_their_cause(void **state)
{
	struct scene *s = *state;
	struct answer report;

	put_both(s);
	store(s, TODAY,
		"{" KEY ",'count':1,'status':302},{" KEY ",'count':2,'status':404},"
		"{" KEY ",'count':4,'status':429,'fault':900804},{" KEY
		",'count':8,'status':500,'fault':103500},"
		"{" KEY ",'count':16,'status':500,'fault':101504},{" KEY
		",'count':31,'status':503},{" KEY ",'count':1,'status':499}");
	report = ask(s, "GET", USAGE "?days=1", NULL);
	assert_json(s, json_at(json_get(report.json, "series"), 13),
		"{'from':1796994000,'ok':1,'request':6,'gateway':8,'backend':48}");
	assert_int_equal(json_get_int(of_first_row(report, "errors"), "request 429 900804", 0), 4);
	assert_json(s, json_get(report.json, "keys"), "{'" CLIENT ".2':1796995800}");
}

static void report_has_the_latest_errors_with_their_request_ids(void **state)
{
	struct scene *s = *state;
	const char *lines = "{" KEY ",'count':1,'status':200}";
	const struct json *recent;

	put_both(s);
	for (int i = 0; i < 100; i++)
		lines = arena_printf(
			s->a, "%s,{" KEY ",'count':1,'status':500,'requestId':'old%d'}", lines, i);
	store(s, YESTERDAY, lines);
	store(s, TODAY,
		"{" KEY
		",'count':4,'status':429,'fault':900804,'method':'GET','path':'/b','requestId':'new'}");
	recent = of_first_row(ask(s, "GET", USAGE, NULL), "recent");
	assert_json(s, json_first(recent),
		"{'time':1796995800,'status':429,'fault':900804,'calls':4,'operation':'GET /b','requestId':'new'}");
	assert_string_equal(text_of(json_at(recent, 1), "requestId"), "old99");
	assert_in_range(json_len(recent), 10, 40);
}

static void report_has_the_days_asked_for_and_the_quota(void **state)
{
	struct scene *s = *state;
	struct answer report;

	put_both(s);
	store(s, "2026-09-13T00:00:00Z",
		"{" KEY ",'count':1,'quota':{'limit':9,'remaining':1,'resets':10}}");
	store(s, TODAY,
		"{" KEY ",'count':2,'quota':{'limit':9,'remaining':5,'resets':99}},{" KEY
		",'count':2,'quota':{'limit':9,'remaining':7,'resets':99}}");
	report = ask(s, "GET", USAGE "?days=90", NULL);
	assert_int_equal(json_get_int(of_first_row(report, "calls"), "ok", 0), 5);
	assert_int_equal(json_get_int(of_first_row(report, "quota"), "remaining", 0), 5);
	assert_int_equal(json_get_int(of_first_row(report, "lowest"), "remaining", 0), 1);
	assert_int_equal(
		json_get_int(of_first_row(ask(s, "GET", USAGE "?days=89", NULL), "calls"), "ok", 0),
		4);
	assert_int_equal(ask(s, "GET", USAGE "?days=91", NULL).status, 400);
	assert_int_equal(ask(s, "GET", USAGE "?days=", NULL).status, 400);
}

static void report_has_the_latest_quota_of_the_plan(void **state)
{
	struct scene *s = *state;

	put_both(s);
	store(s, "2026-12-09T00:00:00Z",
		"{" KEY ",'count':1,'planQuota':{'limit':9,'remaining':1,'resets':99}},{" KEY
		",'count':1,'planQuota':{'limit':90,'remaining':81,'resets':99}}");
	store(s, TODAY, "{" KEY ",'count':1,'quota':{'limit':5,'remaining':0,'resets':10}}");
	assert_json(s, of_first_row(ask(s, "GET", USAGE "?days=7", NULL), "planQuota"),
		"{'limit':90,'remaining':81,'resets':99,'time':1796774400}");
	assert_json(s,
		json_get(of_first_row(ask(s, "GET", USAGE "?days=7", NULL), "planQuotas"), "9"),
		"{'limit':9,'remaining':1,'resets':99,'time':1796774400}");
}

static void calls_of_tools_count_for_the_tool_and_its_operation(void **state)
{
	struct scene *s = *state;
	struct answer report;

	put_both(s);
	store(s, YESTERDAY, "{" KEY ",'count':1,'method':'GET','path':'/b','tool':'list'}");
	store(s, TODAY,
		"{" KEY ",'count':2,'method':'GET','path':'/b','tool':'list'},{" KEY
		",'count':4,'method':'GET','path':'/b'}");
	report = ask(s, "GET", USAGE "?days=7", NULL);
	assert_json(s, of_first_row(report, "tools"), "{'list':3}");
	assert_json(s, of_first_row(report, "operations"), "{'GET /b':7}");
}

static void event_that_is_read_again_counts_once(void **state)
{
	struct scene *s = *state;
	struct vec *lines;
	const char *total;

	put_both(s);
	lines = lines_of(s, 5, TODAY, "{'count':1}");
	total = total_add(s->a, NULL, lines);
	assert_null(total_add(s->a, total, lines));
	vec_add(s->a, lines, lines_of(s, 6, TODAY, "{'count':10}")->at[0]);
	assert_non_null(strstr(total_add(s->a, total, lines), "\"ok\":11}"));
}

static void foreign_keys_and_damaged_events_count_for_no_application(void **state)
{
	struct scene *s = *state;
	const struct vec *lines;

	assert_int_equal(lines_of(s, 1, TODAY, "{'count':1}")->n, 0);
	put_both(s);
	assert_int_equal(lines_of(s, 1, TODAY, "7,[],{'count':-1},{'count':'1'}")->n, 0);
	assert_int_equal(lines_of(s, 1, "2031-01-01T00:00:00Z", "{'count':1}")->n, 0);
	lines = lines_of(s, 1, TODAY,
		"{'count':1,'keyId':'.'},{'count':1,'keyId':'P_ANV5HRCRYHI4T4HYUTJ4TPQ2Ua.1'}");
	assert_int_equal(lines->n, 2);
	vec_foreach (const struct usage_line *, l, lines)
		assert_string_equal(l->application, TOTAL_OTHERS);
}

static void only_accepted_calls_of_an_unknown_application_reveal_an_orphan(void **state)
{
	static const struct {
		const char *line;
		bool is_orphan;
	} cases[] = {
		{ "'status':200", true },
		{ "'status':403", true },
		{ "'status':429,'fault':900804", true },
		{ "'status':401,'fault':900901", false },
		{ "'status':403,'fault':900908", false },
	};
	struct scene *s = *state;

	put_running(s, "Shop", "v1", "");
	for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
		const struct usage_line *l = lines_of(
			s, 1, TODAY, arena_printf(s->a, "{" KEY ",'count':1,%s}", cases[i].line))
						     ->at[0];

		assert_true(str_eq(l->orphan, cases[i].is_orphan ? APPLICATION : NULL));
	}
	put_both(s);
	const struct usage_line *known = lines_of(s, 1, TODAY, "{" KEY ",'count':1}")->at[0];

	assert_null(known->orphan);
}

static void total_always_fits_into_a_message(void **state)
{
	struct scene *s = *state;
	struct vec lines = { .n = 0 };

	put_both(s);
	for (int i = 0; i < 1000; i++)
		vec_add(s->a, &lines,
			lines_of(s, 1, TODAY,
				arena_printf(s->a,
					"{'keyId':'" CLIENT
					"-k.%0100d','count':99999999999999,'status':500,'fault':%d,'method':'GET','path':'/%0200d'}",
					i, i, i))
				->at[0]);
	assert_true(strlen(total_add(s->a, NULL, &lines)) < BUS_MAX_MESSAGE - 8 * 1024);
}

static void removed_operation_names_its_callers(void **state)
{
	struct scene *s = *state;
	const char *impact = arena_printf(s->a, "/api/portal/v1/apis/%s/impact", put_both(s));
	const char *document =
		"openapi: 3.0.0\r\ninfo: {title: Shop, version: v1}\r\npaths: {'/a/{key}': {get: {}}, /b: {put: {}}}";

	store(s, YESTERDAY, "{" KEY ",'count':3,'method':'GET','path':'/b'}");
	store(s, TODAY, "{" KEY ",'count':4,'method':'GET','path':'/b'}");
	assert_json(s, upload(s, "POST", impact, document, strlen(document)).json,
		"{'days':7,'removed':[{'method':'GET','path':'/b','callers':"
		"[{'application':'" APPLICATION
		"','name':'till','owner':'ann','calls':7,'yesterday':3}]}]}");
	assert_int_equal(upload(s, "POST", impact, "[", 1).status, 400);
}

#define GET_B "'method':'GET','path':'/b'"

static void operations_name_their_clients_of_30_days(void **state)
{
	struct scene *s = *state;
	const char *path = arena_printf(s->a, "/api/portal/v1/apis/%s/clients", put_both(s));

	store(s, TODAY, "{" KEY ",'application':'till','count':1," GET_B "}");
	store(s, "2026-11-11T00:00:00Z", "{'application':'old','count':2," GET_B "}");
	store(s, "2026-11-12T00:00:00Z", "{'application':'job','count':4," GET_B "}");
	store(s, TODAY,
		"{'application':'job','count':8," GET_B "},{'application':'','count':16," GET_B
		"}");
	assert_json(s, ask(s, "GET", path, NULL).json,
		"{'days':30,'operations':[{" GET_B ",'clients':["
		"{'kind':'application','name':'till','owner':'ann','calls':1},"
		"{'kind':'client','name':'job','calls':12},{'kind':'others','name':'others','calls':16}]}]}");
}

/* Adds the lines to the records, by subject, as a round of the portal does. */
static void records_add(struct scene *s, struct json *records, const struct vec *lines)
{
	const struct vec counts = callers_count_lines(s->a, lines);
	const struct vec *const lists[] = { lines, &counts };
	struct map groups = { 0 };
	struct vec ordered = { 0 };

	for (size_t i = 0; i < ARRAY_LEN(lists); i++)
		vec_foreach (struct usage_line *, l, lists[i]) {
			struct vec *group = map_get(&groups, span_of(l->subject));

			if (!group) {
				group = arena_alloc(s->a, sizeof(*group));
				map_set(s->a, &groups, span_of(l->subject), group);
				vec_add(s->a, &ordered, group);
			}
			vec_add(s->a, group, l);
		}
	vec_foreach (const struct vec *, group, &ordered) {
		const struct usage_line *l = group->at[0];
		const char *text = (l->is_count ? callers_count_add : total_add)(
			s->a, json_get_str(records, l->subject), group);

		if (text)
			json_set_str(s->a, records, l->subject, text);
	}
}

static const struct json *callers_of(struct scene *s, const char *api, const struct json *records)
{
	json_foreach (record, records) {
		assert_true(strlen(json_str(record)) < BUS_MAX_MESSAGE - 4 * 1024);
		vec_add(s->a, &s->totals, arena_dup(s->a, json_str(record)));
	}
	return json_get(
		ask(s, "GET", arena_printf(s->a, "/api/portal/v1/apis/%s/callers", api), NULL).json,
		"callers");
}

/* Consumers of two Securities share their names with each other and with OpenID clients. */
static void every_caller_is_listed_with_all_of_its_calls(void **state)
{
	static const char *const times[] = { "2026-11-11T23:59:59Z", "2026-11-12T00:00:00Z",
		YESTERDAY, TODAY };
	struct scene *s = *state;
	const char *api = put_both(s);
	struct json *records = json_object(s->a);
	struct json *expected = json_object(s->a);
	struct json *found = json_object(s->a);
	unsigned int seed = 936;

	for (int position = 1; position <= 8; position++) {
		const char *time = times[(size_t)position % ARRAY_LEN(times)];
		struct json *sums = time == times[0] ? json_object(s->a) : expected;
		struct str text;

		str_init(&text, s->a, JSON_MAX_TEXT);
		str_add(&text, "{'application':'p1','count':3," GET_B "},{'count':5," GET_B "}");
		total_count(s->a, sums, "client p1 ", 3);
		total_count(s->a, sums, "others others ", 5);
		for (int i = 0; i < 600; i++) {
			const char *security = rand_r(&seed) % 2 ? "gold" : "trial";
			const int name = rand_r(&seed) % 400;
			const int n = 1 + rand_r(&seed) % 9;
			const bool has_token = rand_r(&seed) % 10 == 0;

			str_addf(&text,
				",{%s'consumer':{'security':'%s','name':'p%d'},'count':%d,'method':'GET','path':'/things-%d'}",
				has_token ? KEY "," : "", security, name, n, rand_r(&seed) % 20);
			total_count(s->a, sums,
				arena_printf(s->a, "consumer p%d %s", name, security), n);
			if (has_token)
				total_count(s->a, sums, "application till ", n);
		}
		/* An interrupted round is repeated. */
		for (int i = 0; i < 2; i++)
			records_add(s, records, lines_of(s, position, time, text.ptr));
	}
	json_foreach (c, callers_of(s, api, records))
		json_append(s->a, found,
			arena_printf(s->a, "%s %s %s", text_of(c, "kind"), text_of(c, "name"),
				text_of(c, "security")),
			json_dup(s->a, json_get(c, "calls")));
	assert_string_equal(json_canonical(s->a, found), json_canonical(s->a, expected));
}

static void consumers_beyond_the_size_of_a_record_count_as_others(void **state)
{
	struct scene *s = *state;
	const char *api = put_both(s);
	struct json *records = json_object(s->a);
	int64_t calls = 0;

	for (int position = 1; position <= 2; position++) {
		struct str text;

		str_init(&text, s->a, JSON_MAX_TEXT);
		for (int i = 0; i < 1500; i++)
			str_addf(&text,
				"%s{'consumer':{'security':'s%d-%d','name':'acme'},'count':9999999999," GET_B
				"}",
				i > 0 ? "," : "", position, i);
		records_add(s, records, lines_of(s, position, TODAY, text.ptr));
	}
	json_foreach (c, callers_of(s, api, records))
		calls += json_get_int(c, "calls", 0);
	assert_int_equal(calls, 3000 * 9999999999);
}

static void an_operation_names_the_consumers_that_call_it(void **state)
{
	struct scene *s = *state;
	const char *path = arena_printf(s->a, "/api/portal/v1/apis/%s/clients", put_both(s));

	store(s, TODAY, "{'consumer':{'security':'gold','name':'acme'},'count':2," GET_B "}");
	assert_json(s, json_get(ask(s, "GET", path, NULL).json, "operations"),
		"[{" GET_B ",'clients':[{'kind':'client','name':'acme','calls':2}]}]");
}

static void clients_beyond_their_bound_count_for_the_operation(void **state)
{
	struct scene *s = *state;
	struct vec lines = { .n = 0 };
	const char *total;

	put_both(s);
	for (int i = 0; i < 2000; i++)
		vec_add(s->a, &lines,
			lines_of(s, 1, TODAY,
				arena_printf(s->a, "{'application':'%020d','count':1," GET_B "}",
					i % 1000))
				->at[0]);
	total = total_add(s->a, NULL, &lines);
	assert_true(strlen(total) < 16384);
	assert_non_null(strstr(total, "0400\":2"));
	assert_non_null(strstr(total, "\"GET /b\":2000"));
}

static void usage_does_not_name_an_api_that_is_closed_to_the_caller(void **state)
{
	struct scene *s = *state;

	put_both(s);
	store(s, TODAY, "{" KEY ",'api':'Shop','count':1,'status':403," GET_B "}");
	as("ann", ROLE_SUBSCRIBER);
	assert_non_null(strstr(ask(s, "GET", USAGE, NULL).text, "Shop"));
	as("ann", ROLE_CUSTOMER);
	assert_json(s, json_get(ask(s, "GET", USAGE, NULL).json, "rows"), "[]");
	portal_cache_object(&s->portal, (struct ref){ KIND_PORTAL_API, "shop", "a0" }, NULL);
	assert_json(s, json_get(ask(s, "GET", USAGE, NULL).json, "rows"), "[]");
}

static void quota_alerts_at_80_and_100_percent(void **state)
{
	static const int steps[][2] = { { 21, 0 }, { 20, 80 }, { 1, 0 }, { 0, 100 }, { 0, 0 } };
	struct scene *s = *state;
	const char *total = NULL;

	put_both(s);
	for (int i = 0; i < (int)ARRAY_LEN(steps); i++) {
		const struct vec *lines = lines_of(s, i + 1, TODAY,
			arena_printf(s->a,
				"{" KEY ",'count':1,'planQuota':{'limit':100,'remaining':%d}}",
				steps[i][0]));

		assert_int_equal(json_get_int(total_quota_alert(s->a, total, lines), "percent", 0),
			steps[i][1]);
		total = total_add(s->a, total, lines);
	}
}

static void the_cost_quota_is_reported_and_alerts_beside_that_of_calls(void **state)
{
	static const char line[] = "{" KEY ",'count':1,'planQuota':{'limit':100,'remaining':99},"
				   "'costQuota':{'limit':5000,'remaining':900}}";
	struct scene *s = *state;
	const struct json *alert;

	put_both(s);
	alert = total_quota_alert(s->a, NULL, lines_of(s, 1, TODAY, line));
	assert_int_equal(json_get_int(alert, "percent", 0), 80);
	assert_true(json_is_true(json_get(alert, "isCost")));
	store(s, TODAY, line);
	assert_json(s, of_first_row(ask(s, "GET", USAGE, NULL), "costQuota"),
		"{'limit':5000,'remaining':900,'resets':0,'time':1796995800}");
}

static void month_sums_outcomes_and_keeps_formulas_as_text(void **state)
{
	static const char *const kinds[] = { "'status':200,'cost':70,'estimatedCost':9",
		"'status':404", "'status':502", "'status':429,'fault':900804",
		"'keyType':'SANDBOX','cost':500" };
	struct scene *s = *state;
	const char *total = NULL;

	put_both(s);
	for (int i = 0; i < (int)ARRAY_LEN(kinds); i++) {
		const struct vec *lines = lines_of(s, i + 1, TODAY,
			arena_printf(s->a,
				"{" KEY
				",'api':'=a,b;+c','version':' -1','plan':'@p','count':%d,%s}",
				1 << i, kinds[i]));

		total = month_add(s->a, total, lines);
		assert_null(month_add(s->a, total, lines));
	}
	s->bills = json_format(s->a,
		"{'bills.2026-12.7.ann.shop.first':%s,'bills.2026-12.7.ann.shop.second':%s,"
		"'bills.2026-12.mark.begin.day':%s,'bills.2026-12.mark.end.day':%s}",
		total, total, "{\"mark\":\"begin\"}", "{\"mark\":\"end\"}");
	assert_string_equal(ask(s, "GET", "/api/portal/v1/usage/2026-12.csv", NULL).text,
		"month,owner,email,api,version,gateway,plan,calls,succeeded,clientErrors,serverErrors,refused,sandbox,note,cost,estimatedCost,kind,security\r\n"
		"2026-12,\"ann\",,\"'=a,b;'+c\",\" '-1\",\"shop/a0\",\"'@p\",62,2,4,8,16,32,,140,18,\"portal\",\r\n");
	assert_int_equal(ask(s, "GET", "/api/portal/v1/usage/2027-01", NULL).status, 400);
	assert_int_equal(ask(s, "GET", "/api/portal/v1/usage/2026-1", NULL).status, 400);
	assert_false(usage_event_read(s->a, &s->portal,
		&(struct usage_event){ "shop/a0", "{\"to\":\"" TODAY "\",\"lost\":1}", 1 },
		s->memory.now_ms / 1000, NULL));
}

/* Stores a call to an API that has been deleted since. */
static void shared_store(
	struct scene *s, const char *gateway, const char *plan, int remaining, int64_t resets_s)
{
	const struct vec *lines = lines_of(s, 1, TODAY,
		arena_printf(s->a,
			"{" KEY
			",'count':1,'plan':'%s','planQuota':{'limit':9,'remaining':%d,'resets':%lld,'shared':true},"
			"'costQuota':{'limit':90,'remaining':%d,'resets':%lld,'shared':true}}",
			plan, remaining, (long long)resets_s, 10 * remaining, (long long)resets_s));
	struct usage_line *l = lines->at[0];

	l->api = arena_printf(s->a, "gone%d", remaining);
	l->gateway = gateway;
	vec_add(s->a, &s->totals, arena_dup(s->a, total_add(s->a, NULL, lines)));
}

static void a_shared_quota_is_the_lowest_that_any_api_of_the_namespace_has_reported(void **state)
{
	struct scene *s = *state;
	const int64_t now_s = s->memory.now_ms / 1000;
	const char *api = put_running(s, "Shop", "v1",
		",'plans':[{'name':'pro','limit':{'count':9,'cost':90,'seconds':86400,'shared':true}}]");
	const struct json *quotas;

	put(s, arena_printf(s->a,
		       "{'apiVersion':'wso2.com/v1alpha1','kind':'PortalApplication','metadata':{'namespace':'wso2','name':'" APPLICATION
		       "'},"
		       "'spec':{'name':'till','owner':'ann','subscriptions':[{'id':'s','api':'%s','policy':'pro','status':'UNBLOCKED'}]}}",
		       api));
	shared_store(s, "shop/v1", "pro", 7, now_s + 60);
	shared_store(s, "shop/v2", "pro", 4, now_s + 60);
	shared_store(s, "shop/v3", "pro", 6, now_s + 60);
	shared_store(s, "shop/v4", "free", 3, now_s + 60);
	shared_store(s, "other/v1", "pro", 2, now_s + 60);
	shared_store(s, "shop/v5", "pro", 1, now_s);
	quotas = json_path(ask(s, "GET", USAGE, NULL).json, "sharedQuotas", api, "pro", NULL);
	assert_int_equal(json_get_int(json_get(quotas, "count"), "remaining", 0), 4);
	assert_int_equal(json_get_int(json_get(quotas, "cost"), "remaining", 0), 40);
}

static void bills_add(struct scene *s, int64_t position, const char *text)
{
	struct vec *lines = lines_of(s, position, TODAY, text);
	const size_t daily = lines->n;

	month_lines_add(s->a, lines);
	for (size_t i = daily; i < lines->n; i++) {
		const struct usage_line *l = lines->at[i];
		const struct vec one = { .at = &lines->at[i], .n = 1 };

		json_set_str(s->a, s->bills, l->subject,
			month_add(s->a, json_get_str(s->bills, l->subject), &one));
	}
}

static void consumers_are_billed_apart_from_each_other_and_from_users(void **state)
{
	static const char *const lines[] = {
		"{" KEY ",'count':1,'plan':'gold'}",
		"{'count':2,'consumer':{'security':'a','name':'ann','plan':'gold'}}",
		"{'count':4,'consumer':{'security':'b','name':'ann','plan':'gold'}}",
		"{'count':8,'consumer':{'security':'a','name':'ann'}}",
		"{" KEY
		",'count':16,'plan':'gold','consumer':{'security':'a','name':'ann','plan':'gold'}}",
		"{'count':32,'consumer':{'security':'a','name':'no name'}}",
	};
	struct scene *s = *state;
	struct json *found = json_object(s->a);
	const struct json *customers;

	put_both(s);
	s->bills = json_format(s->a, "{'bills.2026-12.mark.consumers.day':%s}",
		"{\"mark\":\"consumers\",\"day\":\"2026-12-03\"}");
	for (size_t i = 0; i < ARRAY_LEN(lines); i++)
		bills_add(s, (int64_t)i + 1, lines[i]);
	const struct json *bill = ask(s, "GET", "/api/portal/v1/usage/2026-12", NULL).json;

	json_foreach (row, json_get(bill, "rows")) {
		const char *security = json_get_str(row, "security");

		assert_string_equal(text_of(row, "owner"), "ann");
		json_set_int(s->a, found,
			arena_printf(s->a, "%s/%s/%s", text_of(row, "kind"),
				security ? security : "", text_of(row, "plan")),
			json_get_int(row, "calls", 0));
	}
	assert_json(s, found,
		"{'portal//gold':17,'consumer/a/gold':18,'consumer/b/gold':4,'consumer/a/':8}");
	assert_non_null(
		strstr(json_text(s->a, json_get(bill, "missing")), "consumers are incomplete"));
	customers = ask(s, "GET", "/api/portal/v1/customers?month=2026-12", NULL).json;
	assert_int_equal(
		json_get_int(json_first(json_get(customers, "customers")), "calls", 0), 17);
	assert_null(strstr(json_text(s->a, customers), "consumers are incomplete"));
}

static void the_calls_of_a_consumer_to_an_unknown_api_count_as_a_gap(void **state)
{
	struct scene *s = *state;
	const char *text = json_text(
		s->a, json_format(s->a,
			      "{'to':'" TODAY
			      "','usage':[{'count':1,'consumer':{'security':'a','name':'ann'}}]}"));

	assert_false(usage_event_read(s->a, &s->portal,
		&(struct usage_event){ "shop/gone", text, 1 }, s->memory.now_ms / 1000, NULL));
}

static void an_event_that_spans_midnight_counts_for_its_first_day(void **state)
{
	struct scene *s = *state;
	const struct json *event = json_format(s->a,
		"{'from':'2026-11-30T23:59:56Z','to':'2026-12-01T00:00:01Z','usage':[{" KEY
		",'count':1}]}");
	struct vec lines = { 0 };

	put_both(s);
	usage_event_read(s->a, &s->portal,
		&(struct usage_event){ "shop/a0", json_text(s->a, event), 1 },
		s->memory.now_ms / 1000, &lines);
	month_lines_add(s->a, &lines);
	assert_int_equal(lines.n, 2);
	vec_foreach (const struct usage_line *, l, &lines)
		assert_non_null(strstr(l->subject, ".2026-11"));
}

static void repeated_errors_leave_the_latest_of_each_other_kind(void **state)
{
	struct scene *s = *state;
	const char *total;
	const struct json *recent;
	size_t n;

	put_both(s);
	store(s, YESTERDAY, "{" KEY ",'count':1,'status':404,'requestId':'yesterday'}");
	total = total_add(s->a, NULL,
		lines_of(s, 1, TODAY,
			"{" KEY ",'count':1,'status':500,'requestId':'first'},"
			"{" KEY ",'count':1,'status':500,'requestId':'second'}"));
	for (int i = 2; i <= 100; i++)
		total = total_add(s->a, total,
			lines_of(s, i, TODAY,
				arena_printf(s->a,
					"{" KEY
					",'count':9,'status':429,'fault':900804,'requestId':'limit%d'}",
					i)));
	vec_add(s->a, &s->totals, arena_dup(s->a, total));
	recent = of_first_row(ask(s, "GET", USAGE, NULL), "recent");
	n = json_len(recent);
	assert_in_range(n, 10, 40);
	assert_string_equal(text_of(json_at(recent, 0), "requestId"), "limit100");
	assert_string_equal(text_of(json_at(recent, 1), "requestId"), "limit99");
	assert_string_equal(text_of(json_at(recent, n - 2), "requestId"), "second");
	assert_string_equal(text_of(json_at(recent, n - 1), "requestId"), "yesterday");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(operations_name_their_clients_of_30_days),
		SCENE_TEST(every_caller_is_listed_with_all_of_its_calls),
		SCENE_TEST(consumers_beyond_the_size_of_a_record_count_as_others),
		SCENE_TEST(an_operation_names_the_consumers_that_call_it),
		SCENE_TEST(clients_beyond_their_bound_count_for_the_operation),
		SCENE_TEST(a_shared_quota_is_the_lowest_that_any_api_of_the_namespace_has_reported),
		SCENE_TEST(consumers_are_billed_apart_from_each_other_and_from_users),
		SCENE_TEST(the_calls_of_a_consumer_to_an_unknown_api_count_as_a_gap),
		SCENE_TEST(usage_does_not_name_an_api_that_is_closed_to_the_caller),
		SCENE_TEST(quota_alerts_at_80_and_100_percent),
		SCENE_TEST(the_cost_quota_is_reported_and_alerts_beside_that_of_calls),
		SCENE_TEST(month_sums_outcomes_and_keeps_formulas_as_text),
		SCENE_TEST(report_has_the_latest_errors_with_their_request_ids),
		SCENE_TEST(errors_are_split_by_their_cause),
		SCENE_TEST(report_has_the_days_asked_for_and_the_quota),
		SCENE_TEST(report_has_the_latest_quota_of_the_plan),
		SCENE_TEST(calls_of_tools_count_for_the_tool_and_its_operation),
		SCENE_TEST(event_that_is_read_again_counts_once),
		SCENE_TEST(foreign_keys_and_damaged_events_count_for_no_application),
		SCENE_TEST(only_accepted_calls_of_an_unknown_application_reveal_an_orphan),
		SCENE_TEST(total_always_fits_into_a_message),
		SCENE_TEST(removed_operation_names_its_callers),
		SCENE_TEST(an_event_that_spans_midnight_counts_for_its_first_day),
		SCENE_TEST(repeated_errors_leave_the_latest_of_each_other_kind),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
