/* A recursive descent parser for JSON.
 *
 * One allocation holds an array of values and a copy of the text. The copy is padded with NUL
 * bytes, which end every scan, so no loop checks for the end of the text.
 *
 * The array is filled from both ends. The bottom is a stack with the parts (items, names and
 * values) of the arrays and objects that are still open. When one closes, its parts move to their
 * final place at the top, where they are contiguous. */
#include <endian.h>

#include "gateway/schema/value.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

enum {
	PADDING = 16,
	/* The free slots needed for one member and for the containers that close after it. */
	RESERVE = VALUE_MAX_DEPTH + 4,
	MAX_FILTERED_MEMBERS = 128, /* larger objects are sorted to find duplicates */
};

#define EACH_BYTE(c) (UINT64_C(0x0101010101010101) * (c))

struct parser {
	struct value *open;   /* the next free slot of the stack */
	struct value *closed; /* the lowest of the moved values */
	ptrdiff_t reserve;    /* slots to keep free: RESERVE, or 0 if they cannot run out */
	const char *error_at;
	const char *error;
	bool breaks_limit; /* the syntax is valid, but the text breaks one of our limits */
};

/* Each *_read function returns the position after the text that it read, or NULL on an error. */
static char *value_read(struct parser *p, char *at, int depth);

static char *fail(struct parser *p, const char *at, const char *error)
{
	p->error_at = at;
	p->error = error;
	return NULL;
}

static inline char *space_skip(char *at)
{
	/* The first comparison is a shortcut for the usual case, in which there is no space. */
	while ((unsigned char)*at <= ' ' &&
		(*at == ' ' || *at == '\n' || *at == '\t' || *at == '\r'))
		at++;
	return at;
}

/* ---- strings ---- */

/* Finds the next quote, backslash, control character or byte above 127, eight bytes at a time. */
static inline char *plain_skip(char *at)
{
	for (;; at += 8) {
		uint64_t w;

		memcpy(&w, at, 8);
		w = le64toh(w);
		/* Set the top bit of the bytes that are sought. XOR turns a match into 0, and the
		 * subtraction then wraps around, as it does for a byte below the space. Only the
		 * first such bit is reliable. */
		w = (((w ^ EACH_BYTE('"')) - EACH_BYTE(1)) |
			    ((w ^ EACH_BYTE('\\')) - EACH_BYTE(1)) | (w - EACH_BYTE(' ')) | w) &
		    EACH_BYTE(0x80);
		if (w)
			return at + __builtin_ctzll(w) / 8;
	}
}

/* Returns the UTF-16 code unit of the escape "\uXXXX", or -1 if there is no such escape. */
static int32_t unit_read(const char *at)
{
	int32_t unit = 0;

	if (at[0] != '\\' || at[1] != 'u')
		return -1;
	for (int i = 2; i < 6; i++) {
		const int digit = hex_digit(at[i]);

		if (digit < 0)
			return -1;
		unit = unit << 4 | digit;
	}
	return unit;
}

static char *utf8_write(char *out, int32_t c)
{
	static const int leads[] = { 0, 0xc0, 0xe0, 0xf0 };
	/* The number of continuation bytes, each of which holds six bits. */
	int more = (c >= 0x80) + (c >= 0x800) + (c >= 0x10000);

	*out++ = (char)(leads[more] | c >> 6 * more);
	while (more-- > 0)
		*out++ = (char)(0x80 | (c >> 6 * more & 0x3f));
	return out;
}

/* Decodes one escape sequence to UTF-8 at *out. A UTF-16 surrogate pair becomes one character, and
 * a lone surrogate becomes U+FFFD. */
static char *escape_read(struct parser *p, char *at, char **out)
{
	static const char letters[] = "\"\\/bfnrt";
	static const char meanings[] = "\"\\/\b\f\n\r\t";
	const char *letter = memchr(letters, at[1], sizeof(letters) - 1);
	int32_t c;
	int32_t low;

	if (letter) {
		*(*out)++ = meanings[letter - letters];
		return at + 2;
	}
	c = unit_read(at);
	if (c < 0)
		return fail(p, at, "an invalid escape sequence");
	/* After a high surrogate, the next escape should be the low one. */
	low = c >= 0xd800 && c <= 0xdbff ? unit_read(at + 6) : -1;
	if (low >= 0xdc00 && low <= 0xdfff) {
		c = 0x10000 + ((c & 0x3ff) << 10 | (low & 0x3ff));
		at += 6;
	}
	*out = utf8_write(*out, c >= 0xd800 && c <= 0xdfff ? 0xfffd : c);
	return at + 6;
}

/* Decodes the rest of a string in place, which is safe because no escape is shorter than the
 * character that it encodes. */
