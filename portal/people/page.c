#include "portal/people/page.h"

#include <stdarg.h>
#include <string.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "portal/core/txn.h"

enum {
	MAX_TEXT = 16 * 1024,
	MAX_PATH = 1000,
};

const char *html_text(struct arena *a, const char *text)
{
	struct str s;

	str_init(&s, a, MAX_TEXT);
	for (const char *c = text; *c; c++)
		switch (*c) {
		case '<':
			str_add(&s, "&lt;");
			break;
		case '&':
			str_add(&s, "&amp;");
			break;
		case '"':
			str_add(&s, "&quot;");
			break;
		default:
			str_addc(&s, *c);
		}
	return s.ptr;
}

static void add_headers(struct txn *t)
{
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
	web_reply_header(t->arena, &t->response, "Content-Security-Policy",
		"default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self'; "
		"connect-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'");
	web_reply_header(t->arena, &t->response, "X-Content-Type-Options", "nosniff");
}

void page_reply(struct txn *t, int status, const char *title, const char *html)
{
	web_reply_text(&t->response, status, "text/html; charset=utf-8",
		arena_printf(t->arena,
			"<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\">"
			"<meta name=\"viewport\" content=\"width=device-width\"><title>%s</title>\n"
			"<link rel=\"icon\" href=\"/devportal/icon.svg\">"
			"<link rel=\"stylesheet\" href=\"/devportal/style.css\">\n"
			"<link rel=\"stylesheet\" href=\"/api/portal/v1/brand/style.css\">\n"
			"<script type=\"module\" src=\"/devportal/brand.js\"></script>\n"
			"<header><a class=\"brand\" href=\"/devportal/\">API portal</a></header>\n"
			"<main class=\"narrow\"><h1>%s</h1>\n%s\n</main>\n<footer hidden></footer>\n",
			title, title, html));
	add_headers(t);
}

void page_refuse(struct txn *t, int status, const char *fmt, ...)
{
	char text[MAX_PATH];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	page_reply(t, status, "Not signed in",
		arena_printf(t->arena,
			"<p role=\"alert\">%s</p>\n<p><a href=\"/auth/login\">Sign in</a></p>",
			html_text(t->arena, utf8_repair(t->arena, text))));
}

void page_redirect(struct txn *t, const char *url)
{
	t->response.status = 303;
	web_reply_header(t->arena, &t->response, "Location", url);
	web_reply_header(t->arena, &t->response, "Cache-Control", "no-store");
}

const char *page_own_path(const char *to)
{
	/* Browsers read "//host" and "/\host" as another host, and leave out line breaks. */
	if (!to || *to != '/' || to[1] == '/' || strlen(to) > MAX_PATH)
		return "/";
	for (const char *c = to; *c; c++)
		if (*c <= ' ' || *c >= 0x7f || *c == '\\')
			return "/";
	return to;
}
