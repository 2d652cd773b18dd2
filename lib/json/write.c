#include <math.h>

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"
#include "lib/json/json.h"
#include "lib/json/node.h"

char *json_text(struct arena *a, const struct json *v)
{
	char *text;

	json_use(a);
	text = cJSON_PrintBuffered(raw_const(v), 256, 0);
	if (!text)
		abort();
	return text;
}

char *json_pretty(struct arena *a, const struct json *v)
{
	char *text;

	json_use(a);
	text = cJSON_Print(raw_const(v));
	if (!text)
		abort();
	return text;
}

enum {
	BLOCK_BYTES = 512,
	LONGEST_ESCAPE = 6,
};

/* Writes a control character without printf, because a text may consist of them, and a hook's time
 * is short. Returns the length. */
static size_t control_write(char *out, unsigned char c)
{
	static const char letters[] = "btn\0fr";
	static const char hex[] = "0123456789abcdef";

	if (c >= '\b' && c <= '\r' && letters[c - '\b']) {
		memcpy(out, (const char[]){ '\\', letters[c - '\b'] }, 2);
		return 2;
	}
	memcpy(out, (const char[]){ '\\', 'u', '0', '0', hex[c >> 4], hex[c & 15] },
		LONGEST_ESCAPE);
	return LONGEST_ESCAPE;
}

/* The escapes are those of cJSON. They go into a local buffer, because calling str_addn for each
 * run between two escapes would cost more than the extra copy. */
void json_add_quoted(struct str *s, struct span text)
{
	char block[BLOCK_BYTES];
	size_t n = 0;

	if (!utf8_ok(text.at, text.n))
		text = span_of(utf8_repair(s->arena, arena_dupn(s->arena, text.at, text.n)));
	/* A long text is usually the base64 of a Secret, which needs no escapes. */
	if (text.n > BLOCK_BYTES &&
		plain_text_skip(text.at, text.at + text.n) == text.at + text.n) {
		str_addc(s, '"');
		str_addn(s, text.at, text.n);
		str_addc(s, '"');
		return;
	}
	block[n++] = '"';
	for (size_t i = 0; i < text.n; i++) {
		const unsigned char c = (unsigned char)text.at[i];

		if (c < ' ') {
			n += control_write(block + n, c);
		} else {
			/* Always write a backslash, but keep it only if the character needs it. */
			block[n] = '\\';
			n += c == '"' || c == '\\';
			block[n++] = (char)c;
		}
		if (n >= BLOCK_BYTES - LONGEST_ESCAPE) {
			str_addn(s, block, n);
			n = 0;
		}
	}
	block[n++] = '"';
	str_addn(s, block, n);
}

/* 15 digits if they are the same number again, else 17. cJSON is content with nearly the same one,
 * and loses digits of whole numbers beyond 10^15. */
static void add_number(struct str *s, const cJSON *v)
{
	char text[32];
	int64_t whole;

	if (json_int((const struct json *)v, &whole)) {
		str_addf(s, "%lld", (long long)whole);
		return;
	}
	(void)snprintf(text, sizeof(text), "%.15g", v->valuedouble);
	if (strtod(text, NULL) != v->valuedouble)
		(void)snprintf(text, sizeof(text), "%.17g", v->valuedouble);
	str_add(s, text);
}

static void add_canonical(struct arena *a, struct str *s, const cJSON *v)
{
	size_t n;

	if (cJSON_IsArray(v)) {
		str_addc(s, '[');
		for (const cJSON *m = v->child; m; m = m->next) {
			add_canonical(a, s, m);
			if (m->next)
				str_addc(s, ',');
		}
		str_addc(s, ']');
	} else if (cJSON_IsObject(v)) {
		const cJSON **members = json_sorted(a, v, &n);

		str_addc(s, '{');
		for (size_t i = 0; i < n; i++) {
			if (i > 0)
				str_addc(s, ',');
			json_add_quoted(s, span_of(members[i]->string));
			str_addc(s, ':');
			add_canonical(a, s, members[i]);
		}
		str_addc(s, '}');
	} else if (cJSON_IsString(v)) {
		json_add_quoted(s, span_of(v->valuestring));
	} else if (cJSON_IsNumber(v)) {
		add_number(s, v);
	} else {
		str_add(s, json_text(a, (const struct json *)v));
	}
}

char *json_canonical(struct arena *a, const struct json *v)
{
	struct str s;

	str_init(&s, a, 2 * (size_t)JSON_MAX_TEXT);
	add_canonical(a, &s, raw_const(v));
	return s.ptr;
}

char *json_sha256(struct arena *a, const struct json *v)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	const char *text = json_canonical(scratch, v);

	return sha256_hex(a, text, strlen(text));
}
