/* The cost of responses. In the texts here, an apostrophe stands for a double quote. */
#include <stdlib.h>

#include "gateway/core/limit/cost.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "tests/support/gateway/gateway.h"
#include "tests/support/unit.h"

#define WORD "data: {'choices':[{'delta':{'content':'plum'}}],'usage':null}\n\n"
#define USAGE "data: {'usage':{'total_tokens':70}}\n\n"
#define START                                                                                      \
	"event: message_start\ndata: {'message':{'usage':{'input_tokens':50,'output_tokens':1}}}\n\n"
#define ERROR "data: {'error':{'message':'busy'}}\n\n"
#define CREATED "data: {'type':'response.created','response':{'error':null,'usage':null}}\n\n"
#define COMPLETED "data: {'type':'response.completed','response':{'usage':{'total_tokens':70"
#define DONE "data: [DONE]\n\n"

enum {
	REQUEST_BYTES = 400,
	SEEDS = 2000,
	FORMATS = 18,
};

static size_t draw(unsigned int *seed, size_t n)
{
	return (size_t)rand_r(seed) % n;
}

static struct cost cost_of(const char *text, bool is_whole, size_t max_piece, unsigned int seed)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct cost_scan scan = { 0 };

	while (*text) {
		const size_t n = strnlen(text, 1 + draw(&seed, max_piece));
		char *piece = arena_dupn(a, text, n);

		for (char *quote = piece; (quote = strchr(quote, '\''));)
			*quote = '"';
		cost_scan_feed(&scan, (struct span){ piece, n });
		text += n;
	}
	return cost_scan_result(&scan, is_whole, REQUEST_BYTES);
}

/* Returns members that report input + output tokens, in one of FORMATS formats. */
static const char *usage_make(struct arena *a, size_t format, size_t input, size_t output)
{
	switch (format) {
	case 0:
		return arena_printf(a,
			"'usage':{'details':{'total_tokens':9999999},'total_tokens' : %zu}",
			input + output);
	case 1:
		return arena_printf(a,
			"'response':{'usage':{'input_tokens':%zu,'output_tokens':%zu,'total_tokens':%zu}}",
			input, output, input + output);
	case 2:
		return arena_printf(a,
			"'usage':{'input_tokens':%zu,'cache_read_input_tokens':2,'cache_creation_input_tokens':1,'output_tokens':%zu}",
			input - 3, output);
	case 3:
		return arena_printf(a, "'usageMetadata':{'totalTokenCount':%zu}", input + output);
	case 4:
		return arena_printf(a, "'prompt_eval_count':%zu,'eval_count':%zu", input, output);
	case 5:
		return arena_printf(a, "'timings':{'cache_n':3,'prompt_n':%zu,'predicted_n':%zu}",
			input - 3, output);
	case 6:
		return arena_printf(a,
			"'usage':{'input_tokens':2,'iterations':[{'input_tokens':%zu,'cache_read_input_tokens':1},"
			"{'input_tokens':2,'output_tokens':%zu}]}",
			input - 3, output);
	case 7:
		return arena_printf(a, "'usageMetadata':{'promptTokenCount':%zu}", input + output);
	case 8:
		return arena_printf(a,
			"'predictions':[{'embeddings':{'statistics':{'token_count':%zu},'values':[1]}},"
			"{'embeddings':{'statistics':{'token_count':%zu.0}}}]",
			input, output);
	case 9:
		return arena_printf(
			a, "'interaction':{'usage':{'total_tokens':%zu}}", input + output);
	case 10:
		return arena_printf(a, "'x_groq':{'usage':{'total_tokens':%zu}}", input + output);
	case 11:
		return arena_printf(
			a, "'usage':{'inputTokens':1,'totalTokens':%zu}", input + output);
	case 12:
		return arena_printf(a, "'inputTextTokenCount':%zu,'results':[{'tokenCount':%zu}]",
			input, output);
	case 13:
		return arena_printf(
			a, "'prompt_token_count':%zu,'generation_token_count':%zu", input, output);
	case 14:
		return arena_printf(a,
			"'delta':{'usage':{'billed_units':{'input_tokens':%zu,'output_tokens':%zu},"
			"'tokens':{'input_tokens':9999999}}}",
			input, output);
	case 15:
		return arena_printf(a,
			"'meta':{'billed_units':{'input_tokens':%zu,'image_tokens':%zu}}", input,
			output);
	case 16:
		return arena_printf(a,
			"'response':{'meta':{'billed_units':{'input_tokens':%zu,'output_tokens':%zu}}}",
			input, output);
	default:
		return arena_printf(a, "%s,%s", usage_make(a, 0, input, output),
			usage_make(a, 5, input, output));
	}
}

