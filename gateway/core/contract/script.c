#include "gateway/core/contract/script.h"

#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

/* ---- asking for bodies ---- */

static const char *without_blanks(const char *at)
{
	return at + strspn(at, " \t");
}

/* What follows the word, and the blanks behind it; NULL: it is another one. */
static const char *behind(const char *at, const char *word)
{
	return at && str_starts(at, word) ? without_blanks(at + strlen(word)) : NULL;
}

/* " body 256 kB" → 256; 0: it is nothing like that */
static unsigned int kilobytes_asked(const char *at)
{
	unsigned int n = 0;

	at = behind(without_blanks(at), "body");
	if (at && *at >= '0' && *at <= '9') {
		for (; *at >= '0' && *at <= '9' && n <= SCRIPT_MAX_BODY; at++)
			n = n * 10 + (unsigned int)(*at - '0');
		at = behind(without_blanks(at), "kB");
	} else {
		n = SCRIPT_DEFAULT_BODY;
	}
	return at && (!*at || *at == '\r' || *at == '\n') ? n : 0;
}

bool script_asks(const char *text, uint32_t kilobytes, size_t *ret_bytes, struct err *err)
{
	unsigned int n;

	*ret_bytes = 0;
	if (!str_starts(text, "--!"))
		return true;
	n = kilobytes_asked(text + 3);
	if (n == 0 || n > SCRIPT_MAX_BODY)
		return err_set(err, ERR_INVALID,
			"line 1: expected \"--! body\" or \"--! body N kB\", N from 1 to %d",
			SCRIPT_MAX_BODY);
	if (n > kilobytes / 2)
		return err_set(err, ERR_INVALID,
			"line 1: asks for bodies of %u kB, but hookKilobytes %u allows at most %u kB",
			n, kilobytes, kilobytes / 2);
	*ret_bytes = (size_t)n * 1024;
	return true;
}

size_t script_least_body(const struct contract_script *x, const struct contract_script *y)
{
	size_t a = x ? x->body : 0;
	size_t b = y ? y->body : 0;

	if (a == 0 || b == 0)
		return a + b;
	return a < b ? a : b;
}
