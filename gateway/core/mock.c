#include "gateway/core/mock.h"

#include <ctype.h>
#include <strings.h>

#include "gateway/core/contract/contract.h"
#include "gateway/core/contract/finish.h"
#include "gateway/core/fault.h"
#include "gateway/core/http/header.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

/* ---- headers ---- */

const char *mock_header_wrong(const char *name, const char *value)
{
	if (!*name || strlen(name) > MOCK_MAX_HEADER || strlen(value) > MOCK_MAX_HEADER)
		return "the header name is empty, or the name or value is longer than 1024 bytes";
	if (!header_name_is_valid(span_of(name)))
		return "invalid character in the header name";
	for (const char *c = value; *c; c++)
		if (*c < ' ' || *c > '~')
			return "invalid character in the header value";
	return header_is_denied(span_of(name), HEADER_BY_EXAMPLE)
		       ? "the gateway sets this header itself"
		       : NULL;
}

bool example_finish(struct loader *l, void *object)
{
	const struct contract_example *e = object;

	for (size_t i = 0; i < e->n_headers; i++) {
		const char *why = mock_header_wrong(e->headers[i].name, e->headers[i].value);

		if (why)
			return err_set(l->err, ERR_INVALID, "headers[%zu].name: %s", i, why);
	}
	if (mock_header_wrong("type", e->type))
		return field_bad(l, "type", "a media type");
	return e->status <= 5 || e->status >= 200 ||
	       field_bad(l, "status", "a status or its first digit");
}

/* ---- what the client prefers ---- */

struct wish {
	struct span code;    /* empty: none */
	struct span example; /* empty: none */
	struct span accept;  /* empty: everything */
};

static void read_prefer(struct span prefer, struct wish *w)
{
	struct span item;

	while (span_next(&prefer, ',', &item)) {
		struct span rest = item;
		struct span name, value;

		if (!span_next(&rest, '=', &name))
			continue;
		value = span_trim(rest);
		if (value.n >= 2 && value.at[0] == '"' && value.at[value.n - 1] == '"')
			value = (struct span){ value.at + 1, value.n - 2 };
		if (span_is_nocase(name, "code"))
			w->code = value;
		else if (span_is_nocase(name, "example"))
			w->example = value;
	}
}

/* The header as a client may send it: several are one list. */
static void read_wish(const struct core_request *r, struct wish *w)
{
	struct span value;
	size_t n;

	if (!r->header)
		return;
	if (r->header(r->arg, "prefer", &value, &n))
		read_prefer(value, w);
	if (r->header(r->arg, "accept", &value, &n))
		w->accept = value;
}

static unsigned int number(struct span digits)
{
	unsigned int n = 0;

	for (size_t i = 0; i < digits.n && i < 4; i++)
		n = isdigit((unsigned char)digits.at[i]) ? n * 10 + (unsigned)(digits.at[i] - '0')
							 : 9999;
	return n;
}

static bool has_status(const struct contract_operation *op, unsigned int status)
{
	for (size_t i = 0; i < op->n_examples; i++)
		if (op->examples[i].status == status)
			return true;
	return false;
}

/* Which examples may answer: those of a status, of its range, or, when only a name is asked for, of
 * all. Those that an operation usually answers with stand first. */
static unsigned int status_for(const struct contract_operation *op, const struct wish *w)
{
	unsigned int code = number(w->code);

	if (w->code.n > 0)
		return has_status(op, code) ? code : code / 100;
	return w->example.n > 0 ? 0 : op->examples[0].status;
}

static const struct contract_example *choose(
	const struct contract_operation *op, const struct wish *w, bool *ret_exists)
{
	const struct contract_example *best = NULL;
	unsigned int status = status_for(op, w);
	int most = 0;

	for (size_t i = 0; i < op->n_examples; i++) {
		const struct contract_example *e = &op->examples[i];
		int acceptable = *e->type ? accept_weight(w->accept, e->type) : 1000;

		if ((status != 0 || w->code.n > 0) && e->status != status)
			continue;
		if (w->example.n > 0 && !span_is_nocase(w->example, e->name))
			continue;
		*ret_exists = true;
		if (acceptable > most) {
			most = acceptable;
			best = e;
		}
	}
	return best;
}

static int status_of(const struct contract_example *e, const struct wish *w)
{
	if (e->status >= 100)
		return e->status;
	return w->code.n > 0 ? (int)number(w->code) : e->status * 100;
}

void example_answer(const struct contract_example *e, struct verdict *ret)
{
	ret->kind = VERDICT_ANSWER;
	ret->status = e->status;
	ret->content_type = *e->type ? e->type : NULL;
	ret->body = span_of(e->body);
	ret->headers = e->headers;
	ret->n_headers = e->n_headers;
}

void mock_answer(const struct contract_operation *op, const struct core_request *r, struct arena *a,
	struct verdict *ret)
{
	struct wish w = { .code = { "", 0 } };
	const struct contract_example *e;
	bool exists = false;

	read_wish(r, &w);
	e = choose(op, &w, &exists);
	if (e) {
		example_answer(e, ret);
		ret->status = status_of(e, &w);
		return;
	}
	fault_set(a, exists ? REFUSAL_NO_ACCEPTED_EXAMPLE : REFUSAL_NO_EXAMPLE, ret);
}
