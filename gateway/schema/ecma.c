/* Translates a regular expression from ECMA-262, the dialect of JSON Schema, to PCRE2 in one pass.
 * Most of it is copied, and only constructs whose meaning differs are replaced. A callout (a
 * callback from PCRE2) is inserted wherever a search can backtrack, so that its work can be
 * limited. */
#include "gateway/schema/ecma.h"

#include <ctype.h>

#include "lib/base/hash.h"
#include "lib/base/str.h"

enum {
	MAX_TRANSLATION = 256 * ECMA_MAX_PATTERN,
	MAX_GROUP_DEPTH = 256, /* PCRE2 refuses more than 250 */
	UNIT_ESCAPE_BYTES = 6, /* the length of \uXXXX */
};

#define CALLOUT "(?C)"
#define DIGITS "0123456789"

/* SPACES is WhiteSpace and LineTerminator of ECMA-262. NOT_SPACES is its complement. */
#define SPACES                                                                                     \
	"\\t-\\r \\xa0\\x{1680}\\x{2000}-\\x{200a}\\x{2028}\\x{2029}\\x{202f}\\x{205f}\\x{3000}"   \
	"\\x{feff}"
#define NOT_SPACES                                                                                 \
	"\\x00-\\x08\\x0e-\\x1f!-\\x9f\\xa1-\\x{167f}\\x{1681}-\\x{1fff}\\x{200b}-\\x{2027}"       \
	"\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}\\x{3001}-\\x{fefe}"             \
	"\\x{ff00}-\\x{10ffff}"

/* PCRE2 knows general categories only by their short names. */
static const struct {
	const char *ecma;
	const char *pcre;
} categories[] = { { "Letter", "L" }, { "Cased_Letter", "L&" }, { "LC", "L&" },
	{ "Uppercase_Letter", "Lu" }, { "Lowercase_Letter", "Ll" }, { "Titlecase_Letter", "Lt" },
	{ "Modifier_Letter", "Lm" }, { "Other_Letter", "Lo" }, { "Mark", "M" },
	{ "Combining_Mark", "M" }, { "Nonspacing_Mark", "Mn" }, { "Spacing_Mark", "Mc" },
	{ "Enclosing_Mark", "Me" }, { "Number", "N" }, { "Decimal_Number", "Nd" },
	{ "digit", "Nd" }, { "Letter_Number", "Nl" }, { "Other_Number", "No" },
	{ "Punctuation", "P" }, { "punct", "P" }, { "Connector_Punctuation", "Pc" },
	{ "Dash_Punctuation", "Pd" }, { "Open_Punctuation", "Ps" }, { "Close_Punctuation", "Pe" },
	{ "Initial_Punctuation", "Pi" }, { "Final_Punctuation", "Pf" },
	{ "Other_Punctuation", "Po" }, { "Symbol", "S" }, { "Math_Symbol", "Sm" },
	{ "Currency_Symbol", "Sc" }, { "Modifier_Symbol", "Sk" }, { "Other_Symbol", "So" },
	{ "Separator", "Z" }, { "Space_Separator", "Zs" }, { "Line_Separator", "Zl" },
	{ "Paragraph_Separator", "Zp" }, { "Other", "C" }, { "Control", "Cc" }, { "cntrl", "Cc" },
	{ "Format", "Cf" }, { "Surrogate", "Cs" }, { "Private_Use", "Co" }, { "Unassigned", "Cn" },
	{ "Assigned", "^Cn" } };

struct translation {
	const char *at; /* the next character of the input */
	struct str out;
	struct str subroutines; /* definitions from group_close, appended at the end */
	size_t n_subroutines;
	unsigned int flags;
	bool dot_matches_all;		/* after (?s) */
	size_t groups[MAX_GROUP_DEPTH]; /* where the open groups begin in out */
	size_t depth;
	struct ecma_cost cost;
};

static bool is_among(char c, const char *set)
{
	return c != '\0' && strchr(set, c);
}

static void copy(struct translation *t, size_t n)
{
	n = strnlen(t->at, n);
	str_addn(&t->out, t->at, n);
	t->at += n;
}

static void replace(struct translation *t, size_t n, const char *by)
{
	str_add(&t->out, by);
	t->at += n;
}

static void copy_through(struct translation *t, const char *last)
{
	const char *end = strstr(t->at, last);

	copy(t, end ? (size_t)(end - t->at) + strlen(last) : strlen(t->at));
}

/* ---- escapes ---- */