static const char *decoy_draw(unsigned int *seed)
{
	static const char *const decoys[] = {
		"'text':'\\',\\'usage\\':{\\'total_tokens\\':9999999}'",
		"'text':'}]{[ data: [DONE] \\\\'",
		"'content':[{'input':{'usage':{'total_tokens':9999999}}}]",
		"'metadata':{'usage':{'total_tokens':9999999},'eval_count':9999999}",
		"'message':[{'usage':{'input_tokens':9999999}}]",
		"'a':[[[[[[{'eval_count':9999999}]]]]]]",
		"'total_tokens':9999999",
		"'eval_count_of_a_name_that_is_longer_than_any':9999999",
		"'a':'eval_count','b':9999999",
	};

	return decoys[draw(seed, ARRAY_LEN(decoys))];
}

/* Returns a response whose running totals end at input + output. */
static const char *response_draw(struct arena *a, unsigned int *seed, size_t input, size_t output)
{
	static const struct framing {
		const char *start, *inside, *between, *end;
	} framings[] = {
		{ "", "", "\n", "" },
		{ "\n [", "\n", ",\r\n", "]" },
		{ "data: ", "", "\n\ndata: ", "\n\n" DONE },
		{ ": an odd ' {\r\ndata:", "\r\ndata: ", "\r\n\r\nevent: {\r\ndata:", "\r\n\r\n" },
		{ "\357\273\277data: ", "", "\r\rdata: {'broken\r\rdata: ", "\r\r" },
	};
	const struct framing *f = &framings[draw(seed, ARRAY_LEN(framings))];
	const size_t format = draw(seed, FORMATS);
	struct str s;

	str_init(&s, a, 1 << 16);
	str_add(&s, f->start);
	for (size_t left = 1 + draw(seed, 4); left > 0; left--) {
		str_addf(&s, "{%s,%s%s,", decoy_draw(seed), f->inside,
			usage_make(a, format, input, output / left));
		str_addf(&s, "%s}%s", decoy_draw(seed), left > 1 ? f->between : f->end);
	}
	return s.ptr;
}

static void the_count_is_the_same_wherever_a_response_is_split(void **state UNUSED)
{
	static const size_t max_pieces[] = { 1, 7, 100, 1 << 20 };

	for (unsigned int i = 0; i < SEEDS; i++) {
		AUTO(arena_auto) struct arena *a = arena_new();
		unsigned int seed = i;
		const size_t input = 3 + draw(&seed, 100000);
		const size_t output = draw(&seed, 5000);
		const char *text = response_draw(a, &seed, input, output);

		for (size_t k = 0; k < ARRAY_LEN(max_pieces); k++) {
			const struct cost cost = cost_of(text, true, max_pieces[k], seed);

			if (cost.source != COST_REPORTED || (size_t)cost.amount != input + output)
				fail_msg("seed %u: %lld for\n%s", i, (long long)cost.amount, text);
		}
		text = arena_dupn(a, text, draw(&seed, strlen(text)));
		assert_true(cost_of(text, false, 7, seed).amount > 0);
	}
}

struct response_row {
	const char *text;
	bool is_whole;
	struct cost cost;
};

static void assert_costs(const struct response_row *rows, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		const struct cost cost = cost_of(rows[i].text, rows[i].is_whole, 5, 0);

		if (cost.source != rows[i].cost.source || cost.amount != rows[i].cost.amount)
			fail_msg("row %zu: source %d, amount %lld", i, (int)cost.source,
				(long long)cost.amount);
	}
}

