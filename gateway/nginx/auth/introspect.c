#include "gateway/nginx/auth/introspect.h"

#include "gateway/core/auth/credentials.h"
#include "gateway/core/auth/introspection.h"
#include "gateway/core/auth/soap.h"
#include "gateway/nginx/credential_files.h"
#include "gateway/nginx/fetch/fetch.h"
#include "gateway/nginx/send.h"
#include "lib/base/hash.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"

enum {
	TIMEOUT_MS = 5000,
	MAX_QUESTIONS = 1000, /* of a member in a worker, at one time */
};

struct question {
	ngx_queue_t queue; /* in questions.open */
	struct apim *apim;
	struct arena *arena;
	struct core_question asked;
	ngx_queue_t waiting; /* struct ctx */
	struct fetch *call;  /* NULL: it has ended */
	struct introspection result;
	size_t n_users; /* requests, and the call */
	bool is_plain;	/* credentials are not form-encoded */
	bool may_retry; /* with their other spelling */
};

/* The state of one member. */
struct questions {
	ngx_queue_t open;
	size_t n;
	/* RFC 6749, 2.3.1 wants a client's credentials form-encoded. API Manager does not decode
	 * them, so a 401 gets the other spelling, and the one that worked is used from then on. */
	bool plain_worked;
};

static struct questions *questions_of(const struct apim *m)
{
	return m->member->features[FEATURE_INTROSPECTION];
}

static bool login_is_loaded(const struct apim *m, const struct core_question *asked)
{
	return credential_files_get(m)->sets[asked->scheme].is_loaded;
}

static void question_send(struct question *q);

static void question_release(void *question)
{
	struct question *q = question;

	if (--q->n_users == 0)
		arena_free(q->arena);
}

static void question_end(struct question *q, const struct introspection *result)
{
	ngx_queue_remove(&q->queue);
	questions_of(q->apim)->n--;
	q->call = NULL;
	q->result = *result;
	core_learn(q->apim->core, &q->asked, result);
	request_resume_all(&q->waiting);
	question_release(q);
}

static bool question_eq(const struct core_question *x, const struct core_question *y)
{
	return x->scheme == y->scheme && x->operation == y->operation && x->token.n == y->token.n &&
	       memcmp(x->token.at, y->token.at, x->token.n) == 0;
}

static void on_outcome(void *arg, const struct answer *answer, const char *why)
{
	struct question *q = arg;
	const struct contract *c = q->apim->contract;
	const struct contract_scheme *s = &c->schemes[q->asked.scheme];
	struct introspection outcome = { .failure = why ? arena_dup(q->arena, why) : NULL };

	if (answer && answer->status == 401 && q->may_retry &&
		login_is_loaded(q->apim, &q->asked)) {
		q->is_plain = !q->is_plain;
		question_send(q);
		q->may_retry = false;
		return;
	}
	if (answer && answer->status == 200 && !s->is_soap)
		questions_of(q->apim)->plain_worked = q->is_plain;
	if (answer && s->is_soap)
		soap_read(q->arena, &q->asked, answer->status, answer->body, ngx_time(),
			c->token_cache_s, &outcome);
	else if (answer)
		introspection_read(q->arena, answer->status, answer->body, ngx_time(),
			c->token_cache_s, &outcome);
	if (outcome.failure)
		ngx_log_error(NGX_LOG_ERR, ngx_cycle->log, 0, "key manager \"%s\": %s%s",
			s->key_manager.url, outcome.failure, q->apim->member->log_suffix);
	question_end(q, &outcome);
}

static const char *headers(
	struct question *q, const struct contract_scheme *s, const struct credential_set *set)
{
	static const char form[] = "Content-Type: application/x-www-form-urlencoded\r\n"
				   "Accept: application/json\r\n";
	static const char soap[] = "Content-Type: text/xml; charset=UTF-8\r\n"
				   "SOAPAction: \"" SOAP_ACTION "\"\r\nAccept: text/xml\r\n";
	struct arena *a = q->arena;
	const char *plain = arena_printf(a, "%s:%s", set->username, set->password);
	struct str pair;

