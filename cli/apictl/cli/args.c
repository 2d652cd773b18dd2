#include "cli/apictl/cli/args.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>

#include "cli/apictl/cli/duration.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/integer.h"
#include "lib/base/str.h"

#define TEXT(field) FLAG_TEXT, offsetof(struct args, field)
#define LIST(field) FLAG_LIST, offsetof(struct args, field)
#define NUMBER(field) FLAG_NUMBER, offsetof(struct args, field)
#define DURATION "DURATION" /* as the value of a NUMBER: seconds, or a number with a unit */
#define YES(field) FLAG_YES, offsetof(struct args, field), NULL

static const struct flag_row rows[] = {
	{ "name", 'n', TEXT(name), "NAME",
		"name of the API or application, or the API's ID in a portal" },
	{ "version", 'v', TEXT(version), "VERSION", "version of the API" },
	{ "environment", 'e', TEXT(environment), "ENV", "portal to use, as named in add-env" },
	{ "provider", 'r', TEXT(provider), "USER", "provider of the API" },
	{ "owner", 'o', TEXT(owner), "USER", "owner of the application" },
	{ "from-file", 'f', LIST(files), "FILE",
		"OpenAPI document, its folder or URL (repeatable)" },
	{ "from-service", 0, TEXT(from_service), "NAME",
		"Service whose pods serve the document and get the calls" },
	{ "backend", 0, LIST(backends), "URL",
		"URL or TargetEndpoint that gets the calls (repeatable)" },
	{ "base-path", 0, TEXT(base_path), "PATH",
		"where callers find the API, such as /orders/v1" },
	{ "published-version", 0, TEXT(published_version), "VERSION",
		"version for subscriptions and the portal, such as v1" },
	{ "security", 0, LIST(securities), "NAME", "Security that checks callers (repeatable)" },
	{ "replicas", 0, NUMBER(replicas), "N", "gateway pods to start with" },
	{ "shared-gateway", 0, TEXT(shared_gateway), "NAME",
		"SharedGateway to join, or - to leave it" },
	{ "mode", 'm', TEXT(mode), "MODE", "see above" },
	{ "env", 'e', LIST(env), "NAME=VALUE", "environment variable of the gateway (repeatable)" },
	{ "image", 'i', TEXT(image), "IMAGE", "existing gateway image to run; nothing is built" },
	{ "hostname", 0, TEXT(hostname), "HOST", "expose the API by an Ingress with this host" },
	{ "override", 0, YES(override), "replace what exists, and build even if the image exists" },
	{ "from", 0, TEXT(from), "NAMESPACE", "namespace of the API that was tested" },
	{ "from-context", 0, TEXT(from_context), "NAME",
		"context of the kubeconfig for that namespace" },
	{ "to", 0, TEXT(to), "TARGET", "see above" },
	{ "replace", 0, YES(replace),
		"accept new URLs from documents, and the loss of overlays and hooks" },
	{ "end", 0, YES(end), "end the rollback and use the current documents" },

	{ "apim", 0, TEXT(apim), "URL", "URL of the portal; the other URLs are derived from it" },
	{ "token", 0, TEXT(token), "URL", "token endpoint" },
	{ "registration", 0, TEXT(registration), "URL", "client registration" },
	{ "publisher", 0, TEXT(publisher), "URL", "publisher API" },
	{ "devportal", 0, TEXT(devportal), "URL", "developer portal's API" },
	{ "admin", 0, TEXT(admin), "URL", "admin API" },
	{ "api-list", 0, TEXT(publisher), "URL", "the same as --publisher" },
	{ "app-list", 0, TEXT(devportal), "URL", "the same as --devportal" },
	{ "ca-cert", 0, TEXT(ca_cert), "FILE", "certificate to trust, PEM or DER" },
	{ "username", 'u', TEXT(username), "USER", "user name" },
	{ "password", 'p', TEXT(password), "PASSWORD",
		"password; other users of this machine can see it" },
	{ "password-stdin", 0, YES(password_stdin), "read the password from standard input" },

	{ "token-type", 't', TEXT(token_type), "TYPE", "token type for get-keys: JWT or OAUTH" },
	{ "http-request-timeout", 0, NUMBER(http_request_timeout), "MS",
		"how long a portal may be silent; 0: no limit" },
	{ "export-directory", 0, TEXT(export_directory), "FOLDER", "where exports are written" },

	{ "oas", 0, TEXT(oas), "FILE", "OpenAPI document: a file or a URL" },
	{ "definition", 'd', TEXT(definition), "FILE", "YAML that replaces fields of api.yaml" },
	{ "initial-state", 0, TEXT(initial_state), "STATE", "CREATED or PUBLISHED" },
	{ "force", 'f', YES(force), "replace what exists" },
	{ "file", 'f', TEXT(file), "FILE", "project folder or archive" },
	{ "params", 0, TEXT(params), "FILE",
		"values for environments, instead of api_params.yaml" },
	{ "update", 0, YES(update), "replace an existing API or application" },
	{ "preserve-provider", 0, YES(preserve_provider),
		"keep the provider; with =false you become the provider" },
	{ "preserve-status", 0, YES(preserve_status), "keep the state; with =false it is CREATED" },
	{ "preserve-owner", 0, YES(preserve_owner), "keep the owner" },
	{ "skip-cleanup", 0, YES(skip_cleanup), "accepted without effect" },
	{ "skip-subscriptions", 's', YES(skip_subscriptions), "import no subscriptions" },
	{ "skip-keys", 0, YES(skip_keys), "import no keys" },
	{ "with-keys", 0, YES(with_keys), "export the keys, too" },
	{ "attribute", 0, LIST(attributes), "NAME=VALUE",
		"attribute that the portal requires for a new application" },
	{ "action", 'a', TEXT(action), "ACTION", "Publish, Block, Deprecate, ..." },

	{ "query", 'q', LIST(queries), "QUERY",
		"filter, such as name:NAME, version:VERSION, provider:USER" },
	{ "limit", 'l', NUMBER(limit), "N", "maximum number of entries to list" },
	{ "format", 0, TEXT(format), "FORMAT", "see above" },

	{ "document", 0, TEXT(document), "NAME",
		"ConfigMap or file to use if there are several documents" },
	{ "manifests", 'f', LIST(files), "FOLDER",
		"read these files instead of the cluster (repeatable)" },

	{ "month", 0, TEXT(month), "YYYY-MM", "month in UTC" },
	{ "days", 0, NUMBER(days), "N", "days up to today, at most 90; default 30" },
	{ "since", 0, TEXT(since), "TIME",
		"start of the period, such as 30m, 1h, 2d or 2026-12-24T18:00:00Z" },
	{ "follow", 'f', YES(follow), "keep printing what is new" },
	{ "request-id", 0, TEXT(request_id), "ID",
		"only the call whose response had this X-Request-ID" },
	{ "caller", 0, TEXT(caller), "NAME", "only calls of this user, application or IP address" },
	{ "status", 0, TEXT(status), "STATUS", "only calls with this status, such as 502 or 5xx" },
	{ "api", 0, TEXT(api), "NAME", "only events of APIs with this name" },
	{ "output", 'o', TEXT(output), "FORMAT", "text or json; for explain and usage also csv" },
	{ "namespaces", 0, LIST(namespaces), "A,B",
		"namespaces whose events may be read; '*': all" },
	{ "timeout", 0, NUMBER(timeout), DURATION,
		"how long to wait, such as 90, 90s or 2m; default 10m" },
	{ "strict", 0, YES(strict),
		"fail on warnings; when waiting, also wait for an external address" },
	{ "complete", 0, YES(complete),
		"warn of missing Securities, RateLimitings and SharedGateways" },
	{ "fail-on-breaking", 0, YES(fail_on_breaking),
		"fail if the last release of a followed service breaks callers" },
	{ "dry-run", 0, YES(dry_run), "show what would change, and change nothing" },
	{ "wait", 0, YES(wait), "wait until the change is rolled out or refused" },

	{ "namespace", 0, TEXT(ns), "NAMESPACE",
		"namespace; taken from the kubeconfig unless stated above" },
	{ "all-namespaces", 'A', YES(all_namespaces), "all namespaces" },
	{ "kubeconfig", 0, TEXT(kubeconfig), "FILE", "path of the kubeconfig file" },
	{ "context", 0, TEXT(context), "NAME", "context of the kubeconfig" },
	{ "insecure", 'k', YES(insecure), "accept any certificate of a portal" },
	{ "verbose", 0, YES(verbose), "print the requests to a portal" },
	{ "help", 'h', YES(help), "this text" },
};

