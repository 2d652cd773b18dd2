/* Matches client addresses against allow and deny lists of CIDR ranges. Each address is a 128-bit
 * number, and each list is sorted into disjoint intervals for binary search. */
#include "gateway/core/http/source_ranges.h"

#include <arpa/inet.h>
#include <endian.h>
#include <stdlib.h>

#include "gateway/core/contract/finish.h"
#include "gateway/core/limit/condition.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"

enum {
	ADDRESS_BITS = 128,
	/* The length of the prefix ::ffff:0:0/96, under which IPv4 addresses are stored. */
	MAPPED_BITS = 96,
};

/* An IP address. Addresses are ordered by these members, in this order. */
struct point {
	bool is_ipv6;
	uint64_t high;
	uint64_t low;
};

struct range {
	struct point first;
	struct point last;
};

static bool point_is_before(const struct point *x, const struct point *y)
{
	if (x->is_ipv6 != y->is_ipv6)
		return y->is_ipv6;
	return x->high != y->high ? x->high < y->high : x->low < y->low;
}

static bool point_parse(struct span text, struct point *ret)
{
	uint64_t halves[2];

	if (!address_parse(text, (unsigned char *)halves))
		return false;
	ret->high = be64toh(halves[0]);
	ret->low = be64toh(halves[1]);
	/* Every address outside ::ffff:0:0/96 is an IPv6 address. */
	ret->is_ipv6 = ret->high != 0 || ret->low >> 32 != 0xffff;
	return true;
}

/* ---- texts ---- */

/* Returns the mask of the host bits in one 64-bit half of an address. */
static uint64_t host_mask(long prefix)
{
	if (prefix <= 0)
		return UINT64_MAX;
	return prefix < 64 ? UINT64_MAX >> prefix : 0;
}

/* Parses a prefix length. Returns -1 unless the text is a number of up to three digits. */
static long prefix_parse(const char *text)
{
	const size_t n = strspn(text, "0123456789");

	return n > 0 && n <= 3 && text[n] == '\0' ? strtol(text, NULL, 10) : -1;
}

/* Reports a range with host bits. "10.1.2.3/8" could mean a network or a host, so it is not
 * silently rounded. */
static bool host_bits_refuse(const char *text, const struct point *network, struct err *err)
{
	const uint64_t halves[] = { htobe64(network->high), htobe64(network->low) };
	const unsigned char *bytes = (const unsigned char *)halves;
	const bool is_ipv6 = strchr(text, ':') != NULL;
	char buffer[INET6_ADDRSTRLEN];

	return err_set(err, ERR_INVALID,
		"\"%.60s\" has bits set after its prefix; write %s%s for the network, or the address alone",
		text,
		inet_ntop(is_ipv6 ? AF_INET6 : AF_INET, is_ipv6 ? bytes : bytes + MAPPED_BITS / 8,
			buffer, sizeof(buffer)),
		strchr(text, '/'));
}

static bool range_parse(const char *text, struct range *ret, struct err *err)
{
	const char *slash = strchr(text, '/');
	/* The prefix length of an IPv4 range counts from the end of ::ffff:0:0/96. */
	const long skipped = strchr(text, ':') ? 0 : MAPPED_BITS;
	const long prefix = slash ? prefix_parse(slash + 1) : ADDRESS_BITS - skipped;
	const uint64_t high_mask = host_mask(skipped + prefix);
	const uint64_t low_mask = host_mask(skipped + prefix - 64);
	struct point p;

	if (!point_parse(span_before(span_of(text), '/'), &p))
		return err_set(err, ERR_INVALID,
			"\"%.60s\" is not an address range; write one such as 10.0.0.0/8 or 2001:db8::/32",
			text);
	if (prefix < 0 || skipped + prefix > ADDRESS_BITS)
		return err_set(err, ERR_INVALID,
			"\"%.60s\" has an invalid prefix length; write 0 to %ld after the slash",
			text, ADDRESS_BITS - skipped);
	ret->first = (struct point){ p.is_ipv6, p.high & ~high_mask, p.low & ~low_mask };
	ret->last = (struct point){ p.is_ipv6, p.high | high_mask, p.low | low_mask };
	/* The address has host bits if it is not the first one of its range. */
	return !point_is_before(&ret->first, &p) || host_bits_refuse(text, &ret->first, err);
}