/* Returns the UTF-16 code unit of the escape "\uXXXX", or -1 if there is no such escape. */
static int unit_at(const char *at)
{
	int unit = 0;

	if (!str_starts(at, "\\u"))
		return -1;
	for (int i = 2; i < UNIT_ESCAPE_BYTES; i++) {
		if (hex_digit(at[i]) < 0)
			return -1;
		unit = unit * 16 + hex_digit(at[i]);
	}
	return unit;
}

/* Translates \uXXXX or \u{X} to PCRE2's \x{X}. A surrogate pair becomes one code point. */
static void unicode_translate(struct translation *t)
{
	int c = unit_at(t->at);
	const int low = c >= 0xd800 && c < 0xdc00 ? unit_at(t->at + UNIT_ESCAPE_BYTES) : -1;

	if (t->at[2] == '{') {
		replace(t, 2, "\\x");
		copy_through(t, "}");
		return;
	}
	if (c < 0) {
		copy(t, 2);
		return;
	}
	if (low >= 0xdc00 && low < 0xe000) {
		c = 0x10000 + (c - 0xd800) * 0x400 + (low - 0xdc00);
		t->at += UNIT_ESCAPE_BYTES;
	}
	str_addf(&t->out, "\\x{%x}", (unsigned int)c);
	t->at += UNIT_ESCAPE_BYTES;
}

/* Translates \p{...} or \P{...}, for example \p{gc=Letter} to \p{L}. */
static void property_translate(struct translation *t)
{
	/* Copy "\p{". The short form \pL has no brace, and is complete after these three bytes. */
	copy(t, 3);
	if (t->at[-1] != '{')
		return;
	if (str_starts(t->at, "General_Category=") || str_starts(t->at, "gc="))
		t->at += strcspn(t->at, "=") + 1;
	for (size_t i = 0; i < ARRAY_LEN(categories); i++) {
		const size_t n = strlen(categories[i].ecma);

		if (str_starts(t->at, categories[i].ecma) && t->at[n] == '}')
			replace(t, n, categories[i].pcre);
	}
	copy_through(t, "}");
}

static void escape_translate(struct translation *t, bool is_in_class)
{
	const char c = t->at[1];

	t->cost.has_back_reference |= !is_in_class && is_among(c, "123456789gk");
	if (c == 'u')
		unicode_translate(t);
	else if (c == 'p' || c == 'P')
		property_translate(t);
	else if (c == 'v')
		replace(t, 2, "\\x0b");
	else if (c == 's' && !(t->flags & ECMA_LIKE_PERL))
		replace(t, 2, is_in_class ? SPACES : "[" SPACES "]");
	else if (c == 'S' && !(t->flags & ECMA_LIKE_PERL))
		replace(t, 2, is_in_class ? NOT_SPACES : "[^" SPACES "]");
	else if (c == 'Q')
		copy_through(t, "\\E");
	else if (is_among(c, "xgk") && t->at[2] == '{')
		copy_through(t, "}");
	else
		copy(t, c == 'c' ? 3 : 2); /* a control escape includes a letter, as in \cJ */
}

/* ---- classes ---- */

static bool is_class_escape(const char *at)
{
	return at[0] == '\\' && is_among(at[1], "dDsSwWpP");
}

/* Returns whether a POSIX class such as "[:alpha:]" starts at `at`. */
static bool is_posix_class(const char *at)
{
	if (!str_starts(at, "[:"))
		return false;
	/* Skip "[:" and an optional "^". */
	at += 2 + (at[2] == '^');
	return islower((unsigned char)*at) &&
	       str_starts(at + strspn(at, "abcdefghijklmnopqrstuvwxyz"), ":]");
}

/* Translates a class such as [a-z\d]. A "set" is an element that stands for many characters, such
 * as \d or [:alpha:]. A "-" next to a set is literal, and PCRE2 needs it escaped. */
static void class_translate(struct translation *t)
{
	bool follows_set = false;

	copy(t, t->at[1] == '^' ? 2 : 1);
	if (is_among(*t->at, "]:.=")) { /* PCRE2 reads "[:", "[." and "[=" as POSIX does */
		str_addc(&t->out, '\\');
		copy(t, 1);
	}
	while (*t->at && *t->at != ']') {
		const bool is_set = is_class_escape(t->at) || is_posix_class(t->at);

		if (*t->at == '\\')
			escape_translate(t, true);
		else if (is_set)
			copy_through(t, ":]");
		else if (*t->at == '[')
			replace(t, 1, "\\[");
		else if (*t->at == '-' && (follows_set || is_class_escape(t->at + 1)))
			replace(t, 1, "\\-"); /* [\w-.] has no range */
		else
			copy(t, 1);
		follows_set = is_set;
	}
	copy(t, 1);
}