/* A command that takes no name, or that covers whole namespaces, has -n for the namespace. */
static const struct flag_row namespace_row = { "namespace", 'n', TEXT(ns), "NAMESPACE", NULL };

/* ---- one word at a time ---- */

struct words {
	struct arena *arena;
	int n;
	char **at;
	int next;
	const char *first_name; /* the value of the first -n or --name */
};

/* Length of an en dash or em dash (UTF-8) at the start of text, or 0. */
static size_t long_dash(const char *text)
{
	return str_starts(text, "\xe2\x80\x93") || str_starts(text, "\xe2\x80\x94") ? 3 : 0;
}

/* NULL at the end. `— from-file=x`, two words on a copied line, is one flag. */
static const char *next_word(struct words *w)
{
	const char *word;
	size_t dash;

	if (w->next >= w->n)
		return NULL;
	word = w->at[w->next++];
	dash = long_dash(word);
	if (!dash)
		return word;
	if (word[dash])
		return arena_printf(w->arena, "--%s", word + dash);
	return w->next < w->n ? arena_printf(w->arena, "--%s", w->at[w->next++]) : "--";
}

/* ---- flags ---- */

static bool is_in(const char *flags, const char *name)
{
	size_t n = strlen(name);

	for (const char *p = flags; (p = strstr(p, name)) != NULL; p += n)
		if ((p == flags || p[-1] == ' ') && (p[n] == ' ' || !p[n]))
			return true;
	return false;
}