static char *string_decode(struct parser *p, char *at, struct value *v)
{
	char *out = at;

	while (*at != '"') {
		char *from = at; /* the start of the next bytes that are copied unchanged */

		if ((unsigned char)*at < ' ')
			return fail(p, at, "a control character in a string");
		if (*at == '\\') {
			from = at = escape_read(p, at, &out);
			if (!at)
				return NULL;
		}
		while ((unsigned char)*at >= 0x80) {
			const size_t n = utf8_sequence((const unsigned char *)at, 4);

			if (n == 0)
				return fail(p, at, "bytes that are not UTF-8");
			at += n;
		}
		at = plain_skip(at);
		if (out != from)
			memmove(out, from, (size_t)(at - from));
		out += at - from;
	}
	v->n = (uint32_t)(out - v->text);
	v->is_plain = false;
	return at + 1;
}

static inline char *string_read(struct parser *p, char *quote)
{
	struct value *v = p->open++;
	char *at = plain_skip(quote + 1);

	*v = (struct value){ .type = VALUE_STRING,
		.text = quote + 1,
		.n = (uint32_t)(at - quote - 1),
		.is_plain = true };
	return *at == '"' ? at + 1 : string_decode(p, at, v);
}

/* ---- other scalars ---- */

static inline char *digits_read(struct parser *p, char *at)
{
	if (*at < '0' || *at > '9')
		return fail(p, at, "expected a digit");
	while (*at >= '0' && *at <= '9')
		at++;
	return at;
}

static char *number_read(struct parser *p, char *from)
{
	char *at = *from == '-' ? from + 1 : from;
	const char *integer_end;

	/* JSON allows no digits after a leading zero. */
	at = *at == '0' ? at + 1 : digits_read(p, at);
	integer_end = at;
	if (at && *at == '.')
		at = digits_read(p, at + 1);
	/* Read the exponent: "e" or "E", an optional sign, and digits. */
	if (at && (*at | 0x20) == 'e')
		at = digits_read(p, at + 1 + (at[1] == '+' || at[1] == '-'));
	if (at)
		*p->open++ = (struct value){ .type = VALUE_NUMBER,
			.text = from,
			.n = (uint32_t)(at - from),
			.is_plain = at == integer_end };
	return at;
}

static inline char *word_read(struct parser *p, char *at, const char *word, struct value v)
{
	if (memcmp(at, word, strlen(word)) != 0)
		return fail(p, at, "expected a value");
	*p->open++ = v;
	return at + strlen(word);
}

/* ---- containers ---- */

/* Compares two names by length and then by content. x and y point to indexes into `parts`. */
static int names_compare(const void *x, const void *y, void *parts)
{
	const struct value *p = (const struct value *)parts + *(const uint32_t *)x;
	const struct value *q = (const struct value *)parts + *(const uint32_t *)y;

	return p->n != q->n ? (p->n > q->n) - (p->n < q->n) : memcmp(p->text, q->text, p->n);
}

/* Returns the text of a duplicate member name, or NULL if there is none. In `parts`, names and
 * values alternate. */
static const char *duplicate_find_sorted(const struct value *parts, size_t n)
{
	/* Sort indexes, which need a quarter of the memory of the values. */
	uint32_t *names = malloc(n * sizeof(*names));
	void *all = (void *)(uintptr_t)parts;
	const char *found = NULL;

	if (!names)
		abort();
	for (size_t i = 0; i < n; i++)
		names[i] = (uint32_t)(2 * i);
	qsort_r(names, n, sizeof(*names), names_compare, all);
	for (size_t i = 1; i < n && !found; i++)
		if (names_compare(&names[i - 1], &names[i], all) == 0)
			found = parts[names[i]].text;
	free(names);
	return found;
}

/* Works like duplicate_find_sorted, but uses a Bloom filter for small objects. */
static const char *duplicate_find(const struct value *parts, size_t n)
{
	uint64_t filter[8] = { 0 };

	if (n > MAX_FILTERED_MEMBERS)
		return duplicate_find_sorted(parts, n);
	for (size_t i = 0; i < n; i++) {
		const struct value *name = &parts[2 * i];
		uint64_t *word = &filter[name->hash / 64 % ARRAY_LEN(filter)];
		const uint64_t bit = UINT64_C(1) << name->hash % 64;

		/* Compare with the earlier names only if one of them has set the same bit. */
		for (size_t k = 0; (*word & bit) && k < i; k++)
			if (value_name_eq(&parts[2 * k], name))
				return name->text;
		*word |= bit;
	}
	return NULL;
}

/* Moves a container's parts from the stack to the top of the values, and pushes the container in
 * their place. */
static void container_close(struct parser *p, struct value *parts, uint8_t type)
{
	const size_t n = (size_t)(p->open - parts);

	p->closed -= n;
	memmove(p->closed, parts, n * sizeof(*parts));
	*parts = (struct value){
		.type = type, .items = p->closed, .n = (uint32_t)(type == VALUE_OBJECT ? n / 2 : n)
	};
	p->open = parts + 1;
}

/* Reads a value and the space after it. `depth` is that of the enclosing container, or -1 if there
 * is none. Strings are common, so they bypass value_read. */
