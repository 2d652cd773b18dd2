#include "compiler/openapi/spelling.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "gateway/core/contract/contract.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	LONG_WORD = 12, /* shorter words allow one edit, because two lead to unrelated words */
	/* A common prefix of this length allows a third edit. It is longer than "x-wso2-". */
	STEM = 8,
};

static bool letter_eq(char x, char y)
{
	return tolower((unsigned char)x) == tolower((unsigned char)y);
}

/* Returns whether the Damerau-Levenshtein distance is at most `edits`. An edit adds, removes or
 * replaces a letter, or swaps two. */
static bool words_are_within(const char *x, const char *y, int edits)
{
	for (; *x && letter_eq(*x, *y); x++)
		y++;
	if (!*x && !*y)
		return true;
	if (edits-- == 0)
		return false;
	if (!*x || !*y)
		return words_are_within(x + !!*x, y + !!*y, edits);
	return words_are_within(x + 1, y, edits) || words_are_within(x, y + 1, edits) ||
	       words_are_within(x + 1, y + 1, edits) ||
	       (letter_eq(x[0], y[1]) && letter_eq(x[1], y[0]) &&
		       words_are_within(x + 2, y + 2, edits));
}

bool word_is_close(const char *word, const char *known)
{
	if (!word)
		return false;
	if (strlen(known) < LONG_WORD)
		return words_are_within(word, known, 1);
	return words_are_within(word, known, strncasecmp(word, known, STEM) == 0 ? 3 : 2);
}

void method_warn_misspelt(struct reader *r, const char *code, struct place p, const char *name)
{
	if (str_eq(name, "ANY") || str_eq(name, "ALL"))
		reader_warn(
			r, code, p, "%s means only a method of that name; list each method", name);
	if (method_parse(name, strlen(name)) != METHOD_OTHER)
		return;
	for (unsigned int method = METHOD_GET; method < METHOD_OTHER; method <<= 1)
		if (words_are_within(name, method_name((enum method)method), 1)) {
			reader_warn(r, code, p,
				"%s is not a usual method; write %s if you mean that", name,
				method_name((enum method)method));
			return;
		}
}

bool key_is_extension(const char *key)
{
	return str_starts(key, "x-") || str_starts(key, "X-");
}

void field_report_ignored(
	struct reader *r, const char *code, struct place p, bool is_guard, const char *text)
{
	r->n_ignored_guards += is_guard;
	if (is_guard)
		reader_refuse_edit(r, code, p, "the gateway refuses the calls that it is meant for",
			"%s", text);
	else
		reader_warn(r, code, p, "%s", text);
}

bool field_refuse_misspelt_security(struct reader *r, struct place p)
{
	if (!word_is_close(json_key(p.at), "security") || !json_first(p.at))
		return false;
	field_report_ignored(r, "UnknownField", p, true,
		"unknown field, ignored; write security in the operation or at the root, or remove it");
	return true;
}

void field_warn_unknown(struct reader *r, struct place p)
{
	if (p.is_field)
		reader_refuse(r, "UnknownField", p, "unknown field; check its spelling");
	else
		reader_warn(r, "UnknownField", p, "unknown field, ignored; check its spelling");
}

void fields_check(struct reader *r, struct place p, const char *const *known, size_t n)
{
	json_foreach (v, p.at)
		if (json_is_object(p.at) && !str_is_among(json_key(v), known, n))
			field_warn_unknown(r, place_member(r, p, v));
}

void fields_check_extensible(struct reader *r, struct place p, const char *const *known, size_t n)
{
	json_foreach (v, p.at)
		if (!key_is_extension(json_key(v)) && !str_is_among(json_key(v), known, n) &&
			!field_refuse_misspelt_security(r, place_member(r, p, v)))
			field_warn_unknown(r, place_member(r, p, v));
}
