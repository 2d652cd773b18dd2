#include "gateway/core/http/header.h"

#include <ctype.h>

#include "lib/base/attr.h"

enum {
	CLIENT = HEADER_BY_CLIENT,
	HOOK = HEADER_BY_HOOK,
	EXAMPLE = HEADER_BY_EXAMPLE,
};

#define NAME(text) (text), sizeof(text) - 1

/* The reserved headers. `denied` lists who may not set each one: a client, a hook, or the example
 * of a mock response. */
static const struct {
	const char *name;
	size_t n;
	unsigned int denied;
} rules[] = {
	/* Backends trust these headers, so only the gateway may set them. */
	{ NAME("forwarded"), CLIENT },
	{ NAME("proxy"), CLIENT },
	{ NAME("x-real-ip"), CLIENT },
	{ NAME("x-forwarded-for"), CLIENT },
	{ NAME("x-forwarded-host"), CLIENT },
	{ NAME("x-forwarded-port"), CLIENT },
	{ NAME("x-forwarded-prefix"), CLIENT },
	{ NAME("x-forwarded-proto"), CLIENT },
	{ NAME("x-forwarded-scheme"), CLIENT },
	{ NAME("x-forwarded-server"), CLIENT },
	{ NAME("x-forwarded-ssl"), CLIENT },
	{ NAME("x-forwarded-uri"), CLIENT },
	{ NAME("x-request-id"), CLIENT | EXAMPLE },
	/* Some frameworks would serve another path or method than the one that was checked. */
	{ NAME("x-http-method"), CLIENT },
	{ NAME("x-http-method-override"), CLIENT },
	{ NAME("x-method-override"), CLIENT },
	{ NAME("x-original-host"), CLIENT },
	{ NAME("x-original-url"), CLIENT },
	{ NAME("x-rewrite-url"), CLIENT },
	/* Framing headers. Clients may send them, because nginx replaces them anyway. */
	{ NAME("connection"), HOOK | EXAMPLE },
	{ NAME("content-encoding"), HOOK | EXAMPLE },
	{ NAME("content-length"), HOOK | EXAMPLE },
	{ NAME("keep-alive"), HOOK | EXAMPLE },
	{ NAME("proxy-authenticate"), HOOK | EXAMPLE },
	{ NAME("proxy-connection"), HOOK | EXAMPLE },
	{ NAME("te"), HOOK | EXAMPLE },
	{ NAME("trailer"), HOOK | EXAMPLE },
	{ NAME("transfer-encoding"), HOOK | EXAMPLE },
	{ NAME("upgrade"), HOOK | EXAMPLE },
	{ NAME("expect"), HOOK },
	{ NAME("host"), HOOK },
	{ NAME("proxy-authorization"), HOOK },
	{ NAME("content-type"), EXAMPLE },
	{ NAME("date"), EXAMPLE },
};

/* Folds letters to lower case and all punctuation to "-", because some backends read X_Real_IP as
 * X-Real-IP. It avoids isalnum, whose call would cost more than most comparisons of names. */
static int letter_fold(char c)
{
	const int lower = c | 0x20;

	return (lower >= 'a' && lower <= 'z') || (c >= '0' && c <= '9') ? lower : '-';
}

bool header_names_match(struct span x, struct span y)
{
	if (x.n != y.n)
		return false;
	for (size_t i = 0; i < x.n; i++)
		if (x.at[i] != y.at[i] && letter_fold(x.at[i]) != letter_fold(y.at[i]))
			return false;
	return true;
}

bool header_is_denied(struct span name, enum header_author author)
{
	/* This runs for every header. Unrolled, it compares the length and the first letter with
	 * constants. */
#pragma GCC unroll 64
	for (size_t i = 0; i < ARRAY_LEN(rules); i++)
		if (rules[i].n == name.n && (rules[i].denied & author) &&
			(name.at[0] | 0x20) == rules[i].name[0] &&
			header_names_match(name, (struct span){ rules[i].name, rules[i].n }))
			return true;
	/* An example must not override CORS, or control nginx through X-Accel headers. */
	return author == HEADER_BY_EXAMPLE && (span_starts_nocase(name, "access-control-") ||
						      span_starts_nocase(name, "x-accel-"));
}

bool header_overrides_method(struct span name)
{
	static const struct span names[] = { { NAME("x-http-method") },
		{ NAME("x-http-method-override") }, { NAME("x-method-override") } };

	/* This runs for every header. Unrolled, it compares the length with constants. */
#pragma GCC unroll 4
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (names[i].n == name.n && header_names_match(name, names[i]))
			return true;
	return false;
}

enum identity_family header_identity_family(struct span name)
{
	static const struct span prefix = { NAME("x-auth-request-") };
	static const struct {
		struct span name;
		enum identity_family family;
	} names[] = {
		{ { NAME("x-forwarded-user") }, IDENTITY_FORWARDED_USER },
		{ { NAME("x-forwarded-email") }, IDENTITY_FORWARDED_USER },
		{ { NAME("x-forwarded-groups") }, IDENTITY_FORWARDED_USER },
		{ { NAME("x-forwarded-preferred-username") }, IDENTITY_FORWARDED_USER },
		{ { NAME("remote-user") }, IDENTITY_REMOTE_USER },
		{ { NAME("remote-groups") }, IDENTITY_REMOTE_USER },
		{ { NAME("remote-name") }, IDENTITY_REMOTE_USER },
		{ { NAME("remote-email") }, IDENTITY_REMOTE_USER },
		{ { NAME("ssl-client-verify") }, IDENTITY_SSL_CLIENT },
		{ { NAME("ssl-client-subject-dn") }, IDENTITY_SSL_CLIENT },
		{ { NAME("ssl-client-issuer-dn") }, IDENTITY_SSL_CLIENT },
		{ { NAME("ssl-client-cert") }, IDENTITY_SSL_CLIENT },
		{ { NAME("x-forwarded-client-cert") }, IDENTITY_CLIENT_CERT },
	};

