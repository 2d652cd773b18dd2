/* Checks the values of JSON Schema's keyword `format`, such as dates, email addresses and URIs. The
 * tables at the end list them. The is_like_* functions are the looser checks of lenient
 * validation. */
#include "gateway/schema/format.h"

#include <arpa/inet.h>

#include "lib/base/str.h"

/* ---- reading: the take functions advance the span if they return true ---- */

static inline bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

static inline bool is_letter(char c)
{
	/* Setting the bit 0x20 converts an ASCII letter to lower case. */
	return (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
}

static inline bool is_alnum(char c)
{
	return is_letter(c) || is_digit(c);
}

static inline bool is_hex(char c)
{
	return is_digit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'f');
}

static inline bool is_among(char c, const char *set)
{
	while (*set && *set != c)
		set++;
	return *set != '\0';
}

static inline bool bytes_take(struct span *s, size_t n)
{
	s->at += n;
	s->n -= n;
	return n > 0;
}

static inline bool char_take(struct span *s, const char *set)
{
	return s->n > 0 && is_among(*s->at, set) && bytes_take(s, 1);
}

static bool digits_take(struct span *s)
{
	size_t n = 0;

	while (n < s->n && is_digit(s->at[n]))
		n++;
	return bytes_take(s, n);
}

/* Consumes exactly n digits, whose value must be between min and max. */
static inline bool number_take(struct span *s, size_t n, int min, int max, int *ret)
{
	*ret = 0;
	if (s->n < n)
		return false;
	for (size_t i = 0; i < n; i++) {
		if (!is_digit(s->at[i]))
			return false;
		*ret = *ret * 10 + (s->at[i] - '0');
	}
	return *ret >= min && *ret <= max && bytes_take(s, n);
}

/* ---- dates and times: RFC 3339, section 5.6 and appendix A ---- */

static bool date_take(struct span *s, bool is_strict)
{
	static const int days[] = { 31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31 };
	int year, month, day;

	if (!number_take(s, 4, 0, 9999, &year) || !char_take(s, "-") ||
		!number_take(s, 2, 1, 12, &month) || !char_take(s, "-") ||
		!number_take(s, 2, 1, is_strict ? days[month - 1] : 31, &day))
		return false;
	/* February 29 exists only in leap years. */
	return !is_strict || month != 2 || day != 29 ||
	       (year % 4 == 0 && (year % 100 != 0 || year % 400 == 0));
}

static bool clock_take(struct span *s, bool has_colon, int *ret_minutes)
{
	int hour, minute;

	if (!number_take(s, 2, 0, 23, &hour) || (has_colon && !char_take(s, ":")) ||
		!number_take(s, 2, 0, 59, &minute))
		return false;
	*ret_minutes = hour * 60 + minute;
	return true;
}

static bool time_check(struct span s, bool is_strict, bool offset_has_colon)
{
	const int day_minutes = 24 * 60;
	int minutes, second;
	int offset = 0;

	if (!clock_take(&s, true, &minutes) || !char_take(&s, ":") ||
		!number_take(&s, 2, 0, 60, &second) || (char_take(&s, ".") && !digits_take(&s)))
		return false;
	/* The time zone is "Z" or an offset such as "-05:00". */
	if (!char_take(&s, "Zz")) {
		const bool is_west = char_take(&s, "-");

		if ((!is_west && !char_take(&s, "+")) || !clock_take(&s, offset_has_colon, &offset))
			return false;
		offset = is_west ? -offset : offset;
	}
	if (s.n > 0)
		return false;
	if (second < 60 || !is_strict)
		return true;
	/* Second 60 is a leap second, which can occur only at 23:59 UTC. */
	return (minutes - offset + day_minutes) % day_minutes == day_minutes - 1;
}

static bool is_date(struct span s)
{
	return date_take(&s, true) && s.n == 0;
}

static bool is_like_date(struct span s)
{
	return date_take(&s, false) && s.n == 0;
}

static bool is_time(struct span s)
{
	return time_check(s, true, true);
}

static bool is_date_time(struct span s)
{
	return date_take(&s, true) && char_take(&s, "Tt") && time_check(s, true, true);
}

static bool is_like_date_time(struct span s)
{
	return date_take(&s, false) && char_take(&s, "Tt ") && time_check(s, false, true);
}

/* Consumes numbers that are each followed by one of `units`, in that order. As in ISO 8601, which
 * libraries follow, a unit may be omitted and seconds may have a fraction. */
static bool units_take(struct span *s, const char *units)
{
	const size_t before = s->n;

	for (; *units; units++) {
		const char unit[] = { *units, '\0' };
		struct span rest = *s;

		if (!digits_take(&rest))
			continue;
		if (*units == 'S' && char_take(&rest, ".,") && !digits_take(&rest))
			continue;
		if (char_take(&rest, unit))
			*s = rest;
	}
	return s->n < before;
}