static bool is_known(const char *flags, const struct flag_row *row)
{
	return is_in(flags, row->name) || is_in(FLAGS_EVERYWHERE, row->name);
}

/* Without hyphens, underscores and case. */
static bool names_match(const char *name, const char *word, size_t n)
{
	const char *end = word + n;

	for (;;) {
		while (*name == '-')
			name++;
		while (word < end && (*word == '-' || *word == '_'))
			word++;
		if (!*name || word == end)
			return !*name && word == end;
		if (*name++ != tolower((unsigned char)*word++))
			return false;
	}
}

static const struct flag_row *row_by_name(const char *flags, const char *name, size_t n)
{
	for (size_t i = 0; n > 1 && i < ARRAY_LEN(rows); i++)
		if (is_known(flags, &rows[i]) && names_match(rows[i].name, name, n))
			return &rows[i];
	return NULL;
}

static const struct flag_row *row_by_letter(const char *flags, char letter)
{
	if (letter == 'n' && is_in(flags, "all-namespaces"))
		return &namespace_row;
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		if (rows[i].letter == letter && is_known(flags, &rows[i]))
			return &rows[i];
	return letter == 'n' && is_in(flags, "namespace") ? &namespace_row : NULL;
}

static bool parse_number(const char *flag, const char *text, int64_t *ret, struct err *err)
{
	if (!integer_parse(span_of(text), 0, INT_MAX, ret))
		return err_set(err, ERR_INVALID, "%s: \"%s\" is not a number, expected 0 or more",
			flag, text);
	return true;
}

static bool parse_seconds(const char *flag, const char *text, int64_t *ret, struct err *err)
{
	struct err ignored;

	return duration_parse(text, ret) || parse_number(flag, text, ret, &ignored) ||
	       err_set(err, ERR_INVALID,
		       "%s: \"%s\" is not a duration, expected seconds or a form like 90s, 2m or 1h30m",
		       flag, text);
}

static bool parse_yes(const char *flag, const char *text, bool *ret, struct err *err)
{
	if (!text || str_eq(text, "true") || str_eq(text, "false")) {
		*ret = !text || str_eq(text, "true");
		return true;
	}
	return err_set(err, ERR_INVALID, "%s: expected true or false, not \"%s\"", flag, text);
}

/* `--update false` is `--update=false`. */
static const char *next_yes(struct words *w)
{
	const char *word = w->next < w->n ? w->at[w->next] : NULL;

	if (!str_eq(word, "true") && !str_eq(word, "false"))
		return NULL;
	w->next++;
	return word;
}

/* value NULL: none was attached with `=`. */
static bool set_flag(struct words *w, const struct flag_row *row, const char *value,
	struct args *ret, struct err *err)
{
	char *field = (char *)ret + row->offset;
	const char *flag = arena_printf(w->arena, "--%s", row->name);

