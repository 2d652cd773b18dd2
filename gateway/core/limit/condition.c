#include "gateway/core/limit/condition.h"

#include <arpa/inet.h>
#include <string.h>

#include "gateway/core/auth/claim_rule.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"

bool address_parse(struct span text, unsigned char ret[ADDRESS_BYTES])
{
	static const unsigned char mapped[] = { 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff };
	char copy[INET6_ADDRSTRLEN];

	if (text.n == 0 || text.n >= sizeof(copy))
		return false;
	memcpy(copy, text.at, text.n);
	copy[text.n] = '\0';
	if (strchr(copy, ':'))
		return inet_pton(AF_INET6, copy, ret) == 1;
	memcpy(ret, mapped, sizeof(mapped));
	return inet_pton(AF_INET, copy, ret + sizeof(mapped)) == 1;
}

struct span address_network(struct span text, char buffer[ADDRESS_BYTES])
{
	struct in6_addr address;

	if (text.n == 0 || !memchr(text.at, ':', text.n) || !address_parse(text, address.s6_addr))
		return text;
	if (IN6_IS_ADDR_V4MAPPED(&address))
		return span_of(inet_ntop(AF_INET, &address.s6_addr[12], buffer, ADDRESS_BYTES));
	memcpy(buffer, address.s6_addr, 8);
	buffer[8] = '/'; /* no IPv4 address ends so */
	return (struct span){ buffer, 9 };
}

struct span address_list_untrusted(struct span forwarded_for, unsigned int proxies)
{
	for (; proxies > 0; proxies--) {
		const char *comma = memrchr(forwarded_for.at, ',', forwarded_for.n);

		forwarded_for.n = comma ? (size_t)(comma - forwarded_for.at) : 0;
	}
	return forwarded_for;
}

struct span address_of_client(struct span peer, struct span forwarded_for, unsigned int proxies)
{
	unsigned char ignored[ADDRESS_BYTES];
	struct span entry;

	if (proxies == 0)
		return peer;
	entry = address_list_untrusted(forwarded_for, proxies - 1);
	entry = span_from(entry, address_list_untrusted(entry, 1).n);
	entry = span_trim(span_from(entry, span_starts_nocase(entry, ",")));
	/* Some proxies add the port: 192.0.2.1:443, [2001:db8::1]:443. */
	if (!address_parse(entry, ignored))
		entry = span_starts_nocase(entry, "[") ? span_before(span_from(entry, 1), ']')
						       : span_before(entry, ':');
	return address_parse(entry, ignored) ? entry : peer;
}

struct span address_list_trusted(struct arena *a, struct span client, struct span peer,
	struct span forwarded_for, unsigned int proxies)
{
	/* The entries after the client's begin with a comma. */
	const struct span between =
		span_from(forwarded_for, address_list_untrusted(forwarded_for, proxies - 1).n);
	const size_t n = client.n + between.n + strlen(", ") + peer.n;
	char *text = arena_alloc(a, n);
	char *end = mempcpy(mempcpy(text, client.at, client.n), between.at, between.n);

	memcpy(mempcpy(end, ", ", strlen(", ")), peer.at, peer.n);
	return (struct span){ text, n };
}

static bool header_is(const struct limit *l, const struct core_request *r)
{
	struct span value = { 0 };
	size_t n = 0;

	if (!r->header || !r->header(r->arg, l->header, &value, &n))
		return false;
	return n > 1 || !l->header_value ||
	       (strlen(l->header_value) == value.n &&
		       memcmp(l->header_value, value.at, value.n) == 0);
}

static bool address_is(const struct limit *l, struct span text)
{
	unsigned char address[ADDRESS_BYTES];
	bool inside = address_parse(text, address) &&
		      memcmp(l->address_from, address, ADDRESS_BYTES) <= 0 &&
		      memcmp(address, l->address_to, ADDRESS_BYTES) <= 0;

	return inside != l->address_not;
}

bool condition_holds(const struct limit *l, const struct condition_facts *facts)
{
	return (!l->header || header_is(l, facts->request)) &&
	       (!l->has_address || address_is(l, facts->address)) &&
	       (!l->claim || claim_has(facts->token, l->claim, l->claim_value));
}