/* ---- groups and quantifiers ---- */

/* Returns the length of the quantifier that starts at `at`, or 0 if there is none. */
static size_t quantifier_length(const char *at)
{
	size_t n = 1;

	if (*at != '{')
		return is_among(*at, "*+?") ? 1 : 0;
	if (!isdigit((unsigned char)at[1]))
		return 0;
	n += strspn(at + n, DIGITS);
	if (at[n] == ',')
		n += 1 + strspn(at + n + 1, DIGITS);
	return at[n] == '}' ? n + 1 : 0;
}

/* Copies a quantifier. Unless its count is fixed, the search can backtrack here, so a callout is
 * added to count that work. */
static void quantifier_translate(struct translation *t)
{
	const size_t n = quantifier_length(t->at);
	const bool has_braces = n > 1; /* {2}, {2,} or {2,5} */
	const size_t min = has_braces ? strtoul(t->at + 1, NULL, 10) : 0;
	const bool is_fixed = has_braces && !memchr(t->at, ',', n);

	if (min > t->cost.longest_run)
		t->cost.longest_run = min;
	/* Include a following "?" (lazy) or "+" (possessive). */
	copy(t, is_among(t->at[n], "?+") ? n + 1 : n);
	if (!is_fixed)
		str_add(&t->out, CALLOUT);
}

static void group_open(struct translation *t)
{
	if (t->depth < MAX_GROUP_DEPTH)
		t->groups[t->depth++] = t->out.len;
	/* Look for the flag s among inline flags, as in "(?is)". */
	if (t->at[1] == '?' && memchr(t->at + 2, 's', strspn(t->at + 2, "imsU")))
		t->dot_matches_all = true;
	copy(t, t->at[1] == '?' ? 2 : 1);
}

/* Closes a group. With ECMA_COMPACT, a group with a count such as {1,100} becomes a call of a
 * subroutine, because PCRE2 would compile a copy of the group for each repetition. */
static void group_close(struct translation *t)
{
	copy(t, 1);
	if (t->depth == 0)
		return;
	t->depth--;
	if (!(t->flags & ECMA_COMPACT) || quantifier_length(t->at) <= 1)
		return;
	str_addf(&t->subroutines, "(?<_%zu>%s)", ++t->n_subroutines,
		t->out.ptr + t->groups[t->depth]);
	str_cut(&t->out, t->groups[t->depth]);
	str_addf(&t->out, "(?&_%zu)", t->n_subroutines);
}

static void term_translate(struct translation *t)
{
	const bool is_ecma = !(t->flags & ECMA_LIKE_PERL);

	if (*t->at == '\\')
		escape_translate(t, false);
	else if (is_ecma && str_starts(t->at, "[]"))
		replace(t, 2, "[^\\s\\S]");
	else if (is_ecma && str_starts(t->at, "[^]"))
		replace(t, 3, "[\\s\\S]");
	else if (*t->at == '[')
		class_translate(t);
	else if (*t->at == '.' && is_ecma && !t->dot_matches_all)
		replace(t, 1, "[^\\n\\r\\x{2028}\\x{2029}]");
	else if (*t->at == '(')
		group_open(t);
	else if (*t->at == ')')
		group_close(t);
	else if (*t->at == '|')
		replace(t, 1, "|" CALLOUT);
	else if (quantifier_length(t->at) > 0)
		quantifier_translate(t);
	else if (*t->at == '{') /* PCRE2 10.43 and later take {,2} for a quantifier */
		replace(t, 1, "\\{");
	else
		copy(t, 1);
}

const char *ecma_translate(
	struct arena *a, const char *text, unsigned int flags, struct ecma_cost *ret_cost)
{
	struct translation t = { .at = text, .flags = flags };

	str_init(&t.out, a, MAX_TRANSLATION);
	str_init(&t.subroutines, a, MAX_TRANSLATION);
	str_add(&t.out, CALLOUT);
	while (*t.at)
		term_translate(&t);
	if (t.n_subroutines > 0)
		str_addf(&t.out, "(?(DEFINE)%s)", t.subroutines.ptr);
	*ret_cost = t.cost;
	return t.out.ptr;
}