	str_init(&pair, a, CREDENTIALS_MAX_BYTES);
	percent_add_component(&pair, set->username);
	str_addc(&pair, ':');
	percent_add_component(&pair, set->password);
	q->may_retry = !s->is_soap && !str_eq(plain, pair.ptr);
	return arena_printf(a, "Authorization: Basic %s\r\n%s",
		s->is_soap || q->is_plain ? base64_encode(a, plain, strlen(plain))
					  : base64_encode(a, pair.ptr, pair.len),
		s->is_soap ? soap : form);
}

static struct question *find(const struct apim *m, const struct core_question *asked)
{
	const ngx_queue_t *open = &questions_of(m)->open;

	for (ngx_queue_t *i = open->next; i != open; i = i->next) {
		struct question *q = ngx_queue_data(i, struct question, queue);

		if (q->apim == m && question_eq(&q->asked, asked))
			return q;
	}
	return NULL;
}

static void question_send(struct question *q)
{
	struct arena *a = q->arena;
	const struct core_question *asked = &q->asked;
	const struct credential_set *set = &credential_files_get(q->apim)->sets[asked->scheme];
	const struct contract_scheme *s = &q->apim->contract->schemes[asked->scheme];
	struct fetch_request call = {
		.to = { .target = &s->key_manager, .keys = set->keys, .n_keys = set->n_keys },
		.method = "POST",
		.target = s->request_target,
		.headers = headers(q, s, set),
		.body = s->is_soap ? soap_question(a, asked)
				   : introspection_question(a, asked->token),
		.max_bytes = INTROSPECTION_MAX_BYTES,
		.timeout_ms = TIMEOUT_MS,
		.done = on_outcome,
		.arg = q,
	};

	q->call = fetch_start(q->apim, &call);
}

static struct question *ask(struct apim *m, const struct core_question *asked)
{
	struct arena *a = arena_new();
	struct question *q = arena_alloc(a, sizeof(*q));

	*q = (struct question){ .apim = m,
		.arena = a,
		.asked = *asked,
		.n_users = 1,
		.is_plain = questions_of(m)->plain_worked };
	q->asked.token.at = arena_dupn(a, asked->token.at, asked->token.n);
	ngx_queue_init(&q->waiting);
	ngx_queue_insert_head(&questions_of(m)->open, &q->queue);
	questions_of(m)->n++;
	question_send(q);
	return q;
}

static bool can_ask(const struct apim *m, const struct core_question *asked)
{
	return login_is_loaded(m, asked) && questions_of(m)->n < MAX_QUESTIONS;
}

bool introspect_poll(struct ctx *ctx, struct wait *w)
{
	const struct question *q = ctx->features[FEATURE_INTROSPECTION];

	if (!q || q->call || !question_eq(&q->asked, &w->introspection.question))
		return false;
	w->introspection.result = &q->result;
	return true;
}

ngx_int_t introspect_wait(struct ctx *ctx, const struct wait *w)
{
	const struct core_question *asked = &w->introspection.question;
	struct apim *m = apim_of(ctx->request);
	struct question *q = find(m, asked);

	if (!q && !can_ask(m, asked))
		return request_fail(ctx, REFUSAL_KEY_MANAGER_FAILED);
	if (!q)
		q = ask(m, asked);
	q->n_users++;
	arena_defer(ctx->arena, question_release, q);
	ctx->features[FEATURE_INTROSPECTION] = q;
	request_wait(ctx, &q->waiting);
	return NGX_AGAIN;
}

/* A question outlives the requests that have given up on it. */
static void questions_cancel(void *apim)
{
	const ngx_queue_t *open = &questions_of(apim)->open;

	for (ngx_queue_t *i = open->next, *next; i != open; i = next) {
		struct question *q = ngx_queue_data(i, struct question, queue);

		next = i->next;
		if (q->apim != apim)
			continue;
		fetch_cancel(q->call);
		ngx_queue_remove(&q->queue);
		questions_of(q->apim)->n--;
		question_release(q);
	}
}

bool introspect_load(struct apim *m, struct err *err UNUSED)
{
	if (!questions_of(m)) {
		struct questions *all = arena_alloc(m->member->arena, sizeof(*all));

		ngx_queue_init(&all->open);
		m->member->features[FEATURE_INTROSPECTION] = all;
	}
	arena_defer(m->arena, questions_cancel, m);
	return true;
}
