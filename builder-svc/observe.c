#include "builder-svc/observe.h"

#include "builder-svc/build/build.h"
#include "builder-svc/build/state.h"
#include "builder-svc/reconcile.h"
#include "builder-svc/registry/ecr.h"
#include "lib/api/object.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/plan/world.h"

static bool token_get(const struct build *b, struct ecr_token *ret, struct err *err)
{
	size_t n = 0;
	const char *text = data_entry(b->arena, b->auth.secret, AWS_CREDENTIALS, &n);
	struct aws_key key;

	if (!text)
		return err_set(err, ERR_DENIED,
			"the AWS credentials are missing (entry \"" AWS_CREDENTIALS "\")");
	if (!aws_key_read(b->arena, text, n, &key, err)) {
		err->code = ERR_DENIED;
		return false;
	}
	return ecr_token_get(b->arena, &b->config.ecr, &key, ret, err);
}

static struct lookup lookup_failed(
	struct arena *a, const struct registry_answer *answer, const struct err *err)
{
	return (struct lookup){ .outcome = LOOKUP_FAILED,
		.error = arena_dup(a, err->msg),
		.is_denied = err->code == ERR_DENIED,
		.is_untrusted = answer->is_untrusted,
		.retry_after_s = answer->retry_after_s };
}

static struct lookup token_look_up(const struct build *b)
{
	struct err err = { .code = ERR_NONE };
	struct ecr_token token = { 0 };

	if (!token_get(b, &token, &err))
		return lookup_failed(b->arena, &(struct registry_answer){ 0 }, &err);
	return (struct lookup){ .outcome = LOOKUP_SKIPPED,
		.token = token.password,
		.token_expires_at = token.expires_at };
}

static struct lookup image_look_up(const struct build *b, const struct registry_ops *registry)
{
	struct registry_answer answer = { 0 };
	struct err err = { .code = ERR_NONE };
	struct image image = b->config.image;
	struct lookup l = b->lookup;

	if (build_is_unpulled(b))
		image.tag = b->record.result.digest; /* gateways pull by digest */
	if (!registry->look(b->arena, &image, b->config.conf.registry.insecure, b->auth.login,
		    &answer, &err)) {
		l = lookup_failed(b->arena, &answer, &err);
	} else if (answer.present) {
		l.outcome = LOOKUP_PRESENT;
		l.digest = answer.digest;
	} else {
		l.outcome = answer.is_hidden ? LOOKUP_HIDDEN : LOOKUP_ABSENT;
	}
	return l;
}

/* A registry that cannot be reached fails no build: it is reported as after a lookup. */
static struct lookup image_push(const struct build *b, const struct registry_ops *registry)
{
	struct registry_answer answer = { 0 };
	struct err err = { .code = ERR_NONE };
	struct lookup l = b->lookup;
	struct append order;

	if (b->builder->prepare(b, &order, &err) &&
		registry->append(b->arena, &order, &answer, &err))
		l.push.digest = answer.digest;
	else if (err.code == ERR_DENIED || err.code == ERR_TIMEOUT || err.code == ERR_UNAVAILABLE)
		l = lookup_failed(b->arena, &answer, &err);
	else
		l.push = (struct push_outcome){ .error = arena_dup(b->arena, err.msg),
			.is_premature = err.code == ERR_CONFLICT };
	return l;
}

void build_observe_by(struct world *w, const struct registry_ops *registry)
{
	struct lookup l;
	struct build b;

	build_load(w->arena, w, &b);
	if (state_needs_token(&b)) {
		l = token_look_up(&b);
		w->observed = lookup_encode(w->arena, &l);
		if (l.outcome == LOOKUP_FAILED)
			return;
		build_load(w->arena, w, &b); /* the token is the password of the login */
	}
	if (state_needs_lookup(&b)) {
		b.lookup = image_look_up(&b, registry);
		w->observed = lookup_encode(w->arena, &b.lookup);
	}
	if (state_needs_push(&b)) {
		l = image_push(&b, registry);
		w->observed = lookup_encode(w->arena, &l);
	}
}

bool build_observe(struct world *w, struct err *err UNUSED)
{
	build_observe_by(w, &(struct registry_ops){ registry_look, registry_append });
	return true;
}