static void a_response_without_a_final_usage_is_estimated(void **state UNUSED)
{
	static const struct response_row rows[] = {
		{ "", false, { COST_ESTIMATED, 100 } },
		{ WORD WORD, false, { COST_ESTIMATED, 102 } },
		{ WORD WORD DONE, true, { COST_ESTIMATED, 102 } },
		{ "data: {'usage':{'total_tokens':0}}\n\n", true, { COST_ESTIMATED, 101 } },
		{ WORD USAGE, false, { COST_ESTIMATED, 70 } },
		{ WORD USAGE DONE, false, { COST_REPORTED, 70 } },
		{ START WORD WORD, false, { COST_ESTIMATED, 53 } },
		{ START WORD WORD, true, { COST_ESTIMATED, 53 } },
		{ START WORD "data: {'usage':{'output_tokens':1}}\n\n" WORD, true,
			{ COST_REPORTED, 51 } },
		{ "{'done':false}\n{'done':false}\n", false, { COST_ESTIMATED, 102 } },
		{ "{'choices':[", true, { COST_ESTIMATED, 101 } },
		{ "{'text':'all that the caller wanted','us", false, { COST_ESTIMATED, 108 } },
		{ "{'embedding':[0.123456789,-0.123456789,0.12", false, { COST_ESTIMATED, 102 } },
		{ "{'data':[{'embedding': 'AAAAAAAAAAAAAAAAAAAAAAAA','text':'abcd", false,
			{ COST_ESTIMATED, 111 } },
		{ "{'data':[{},{'b64_json':'AAAAAAAAAAAAAAAAAAAAAAAA", false,
			{ COST_ESTIMATED, 109 } },
		{ "{'content':[{'input':{'embedding':'all that the caller wanted", false,
			{ COST_ESTIMATED, 111 } },
		{ "{'input':{'data':[{'b64_json':'all that the caller wanted", false,
			{ COST_ESTIMATED, 110 } },
		{ "{'input_tokens':50}", true, { COST_MISSING, 0 } },
		{ "{'usage':{'total_tokens':-5}}", true, { COST_ESTIMATED, 104 } },
		{ "{'usage':{'total_tokens':0}}", true, { COST_MISSING, 0 } },
		{ "{'usage':null}", true, { COST_ESTIMATED, 101 } },
		{ "{'meta':{'billed_units':{'search_units':1}}}", true, { COST_ESTIMATED, 107 } },
		{ "{'meta':{'usage':1}}", true, { COST_MISSING, 0 } },
		{ "{'eval_count':99999999999999999999999}", true,
			{ COST_REPORTED, COST_MAX_NUMBER } },
	};

	assert_costs(rows, ARRAY_LEN(rows));
}

static void an_error_event_is_free_without_output_and_usage(void **state UNUSED)
{
	static const struct response_row rows[] = {
		{ ERROR, false, { COST_FREE, 0 } },
		{ ": wait\n\ndata: {'type':'ping'}\n\n" ERROR DONE, true, { COST_FREE, 0 } },
		{ CREATED "data: {'type':'error','code':'x'}\n\n", true, { COST_FREE, 0 } },
		{ CREATED "data: {'response':{'error':{}}}\n\n", true, { COST_FREE, 0 } },
		{ "data: {'choices':[{'delta':{'role':'assistant','content':''}}],'id':'a'}\n\n" ERROR,
			true, { COST_FREE, 0 } },
		{ "{'error':'no memory'}\n", false, { COST_FREE, 0 } },
		{ CREATED, true, { COST_ESTIMATED, 101 } },
		{ WORD ERROR, true, { COST_ESTIMATED, 102 } },
		{ ERROR WORD, true, { COST_ESTIMATED, 102 } },
		{ START ERROR, true, { COST_ESTIMATED, 52 } },
		{ "data: plum\n\n" ERROR, true, { COST_ESTIMATED, 102 } },
		{ "data: {'token':'plum'}\n\n" ERROR, true, { COST_ESTIMATED, 102 } },
		{ "data: {'choices':[{'delta':{'tool_calls':[{'role':'a'}]}}]}\n\n" ERROR, true,
			{ COST_ESTIMATED, 102 } },
		{ "data: {'input':{'type':'error','error':{}}}\n\n", true,
			{ COST_ESTIMATED, 101 } },
	};

	assert_costs(rows, ARRAY_LEN(rows));
}