	if (row->type == FLAG_YES)
		return parse_yes(flag, value ? value : next_yes(w), (bool *)(void *)field, err);
	if (!value)
		value = next_word(w);
	if (str_empty(value))
		return err_set(err, ERR_INVALID, "%s: expected a value, as in %s=%s", flag, flag,
			row->value);
	if (str_eq(row->value, DURATION))
		return parse_seconds(flag, value, (int64_t *)(void *)field, err);
	if (row->type == FLAG_NUMBER)
		return parse_number(flag, value, (int64_t *)(void *)field, err);
	if (row->type == FLAG_LIST)
		vec_add(w->arena, (struct vec *)(void *)field, arena_dup(w->arena, value));
	else
		*(const char **)(void *)field = value;
	if (!w->first_name)
		w->first_name = ret->name;
	return true;
}

static bool parse_flag(
	struct words *w, const char *word, const char *flags, struct args *ret, struct err *err)
{
	const char *equals = strchr(word, '=');
	size_t n = equals ? (size_t)(equals - word) : strlen(word);
	size_t hyphens = word[1] == '-' ? 2 : 1;
	const struct flag_row *row = n == 2 && hyphens == 1
					     ? row_by_letter(flags, word[1])
					     : row_by_name(flags, word + hyphens, n - hyphens);

	if (!row)
		return err_set(err, ERR_INVALID, "unknown flag %.*s", (int)n, word);
	return set_flag(w, row, equals ? equals + 1 : NULL, ret, err);
}

/* ---- the whole line ---- */

/* With a positional name, what came with -n is the namespace. */
static bool settle_name(const char *flags, struct args *ret, struct err *err)
{
	if (!ret->names.n || !is_in(flags, "name"))
		return true;
	if (ret->names.n > 1)
		return err_set(err, ERR_INVALID, "unexpected argument \"%s\": give only one name",
			(char *)ret->names.at[1]);
	if (ret->name && ret->ns)
		return err_set(err, ERR_INVALID, "the name is given twice: \"%s\" and \"%s\"",
			(char *)ret->names.at[0], ret->name);
	if (ret->name)
		ret->ns = ret->name;
	ret->name = ret->names.at[0];
	ret->names.n = 0;
	return true;
}

bool args_parse(struct arena *a, int argc, char **argv, const char *flags, struct args *ret,
	struct err *err)
{
	struct words w = { .arena = a, .n = argc, .at = argv };
	struct args args = { .replicas = -1,
		.http_request_timeout = -1,
		.limit = -1,
		.days = -1,
		.timeout = -1,
		.preserve_provider = true,
		.preserve_status = true };
	bool only_names = false;
	const char *word;

	while ((word = next_word(&w)) != NULL) {
		if (!*word)
			return err_set(err, ERR_INVALID,
				"an argument is empty: check the shell variable that it comes from");
		if (!only_names && str_eq(word, "--"))
			only_names = true;
		else if (!only_names && word[0] == '-' && word[1]) {
			if (!parse_flag(&w, word, flags, &args, err))
				return false;
		} else
			vec_add(a, &args.names, arena_dup(a, word));
	}
	if (args.name && args.names.n == 0 && !str_eq(w.first_name, args.name))
		return err_set(err, ERR_INVALID,
			"the name is given twice: \"%s\" and \"%s\"; for a namespace, use --namespace",
			w.first_name, args.name);
	if (!settle_name(flags, &args, err))
		return false;
	*ret = args;
	return true;
}

bool args_have(const char *flags, const struct args *args, struct err *err)
{
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const char *field = (const char *)args + rows[i].offset;

		if (rows[i].type == FLAG_TEXT && is_in(flags, rows[i].name) &&
			!*(const char *const *)(const void *)field)
			return err_set(err, ERR_INVALID, "--%s is missing: add --%s=%s",
				rows[i].name, rows[i].name, rows[i].value);
	}
	return true;
}

void args_each(const char *flags, void (*fn)(void *arg, const struct flag_row *row), void *arg)
{
	for (size_t i = 0; i < ARRAY_LEN(rows); i++)
		if (is_in(flags, rows[i].name))
			fn(arg, &rows[i]);
}
