/* Any live list: nothing is read beyond it, and no line undoes a revocation or a block. The first
 * line also serves as a jti. */
#include <stdlib.h>

#include "gateway/core/auth/revoked.h"
#include "lib/base/arena.h"

#define API "online/store"
#define CLIENT "P_0123456789abcdefghijklmnoa"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

/* Reads the data after a first word that the fuzzer could not guess. The buffer has no spare byte,
 * so that the sanitizer sees every overrun. */
static void list_check(struct arena *a, const char *word, struct span data)
{
	const struct span head =
		span_of(arena_printf(a, CLIENT "-1k.*\napi:" API " blocked\n%s ", word));
	const char *jti = arena_dupn(a, data.at, span_before(data, '\n').n);
	const char *const ids[] = { jti, arena_printf(a, CLIENT "%s", jti), CLIENT "-3k.a",
		CLIENT "-7.1.a" };
	char *text = malloc(head.n + data.n);

	if (!text)
		abort();
	memcpy(mempcpy(text, head.at, head.n), data.at, data.n);
	const struct revoked *r = revoked_read_live(a, text, head.n + data.n, API);
	const struct live_document d = revoked_document(r, "");

	if (!d.is_blocked || revoked_judge(r, a, CLIENT "-1k.a") == LIVE_VALID)
		abort();
	(void)live_words_have(d.names, "", live_name_hash(API, jti));
	(void)revoked_deprecation(r, "");
	for (size_t i = 0; i < ARRAY_LEN(ids); i++) {
		(void)revoked_judge(r, a, ids[i]);
		(void)revoked_plan(r, a, ids[i], d.key.text);
		(void)revoked_is_bound(r, a, ids[i], d.key.text);
		(void)revoked_subscription_block(r, a, ids[i], d.key.text);
	}
	free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	const struct span text = { (const char *)data, n };

	list_check(a, arena_printf(a, "client:%s", live_id_hash(span_of(CLIENT)).text), text);
	list_check(a, arena_printf(a, "document:%s", revoked_alias(API, "/").text), text);
	for (enum live_subscription_line kind = LIVE_PLAN; kind <= LIVE_BLOCK; kind++)
		list_check(a, live_subscription_hash(a, kind, CLIENT, API, ""), text);
	return 0;
}