static bool is_duration(struct span s)
{
	bool has_unit;

	if (!char_take(&s, "P"))
		return false;
	if (units_take(&s, "W"))
		return s.n == 0;
	has_unit = units_take(&s, "YMD");
	if (char_take(&s, "T"))
		has_unit = units_take(&s, "HMS");
	return has_unit && s.n == 0;
}

/* ---- hosts and mailboxes ---- */

static bool is_address(struct span s, int family)
{
	char text[INET6_ADDRSTRLEN] = "";
	struct in6_addr address;

	if (s.n >= sizeof(text) || memchr(s.at, '\0', s.n))
		return false;
	memcpy(text, s.at, s.n);
	return inet_pton(family, text, &address) == 1;
}

static bool is_ipv4(struct span s)
{
	return is_address(s, AF_INET);
}

static bool is_ipv6(struct span s)
{
	return is_address(s, AF_INET6);
}

/* Checks a host name (RFC 1123, section 2.1). */
static bool is_hostname(struct span s)
{
	size_t label = 0;

	/* `label` counts the characters since the last dot. A label has 1 to 63 letters, digits and
	 * hyphens, and neither begins nor ends with a hyphen. */
	for (size_t i = 0; i < s.n; i++) {
		if (s.at[i] == '.' && label > 0 && s.at[i - 1] != '-')
			label = 0;
		else if (is_alnum(s.at[i]) || (s.at[i] == '-' && label > 0))
			label++;
		else
			return false;
		if (label > 63)
			return false;
	}
	return label > 0 && s.at[s.n - 1] != '-' && s.n <= 253;
}

static bool atom_take(struct span *s)
{
	size_t n = 0;

	while (n < s->n && s->at[n] != '@' && s->at[n] != '.' &&
		(is_alnum(s->at[n]) || is_among(s->at[n], "_-+!#$%&'*/=?^`{|}~")))
		n++;
	return bytes_take(s, n);
}

/* Consumes the part before the "@": words that are separated by dots, or a quoted string. */
static bool local_part_take(struct span *s)
{
	if (!char_take(s, "\"")) {
		while (atom_take(s))
			if (!char_take(s, "."))
				return true;
		return false;
	}
	while (!char_take(s, "\"")) {
		(void)char_take(s, "\\");
		if (s->n == 0 || (unsigned char)*s->at < ' ' || (unsigned char)*s->at > '~')
			return false;
		(void)bytes_take(s, 1);
	}
	return true;
}

/* Checks an email address against the rule Mailbox of RFC 5321, section 4.1.2. */
static bool is_email(struct span s)
{
	if (!local_part_take(&s) || !char_take(&s, "@"))
		return false;
	if (!char_take(&s, "["))
		return is_hostname(s);
	/* The host is an IP address in brackets. Remove the closing bracket. */
	if (s.n == 0 || s.at[--s.n] != ']')
		return false;
	return span_starts_nocase(s, "IPv6:") ? is_ipv6(span_from(s, 5)) : is_ipv4(s);
}

/* ---- URIs: RFC 3986; with characters beyond ASCII, RFC 3987 ---- */

/* Consumes unreserved, percent-encoded and sub-delims characters, and those in `more`. */
static void uri_part_take(struct span *s, const char *more, bool is_iri)
{
	while (s->n > 0) {
		const char c = *s->at;

		if (c == '%' && s->n >= 3 && is_hex(s->at[1]) && is_hex(s->at[2]))
			(void)bytes_take(s, 3);
		else if (is_alnum(c) || is_among(c, more) || is_among(c, ".-_~=&!$'()*+,;") ||
			 (is_iri && (unsigned char)c >= 0x80))
			(void)bytes_take(s, 1);
		else
			break;
	}
}

static bool scheme_take(struct span *s)
{
	size_t n = 0;

	while (n < s->n && (is_alnum(s->at[n]) || is_among(s->at[n], "+-.")))
		n++;
	return n < s->n && is_letter(*s->at) && s->at[n] == ':' && bytes_take(s, n + 1);
}

static bool authority_take(struct span *s, bool is_iri)
{
	struct span rest = *s;

	/* Skip "user:password@", if it is present. */
	uri_part_take(&rest, ":", is_iri);
	if (char_take(&rest, "@"))
		*s = rest;
	if (char_take(s, "[")) {
		const struct span literal = span_before(*s, ']');

		if (!is_ipv6(literal) || !bytes_take(s, literal.n) || !char_take(s, "]"))
			return false;
	} else {
		uri_part_take(s, "", is_iri);
	}
	if (char_take(s, ":"))
		(void)digits_take(s);
	return s->n == 0 || is_among(*s->at, "/?#");
}

static bool uri_check(struct span s, bool may_be_relative, bool is_iri)
{
	const bool has_scheme = scheme_take(&s);

	if (!has_scheme && !may_be_relative)
		return false;
	if (s.n >= 2 && memcmp(s.at, "//", 2) == 0) {
		if (!bytes_take(&s, 2) || !authority_take(&s, is_iri))
			return false;
	} else if (!has_scheme) {
		/* The first segment of a relative path must not contain a colon. */
		uri_part_take(&s, "@", is_iri);
		if (char_take(&s, ":"))
			return false;
	}
	uri_part_take(&s, "/?:@", is_iri);
	if (char_take(&s, "#"))
		uri_part_take(&s, "/?:@", is_iri);
	return s.n == 0;
}

