#include <openssl/evp.h>

#include "gateway/core/auth/jwt/token.h"
#include "gateway/core/auth/jwt/token_cache.h"
#include "tests/support/unit.h"

static struct token a_token_of(const char *subject)
{
	return (struct token){ .issuer = "i",
		.subject = subject,
		.application = "",
		.application_id = "7",
		.application_tier = "Gold",
		.scope = "a b",
		.audience = { "x\0y", 4 },
		.subscribed = { "", 0 } };
}

/* Everything lands in one bucket. */
static struct cache_key key_of(unsigned int n)
{
	return (struct cache_key){ { 0, n }, span_of("") };
}

static void put(struct cache *c, unsigned int n, const char *subject)
{
	const struct cache_key key = key_of(n);
	struct token t = a_token_of(subject);

	cache_put(c, &key, &t);
}

static const struct token *get(struct cache *c, unsigned int n)
{
	const struct cache_key key = key_of(n);

	return cache_get(c, &key);
}

static void what_is_put_is_copied(void **state)
{
	struct cache *c = cache_new(2);
	char subject[] = "me";

	(void)state;
	put(c, 1, subject);
	subject[0] = 'w';
	assert_string_equal(get(c, 1)->subject, "me");
	assert_string_equal(get(c, 1)->scope, "a b");
	assert_memory_equal(get(c, 1)->audience.at, "x\0y", 4);
	assert_null(get(c, 2));
	cache_free(c);
}

static void the_longest_unused_goes_first(void **state)
{
	struct cache *c = cache_new(3);

	(void)state;
	put(c, 1, "1");
	put(c, 2, "2");
	put(c, 3, "3");
	assert_non_null(get(c, 1));
	put(c, 4, "4");
	assert_null(get(c, 2));
	assert_non_null(get(c, 1));
	assert_non_null(get(c, 3));
	assert_non_null(get(c, 4));
	assert_int_equal(cache_entries(c), 3);
	cache_free(c);
}

static void a_key_stands_once(void **state)
{
	struct cache *c = cache_new(3);

	(void)state;
	put(c, 1, "old");
	put(c, 1, "new");
	assert_string_equal(get(c, 1)->subject, "new");
	assert_int_equal(cache_entries(c), 1);
	cache_free(c);
}

static void size_is_bounded_under_any_load(void **state)
{
	struct cache *c = cache_new(100);

	(void)state;
	for (unsigned int i = 0; i < 5000; i++) {
		put(c, i % 333, "x");
		(void)get(c, i * 7 % 333);
		assert_true(cache_entries(c) <= 100);
	}
	cache_free(c);
}

static void no_entries_means_no_memory_of_anything(void **state)
{
	struct cache *c = cache_new(0);

	(void)state;
	put(c, 1, "x");
	assert_null(get(c, 1));
	assert_int_equal(cache_entries(c), 0);
	cache_free(c);
	cache_free(NULL);
}

static void a_signature_does_not_vouch_for_other_claims(void **state)
{
	const struct cache_key real =
		cache_key_of_signed(span_of("h.user.0123456789012345678901234567890123456789"));
	const struct cache_key forged =
		cache_key_of_signed(span_of("h.root.0123456789012345678901234567890123456789"));
	const struct token t = a_token_of("user");
	struct cache *c = cache_new(4);

	(void)state;
	cache_put(c, &real, &t);
	assert_non_null(cache_get(c, &real));
	assert_null(cache_get(c, &forged));
	cache_free(c);
}

static void a_budget_takes_entries_from_the_largest_cache(void **state UNUSED)
{
	struct cache_budget budget = { .max_bytes = SIZE_MAX };
	struct cache *busy = cache_new(1000), *quiet = cache_new(1000);

	cache_join(busy, &budget);
	cache_join(quiet, &budget);
	for (unsigned int n = 0; n < 100; n++)
		put(busy, n, "a");
	budget.max_bytes = budget.bytes;
	for (unsigned int n = 0; n < 30; n++)
		put(quiet, n, "b");
	for (unsigned int n = 100; n < 500; n++)
		put(busy, n, "a");
	assert_int_equal(cache_entries(busy), 70);
	assert_int_equal(cache_entries(quiet), 30);
	assert_null(get(busy, 0));
	assert_string_equal(get(quiet, 0)->subject, "b");

	/* A request may still use the token that it has just read. */
	budget.max_bytes = 0;
	put(busy, 500, "a");
	assert_non_null(get(quiet, 0));
	assert_null(get(quiet, 1));
	cache_free(busy);
	cache_free(quiet);
	assert_int_equal(budget.bytes, 0);
	assert_null(budget.caches);
}

/* Replicas of the release make the keys of their counters with OpenSSL's. */
static void siphash_equals_that_of_openssl(void **state)
{
	const unsigned char bytes[] = "0123456789abcdef\xff\x80ijklmnopqrstuvwxyz";
	uint64_t ours[2], theirs[2];

	(void)state;
	for (size_t n = 0; n < sizeof(bytes); n++) {
		siphash(bytes, bytes, n, ours);
		assert_non_null(
			EVP_Q_mac(NULL, "SIPHASH", NULL, NULL, NULL, bytes, SIPHASH_KEY_BYTES,
				bytes, n, (unsigned char *)theirs, sizeof(theirs), NULL));
		assert_memory_equal(ours, theirs, sizeof(ours));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_is_put_is_copied),
		cmocka_unit_test(the_longest_unused_goes_first),
		cmocka_unit_test(a_key_stands_once),
		cmocka_unit_test(size_is_bounded_under_any_load),
		cmocka_unit_test(no_entries_means_no_memory_of_anything),
		cmocka_unit_test(a_signature_does_not_vouch_for_other_claims),
		cmocka_unit_test(a_budget_takes_entries_from_the_largest_cache),
		cmocka_unit_test(siphash_equals_that_of_openssl),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
