#include "lib/yaml/syntax.h"

#include "lib/base/err.h"

/* Converts a byte offset to a line and column. libyaml reports only an offset for encoding
 * errors. */
static yaml_mark_t mark_at(struct span text, size_t offset)
{
	yaml_mark_t mark = { 0 };

	for (size_t i = 0; i < offset && i < text.n; i++) {
		mark.line += text.at[i] == '\n';
		mark.column = text.at[i] == '\n' ? 0 : mark.column + 1;
	}
	return mark;
}

static bool line_begins_with_tab(struct span text, size_t line)
{
	for (; line > 0; line--)
		text = span_from(text, span_before(text, '\n').n + 1);
	while (text.n > 0 && (*text.at == ' ' || *text.at == '\0'))
		text = span_from(text, 1);
	return text.n > 0 && *text.at == '\t';
}

bool syntax_explain(const yaml_parser_t *parser, struct span text, struct err *err)
{
	const char *problem = parser->problem ? parser->problem : "unreadable";
	const bool is_encoding = parser->error == YAML_READER_ERROR;
	const yaml_mark_t at =
		is_encoding ? mark_at(text, parser->problem_offset) : parser->problem_mark;

	if (span_starts_nocase(text, "//") || span_starts_nocase(text, "/*"))
		return err_set(
			err, ERR_INVALID, "line 1, column 1: JSON has no comments; remove them");
	if (is_encoding && (!strstr(problem, "control") || parser->problem_value == 0))
		err_set(err, ERR_INVALID, "not UTF-8 (%s); save the file as UTF-8", problem);
	else if (parser->error == YAML_SCANNER_ERROR && parser->flow_level == 0 &&
		 line_begins_with_tab(text, at.line))
		err_set(err, ERR_INVALID,
			"not YAML: the line begins with a tab; indent with spaces");
	else if (strstr(problem, SYNTAX_BAD_ESCAPE))
		err_set(err, ERR_INVALID, "not YAML: %s; write the character itself", problem);
	else if (span_starts_nocase(text, "```"))
		err_set(err, ERR_INVALID, "not YAML: a Markdown fence; remove the lines with ```");
	else if (memmem(text.at, text.n, ":\xc2\xa0", 3))
		err_set(err, ERR_INVALID, "not YAML: %s; replace the no-break spaces after colons",
			problem);
	else if (parser->error == YAML_PARSER_ERROR && parser->context &&
		 strstr(parser->context, "block"))
		err_set(err, ERR_INVALID,
			"not YAML: %s; check the indentation in the block that begins on line %zu",
			problem, parser->context_mark.line + 1);
	else
		err_set(err, ERR_INVALID, "not YAML: %s", problem);
	return err_wrap(err, "line %zu, column %zu", at.line + 1, at.column + 1);
}
