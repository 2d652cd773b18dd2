/* Writes a JSON value as YAML, with libyaml's emitter. */
#include <stdlib.h>
#include <string.h>
#include <yaml.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "lib/yaml/yaml.h"

enum {
	INDENT = 2,
	/* Deeper levels use flow style, since indentation would take more room than the text. */
	MAX_BLOCKS = 20,
};

struct writer {
	yaml_emitter_t emitter;
	struct arena *arena;
	struct str text;
	const struct yaml_lines *lines;
};

static int output_append(void *arg, unsigned char *bytes, size_t n)
{
	struct writer *w = arg;

	str_addn(&w->text, bytes, n);
	return !w->text.overflow;
}

/* Emits an event. `made` is the result of the libyaml call that initialized it. Aborts on failure,
 * because only an allocation can fail when writing to memory. */
static void emit(struct writer *w, yaml_event_t *e, int made)
{
	if (!made || !yaml_emitter_emit(&w->emitter, e))
		abort();
}

/* Returns whether some version of YAML would read the unquoted text as a number, a date, a boolean
 * or another special value. */
static bool text_needs_quotes(const char *text)
{
	static const char *const words[] = { "", "~", "null", "true", "false", "yes", "no", "on",
		"off", "y", "n", "<<", "=" };

	for (size_t i = 0; i < ARRAY_LEN(words); i++)
		if (str_eq_nocase(text, words[i]))
			return true;
	return strchr("0123456789+-.", *text) &&
	       text[strspn(text, "0123456789abcdefABCDEFxXoO+-._: tTzZinINF")] == '\0';
}

static void scalar_emit(struct writer *w, const char *text, yaml_scalar_style_t style)
{
	unsigned char *bytes = (unsigned char *)arena_dup(w->arena, text);
	yaml_event_t e;

	emit(w, &e,
		yaml_scalar_event_initialize(
			&e, NULL, NULL, bytes, (int)strlen(text), 1, 1, style));
}

static void string_emit(struct writer *w, const char *text)
{
	if (strchr(text, '\n'))
		scalar_emit(w, text, YAML_LITERAL_SCALAR_STYLE);
	else
		scalar_emit(w, text,
			text_needs_quotes(text) ? YAML_DOUBLE_QUOTED_SCALAR_STYLE
						: YAML_PLAIN_SCALAR_STYLE);
}

static void value_emit(struct writer *w, const struct json *v, int depth)
{
	const bool is_map = json_is_object(v);
	const bool is_block = depth < MAX_BLOCKS;
	yaml_event_t e;

	if (json_is_str(v)) {
		string_emit(w, json_str(v));
		return;
	}
	if (!is_map && !json_is_array(v)) {
		const char *written = json_is_num(v) ? yaml_written(w->lines, v) : NULL;

		scalar_emit(w, written ? written : json_text(w->arena, v), YAML_PLAIN_SCALAR_STYLE);
		return;
	}
	emit(w, &e,
		is_map ? yaml_mapping_start_event_initialize(&e, NULL, NULL, 1,
				 is_block ? YAML_BLOCK_MAPPING_STYLE : YAML_FLOW_MAPPING_STYLE)
		       : yaml_sequence_start_event_initialize(&e, NULL, NULL, 1,
				 is_block ? YAML_BLOCK_SEQUENCE_STYLE : YAML_FLOW_SEQUENCE_STYLE));
	json_foreach (item, v) {
		if (is_map)
			string_emit(w, json_key(item));
		value_emit(w, item, depth + 1);
	}
	emit(w, &e,
		is_map ? yaml_mapping_end_event_initialize(&e)
		       : yaml_sequence_end_event_initialize(&e));
}

char *yaml_text(struct arena *a, const struct json *v)
{
	return yaml_text_as_written(a, v, NULL);
}

char *yaml_text_as_written(struct arena *a, const struct json *v, const struct yaml_lines *lines)
{
	struct writer w = { .arena = a, .lines = lines };
	yaml_event_t e;

	str_init(&w.text, a, JSON_MAX_TEXT);
	if (!yaml_emitter_initialize(&w.emitter))
		abort();
	yaml_emitter_set_output(&w.emitter, output_append, &w);
	yaml_emitter_set_unicode(&w.emitter, 1);
	yaml_emitter_set_width(&w.emitter, -1);
	yaml_emitter_set_indent(&w.emitter, INDENT);
	emit(&w, &e, yaml_stream_start_event_initialize(&e, YAML_UTF8_ENCODING));
	emit(&w, &e, yaml_document_start_event_initialize(&e, NULL, NULL, NULL, 1));
	value_emit(&w, v, 0);
	emit(&w, &e, yaml_document_end_event_initialize(&e, 1));
	emit(&w, &e, yaml_stream_end_event_initialize(&e));
	yaml_emitter_delete(&w.emitter);
	return w.text.ptr;
}