	if (name.n >= prefix.n && header_names_match((struct span){ name.at, prefix.n }, prefix))
		return IDENTITY_AUTH_REQUEST;
		/* This runs for every header. Unrolled, it compares the length with constants. */
#pragma GCC unroll 16
	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		if (names[i].name.n == name.n && header_names_match(name, names[i].name))
			return names[i].family;
	return IDENTITY_NONE;
}

/* Returns whether the character is a letter, a digit, "-" or "_". */
static bool character_is_usual(unsigned char c)
{
	__extension__ static const bool is_usual[256] = {
		['0' ... '9'] = true,
		['A' ... 'Z'] = true,
		['a' ... 'z'] = true,
		['-'] = true,
		['_'] = true,
	};

	return is_usual[c];
}

bool header_name_is_valid(struct span name)
{
	static const char punctuation[] = "!#$%&'*+.^`|~";

	for (size_t i = 0; i < name.n; i++)
		if (!character_is_usual((unsigned char)name.at[i]) &&
			!memchr(punctuation, name.at[i], sizeof(punctuation) - 1))
			return false;
	return name.n > 0;
}

bool header_name_is_usual(struct span name)
{
	for (size_t i = 0; i < name.n; i++)
		if (!character_is_usual((unsigned char)name.at[i]))
			return false;
	return name.n > 0;
}

bool header_name_is_lower(const char *name)
{
	return header_name_is_valid(span_of(name)) && !strpbrk(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ");
}

/* Backends trim blanks, so the user "admin " would arrive as "admin". */
bool header_value_is_exact(struct span value)
{
	for (size_t i = 0; i < value.n; i++)
		if ((unsigned char)value.at[i] < ' ' || value.at[i] == 0x7f)
			return false;
	return value.n > 0 && value.at[0] != ' ' && value.at[value.n - 1] != ' ';
}

/* Returns the q parameter of a media range, in thousandths. */
static int range_weight(struct span parameters)
{
	struct span item;

	while (span_next(&parameters, ';', &item)) {
		int value = 0;
		int place_value = 100;

		if (item.n < 3 || tolower((unsigned char)item.at[0]) != 'q' || item.at[1] != '=')
			continue;
		if (item.at[2] == '1')
			return 1000;
		/* Add up the decimal places, which follow "q=0.". */
		for (size_t i = 4; i < item.n && isdigit((unsigned char)item.at[i]); i++) {
			value += place_value * (item.at[i] - '0');
			place_value /= 10;
		}
		return value;
	}
	return 1000;
}

/* The most specific range that matches the type decides (RFC 9110, section 12.5.1). */
int accept_weight(struct span accept, const char *type)
{
	size_t type_length = strcspn(type, ";");
	struct span range;
	int best_specificity = 0;
	int ret = 0;

	if (accept.n == 0)
		return 1000;
	while (span_next(&accept, ',', &range)) {
		struct span rest = range;
		struct span name;
		int specificity = 0;

		if (!span_next(&rest, ';', &name) || name.n == 0)
			continue;
		/* An exact type ranks highest, then a wildcard subtype, then the range of all
		 * types. */
		if (name.n == type_length && strncasecmp(name.at, type, type_length) == 0)
			specificity = 3;
		else if (span_is_nocase(name, "*/*"))
			specificity = 1;
		else if (name.n > 2 && name.at[name.n - 1] == '*' && name.n - 1 < type_length &&
			 strncasecmp(name.at, type, name.n - 1) == 0)
			specificity = 2;
		if (specificity > best_specificity) {
			best_specificity = specificity;
			ret = range_weight(rest);
		}
	}
	return ret;
}

bool accept_names(struct span accept, const char *type)
{
	for (struct span range; span_next(&accept, ',', &range);)
		if (span_is_nocase(span_trim(span_before(range, ';')), type))
			return range_weight(range) > 0;
	return false;
}

bool media_type_is_compressible(struct span content_type)
{
	static const char *const formats[] = { "json", "xml", "yaml", "x-yaml", "javascript",
		"x-ndjson", "jsonl", "graphql", "x-www-form-urlencoded" };
	const struct span type = span_trim(span_before(content_type, ';'));
	struct span format = span_from(type, span_before(type, '/').n + 1);

	if (span_starts_nocase(type, "text/"))
		return !span_is_nocase(format, "event-stream");
	if (span_starts_nocase(type, "application/grpc"))
		return false;
	/* In a subtype such as "problem+json", the suffix names the format. */
	if (memchr(format.at, '+', format.n))
		format = span_from(format, span_before(format, '+').n + 1);
	for (size_t i = 0; i < ARRAY_LEN(formats); i++)
		if (span_is_nocase(format, formats[i]))
			return true;
	return false;
}
