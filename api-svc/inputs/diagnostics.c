#include "api-svc/inputs/diagnostics.h"

#include <string.h>

#include "compiler/toolkit.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/plan/reasons.h"

enum {
	MESSAGE_MAX = 1000
};

char *diagnostics_text(struct arena *a, const struct toolkit_diagnostic *d)
{
	const char *slash = d->file ? strchr(d->file, '/') : NULL; /* an overlay: "NAME/KEY" */
	struct str s;

	str_init(&s, a, MESSAGE_MAX);
	if (slash)
		str_addf(&s, "ConfigMap \"%.*s\", ", (int)(slash - d->file), d->file);
	else if (!str_empty(d->document))
		str_addf(&s, "ConfigMap \"%s\", ", d->document);
	if (d->file)
		str_addf(&s, "entry \"%s\", ", slash ? slash + 1 : d->file);
	if (d->line > 0)
		str_addf(&s, "line %zu, ", d->line);
	if (!str_empty(d->path))
		str_addf(&s, "%s, ", d->path);
	if (s.len > 0)
		str_cut(&s, s.len - 2);
	str_addf(&s, "%s%s", s.len > 0 ? ": " : "", d->message);
	return s.ptr;
}

/* Returns whether the mistake may admit unwanted callers or reveal a password. Such diagnostics
 * come first, because the message may be truncated. */
static bool is_serious(const struct toolkit_diagnostic *d)
{
	static const char *const codes[] = { "UnknownExtension", "ExtensionIgnored",
		"PasswordInDocument", "SecurityNotUsable", "GuardDropped" };

	for (size_t i = 0; i < ARRAY_LEN(codes); i++)
		if (str_eq(d->code, codes[i]))
			return true;
	return false;
}

/* Detects missing tiers, which the condition PoliciesResolved already reports. */
static bool is_reported_elsewhere(const struct toolkit_diagnostic *d)
{
	return d->severity == TOOLKIT_WARNING && str_eq(d->code, "PolicyNotFound");
}

struct vec diagnostics_select(
	struct arena *a, const struct toolkit_diagnostics *d, enum toolkit_severity severity)
{
	struct vec ret = { 0 };

	for (int serious = 1; serious >= 0; serious--)
		vec_foreach (struct toolkit_diagnostic *, x, &d->list)
			if (x->severity == severity && is_serious(x) == serious &&
				!is_reported_elsewhere(x))
				vec_add(a, &ret, x);
	return ret;
}

static char *diagnostics_join(struct arena *a, const struct vec *list, size_t not_kept)
{
	size_t left = list->n + not_kept;
	struct str s;

	str_init(&s, a, 4 * (size_t)MESSAGE_MAX);
	vec_foreach (const struct toolkit_diagnostic *, x, list) {
		const char *text = diagnostics_text(a, x);

		if (s.len > 0 && s.len + strlen(text) > MESSAGE_MAX)
			break;
		str_addf(&s, "%s%s", s.len ? "; " : "", text);
		left--;
	}
	if (left > 0)
		str_addf(&s, "; and %zu more", left);
	return s.ptr;
}

/* Counts the diagnostics that were dropped beyond TOOLKIT_MAX_DIAGNOSTICS. */
static size_t not_kept(const struct toolkit_diagnostics *d, enum toolkit_severity severity)
{
	size_t n = severity == TOOLKIT_ERROR ? d->errors : d->warnings;

	vec_foreach (const struct toolkit_diagnostic *, x, &d->list)
		n -= x->severity == severity;
	return n;
}

char *diagnostics_errors(struct arena *a, const struct toolkit_diagnostics *d)
{
	struct vec errors = diagnostics_select(a, d, TOOLKIT_ERROR);

	return diagnostics_join(a, &errors, not_kept(d, TOOLKIT_ERROR));
}

char *diagnostics_warnings(
	struct arena *a, const struct toolkit_diagnostics *d, const char **ret_code)
{
	struct vec warnings = diagnostics_select(a, d, TOOLKIT_WARNING);

	*ret_code = warnings.n > 0 ? ((struct toolkit_diagnostic *)warnings.at[0])->code : NULL;
	return diagnostics_join(a, &warnings, not_kept(d, TOOLKIT_WARNING));
}

const char *diagnostics_reason(const struct toolkit_diagnostics *d)
{
	vec_foreach (const struct toolkit_diagnostic *, x, &d->list)
		if (x->severity == TOOLKIT_ERROR)
			return str_empty(x->document) && str_starts(x->path, "spec.")
				       ? REASON_INVALID_FIELD
				       : REASON_INVALID_DEFINITION;
	return REASON_INVALID_DEFINITION;
}
