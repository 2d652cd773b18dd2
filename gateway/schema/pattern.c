/* Compiles and matches the regular expressions of schemas with PCRE2, within a budget of steps that
 * limits CPU time.
 *
 * PCRE2's own match limit is not enough: it restarts at each position of the text, and ignores the
 * characters that a repetition scans. ecma_translate therefore inserts a callout wherever the
 * search can backtrack, and PCRE2 calls search_count at each of them. */
#include "gateway/schema/pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include "gateway/schema/ecma.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"

enum {
	MAX_MATCH_CALLS = 50 * 1000 * 1000,
	MAX_STACK_BYTES = 48 * 1024 * 1024,
	BYTES_PER_STEP = 8,
	RESCANNED_BYTES_PER_STEP = 32,
	STEPS_PER_SEARCH = 2,
};

struct program {
	pcre2_code *code;
	bool is_native; /* compiled by the JIT, which is not available everywhere */
	struct ecma_cost cost;
};

struct pattern {
	const char *text;
	struct program ecma;
	struct program perl; /* compiled only if it differs from `ecma` */
};

struct search {
	int64_t steps;
	int64_t steps_per_callout;
	size_t position; /* the offset in the text at the last callout */
};

static void code_free(void *code)
{
	pcre2_code_free(code);
}

/* Compiles a translated pattern. Returns 0 or the error code of PCRE2. */
static int code_compile(struct arena *a, const char *source, struct program *ret)
{
	const uint32_t options = PCRE2_UTF | PCRE2_DOLLAR_ENDONLY | PCRE2_MATCH_UNSET_BACKREF |
				 PCRE2_NEVER_BACKSLASH_C | PCRE2_DUPNAMES;
	pcre2_compile_context *context = pcre2_compile_context_create(NULL);
	PCRE2_SIZE offset;
	int error = 0;

	if (!context)
		abort();
	pcre2_set_newline(context, PCRE2_NEWLINE_LF);
	pcre2_set_compile_extra_options(context, PCRE2_EXTRA_ALLOW_SURROGATE_ESCAPES);
	ret->code = pcre2_compile(
		(PCRE2_SPTR)source, PCRE2_ZERO_TERMINATED, options, &error, &offset, context);
	pcre2_compile_context_free(context);
	if (!ret->code)
		return error;
	arena_defer(a, code_free, ret->code);
	ret->is_native = pcre2_jit_compile(ret->code, PCRE2_JIT_COMPLETE) == 0;
	return 0;
}

/* Translates and compiles a pattern. If it is too large for PCRE2, the compact translation is
 * tried, unless the pattern has back references. Returns 0 or the error code of PCRE2. */
static int program_compile(struct arena *a, struct arena *scratch, const char *text,
	unsigned int flags, struct program *ret)
{
	const int error = code_compile(a, ecma_translate(scratch, text, flags, &ret->cost), ret);

	if (error != PCRE2_ERROR_PATTERN_TOO_LARGE || ret->cost.has_back_reference)
		return error;
	return code_compile(
		a, ecma_translate(scratch, text, flags | ECMA_COMPACT, &ret->cost), ret);
}

const struct pattern *pattern_compile(struct arena *a, const char *text, struct err *err)
{
	AUTO(arena_auto) struct arena *scratch = arena_new();
	struct pattern *p = arena_alloc(a, sizeof(*p));
	PCRE2_UCHAR message[128];
	struct ecma_cost cost;
	int error;

	if (strlen(text) > ECMA_MAX_PATTERN) {
		err_set(err, ERR_LIMIT, "it is longer than %d bytes", ECMA_MAX_PATTERN);
		return NULL;
	}
	p->text = arena_dup(a, text);
	error = program_compile(a, scratch, text, 0, &p->ecma);
	/* If the pattern means something else in Perl, compile that too, for lenient validation. It
	 * becomes the main program if the ECMA-262 version has failed to compile. */
	if (!str_eq(ecma_translate(scratch, text, 0, &cost),
		    ecma_translate(scratch, text, ECMA_LIKE_PERL, &cost)))
		(void)program_compile(
			a, scratch, text, ECMA_LIKE_PERL, error ? &p->ecma : &p->perl);
	if (p->ecma.code)
		return p;
	(void)pcre2_get_error_message(error, message, sizeof(message));
	err_set(err, ERR_INVALID, "%s", (const char *)message);
	return NULL;
}

