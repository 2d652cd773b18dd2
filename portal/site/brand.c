/* The company's name, colours, images, links and guides, from one ConfigMap. All of it is public.
 * nginx caches the responses, so each request that arrives here can afford to read the
 * ConfigMap. */
#include <stdlib.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "portal/core/fault.h"
#include "portal/core/portal.h"
#include "portal/core/txn.h"
#include "portal/site/handlers.h"

#define BRAND "portal-brand"
#define FILES "/api/portal/v1/brand/files/"
#define WELCOME "welcome.md"
#define MAX_DARK_LUMINANCE 0.21

enum {
	COLOR_DIGITS = 6,
	MAX_TITLE = 100,
	MAX_STYLE = 1000,
};

static const struct {
	const char *suffix;
	const char *type;
} file_types[] = { { ".md", "text/plain; charset=utf-8" }, { ".svg", "image/svg+xml" },
	{ ".png", "image/png" }, { ".jpg", "image/jpeg" }, { ".webp", "image/webp" },
	{ ".ico", "image/x-icon" } };

static const char *file_type(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(file_types); i++)
		if (str_ends(name, file_types[i].suffix))
			return file_types[i].type;
	return NULL;
}

struct brand {
	struct arena *arena;
	const struct json *config_map; /* NULL if it does not exist */
	struct json *warnings;
};

/* Reads the ConfigMap. Returns false if an object has to be read first (see txn_get). */
static bool brand_read(struct txn *t, struct brand *ret)
{
	*ret = (struct brand){ .arena = t->arena, .warnings = json_array(t->arena) };
	return txn_get(t, (struct ref){ KIND_CONFIG_MAP, t->portal->ns, BRAND }, &ret->config_map);
}

static void brand_warn(
	const struct brand *b, const char *key, const char *value, const char *remedy)
{
	json_add_str(b->arena, b->warnings,
		arena_printf(b->arena, "ConfigMap " BRAND ": %s \"%.100s\" is ignored: %s", key,
			value, remedy));
}

/* Returns the first line of an entry, or NULL if it is missing. An entry that was made from a file
 * ends with a line break. */
static const char *brand_line(const struct brand *b, const char *key)
{
	const char *text = data_entry(b->arena, b->config_map, key, NULL);

	return str_empty(text) ? NULL : arena_dupn(b->arena, text, strcspn(text, "\r\n"));
}

/* ---- colours ---- */

static const char *brand_color(const struct brand *b, const char *key)
{
	const char *text = brand_line(b, key);

	if (!text)
		return NULL;
	if (*text == '#' && strlen(text + 1) == COLOR_DIGITS &&
		strspn(text + 1, "0123456789abcdefABCDEF") == COLOR_DIGITS)
		return text;
	brand_warn(b, key, text, "write six hexadecimal digits, as \"#0a5f6b\"");
	return NULL;
}

/* Returns whether black text has more contrast on this colour than white (WCAG 2, with a gamma of
 * 2). */
static bool color_is_light(const char *color)
{
	const long rgb = strtol(color + 1, NULL, 16);
	const double red = (double)(rgb >> 16) / 255;
	const double green = (double)(rgb >> 8 & 255) / 255;
	const double blue = (double)(rgb & 255) / 255;

	/* The weighted sum is the colour's relative luminance. */
	return 0.2126 * red * red + 0.7152 * green * green + 0.0722 * blue * blue >
	       MAX_DARK_LUMINANCE;
}

void site_brand_style(struct txn *t)
{
	const char *color;
	struct brand b;
	struct str css;

	if (!brand_read(t, &b))
		return;
	str_init(&css, t->arena, MAX_STYLE);
	color = brand_color(&b, "color");
	if (color)
		str_addf(&css, ":root { --brand: %s; }\n", color);
	color = brand_color(&b, "headerColor");
	if (color)
		str_addf(&css, ":root { --header: %s; --on-header: %s; }\n", color,
			color_is_light(color) ? "#000000" : "#ffffff");
	web_reply_text(&t->response, 200, "text/css", css.ptr);
}

/* ---- links, images and guides ---- */

static bool url_is_safe(const char *url)
{
	return str_starts(url, "https://") || str_starts(url, "http://") ||
	       str_starts(url, "mailto:");
}

/* Parses lines such as "Support: https://help.example". */
static struct json *brand_links(const struct brand *b)
{
	const char *text = data_entry(b->arena, b->config_map, "links", NULL);
	char *rest = text ? arena_dup(b->arena, text) : NULL;
	struct json *links = json_array(b->arena);
	char *line;

