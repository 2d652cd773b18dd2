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

static struct lookup lookup_failed(struct arena *a, const struct err *err)
{
	return (struct lookup){ .outcome = LOOKUP_FAILED,
		.error = arena_dup(a, err->msg),
		.is_denied = err->code == ERR_DENIED };
}

static struct lookup token_look_up(const struct build *b)
{
	struct err err = { .code = ERR_NONE };
	struct ecr_token token = { 0 };

	if (!token_get(b, &token, &err))
		return lookup_failed(b->arena, &err);
	return (struct lookup){ .outcome = LOOKUP_SKIPPED,
		.token = token.password,
		.token_expires_at = token.expires_at };
}

static struct lookup image_look_up(const struct build *b, registry_look_fn *look)
{
	struct registry_answer answer = { 0 };
	struct err err = { .code = ERR_NONE };
	struct image image = b->config.image;
	struct lookup l = b->lookup;

	if (build_is_unpulled(b))
		image.tag = b->record.result.digest; /* gateways pull by digest */
	if (!look(b->arena, &image, b->config.conf.registry.insecure, b->auth.login, &answer,
		    &err)) {
		l = lookup_failed(b->arena, &err);
		l.is_untrusted = answer.is_untrusted;
		l.retry_after_s = answer.retry_after_s;
	} else if (answer.present) {
		l.outcome = LOOKUP_PRESENT;
		l.digest = answer.digest;
	} else {
		l.outcome = answer.is_hidden ? LOOKUP_HIDDEN : LOOKUP_ABSENT;
	}
	return l;
}

void build_observe_by(struct world *w, registry_look_fn *look)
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
		l = image_look_up(&b, look);
		w->observed = lookup_encode(w->arena, &l);
	}
}

bool build_observe(struct world *w, struct err *err UNUSED)
{
	build_observe_by(w, registry_look);
	return true;
}