static inline char *part_read(struct parser *p, char *at, int depth)
{
	at = *at == '"' ? string_read(p, at) : value_read(p, at, depth + 1);
	return at ? space_skip(at) : NULL;
}

static inline char *member_read(struct parser *p, char *at, int depth)
{
	struct value *name = p->open;

	if (*at != '"')
		return fail(p, at, "expected the name of a member in double quotes");
	at = string_read(p, at);
	if (!at)
		return NULL;
	name->hash = value_name_hash(name->text, name->n);
	at = space_skip(at);
	if (*at != ':')
		return fail(p, at, "expected a colon");
	return part_read(p, space_skip(at + 1), depth);
}

static char *limit_fail(struct parser *p, const char *at, const char *error)
{
	p->breaks_limit = true;
	return fail(p, at, error);
}

static char *container_read(struct parser *p, char *at, int depth)
{
	const bool is_object = *at == '{';
	const char last = is_object ? '}' : ']';
	struct value *parts = p->open;
	const char *duplicate;

	static_assert(VALUE_MAX_DEPTH == 48, "the message names the limit");
	static_assert(VALUE_MAX_COUNT == 1000000, "the message names the limit");
	at = space_skip(at + 1);
	if (*at != last && depth == VALUE_MAX_DEPTH)
		return limit_fail(p, at, "is nested deeper than 48 levels");
	for (bool has_more = *at != last; has_more;) {
		if (p->closed - p->open < p->reserve)
			return limit_fail(p, at, "has more than a million values");
		at = is_object ? member_read(p, at, depth) : part_read(p, at, depth);
		if (!at)
			return NULL;
		has_more = *at == ',';
		at = has_more ? space_skip(at + 1) : at;
	}
	if (*at != last)
		return fail(p, at, is_object ? "expected a comma or }" : "expected a comma or ]");
	duplicate = is_object ? duplicate_find(parts, (size_t)(p->open - parts) / 2) : NULL;
	if (duplicate) /* the error points to the opening quote of the name */
		return limit_fail(p, duplicate - 1, "has a duplicate member");
	container_close(p, parts, is_object ? VALUE_OBJECT : VALUE_ARRAY);
	return at + 1;
}

static char *value_read(struct parser *p, char *at, int depth)
{
	switch (*at) {
	case '"':
		return string_read(p, at);
	case '{':
	case '[':
		return container_read(p, at, depth);
	case 't':
		return word_read(p, at, "true", (struct value){ .type = VALUE_BOOLEAN, .n = 1 });
	case 'f':
		return word_read(p, at, "false", (struct value){ .type = VALUE_BOOLEAN });
	case 'n':
		return word_read(p, at, "null", (struct value){ .type = VALUE_NULL });
	default:
		return *at == '-' || (*at >= '0' && *at <= '9') ? number_read(p, at)
								: fail(p, at, "expected a value");
	}
}

static bool error_describe(const struct parser *p, const char *text, size_t n, struct err *err)
{
	// NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): every failure sets error_at
	const size_t offset = (size_t)(p->error_at - text);

	if (p->breaks_limit)
		return err_set(err, ERR_INVALID, "%s at byte %zu", p->error, offset + 1);
	if (offset >= n)
		return err_set(err, ERR_INVALID, "is not valid JSON: it ends too early");
	return err_set(err, ERR_INVALID, "is not valid JSON: %s at byte %zu", p->error, offset + 1);
}

bool value_parse(struct arena *a, struct span text, struct value *ret, struct err *err)
{
	/* Each value but the last takes two bytes at least, counting its separator or brackets. */
	const bool may_overflow = text.n / 2 + 2 > VALUE_MAX_COUNT;
	const size_t capacity = may_overflow ? VALUE_MAX_COUNT + RESERVE : text.n / 2 + 2;
	struct value *values;
	struct parser p;
	char *copy;
	char *at;

	if (text.n > VALUE_MAX_TEXT)
		return err_set(err, ERR_LIMIT, "is larger than %d bytes", VALUE_MAX_TEXT);
	/* Use malloc, because the arena would zero the memory, and most of it is never touched. */
	values = malloc(capacity * sizeof(*values) + text.n + PADDING);
	if (!values)
		abort();
	arena_defer(a, free, values);
	p = (struct parser){
		.open = values, .closed = values + capacity, .reserve = may_overflow ? RESERVE : 0
	};
	copy = (char *)(values + capacity);
	memcpy(copy, text.n > 0 ? text.at : "", text.n);
	memset(copy + text.n, 0, PADDING);

	/* Skip a byte order mark (RFC 8259, section 8.1). */
	at = copy + (memcmp(copy, "\xef\xbb\xbf", 3) == 0 ? 3 : 0);
	at = part_read(&p, space_skip(at), -1);
	if (at && at != copy + text.n)
		at = fail(&p, at, "text after the value");
	if (!at)
		return error_describe(&p, copy, text.n, err);
	*ret = values[0];
	return true;
}