	while ((line = strsep(&rest, "\r\n"))) {
		const char *colon = strstr(line, ": ");

		if (colon && colon > line && url_is_safe(colon + strlen(": ")))
			json_add(links, json_format(b->arena, "{'text':%s,'url':%s}",
						arena_dupn(b->arena, line, (size_t)(colon - line)),
						colon + strlen(": ")));
		else if (*line)
			brand_warn(b, "link", line,
				"write \"Text: URL\", with https://, http:// or mailto:");
	}
	return links;
}

static int text_compare(const void *x, const void *y)
{
	return strcmp(*(const char *const *)x, *(const char *const *)y);
}

/* Returns the ConfigMap's keys (const char *) in sorted order. */
static struct vec brand_keys(const struct brand *b)
{
	struct vec keys = { .n = 0 };

	json_foreach (entry, json_get(b->config_map, "data"))
		vec_add(b->arena, &keys, arena_dup(b->arena, json_key(entry)));
	json_foreach (entry, json_get(b->config_map, "binaryData"))
		vec_add(b->arena, &keys, arena_dup(b->arena, json_key(entry)));
	if (keys.n > 0)
		qsort((void *)keys.at, keys.n, sizeof(*keys.at), text_compare);
	return keys;
}

/* Describes a guide. The file "10-first-call.md" has the name "first-call": the number only sets
 * the order. */
static struct json *guide_of(const struct brand *b, const char *key)
{
	const size_t digits = strspn(key, "0123456789");
	const char *start = digits > 0 && key[digits] == '-' ? key + digits + 1 : key;
	const char *name = arena_dupn(b->arena, start, strlen(start) - strlen(".md"));
	const char *line = brand_line(b, key);
	const char *title = name;

	/* A Markdown heading in the first line is the title. */
	if (line && str_starts(line, "# "))
		title = arena_printf(b->arena, "%.*s", MAX_TITLE, line + strlen("# "));
	return json_format(b->arena, "{'name':%s,'title':%s,'file':%s}", name, title, key);
}

static void brand_add_file(
	const struct brand *b, const char *key, struct json *reply, struct json *guides)
{
	static const struct {
		const char *file_prefix;
		const char *reply_field;
	} images[] = { { "logo.", "logo" }, { "logo-dark.", "logoDark" }, { "icon.", "icon" } };

	if (str_ends(key, ".md")) {
		if (!str_eq(key, WELCOME))
			json_add(guides, guide_of(b, key));
		return;
	}
	for (size_t i = 0; i < ARRAY_LEN(images); i++)
		if (str_starts(key, images[i].file_prefix))
			json_set_str(b->arena, reply, images[i].reply_field,
				arena_printf(b->arena, FILES "%s", key));
}

static bool is_setting(const char *key)
{
	return str_eq(key, "name") || str_eq(key, "color") || str_eq(key, "headerColor") ||
	       str_eq(key, "links");
}

void site_brand(struct txn *t)
{
	struct arena *a = t->arena;
	struct json *guides = json_array(a);
	struct json *reply;
	struct brand b;
	struct vec keys;

	if (!brand_read(t, &b))
		return;
	reply = json_format(a, "{'name':%s,'welcome':%s,'color':%s,'headerColor':%s,'links':%j}",
		brand_line(&b, "name"), data_entry(a, b.config_map, WELCOME, NULL),
		brand_color(&b, "color"), brand_color(&b, "headerColor"), brand_links(&b));
	keys = brand_keys(&b);
	vec_foreach (const char *, key, &keys)
		if (file_type(key))
			brand_add_file(&b, key, reply, guides);
		else if (!is_setting(key))
			brand_warn(&b, "entry", key,
				"use name, color, headerColor, links, or a file that ends in .md, .svg, .png, .jpg, .webp or .ico");
	json_set(a, reply, "guides", guides);
	json_set(a, reply, "warnings", b.warnings);
	web_reply_json(a, &t->response, 200, json_prune(reply));
}

void site_brand_file(struct txn *t)
{
	const char *name = t->params[0];
	const char *bytes;
	struct brand b;
	size_t n = 0;

	if (!brand_read(t, &b))
		return;
	bytes = file_type(name) ? data_entry(t->arena, b.config_map, name, &n) : NULL;
	if (!bytes) {
		fault_reply(t, 404, "ConfigMap " BRAND " has no file \"%.100s\"", name);
		return;
	}
	t->response = (struct web_response){
		.status = 200, .type = file_type(name), .body = bytes, .body_n = n
	};
	/* An SVG that is opened by its URL is a document, and could run scripts as the portal. */
	web_reply_header(t->arena, &t->response, "Content-Security-Policy",
		"default-src 'none'; style-src 'unsafe-inline'; sandbox");
	web_reply_header(t->arena, &t->response, "X-Content-Type-Options", "nosniff");
}