static bool is_uri(struct span s)
{
	return uri_check(s, false, false);
}

static bool is_uri_reference(struct span s)
{
	return uri_check(s, true, false);
}

static bool is_iri(struct span s)
{
	return uri_check(s, false, true);
}

static bool is_iri_reference(struct span s)
{
	return uri_check(s, true, true);
}

/* ---- others ---- */

/* Checks a UUID (RFC 9562, section 4). */
static bool is_uuid(struct span s)
{
	unsigned char n_hex = 0;

	if (s.n != 36)
		return false;
	/* Count the hex digits without branches, which the CPU would mispredict on random digits.
	 * The first 32 bytes have their own loop, which the compiler can vectorise. */
	for (size_t i = 0; i < 32; i++)
		n_hex += ((unsigned char)(s.at[i] - '0') < 10) |
			 ((unsigned char)((s.at[i] | 0x20) - 'a') < 6);
	for (size_t i = 32; i < 36; i++)
		n_hex += ((unsigned char)(s.at[i] - '0') < 10) |
			 ((unsigned char)((s.at[i] | 0x20) - 'a') < 6);
	return n_hex == 32 && s.at[8] == '-' && s.at[13] == '-' && s.at[18] == '-' &&
	       s.at[23] == '-';
}

/* Checks a JSON pointer (RFC 6901). */
static bool is_json_pointer(struct span s)
{
	for (size_t i = 0; i < s.n; i++)
		if (s.at[i] == '~' && (i + 1 == s.n || !is_among(s.at[i + 1], "01")))
			return false;
	return s.n == 0 || *s.at == '/';
}

static bool is_relative_json_pointer(struct span s)
{
	return (char_take(&s, "0") || digits_take(&s)) && (span_is(s, "#") || is_json_pointer(s));
}

/* Checks base64 with padding (RFC 4648, section 4). */
static bool is_base64(struct span s)
{
	if (s.n % 4 != 0)
		return false;
	/* Remove up to two padding characters. */
	for (int i = 0; i < 2 && s.n > 0 && s.at[s.n - 1] == '='; i++)
		s.n--;
	for (size_t i = 0; i < s.n; i++)
		if (!is_alnum(s.at[i]) && s.at[i] != '+' && s.at[i] != '/')
			return false;
	return true;
}

static const struct string_format string_formats[] = {
	{ "byte", "base64 with padding", is_base64, NULL },
	{ "date", "a date such as 2024-12-31", is_date, is_like_date },
	{ "date-time", "a date and time such as 2024-12-31T23:59:00Z", is_date_time,
		is_like_date_time },
	{ "duration", "a duration such as P1DT12H", is_duration, NULL },
	{ "email", "an email address", is_email, NULL },
	{ "hostname", "a host name", is_hostname, NULL },
	{ "ipv4", "an IPv4 address", is_ipv4, NULL },
	{ "ipv6", "an IPv6 address", is_ipv6, NULL },
	{ "iri", "an IRI with a scheme", is_iri, NULL },
	{ "iri-reference", "an IRI or a relative reference", is_iri_reference, NULL },
	{ "json-pointer", "a JSON pointer such as /items/0", is_json_pointer, NULL },
	{ "relative-json-pointer", "a relative JSON pointer such as 1/name",
		is_relative_json_pointer, NULL },
	{ "time", "a time such as 23:59:00Z", is_time, NULL },
	{ "uri", "a URI with a scheme", is_uri, NULL },
	{ "uri-reference", "a URI or a relative reference", is_uri_reference, NULL },
	{ "uuid", "a UUID", is_uuid, is_uuid },
};

static const struct number_format number_formats[] = {
	{ "int8", "-128", "127", true },
	{ "int16", "-32768", "32767", true },
	{ "int32", "-2147483648", "2147483647", false },
	{ "int64", "-9223372036854775808", "9223372036854775807", true },
	{ "uint8", "0", "255", true },
	{ "uint16", "0", "65535", true },
	{ "uint32", "0", "4294967295", true },
	{ "uint64", "0", "18446744073709551615", true },
	{ "float", "-3.4028235e38", "3.4028235e38", true },
	{ "double", "-1.7976931348623158e308", "1.7976931348623158e308", true },
};

const struct string_format *string_format_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(string_formats); i++)
		if (str_eq(string_formats[i].name, name))
			return &string_formats[i];
	return NULL;
}

bool string_format_accepts_basic_offset(const struct string_format *format, struct span text)
{
	if (format->is_valid == is_date_time)
		return date_take(&text, true) && char_take(&text, "Tt") &&
		       time_check(text, true, false);
	return format->is_valid == is_time && time_check(text, true, false);
}

const struct number_format *number_format_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(number_formats); i++)
		if (str_eq(number_formats[i].name, name))
			return &number_formats[i];
	return NULL;
}
