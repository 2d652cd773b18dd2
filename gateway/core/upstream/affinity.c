#include "gateway/core/upstream/affinity.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "gateway/core/contract/endpoint.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/http/header.h"
#include "gateway/core/http/pair.h"
#include "gateway/core/limit/per.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/percent.h"
#include "lib/base/str.h"

enum {
	DIGEST_DIGITS = 8,
	PIN_DIGITS = 3 * DIGEST_DIGITS,
	MAX_COOKIE_BYTES = 5 * CONTRACT_MAX_TEXT, /* a name, the pins and an encoded base path */
};

/* ---- the caller's value ---- */

bool affinity_finish(struct loader *l, void *object)
{
	const struct contract_affinity *affinity = object;

	if (affinity_uses_cookie(affinity))
		return header_name_is_valid(span_of(affinity->name)) ||
		       field_bad(l, "name", "the name of a cookie");
	return per_finish(l, &(struct limit){ .per = affinity->per, .per_name = affinity->name });
}

/* Returns the first cookie of that name, which is the one with the longest path (RFC 6265, 5.4). */
static struct span cookie_find(struct arena *a, const struct core_request *r, const char *name)
{
	struct pairs headers = { 0 };

	if (r->headers)
		r->headers(r->arg, a, &headers);
	for (size_t i = 0; i < headers.n; i++) {
		if (!span_is(headers.at[i].name, "cookie"))
			continue;
		for (struct span rest = headers.at[i].value, cookie;
			span_next(&rest, ';', &cookie);)
			if (span_is(span_before(cookie, '='), name))
				return span_from(cookie, strlen(name) + 1);
	}
	return span_of("");
}

struct span affinity_value(struct arena *a, const struct contract_affinity *affinity,
	const struct core_request *r, const struct token *t)
{
	const struct limit subject = { .per = affinity->per, .per_name = affinity->name };
	char buffer[ADDRESS_BYTES];

	if (affinity_uses_cookie(affinity))
		return cookie_find(a, r, affinity->name);
	const struct span value = per_value(&subject, r, t, buffer);

	/* The value is copied, because the token may leave its cache while the request waits. */
	return value.n > 0 ? (struct span){ arena_dupn(a, value.at, value.n), value.n }
			   : span_of("");
}

/* ---- choosing a target ---- */

uint64_t affinity_score(uint32_t caller, struct span candidate)
{
	unsigned char key[SIPHASH_KEY_BYTES] = { 0 };
	uint64_t hash[2];

	for (size_t i = 0; i < sizeof(caller); i++)
		key[i] = (unsigned char)(caller >> (8 * i));
	siphash(key, candidate.at, candidate.n, hash);
	return hash[0];
}

uint32_t affinity_digest(struct span bytes)
{
	return (uint32_t)affinity_score(0, bytes);
}

static bool target_is_candidate(const struct contract_endpoint *e, size_t i, uint32_t excluded)
{
	return !(excluded & (UINT32_C(1) << i)) && endpoint_url_has_share(e, i);
}

/* With the score -weight / ln(u), for a uniform u between 0 and 1, each target wins in proportion
 * to its weight. A weight changes only its own target's score. */
size_t affinity_hashed_target(const struct contract_endpoint *e, uint32_t caller, uint32_t excluded)
{
	size_t best = SIZE_MAX;
	double best_score = 0;

	for (size_t i = 0; i < e->n_urls; i++) {
		if (!target_is_candidate(e, i, excluded))
			continue;
		const uint32_t hash = (uint32_t)affinity_score(caller, span_of(e->urls[i]));
		const double uniform = (hash + 0.5) / (UINT32_MAX + 1.0);
		const double score = (e->n_weights > 0 ? e->weights[i] : 1) / -log(uniform);

		if (score > best_score) {
			best = i;
			best_score = score;
		}
	}
	return best;
}

size_t affinity_pinned_target(
	const struct contract_endpoint *e, const struct pin *pin, uint32_t excluded)
{
	for (size_t i = 0; i < e->n_urls; i++)
		if (target_is_candidate(e, i, excluded) &&
			affinity_digest(span_of(e->urls[i])) == pin->url)
			return i;
	return SIZE_MAX;
}

/* ---- the cookie: pins in hexadecimal, between dots ---- */

static bool digest_parse(struct span pin, size_t index, uint32_t *ret)
{
	char digits[DIGEST_DIGITS + 1] = "";

	memcpy(digits, pin.at + index * DIGEST_DIGITS, DIGEST_DIGITS);
	*ret = (uint32_t)strtoul(digits, NULL, 16);
	return strspn(digits, "0123456789abcdef") == DIGEST_DIGITS;
}

void pins_parse(struct span value, struct pins *ret)
{
	ret->n = 0;
	for (struct span text; ret->n < AFFINITY_MAX_PINS && span_next(&value, '.', &text);) {
		struct pin *pin = &ret->at[ret->n];

		if (text.n == PIN_DIGITS && digest_parse(text, 0, &pin->list) &&
			digest_parse(text, 1, &pin->url) && digest_parse(text, 2, &pin->address))
			ret->n++;
	}
}

const struct pin *pins_find(const struct pins *pins, uint32_t list)
{
	for (size_t i = 0; i < pins->n; i++)
		if (pins->at[i].list == list)
			return &pins->at[i];
	return NULL;
}

void pins_remove(struct pins *pins, uint32_t list)
{
	size_t n_kept = 0;

	for (size_t i = 0; i < pins->n; i++)
		if (pins->at[i].list != list)
			pins->at[n_kept++] = pins->at[i];
	pins->n = n_kept;
}

void pins_set(struct pins *pins, struct pin pin)
{
	pins_remove(pins, pin.list);
	if (pins->n == AFFINITY_MAX_PINS)
		pins_remove(pins, pins->at[0].list);
	pins->at[pins->n++] = pin;
}

const char *pins_format(struct arena *a, const struct pins *pins)
{
	struct str s;

	str_init(&s, a, MAX_COOKIE_BYTES);
	for (const struct pin *pin = pins->at; pin < pins->at + pins->n; pin++)
		str_addf(&s, "%s%08" PRIx32 "%08" PRIx32 "%08" PRIx32, s.len > 0 ? "." : "",
			pin->list, pin->url, pin->address);
	return s.ptr;
}

/* Browsers accept SameSite=None only with Secure. The cookie grants no access. */
bool affinity_serves_other_sites(const struct verdict *v, bool is_https)
{
	const struct contract_cors *cors = operation_cors(v->api, v->operation);

	return is_https && cors && cors->credentials;
}

struct span affinity_set_cookie(
	struct arena *a, const struct verdict *v, const char *value, bool is_https)
{
	struct str s;

	str_init(&s, a, MAX_COOKIE_BYTES);
	str_addf(&s, "%s=%s; Path=", v->endpoint->affinity->name, value);
	/* The base path is stored decoded, but clients compare the path as they send it. */
	percent_encode(&s, span_of(*v->api->base_path ? v->api->base_path : "/"),
		PERCENT_UNRESERVED "!$&'()*+,/:=@[\\]^|");
	str_addf(&s, "; HttpOnly; SameSite=%s%s",
		affinity_serves_other_sites(v, is_https) ? "None" : "Lax",
		is_https ? "; Secure" : "");
	return (struct span){ s.ptr, s.len };
}