const char *pattern_text(const struct pattern *p)
{
	return p->text;
}

static size_t program_bytes(const struct program *p)
{
	size_t compiled = 0;
	size_t native = 0;

	(void)pcre2_pattern_info(p->code, PCRE2_INFO_SIZE, &compiled);
	(void)pcre2_pattern_info(p->code, PCRE2_INFO_JITSIZE, &native);
	return compiled + native;
}

size_t pattern_bytes(const struct pattern *p)
{
	return program_bytes(&p->ecma) + (p->perl.code ? program_bytes(&p->perl) : 0);
}

/* The PCRE2 callout. It charges the search for its work since the last callout, and aborts it when
 * no steps are left. */
static int search_count(pcre2_callout_block *block, void *arg)
{
	struct search *s = arg;
	const size_t at = block->current_position;
	const size_t moved = at > s->position ? at - s->position : s->position - at;

	s->position = at;
	s->steps -= s->steps_per_callout + (int64_t)(moved / BYTES_PER_STEP);
	return s->steps < 0 ? PCRE2_ERROR_CALLOUT : 0;
}

static void memory_init(struct pattern_memory *m)
{
	m->data = pcre2_match_data_create(1, NULL);
	m->context = pcre2_match_context_create(NULL);
	if (!m->data || !m->context)
		abort();
	pcre2_set_match_limit(m->context, MAX_MATCH_CALLS);
	pcre2_set_heap_limit(m->context, MAX_STACK_BYTES / 1024);
}

/* Allocates a large JIT stack. Returns false if there is one already, or if the allocation fails.
 * Most searches fit into the 32 kB that PCRE2 takes from the thread's stack. */
static bool memory_grow(struct pattern_memory *m)
{
	if (m->stack)
		return false;
	m->stack = pcre2_jit_stack_create(MAX_STACK_BYTES, MAX_STACK_BYTES, NULL);
	pcre2_jit_stack_assign(m->context, NULL, m->stack);
	return m->stack != NULL;
}

void pattern_memory_fini(struct pattern_memory *m)
{
	if (!m->data)
		return;
	pcre2_match_data_free(m->data);
	pcre2_match_context_free(m->context);
	pcre2_jit_stack_free(m->stack);
}

/* Runs a search and subtracts its work from *steps. Each callout is also charged for the bytes that
 * PCRE2 may have scanned without advancing. */
static bool program_matches(
	const struct program *p, struct span text, struct pattern_memory *m, int64_t *steps)
{
	const size_t max_rescanned = p->cost.has_back_reference || p->cost.longest_run > text.n
					     ? text.n
					     : p->cost.longest_run;
	struct search s = { .steps = *steps - STEPS_PER_SEARCH - (int64_t)(text.n / BYTES_PER_STEP),
		.steps_per_callout = 1 + (int64_t)(max_rescanned / RESCANNED_BYTES_PER_STEP) };
	int rc;

	if (!m->data)
		memory_init(m);
	pcre2_set_callout(m->context, search_count, &s);
	do {
		rc = (p->is_native ? pcre2_jit_match : pcre2_match)(p->code, (PCRE2_SPTR)text.at,
			text.n, 0, PCRE2_NO_UTF_CHECK, m->data, m->context);
	} while (rc == PCRE2_ERROR_JIT_STACKLIMIT && memory_grow(m));
	/* Any error of PCRE2 counts as running out of steps. */
	*steps = rc >= 0 || rc == PCRE2_ERROR_NOMATCH ? s.steps : -1;
	return rc >= 0;
}

bool pattern_matches(const struct pattern *p, struct span text, bool is_strict,
	struct pattern_memory *m, int64_t *steps)
{
	return program_matches(&p->ecma, text, m, steps) ||
	       (!is_strict && p->perl.code && program_matches(&p->perl, text, m, steps));
}
