#include "cli/apictl/cli/listing.h"

#include "cli/apictl/cli/args.h"
#include "cli/apictl/cli/cli.h"
#include "cli/apictl/cli/table.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	MAX_ROW = 1024 * 1024,
	MIN_WIDTH = 20, /* of a column, as in WSO2's apictl */
};

struct listing {
	struct cli *cli;
	const struct column *columns;
	size_t n;
};

/* Expands one template action, the text between {{ and }}. A NULL row gives the column's title. */
static bool template_action_expand(const struct listing *l, struct str *out, const char *action,
	const struct json *row, struct err *err)
{
	if (str_eq(action, "jsonPretty .") || str_eq(action, "json .")) {
		if (row)
			str_add(out, str_eq(action, "json .") ? json_text(out->arena, row)
							      : json_pretty(out->arena, row));
		return true;
	}
	for (size_t i = 0; i < l->n; i++)
		if (action[0] == '.' && str_eq(action + 1, l->columns[i].key)) {
			const char *text =
				row ? json_get_str(row, l->columns[i].key) : l->columns[i].title;

			str_add(out, text ? text : "");
			return true;
		}
	return cli_misused(l->cli, err,
		"--format: {{%s}} is not known, expected {{.%s}} or {{json .}}", action,
		l->columns[0].key);
}

static const char *text_trim(struct arena *a, const char *text, size_t n)
{
	while (n > 0 && *text == ' ') {
		text++;
		n--;
	}
	while (n > 0 && text[n - 1] == ' ')
		n--;
	return arena_dupn(a, text, n);
}

static bool template_expand(const struct listing *l, const char *format, const struct json *row,
	const char **ret, struct err *err)
{
	struct str out;

	str_init(&out, l->cli->arena, MAX_ROW);
	while (*format) {
		const char *end = str_starts(format, "{{") ? strstr(format, "}}") : NULL;

		if (end) {
			const char *start = format + strlen("{{");
			const char *action = text_trim(l->cli->arena, start, (size_t)(end - start));

			if (!template_action_expand(l, &out, action, row, err))
				return false;
			format = end + strlen("}}");
		} else if (str_starts(format, "\\t") || str_starts(format, "\\n")) {
			str_addc(&out, format[1] == 't' ? '\t' : '\n');
			format += 2;
		} else {
			str_addc(&out, *format++);
		}
	}
	*ret = out.ptr;
	return true;
}

/* Splits a line at its tabs, and adds the parts as one row of the table. */
static void add_cells(struct arena *a, struct table *t, const char *line)
{
	for (size_t i = 0; i < t->columns; i++) {
		size_t n = strcspn(line, "\t");

		table_add(a, t, arena_dupn(a, line, n));
		line += n + (line[n] == '\t');
	}
}

static bool print_table(
	const struct listing *l, const char *format, const struct json *rows, struct err *err)
{
	struct arena *a = l->cli->arena;
	struct table t = { .columns = 1, .min_width = MIN_WIDTH, .keeps_empty = true };
	const char *line;

	/* The line of titles determines the number of columns. */
	if (!template_expand(l, format, NULL, &line, err))
		return false;
	for (const char *p = line; *p; p++)
		t.columns += *p == '\t';
	add_cells(a, &t, line);
	json_foreach (row, rows) {
		if (!template_expand(l, format, row, &line, err))
			return false;
		add_cells(a, &t, line);
	}
	table_print(&t, l->cli->out);
	return true;
}

static const char *default_template(const struct listing *l)
{
	struct str format;

	str_init(&format, l->cli->arena, MAX_ROW);
	for (size_t i = 0; i < l->n; i++)
		str_addf(&format, "%s{{.%s}}", i ? "\t" : "", l->columns[i].key);
	return format.ptr;
}

bool listing_print(struct cli *cli, const struct column *columns, size_t n, const struct json *rows,
	const char *format, struct err *err)
{
	const struct listing l = { cli, columns, n };
	const char *line;

	if (!format)
		return print_table(&l, default_template(&l), rows, err);
	if (!strstr(format, "}}"))
		return cli_misused(cli, err,
			"--format: \"%s\" is not a template, expected one such as '{{.%s}}' or '{{json .}}'",
			format, columns[0].key);
	if (str_starts(format, "table")) {
		format += strlen("table");
		return print_table(&l, format + strspn(format, " "), rows, err);
	}
	/* Validate the template even if there are no rows. */
	if (!template_expand(&l, format, NULL, &line, err))
		return false;
	json_foreach (row, rows) {
		if (!template_expand(&l, format, row, &line, err))
			return false;
		(void)fprintf(cli->out, "%s\n", line);
	}
	return true;
}