bool source_range_check(const char *text, struct err *err)
{
	return range_parse(text, &(struct range){ 0 }, err);
}

/* ---- lists ---- */

static int points_compare(const struct point *x, const struct point *y)
{
	if (point_is_before(x, y))
		return -1;
	return point_is_before(y, x) ? 1 : 0;
}

/* Orders ranges by their start. With equal starts, the wider one comes first. */
static int ranges_compare(const void *x, const void *y)
{
	const struct range *a = x, *b = y;
	const int order = points_compare(&a->first, &b->first);

	return order ? order : -points_compare(&a->last, &b->last);
}

static bool list_index(struct arena *a, struct range_list *l, struct err *err)
{
	struct range *all = arena_alloc(a, (l->texts.n + 1) * sizeof(*all));
	size_t n = 0;

	for (size_t i = 0; i < l->texts.n; i++)
		if (!range_parse(l->texts.at[i], &all[i], err))
			return false;
	qsort(all, l->texts.n, sizeof(*all), ranges_compare);
	/* Drop nested ranges. No merging is needed, because two CIDR ranges never overlap
	 * partly. */
	for (size_t i = 0; i < l->texts.n; i++)
		if (n == 0 || point_is_before(&all[n - 1].last, &all[i].first))
			all[n++] = all[i];
	l->sorted = all;
	l->n_sorted = n;
	return true;
}

bool source_ranges_index(struct arena *a, struct source_ranges *s, struct err *err)
{
	return list_index(a, &s->allow, err) && list_index(a, &s->deny, err);
}

bool source_ranges_finish(struct loader *l, void *object)
{
	return source_ranges_index(l->a, object, l->err);
}

static bool list_has(const struct range_list *l, const struct point *p)
{
	size_t low = 0, high = l->n_sorted;

	/* Binary search for the first range that does not end before p. */
	while (low < high) {
		const size_t middle = low + (high - low) / 2;

		if (point_is_before(&l->sorted[middle].last, p))
			low = middle + 1;
		else
			high = middle;
	}
	return low < l->n_sorted && !point_is_before(p, &l->sorted[low].first);
}

static bool point_passes(const struct source_ranges *s, const struct point *p)
{
	return !s || (!list_has(&s->deny, p) && (s->allow.n_sorted == 0 || list_has(&s->allow, p)));
}

bool source_ranges_admit(const struct source_ranges *s, struct span address)
{
	struct point p;

	return point_parse(address, &p) && point_passes(s, &p);
}

/* ---- comparison ---- */

/* Returns whether `inner` admits the address but `outer` does not. */
static bool point_is_lost(
	const struct source_ranges *outer, const struct source_ranges *inner, struct point p)
{
	return point_passes(inner, &p) && !point_passes(outer, &p);
}

/* Returns the next address, wrapping around within its family. */
static struct point point_next(struct point p)
{
	if (!p.is_ipv6)
		return (struct point){ .low = (p.low & ~UINT64_C(0xffffffff)) |
					      (uint32_t)(p.low + 1) };
	/* Carry into the high half if the low half overflows. */
	return (struct point){ true, p.high + (p.low == UINT64_MAX), p.low + 1 };
}

static bool list_has_lost_boundary(const struct source_ranges *outer,
	const struct source_ranges *inner, const struct range_list *l)
{
	for (size_t i = 0; i < l->n_sorted; i++)
		if (point_is_lost(outer, inner, l->sorted[i].first) ||
			point_is_lost(outer, inner, point_next(l->sorted[i].last)))
			return true;
	return false;
}

/* Only the boundaries need testing, because a run of addresses that only `inner` admits begins at
 * the start of a family, at the start of a range, or after the end of a range. */
bool source_ranges_contain(const struct source_ranges *outer, const struct source_ranges *inner)
{
	const struct source_ranges *const both[] = { outer, inner };

	if (!outer || outer == inner)
		return true;
	for (size_t i = 0; i < ARRAY_LEN(both); i++)
		if (both[i] && (list_has_lost_boundary(outer, inner, &both[i]->allow) ||
				       list_has_lost_boundary(outer, inner, &both[i]->deny)))
			return false;
	/* Test the first address of each family: 0.0.0.0 and ::. */
	return !point_is_lost(outer, inner, (struct point){ .low = UINT64_C(0xffff) << 32 }) &&
	       !point_is_lost(outer, inner, (struct point){ .is_ipv6 = true });
}
