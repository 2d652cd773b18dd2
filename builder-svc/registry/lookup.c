#include "builder-svc/registry/lookup.h"

#include "lib/base/str.h"
#include "lib/json/json.h"

struct json *lookup_encode(struct arena *a, const struct lookup *l)
{
	struct json *j = json_object(a);

	if (l->outcome == LOOKUP_FAILED)
		return json_format(a, "{'error':%s,'message':%s,'untrusted':%b,'retryAfter':%l}",
			l->is_denied ? "denied" : "unavailable", l->error, l->is_untrusted,
			l->retry_after_s);
	if (l->outcome != LOOKUP_SKIPPED) {
		json_set_bool(a, j, "present", l->outcome == LOOKUP_PRESENT);
		json_set_bool(a, j, "absent", l->outcome == LOOKUP_ABSENT);
		json_set_str(a, j, "digest", l->digest);
	}
	if (l->token)
		json_set(a, j, "token",
			json_format(a, "{'password':%s,'expiresAt':%l}", l->token,
				l->token_expires_at));
	if (l->push.digest || l->push.error)
		json_set(a, j, "push",
			json_format(a, "{'digest':%s,'error':%s,'premature':%b}", l->push.digest,
				l->push.error, l->push.is_premature));
	return j;
}

static enum lookup_outcome outcome_decode(const struct json *observed)
{
	if (json_get(observed, "error"))
		return LOOKUP_FAILED;
	if (!json_get(observed, "present"))
		return LOOKUP_SKIPPED;
	if (json_get_bool(observed, "present", false))
		return LOOKUP_PRESENT;
	return json_get_bool(observed, "absent", false) ? LOOKUP_ABSENT : LOOKUP_HIDDEN;
}

struct lookup lookup_decode(const struct json *observed)
{
	const struct json *token = json_get(observed, "token");
	const struct json *push = json_get(observed, "push");

	return (struct lookup){
		.outcome = outcome_decode(observed),
		.digest = json_get_str(observed, "digest"),
		.error = json_get_str(observed, "message"),
		.is_denied = str_eq(json_get_str(observed, "error"), "denied"),
		.is_untrusted = json_get_bool(observed, "untrusted", false),
		.retry_after_s = json_get_int(observed, "retryAfter", 0),
		.token = json_get_str(token, "password"),
		.token_expires_at = json_get_int(token, "expiresAt", 0),
		.push = { json_get_str(push, "digest"), json_get_str(push, "error"),
			json_get_bool(push, "premature", false) },
	};
}
