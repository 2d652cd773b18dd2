#include <ctype.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/http/segment.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

static bool segment_ok(const char *at, size_t n, struct err *err)
{
	if (n == 0)
		return err_set(
			err, ERR_INVALID, "has an empty segment (\"//\", or \"/\" at the end)");
	if (at[0] == '.' && (n == 1 || (n == 2 && at[1] == '.')))
		return err_set(err, ERR_INVALID, "the segment \"%.*s\" is not allowed", (int)n, at);
	for (size_t i = 0; i < n; i++)
		if (iscntrl((unsigned char)at[i]) || strchr("\\;?#", at[i]))
			return err_set(err, ERR_INVALID,
				"the character \"%c\" is not allowed in a path",
				iscntrl((unsigned char)at[i]) ? ' ' : at[i]);
	return true;
}

static bool plain(const char *at, size_t n, bool last, struct err *err)
{
	(void)last;
	if (memchr(at, '{', n) || memchr(at, '}', n))
		return err_set(err, ERR_INVALID, "a base path cannot have parameters");
	return segment_ok(at, n, err);
}

static bool templated(const char *at, size_t n, bool last, struct err *err)
{
	if (n == 1 && at[0] == '*' && last)
		return true;
	if (memchr(at, '*', n))
		return err_set(err, ERR_INVALID, "\"*\" is allowed only as the whole last segment");
	if (!segment_parameters_ok((struct span){ at, n }, err))
		return false;
	return segment_ok(at, n, err);
}

static bool segments_ok(const char *path,
	bool (*ok)(const char *at, size_t n, bool last, struct err *err), struct err *err)
{
	int segments = 0;

	if (strlen(path) > CONTRACT_MAX_TEXT)
		return err_set(
			err, ERR_LIMIT, "the path is longer than %d bytes", CONTRACT_MAX_TEXT);
	while (*path) {
		size_t n;

		if (*path != '/')
			return err_set(
				err, ERR_INVALID, "\"%.100s\" does not begin with \"/\"", path);
		if (++segments > CONTRACT_MAX_SEGMENTS)
			return err_set(err, ERR_LIMIT, "the path has more than %d segments",
				CONTRACT_MAX_SEGMENTS);
		n = strcspn(++path, "/");
		if (!ok(path, n, path[n] == '\0', err))
			return false;
		path += n;
	}
	return true;
}

bool contract_base_path_ok(const char *path, struct err *err)
{
	return segments_ok(path, plain, err);
}

bool contract_template_ok(const char *path, struct err *err)
{
	if (str_empty(path))
		return err_set(err, ERR_INVALID, "the path is empty, expected \"/…\"");
	return str_eq(path, "/") || segments_ok(path, templated, err);
}

uint32_t contract_template_segment(const char *path, const char *at)
{
	uint32_t n = 0;

	for (; path < at; path++)
		n += *path == '/';
	return n;
}

bool contract_template_takes_rest(const char *path, uint32_t spanning)
{
	return str_ends(path, "/*") ||
	       spanning == contract_template_segment(path, strchr(path, '\0'));
}

char *contract_template_shape(struct arena *a, const char *path)
{
	char *shape = arena_alloc(a, strlen(path) + 1);
	bool inside = false;
	size_t n = 0;

	for (; *path; path++) {
		if (*path == '}' && path[1] != '{')
			inside = false;
		if (!inside)
			shape[n++] = *path;
		if (*path == '{')
			inside = true;
	}
	return shape;
}
