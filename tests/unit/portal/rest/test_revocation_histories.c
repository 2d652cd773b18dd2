/* Generated histories of one application, which begin with the keys of an earlier release. After
 * each step, the list must refuse exactly the revoked credentials. */
#include "tests/unit/portal/rest/clients.h"

enum {
	SEEDS = 12,
	STEPS = 80,
	HOUR_S = 3600,
	RELEASED_KEYS = 6, /* two in each of the families 0 to 2 */
};

struct issued {
	const char *jti;
	const char *token; /* NULL for an API key */
	int64_t expires_s;
	bool is_revoked;
};

struct history {
	struct scene *s;
	unsigned int random;
	struct client client;
	const char *api;
	struct vec issued;
};

static size_t pick(struct history *h, size_t n)
{
	return (size_t)rand_r(&h->random) % n;
}

static int64_t now_s(const struct history *h)
{
	return h->s->memory.now_ms / 1000;
}

static void remember(struct history *h, struct issued c)
{
	vec_add(h->s->a, &h->issued, memcpy(arena_alloc(h->s->a, sizeof(c)), &c, sizeof(c)));
}

/* The application still lists the keys of a family that a wildcard has revoked. */
static void released_keys_put(struct history *h)
{
	static const char *const families[] = { "k", "1k", "2k", "3k" };
	const size_t revoked = pick(h, ARRAY_LEN(families));
	struct scene *s = h->s;
	struct long_key keys[RELEASED_KEYS];
	struct application app;

	application_decode(s->a,
		memory_get(&s->memory, KIND_PORTAL_APPLICATION, "wso2", h->client.application),
		&app);
	for (size_t i = 0; i < RELEASED_KEYS; i++) {
		keys[i] = (struct long_key){ .id = arena_printf(s->a, "%s-%s.%zu", h->client.id,
						     families[i / 2], i) };
		vec_add(s->a, &app.long_keys, &keys[i]);
		remember(h, (struct issued){ keys[i].id, NULL, INT64_MAX, i / 2 == revoked });
	}
	put(s, json_text(s->a, application_json(s->a, &app, "wso2")));
	put(s, arena_printf(s->a,
		       "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'namespace':'wso2',"
		       "'name':'wso2apim-tokens'},'data':{'revoked':'%s-%s.* 1 0\\n'}}",
		       h->client.id, families[revoked]));
}

static void step_key(struct history *h)
{
	const int life_s = pick(h, 3) == 0 ? -1 : HOUR_S << pick(h, 10);
	const struct answer a = api_key_post(h->s, h->client, "generate",
		arena_printf(h->s->a, "{'validityPeriod':%d}", life_s));

	assert_int_equal(a.status, 200);
	remember(h, (struct issued){ jti_of(h->s, text_of(a.json, "apikey")), NULL,
			    life_s < 0 ? INT64_MAX : now_s(h) + life_s, false });
}

static void step_token(struct history *h)
{
	const char *token = token_new(h->s, h->client);

	remember(h, (struct issued){ jti_of(h->s, token), token, now_s(h) + HOUR_S, false });
}

static void step_revoke(struct history *h)
{
	const size_t age = pick(h, pick(h, 2) ? 3 : h->issued.n);
	struct issued *c = h->issued.at[h->issued.n - 1 - age];
	const char *path = arena_printf(
		h->s->a, "/api/portal/v1/applications/%s/keys/%s", h->client.application, c->jti);

	if (c->is_revoked || c->expires_s <= now_s(h))
		return;
	if (c->token)
		token_revoke(h->s, h->client, c->token);
	else
		assert_int_equal(ask(h->s, "DELETE", path, NULL).status, 204);
	c->is_revoked = true;
}

/* Ending a subscription revokes all tokens, and the keys that cover it. */
static void step_unsubscribe(struct history *h)
{
	struct scene *s = h->s;
	const struct answer made = ask(s, "POST", "/api/am/store/v1/subscriptions",
		arena_printf(s->a, "{'applicationId':'%s','apiId':'%s'}", h->client.application,
			h->api));
	const size_t before = h->issued.n;

	for (size_t n = pick(h, 3); n > 0; n--)
		step_key(h);
	assert_int_equal(ask(s, "DELETE",
				 arena_printf(s->a, "/api/am/store/v1/subscriptions/%s",
					 text_of(made.json, "subscriptionId")),
				 NULL)
				 .status,
		200);
	vec_foreach (struct issued *, c, &h->issued)
		c->is_revoked = c->is_revoked || c->token || c_i >= before;
}

static void step_wait(struct history *h)
{
	h->s->memory.now_ms += INT64_C(60000) << pick(h, 17);
}

static void list_check(struct history *h, unsigned int seed, int step)
{
	const struct revoked *list = list_of(h->s);

	vec_foreach (const struct issued *, c, &h->issued)
		if (c->expires_s > now_s(h) && list_refuses(h->s, list, c->jti) != c->is_revoked)
			fail_msg("seed %u, step %d: %s must be %s", seed, step, c->jti,
				c->is_revoked ? "refused" : "accepted");
}

static void the_list_refuses_exactly_what_was_revoked(void **state)
{
	static void (*const steps[])(struct history *) = { step_key, step_key, step_token,
		step_token, step_revoke, step_revoke, step_revoke, step_unsubscribe, step_wait };
	struct scene *s = *state;
	const char *api = put_running(s, "Shop", "v1", "");

	for (unsigned int seed = 1; seed <= SEEDS; seed++) {
		struct history h = {
			.s = s, .random = seed, .client = client_new(s, "ann", "shop"), .api = api
		};

		if (seed % 2 == 0)
			released_keys_put(&h);
		while (h.issued.n < 3)
			step_key(&h);
		for (int step = 0; step < STEPS; step++) {
			steps[pick(&h, ARRAY_LEN(steps))](&h);
			list_check(&h, seed, step);
		}
		application_delete(s, h.client);
		vec_foreach (struct issued *, c, &h.issued)
			c->is_revoked = true;
		step_wait(&h);
		list_check(&h, seed, STEPS);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		SCENE_TEST(the_list_refuses_exactly_what_was_revoked),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
