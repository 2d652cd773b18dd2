#include "cli/manifests/report.h"

#include <stdio.h>

#include "lib/base/arena.h"
#include "lib/base/percent.h"
#include "lib/base/span.h"
#include "lib/base/str.h"
#include "lib/base/version.h"
#include "lib/json/json.h"

static const char *severity_name(const struct toolkit_diagnostic *d)
{
	return d->severity == TOOLKIT_ERROR ? "error" : "warning";
}

char *report_json(struct arena *a, const struct toolkit_diagnostics *list)
{
	struct json *all = json_array(a);

	vec_foreach (const struct toolkit_diagnostic *, d, &list->list)
		json_add(all,
			json_format(a,
				"{'severity':%s,'code':%s,'file':%s,'line':%l,'path':%s,'message':%s}",
				severity_name(d), d->code, diagnostic_file(d), (int64_t)d->line,
				d->path, d->message));
	return json_pretty(a, json_format(a, "{'errors':%l,'warnings':%l,'diagnostics':%j}",
				      (int64_t)list->errors, (int64_t)list->warnings, all));
}

/* Returns the diagnostic's line, or 1 for a document inside a manifest, whose lines are not those
 * of the file. */
static int64_t line_in_file(const struct toolkit_diagnostic *d)
{
	return d->line > 0 && !strchr(diagnostic_file(d), '#') ? (int64_t)d->line : 1;
}

static struct json *location_json(struct arena *a, const struct toolkit_diagnostic *d)
{
	struct str uri;

	str_init(&uri, a, 3 * strlen(diagnostic_file(d)) + 1);
	for (const char *c = diagnostic_file(d); *c && *c != '#'; c++)
		(*c == '/' ? str_add : percent_add_component)(&uri, (const char[]){ *c, '\0' });
	return json_format(a,
		"[{'physicalLocation':{'artifactLocation':{'uri':%s},'region':{'startLine':%l}}}]",
		uri.ptr, line_in_file(d));
}

char *report_sarif(struct arena *a, const struct toolkit_diagnostics *list)
{
	struct json *all = json_array(a);

	vec_foreach (const struct toolkit_diagnostic *, d, &list->list)
		json_add(all,
			json_format(a,
				"{'ruleId':%s,'level':%s,'message':{'text':%s},'locations':%j}",
				d->code, severity_name(d), toolkit_diagnostic_text(a, d),
				*diagnostic_file(d) ? location_json(a, d) : json_array(a)));
	return json_pretty(a,
		json_format(a,
			"{'version':'2.1.0','runs':[{'tool':{'driver':{'name':'toolkit','version':%s}},"
			"'results':%j}]}",
			APIM_VERSION, all));
}

/* Percent-encodes the characters in `special`, which would end this part of a workflow command. */
static char *github_escape(struct arena *a, const char *text, size_t n, const char *special)
{
	struct str s;

	str_init(&s, a, 3 * n + 1);
	for (size_t i = 0; i < n; i++)
		str_addf(&s, strchr(special, text[i]) ? "%%%02X" : "%c", text[i]);
	return s.ptr;
}

char *report_github(struct arena *a, const struct toolkit_diagnostic *d)
{
	const char *text = toolkit_diagnostic_text(a, d);

	return arena_printf(a, "::%s file=%s,line=%lld,title=%s::%s", severity_name(d),
		github_escape(a, diagnostic_file(d), strcspn(diagnostic_file(d), "#"), "%\r\n:,"),
		(long long)line_in_file(d), d->code, github_escape(a, text, strlen(text), "%\r\n"));
}

void report_print(struct arena *a, const struct toolkit_diagnostics *list)
{
	size_t kept = list->list.n;

	vec_foreach (const struct toolkit_diagnostic *, d, &list->list)
		(void)fprintf(stderr, "%s\n", toolkit_diagnostic_text(a, d));
	if (list->errors + list->warnings > kept)
		(void)fprintf(stderr, "and %zu more\n", list->errors + list->warnings - kept);
	vec_foreach (const char *, note, &list->notes)
		(void)fprintf(stderr, "%s\n", note);
}
