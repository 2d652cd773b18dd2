#include "gateway/core/override/search.h"

#include "gateway/core/http/header.h"
#include "gateway/core/http/pair.h"
#include "gateway/core/override/form.h"
#include "gateway/core/override/json.h"
#include "gateway/core/override/parts.h"
#include "lib/base/arena.h"

enum format {
	FORMAT_FORM = 1 << 0,
	FORMAT_JSON = 1 << 1,
	FORMAT_PARTS = 1 << 2,
};

struct override_search {
	unsigned int allowed_methods;
	unsigned int formats;
	bool is_refused;
	struct form_search form;
	struct json_search json;
	struct parts_search parts;
};

/* Laravel finds these texts anywhere in the header, even in a parameter. */
static bool type_mentions_json(struct span type)
{
	for (; type.n > 0; type = span_from(type, 1))
		if (span_starts_nocase(type, "/json") || span_starts_nocase(type, "+json"))
			return true;
	return false;
}

/* Rack takes a body for a URL-encoded form if it has no type, or a multipart type without a
 * boundary. */
static unsigned int type_formats(struct span type, struct span boundary)
{
	const unsigned int json = type_mentions_json(type) ? FORMAT_JSON : 0;

	if (span_starts_nocase(type, "multipart/"))
		return json | FORMAT_PARTS | (boundary.n == 0 ? FORMAT_FORM : 0);
	if (type.n == 0 || strchr(";,", type.at[0]) ||
		span_starts_nocase(type, "application/x-www-form-urlencoded"))
		return json | FORMAT_FORM;
	return json;
}

struct override_search *override_search_new(
	struct arena *a, const struct pairs *headers, unsigned int allowed_methods)
{
	struct span type = span_of("");
	size_t n_types = 0;
	bool is_misspelt = false;

	for (const struct pair *h = headers->at; h < headers->at + headers->n; h++)
		if (header_names_match(h->name, span_of("content-type"))) {
			type = span_trim(h->value);
			n_types++;
			is_misspelt |= !span_is(h->name, "content-type");
		}
	/* Backends disagree about a repeated header, and about a spelling such as Content_Type. */
	const bool is_unclear = n_types > 1 || is_misspelt;
	const struct span boundary = is_unclear ? span_of("") : parts_boundary(type);
	const unsigned int formats = is_unclear ? FORMAT_FORM | FORMAT_JSON | FORMAT_PARTS
						: type_formats(type, boundary);

	if (formats == 0)
		return NULL;
	struct override_search *s = arena_alloc(a, sizeof(*s));

	s->allowed_methods = allowed_methods;
	s->formats = formats;
	parts_search_init(&s->parts, boundary);
	return s;
}

static bool piece_passes(struct override_search *s, struct span piece)
{
	const unsigned int allowed = s->allowed_methods;

	return (!(s->formats & FORMAT_FORM) || form_search_feed(&s->form, allowed, piece)) &&
	       (!(s->formats & FORMAT_JSON) || json_search_feed(&s->json, allowed, piece)) &&
	       (!(s->formats & FORMAT_PARTS) || parts_search_feed(&s->parts, allowed, piece));
}

static bool body_may_end(const struct override_search *s)
{
	return form_search_may_end(&s->form) && json_search_may_end(&s->json) &&
	       parts_search_may_end(&s->parts);
}

bool override_search_feed(struct override_search *s, struct span piece, bool is_last)
{
	s->is_refused = s->is_refused || !piece_passes(s, piece) || (is_last && !body_may_end(s));
	return !s->is_refused;
}
