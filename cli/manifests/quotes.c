#include "cli/manifests/quotes.h"

#include "lib/api/caller/expiry.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/lines.h"

/* Claims are compared as text, so an ID matches nobody once it is rounded or loses a leading zero.
 * The decoders refuse numbers that are not integers. */
static void number_check(struct reader *r, struct place p, const struct yaml_lines *lines)
{
	const char *written = yaml_written(lines, p.at);
	const char *stored = json_id(r->a, p.at);
	int64_t ignored;

	if (written && stored && (!json_int(p.at, &ignored) || !str_eq(written, stored)))
		reader_refuse(r, "InvalidObject", p,
			"is the number %.60s, which the cluster cannot store exactly; write \"%.60s\" in quotes",
			written, written);
}

static void values_check(
	struct reader *r, struct place p, const struct yaml_lines *lines, bool is_claim)
{
	size_t i = 0;

	if (is_claim && json_is_num(p.at))
		number_check(r, p, lines);
	json_foreach (v, p.at) {
		const char *key = json_key(v);

		values_check(r, key ? place_member(r, p, v) : place_element(r, p, i++, v), lines,
			is_claim || str_eq(key, "claims") || str_eq(key, "deny"));
	}
}

static void dates_check(struct reader *r, struct place consumers, const struct yaml_lines *lines)
{
	size_t i = 0;

	json_foreach (v, consumers.at) {
		const struct place p = place_get(r, place_element(r, consumers, i++, v), "expires");
		const char *text = json_str(p.at);

		if (text && expiry_is_date(text) && yaml_is_plain(lines, p.at))
			reader_warn(r, "InvalidObject", p,
				"is %s without quotes, which kustomize rewrites to the start of that day, so the keys would end a day early; write \"%s\"",
				text, text);
	}
}

void quotes_check(struct reader *r, struct place object, const struct yaml_lines *lines)
{
	const struct place spec = { .path = arena_printf(r->a, "%s, spec", object.path),
		.at = json_get(object.at, "spec") };

	values_check(r, spec, lines, false);
	dates_check(r, place_get(r, spec, "consumers"), lines);
}
