/* Percent-decodes the path of a request, and refuses targets that backends could interpret in
 * different ways. */
#include "gateway/core/http/target.h"

#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"

/* Returns why a character is not allowed in a path, or NULL if it is allowed. */
static const char *refused(unsigned char c, bool encoded)
{
	if (c < 0x20 || c == 0x7f || (c == ' ' && !encoded))
		return "control character in the path";
	if (c == '\\' && !encoded)
		return "backslash in the path";
	return c == '#' && !encoded ? "fragment in the path" : NULL;
}

/* Returns whether a character of a path needs neither decoding nor a check, as most do. */
static bool is_ordinary(unsigned char c)
{
	return c > '%' && c != '\\' && c != 0x7f;
}

/* Decodes t->sent into t->path. Returns why the path is refused, or NULL on success. */
static const char *decode(struct arena *a, struct target *t)
{
	const struct span sent = t->sent;
	char *out = arena_alloc(a, sent.n + 1);
	size_t n = 0;

	for (size_t i = 0; i < sent.n; i++) {
		unsigned char c = (unsigned char)sent.at[i];
		bool encoded = c == '%';
		const char *why;

		if (is_ordinary(c)) {
			out[n++] = (char)c;
			continue;
		}
		if (encoded) {
			int high = i + 2 < sent.n ? hex_digit(sent.at[i + 1]) : -1;
			int low = i + 2 < sent.n ? hex_digit(sent.at[i + 2]) : -1;

			if (high < 0 || low < 0)
				return "broken percent sequence";
			c = (unsigned char)(high << 4 | low);
			i += 2;
		}
		why = refused(c, encoded);
		if (why)
			return why;
		if (encoded && c == '/') {
			c = ROUTE_ENCODED_SLASH;
			t->has_encoded_slash = true;
		}
		t->has_encoded_semicolon |= encoded && c == ';';
		t->has_encoded_backslash |= c == '\\';
		out[n++] = (char)c;
	}
	t->path = (struct span){ out, n };
	return NULL;
}

struct span target_with_slashes(struct arena *a, const struct target *t)
{
	static const char slashes[] = { ROUTE_ENCODED_SLASH, '\\', '\0' };
	char *path;

	if (!t->has_encoded_slash && !t->has_encoded_backslash)
		return t->path;
	path = arena_dupn(a, t->path.at, t->path.n);
	for (char *c = path; (c = strpbrk(c, slashes));)
		*c = '/';
	return (struct span){ path, t->path.n };
}

struct span target_cut(const struct target *t)
{
	const char *path = t->path.at;

	for (size_t n = 1; n < t->path.n; n++)
		if (path[n] == ';' || path[n] == '\\' || path[n] == ROUTE_ENCODED_SLASH ||
			(path[n] == '/' && path[n - 1] == '/'))
			return (struct span){ path, n };
	return t->path;
}

/* Returns whether a segment is "." or "..". Servlet containers ignore everything after a ";". */
static bool has_dot_segment(struct span path)
{
	if (!memchr(path.at, '.', path.n))
		return false;
	while (path.n > 0) {
		struct span s = span_before(segment_cut(&path), ';');

		if (s.n > 0 && s.at[0] == '.' && (s.n == 1 || (s.n == 2 && s.at[1] == '.')))
			return true;
	}
	return false;
}

bool target_hides_dot_segment(struct arena *a, const struct target *t)
{
	char *out;
	size_t n = 0;

	if (t->path.n == t->sent.n)
		return false; /* nothing was encoded */
	out = arena_alloc(a, t->path.n);
	/* Decoding at the end of the output undoes any number of encodings in one pass. */
	for (size_t i = 0; i < t->path.n; i++) {
		out[n++] = t->path.at[i];
		while (n >= 3 && out[n - 3] == '%' && hex_digit(out[n - 2]) >= 0 &&
			hex_digit(out[n - 1]) >= 0) {
			out[n - 3] = (char)(hex_digit(out[n - 2]) << 4 | hex_digit(out[n - 1]));
			n -= 2;
		}
		if (out[n - 1] == '\\' || out[n - 1] == ROUTE_ENCODED_SLASH)
			out[n - 1] = '/';
	}
	return has_dot_segment((struct span){ out, n });
}

bool target_read(struct arena *a, struct span raw, struct target *ret, const char **ret_why)
{
	const char *mark = raw.n > 0 ? memchr(raw.at, '?', raw.n) : NULL;
	size_t n = mark ? (size_t)(mark - raw.at) : raw.n;
	struct target t = { .sent = { raw.at, n }, .query = { raw.at + n, raw.n - n } };

	*ret_why = NULL;
	if (n == 0 || raw.at[0] != '/')
		*ret_why = "no path";
	else
		*ret_why = decode(a, &t);
	for (size_t i = 0; !*ret_why && i < t.query.n; i++)
		if ((unsigned char)t.query.at[i] <= ' ' || t.query.at[i] == '#' ||
			t.query.at[i] == 0x7f)
			*ret_why = "fragment or control character in the query";
	if (!*ret_why && has_dot_segment(target_with_slashes(a, &t)))
		*ret_why = "dot segment in the path";
	if (*ret_why)
		return false;
	*ret = t;
	return true;
}

struct span segment_cut_decoded(struct arena *a, struct span *path)
{
	const char *slash = path->at;
	const struct span sent = segment_cut(path);
	struct target decoded;
	const char *why;

	if (!memchr(sent.at, '%', sent.n))
		return sent;
	if (!target_read(a, (struct span){ slash, sent.n + 1 }, &decoded, &why))
		return span_of("");
	return span_from(decoded.path, 1);
}