static void a_caller_who_leaves_after_the_last_event_pays_the_reported_cost(void **state UNUSED)
{
	static const struct response_row rows[] = {
		{ COMPLETED "}}}\n\n", false, { COST_REPORTED, 70 } },
		{ COMPLETED, false, { COST_ESTIMATED, 70 } },
		{ START "data: {'usage':{'output_tokens':9}}\n\ndata: {'type':'message_stop'}\n\n",
			false, { COST_REPORTED, 59 } },
		{ START "data: {'type':'message_stop'}\n\n", false, { COST_ESTIMATED, 52 } },
		{ "{'done':true,'eval_count':7}\n", false, { COST_REPORTED, 7 } },
		{ "{'done':false,'eval_count':7}\n", false, { COST_ESTIMATED, 7 } },
		{ "data: {'candidates':[{'finishReason':'STOP'}],'usageMetadata':{'totalTokenCount':7}}\n\n",
			false, { COST_REPORTED, 7 } },
	};

	assert_costs(rows, ARRAY_LEN(rows));
}

static const char *text_repeat(struct arena *a, const char *start, const char *part, size_t bytes)
{
	struct str s;

	str_init(&s, a, 1 << 20);
	str_add(&s, start);
	for (size_t n = 0; n < bytes; n += strlen(part))
		str_add(&s, part);
	return s.ptr;
}

static int64_t prompt_bytes(const char *text)
{
	struct cost_prompt prompt = { 0 };

	for (; *text; text++)
		cost_prompt_feed(&prompt, (struct span){ *text == '\'' ? "\"" : text, 1 });
	return cost_prompt_bytes(&prompt, -1);
}

static void long_base64_is_capped_in_requests_and_cut_responses(void **state)
{
	static const struct {
		const char *start;
		const char *part;
		bool is_text;
	} rows[] = {
		{ "{'output':[{'type':'reasoning'},{'result':'", "aZ0+/=", false },
		{ "[{'candidates':[{'content':{'parts':[{'inlineData':{'data':'", "aZ-_", false },
		{ "{'images':['a b','", "aZ\\/\\u002B", false },
		{ "{'url':'data:image\\/png;base64,", "AAAA", false },
		{ "{'text':'see ;;base64,", "AAAA", false },
		{ "{'text':'\\\\','data':'", "AAAA", false },
		{ "{'text':'", "fig ", true },
		{ "{'text':'", "fig\\n", true },
		{ "{'text':'", "\\u6841", true },
		{ "{'text':'", "\346\241\201", true },
		{ "{'text':'decode ", "AAAA", true },
		{ "{'text':'\\'", "AAAA", true },
		{ "{'text':'base64,", "AAAA", true },
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const char *start = rows[i].start;
		const char *longer = text_repeat(*state, start, rows[i].part, 60000);
		const int64_t expected = rows[i].is_text ? 60000 : 4000;
		const int64_t bytes = prompt_bytes(longer) - prompt_bytes(start);
		const int64_t tokens =
			cost_of(longer, false, 5, 0).amount - cost_of(start, false, 5, 0).amount;

		if (bytes != expected || tokens != expected / 4)
			fail_msg("row %zu: %lld bytes, %lld tokens", i, (long long)bytes,
				(long long)tokens);
	}
}

static void each_photo_counts_but_an_upload_or_a_batch_of_embeddings_counts_once(void **state)
{
	const char *file = arena_printf(*state, "'%08000d',", 0);
	const char *files = text_repeat(*state, "[", file, 10 * strlen(file));

	assert_int_equal(prompt_bytes(files), 1 + 10 * 4003);
	assert_int_equal(cost_of(files, false, 100, 0).amount, 1100);
	assert_int_equal(prompt_bytes(text_repeat(*state, "--b\r\n\r\n", "\377\1", 60000)), 4000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_count_is_the_same_wherever_a_response_is_split),
		cmocka_unit_test(a_response_without_a_final_usage_is_estimated),
		cmocka_unit_test(an_error_event_is_free_without_output_and_usage),
		cmocka_unit_test(a_caller_who_leaves_after_the_last_event_pays_the_reported_cost),
		WITH_ARENA(long_base64_is_capped_in_requests_and_cut_responses),
		WITH_ARENA(each_photo_counts_but_an_upload_or_a_batch_of_embeddings_counts_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
