#include "gateway/core/limit/cost.h"

#include <sys/param.h>

#include "lib/base/attr.h"

enum {
	BYTES_PER_TOKEN = 4,
	FRAME_LENGTH_BYTES = 4,
};

enum framing {
	FRAMING_UNKNOWN,
	FRAMING_JSON,
	FRAMING_EVENTS,
	FRAMING_BINARY,
};

/* The object that surrounds a position. */
enum scope {
	SCOPE_OTHER, /* an unknown object, or no object */
	SCOPE_ROOT,
	SCOPE_RESPONSE, /* the object that an event wraps */
	SCOPE_MESSAGE,
	SCOPE_USAGE,
	SCOPE_METADATA,
	SCOPE_TIMINGS,
	SCOPE_ITERATION,
	SCOPE_META,
	SCOPE_BILLED_UNITS,
	SCOPE_PREDICTION,
	SCOPE_EMBEDDINGS,
	SCOPE_STATISTICS,
	SCOPE_RESULT,
	SCOPE_CANDIDATE,
	SCOPE_CHOICE,
	SCOPE_DELTA,
};

enum format {
	FORMAT_NONE,
	FORMAT_OPENAI,
	FORMAT_ANTHROPIC,
	FORMAT_GEMINI,
	FORMAT_OLLAMA,
	FORMAT_LLAMA_CPP,
	FORMAT_ANTHROPIC_ITERATIONS,
	FORMAT_GEMINI_EMBEDDINGS,
	FORMAT_VERTEX,
	FORMAT_BEDROCK,
	FORMAT_BEDROCK_TITAN,
	FORMAT_BEDROCK_LLAMA,
	FORMAT_COHERE,
	FORMATS,
};

enum role {
	ROLE_NONE,
	ROLE_USAGE,   /* shows that the call had a cost, even if no number in it is known */
	ROLE_SUMMAND, /* is added up over the items of a list */
	ROLE_TYPE,    /* names the type of the event */
	ROLE_ERROR,   /* reports an error, if it is an object or a text */
	ROLE_END,     /* marks the last event, if it is true or a text */
	ROLE_CHOICES, /* contains all output of the event */
	ROLE_LABEL,   /* a text in the choices that is not output */
};

/* A member opens a scope, is a number in the sum of its format, or has another role. Whole paths
 * are matched, because the arguments of a tool may have the same names. */
static const struct cost_member {
	enum scope parent;
	const char *name;
	enum scope opens; /* if its value is an object */
	enum scope items; /* if its value is an array of objects */
	enum format format;
	enum role role;
} members[] = {
	{ SCOPE_ROOT, "usage", .opens = SCOPE_USAGE, .role = ROLE_USAGE },
	{ SCOPE_ROOT, "response", .opens = SCOPE_RESPONSE },
	{ SCOPE_ROOT, "message", .opens = SCOPE_MESSAGE },
	{ SCOPE_ROOT, "usageMetadata", .opens = SCOPE_METADATA, .role = ROLE_USAGE },
	{ SCOPE_ROOT, "timings", .opens = SCOPE_TIMINGS },
	{ SCOPE_RESPONSE, "usage", .opens = SCOPE_USAGE, .role = ROLE_USAGE },
	{ SCOPE_MESSAGE, "usage", .opens = SCOPE_USAGE, .role = ROLE_USAGE },
	{ SCOPE_USAGE, "total_tokens", .format = FORMAT_OPENAI },
	{ SCOPE_USAGE, "input_tokens", .format = FORMAT_ANTHROPIC },
	{ SCOPE_USAGE, "output_tokens", .format = FORMAT_ANTHROPIC },
	{ SCOPE_USAGE, "cache_read_input_tokens", .format = FORMAT_ANTHROPIC },
	{ SCOPE_USAGE, "cache_creation_input_tokens", .format = FORMAT_ANTHROPIC },
	{ SCOPE_METADATA, "totalTokenCount", .format = FORMAT_GEMINI },
	{ SCOPE_ROOT, "prompt_eval_count", .format = FORMAT_OLLAMA },
	{ SCOPE_ROOT, "eval_count", .format = FORMAT_OLLAMA },
	{ SCOPE_TIMINGS, "cache_n", .format = FORMAT_LLAMA_CPP },
	{ SCOPE_TIMINGS, "prompt_n", .format = FORMAT_LLAMA_CPP },
	{ SCOPE_TIMINGS, "predicted_n", .format = FORMAT_LLAMA_CPP },

	/* The streams of Groq, Gemini's Interactions and Cohere */
	{ SCOPE_ROOT, "x_groq", .opens = SCOPE_RESPONSE },
	{ SCOPE_ROOT, "interaction", .opens = SCOPE_RESPONSE },
	{ SCOPE_ROOT, "delta", .opens = SCOPE_RESPONSE },

	/* Anthropic's compaction and advisors */
	{ SCOPE_USAGE, "iterations", .items = SCOPE_ITERATION },
	{ SCOPE_ITERATION, "input_tokens", .format = FORMAT_ANTHROPIC_ITERATIONS,
		.role = ROLE_SUMMAND },
	{ SCOPE_ITERATION, "output_tokens", .format = FORMAT_ANTHROPIC_ITERATIONS,
		.role = ROLE_SUMMAND },
	{ SCOPE_ITERATION, "cache_read_input_tokens", .format = FORMAT_ANTHROPIC_ITERATIONS,
		.role = ROLE_SUMMAND },
	{ SCOPE_ITERATION, "cache_creation_input_tokens", .format = FORMAT_ANTHROPIC_ITERATIONS,
		.role = ROLE_SUMMAND },

	/* The embeddings of Gemini and Vertex AI */
	{ SCOPE_METADATA, "promptTokenCount", .format = FORMAT_GEMINI_EMBEDDINGS },
	{ SCOPE_ROOT, "predictions", .items = SCOPE_PREDICTION },
	{ SCOPE_PREDICTION, "embeddings", .opens = SCOPE_EMBEDDINGS },
	{ SCOPE_EMBEDDINGS, "statistics", .opens = SCOPE_STATISTICS },
	{ SCOPE_STATISTICS, "token_count", .format = FORMAT_VERTEX, .role = ROLE_SUMMAND },

	/* Bedrock */
	{ SCOPE_USAGE, "totalTokens", .format = FORMAT_BEDROCK },
	{ SCOPE_ROOT, "inputTextTokenCount", .format = FORMAT_BEDROCK_TITAN },
	{ SCOPE_ROOT, "results", .items = SCOPE_RESULT },
	{ SCOPE_RESULT, "tokenCount", .format = FORMAT_BEDROCK_TITAN, .role = ROLE_SUMMAND },
	{ SCOPE_ROOT, "prompt_token_count", .format = FORMAT_BEDROCK_LLAMA },
	{ SCOPE_ROOT, "generation_token_count", .format = FORMAT_BEDROCK_LLAMA },

	/* Cohere */
	{ SCOPE_ROOT, "meta", .opens = SCOPE_META },
	{ SCOPE_RESPONSE, "meta", .opens = SCOPE_META },
	{ SCOPE_META, "billed_units", .opens = SCOPE_BILLED_UNITS, .role = ROLE_USAGE },
	{ SCOPE_USAGE, "billed_units", .opens = SCOPE_BILLED_UNITS },
	{ SCOPE_BILLED_UNITS, "input_tokens", .format = FORMAT_COHERE },
	{ SCOPE_BILLED_UNITS, "output_tokens", .format = FORMAT_COHERE },
	{ SCOPE_BILLED_UNITS, "image_tokens", .format = FORMAT_COHERE },

	/* The meaning of an event */
	{ SCOPE_ROOT, "type", .role = ROLE_TYPE },
	{ SCOPE_ROOT, "event_type", .role = ROLE_TYPE },
	{ SCOPE_ROOT, "error", .role = ROLE_ERROR },
	{ SCOPE_RESPONSE, "error", .role = ROLE_ERROR },
	{ SCOPE_ROOT, "done", .role = ROLE_END },
	{ SCOPE_ROOT, "candidates", .items = SCOPE_CANDIDATE },
	{ SCOPE_CANDIDATE, "finishReason", .role = ROLE_END },
	{ SCOPE_ROOT, "choices", .items = SCOPE_CHOICE, .role = ROLE_CHOICES },
	{ SCOPE_CHOICE, "finish_reason", .role = ROLE_LABEL },
	{ SCOPE_CHOICE, "delta", .opens = SCOPE_DELTA },
	{ SCOPE_DELTA, "role", .role = ROLE_LABEL },
};

static_assert(ARRAY_LEN(members) == COST_MEMBERS, "each member has a maximum");

/* The bits of cost_json.event. An event without the first two counts as output. */
enum {
	EVENT_IS_QUIET = 1 << 0, /* it has no output, apart from any in its choices */
	EVENT_IS_ERROR = 1 << 1,
	EVENT_IS_LAST = 1 << 2,
};

static const struct {
	const char *name;
	unsigned int bits;
} event_types[] = {
	{ "ping", EVENT_IS_QUIET },
	{ "keepalive", EVENT_IS_QUIET },
	{ "message_start", EVENT_IS_QUIET },
	{ "message-start", EVENT_IS_QUIET },
	{ "stream-start", EVENT_IS_QUIET },
	{ "response.created", EVENT_IS_QUIET },
	{ "response.queued", EVENT_IS_QUIET },
	{ "response.in_progress", EVENT_IS_QUIET },
	{ "error", EVENT_IS_ERROR },
	{ "message_stop", EVENT_IS_LAST },
	{ "message-end", EVENT_IS_LAST },
	{ "stream-end", EVENT_IS_LAST },
	{ "response.completed", EVENT_IS_LAST },
	{ "response.incomplete", EVENT_IS_LAST },
	{ "response.failed", EVENT_IS_LAST },
	{ "interaction.complete", EVENT_IS_LAST },
	{ "interaction.completed", EVENT_IS_LAST },
	{ "image_generation.completed", EVENT_IS_LAST },
	{ "image_edit.completed", EVENT_IS_LAST },
	{ "transcript.text.done", EVENT_IS_LAST },
};

static bool byte_is_digit(char c)
{
	return c >= '0' && c <= '9';
}

static bool byte_is_space(char c)
{
	return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

static int64_t number_append(int64_t number, char digit)
{
	return MIN(number * 10 + (digit - '0'), COST_MAX_NUMBER);
}

/* ---- JSON ---- */

static struct cost_level level_of(const struct cost_json *j)
{
	if (j->depth == 0)
		return (struct cost_level){ SCOPE_OTHER, SCOPE_ROOT };
	if (j->depth > COST_MAX_DEPTH)
		return (struct cost_level){ SCOPE_OTHER, SCOPE_OTHER };
	return j->levels[j->depth];
}

static void level_open(struct cost_json *j, enum scope scope, enum scope items)
{
	if (++j->depth <= COST_MAX_DEPTH)
		j->levels[j->depth] =
			(struct cost_level){ (unsigned char)scope, (unsigned char)items };
}

static const struct cost_member *member_find(const struct cost_json *j)
{
	const struct span name = { j->name, j->name_bytes };
	const enum scope scope = level_of(j).scope;

	for (size_t i = 0; i < ARRAY_LEN(members); i++)
		if (members[i].parent == scope && span_is(name, members[i].name))
			return &members[i];
	return NULL;
}

static void object_open(struct cost_scan *s)
{
	struct cost_json *j = &s->json;
	const enum scope scope = j->member ? j->member->opens : level_of(j).items;

	level_open(j, scope, SCOPE_OTHER);
	if (scope == SCOPE_ROOT && s->framing == FRAMING_JSON)
		s->n_events++;
}

static void array_open(struct cost_scan *s)
{
	struct cost_json *j = &s->json;

	if (j->depth == 0) { /* an array of whole responses */
		level_open(j, SCOPE_OTHER, SCOPE_ROOT);
		return;
	}
	if (j->member && j->member->items != SCOPE_OTHER)
		memset(s->list_sums, 0, sizeof(s->list_sums));
	level_open(j, SCOPE_OTHER, j->member ? j->member->items : SCOPE_OTHER);
}

/* Keeps the maximum of each member, because streams repeat running totals. */
static void number_feed(struct cost_scan *s, char digit)
{
	struct cost_json *j = &s->json;
	const int64_t before = j->number;
	int64_t total;

	if (!j->member || j->member->format == FORMAT_NONE)
		return;
	const ptrdiff_t i = j->member - members;

	total = j->number = number_append(before, digit);
	if (j->member->role == ROLE_SUMMAND)
		total = s->list_sums[i] =
			MIN(s->list_sums[i] - before + j->number, COST_MAX_NUMBER);
	else
		s->is_provisional = j->levels[j->depth - 1].scope == SCOPE_MESSAGE;
	s->has_number = true;
	if (total > s->maxima[i]) {
		s->maxima[i] = total;
		s->n_events = 0;
	}
}

static enum role role_of(const struct cost_member *member)
{
	return member ? member->role : ROLE_NONE;
}

/* Notes what a member's value, a string that is not empty, shows about the event. */
static void text_interpret(struct cost_scan *s)
{
	struct cost_json *j = &s->json;
	const enum role role = role_of(j->member);

	if (role == ROLE_ERROR)
		j->event |= EVENT_IS_ERROR;
	if (role == ROLE_END)
		j->event |= EVENT_IS_LAST;
	if (j->is_in_choices && role != ROLE_LABEL)
		s->has_output = true;
	for (size_t i = 0; role == ROLE_TYPE && i < ARRAY_LEN(event_types); i++)
		if (span_is((struct span){ j->name, j->name_bytes }, event_types[i].name))
			j->event |= event_types[i].bits;
}

/* Notes what the first byte of any other value shows about the event. */
static void value_interpret(struct cost_scan *s, char first)
{
	struct cost_json *j = &s->json;
	const enum role role = role_of(j->member);

	if (role == ROLE_ERROR && first == '{')
		j->event |= EVENT_IS_ERROR;
	if (role == ROLE_END && first == 't')
		j->event |= EVENT_IS_LAST;
	if (role == ROLE_CHOICES && first == '[') {
		j->event |= EVENT_IS_QUIET;
		j->is_in_choices = true;
	}
}

static void level_close(struct cost_scan *s)
{
	struct cost_json *j = &s->json;
	const struct cost_level level = level_of(j);

	j->depth--;
	if (level.items == SCOPE_CHOICE)
		j->is_in_choices = false;
	if (level.scope != SCOPE_ROOT)
		return;
	if (j->event & EVENT_IS_ERROR)
		s->has_error = true;
	else if (!(j->event & EVENT_IS_QUIET))
		s->has_output = true;
	if (j->event & EVENT_IS_LAST && s->has_number)
		s->is_done = true;
	j->event = 0;
}

static void string_feed(struct cost_scan *s, char c)
{
	struct cost_json *j = &s->json;

	if (c == '"' && !j->is_escaped) {
		j->is_in_string = false;
		if (j->is_after_colon && j->name_bytes > 0)
			text_interpret(s);
		j->member = NULL;
		return;
	}
	text_size_add(&s->strings, c);
	j->is_escaped = c == '\\' && !j->is_escaped;
	if (j->name_bytes < sizeof(j->name))
		j->name[j->name_bytes++] = c;
}

static void punctuation_feed(struct cost_scan *s, char c)
{
	struct cost_json *j = &s->json;

	if (j->depth == 0 && c != '{' && c != '[') /* an event of plain text */
		s->has_output = true;
	if (c == '"') {
		j->is_in_string = true;
		text_size_begin_string(&s->strings);
		j->name_bytes = 0;
		return;
	}
	value_interpret(s, c);
	if (c == '{')
		object_open(s);
	else if (c == '[')
		array_open(s);
	else if ((c == '}' || c == ']') && j->depth > 0)
		level_close(s);
	j->is_after_colon = c == ':';
	j->member = c == ':' ? member_find(j) : NULL;
	s->has_usage |= role_of(j->member) == ROLE_USAGE;
	j->number = 0;
}

static void value_feed(struct cost_scan *s, char c)
{
	if (s->json.is_in_string)
		string_feed(s, c);
	else if (byte_is_digit(c))
		number_feed(s, c);
	else if (!byte_is_space(c))
		punctuation_feed(s, c);
}

/* ---- server-sent events ---- */

static void line_end(struct cost_scan *s)
{
	const struct span line = { s->line, s->line_bytes };

	/* OpenAI's SDK disconnects after this line, possibly before the end of the body. */
	if (span_is(line, "data: [DONE]") || span_is(line, "data:[DONE]")) {
		s->is_done = true;
		s->n_events--;
	}
	/* An empty line ends the event, so malformed data cannot hide a later usage. */
	if (line.n == 0)
		s->json = (struct cost_json){ 0 };
	s->line_bytes = 0;
	s->is_in_data = false;
}

static void line_feed(struct cost_scan *s, char c)
{
	if (s->line_bytes < sizeof(s->line))
		s->line[s->line_bytes++] = c;
	if (s->is_in_data) {
		value_feed(s, c);
	} else if (span_is((struct span){ s->line, s->line_bytes }, "data:")) {
		s->is_in_data = true;
		s->is_stream = true;
		s->n_events++;
	}
}

static void events_feed(struct cost_scan *s, char c)
{
	if (c != '\r' && c != '\n')
		line_feed(s, c);
	else if (c == '\r' || !s->is_after_cr)
		line_end(s);
	s->is_after_cr = c == '\r';
}

/* ---- the binary event stream of AWS ---- */

/* Counts the frames, each of which begins with its whole length in network byte order. */
static void frames_feed(struct cost_scan *s, char c)
{
	if (s->frame_bytes++ < FRAME_LENGTH_BYTES) {
		s->frame_length = s->frame_length << 8 | (unsigned char)c;
	} else if (s->frame_bytes >= s->frame_length) {
		s->frame_bytes = s->frame_length = 0;
		s->n_events++;
	}
}

/* ---- the whole response ---- */

/* Skips whitespace and the bytes of a byte order mark. */
static enum framing framing_of(char first, bool is_stream)
{
	if (first == '\0' && is_stream)
		return FRAMING_BINARY;
	if (byte_is_space(first) || (unsigned char)first >= 0x80)
		return FRAMING_UNKNOWN;
	return first == '{' || first == '[' ? FRAMING_JSON : FRAMING_EVENTS;
}

void cost_scan_feed(struct cost_scan *s, struct span bytes)
{
	for (size_t i = 0; i < bytes.n; i++) {
		if (s->framing == FRAMING_UNKNOWN)
			s->framing = (unsigned char)framing_of(bytes.at[i], s->is_stream);
		if (s->framing == FRAMING_JSON)
			value_feed(s, bytes.at[i]);
		else if (s->framing == FRAMING_EVENTS)
			events_feed(s, bytes.at[i]);
		else if (s->framing == FRAMING_BINARY)
			frames_feed(s, bytes.at[i]);
	}
}

/* Returns the largest sum, because a response may report the same tokens in several formats. */
static int64_t tokens_reported(const struct cost_scan *s)
{
	int64_t sums[FORMATS] = { 0 };
	int64_t largest = s->header_tokens;

	for (size_t i = 0; i < ARRAY_LEN(members); i++) {
		sums[members[i].format] += s->maxima[i];
		largest = MAX(largest, sums[members[i].format]);
	}
	return largest;
}

/* Returns the size of a response's strings. All of its base64 counts as one file, because a batch
 * of embeddings has thousands of runs. */
static int64_t strings_bytes(const struct text_size *s)
{
	return s->all_bytes - s->base64_bytes + MIN(s->capped_bytes, TEXT_SIZE_MAX_FILE_BYTES);
}

struct cost cost_scan_result(const struct cost_scan *s, bool is_whole, int64_t request_bytes)
{
	const int64_t reported = tokens_reported(s);
	const int64_t known = reported > 0 ? reported : request_bytes / BYTES_PER_TOKEN;
	const bool is_finished = s->is_done || (is_whole && s->json.depth == 0);
	const bool is_unreadable = s->has_usage && !s->has_number && reported == 0;

	if (s->has_error && !s->has_output && reported == 0)
		return (struct cost){ COST_FREE, 0 };
	if (is_finished && !s->is_stream && !is_unreadable)
		return (struct cost){ reported > 0 ? COST_REPORTED : COST_MISSING, reported };
	if (is_finished && reported > 0 && !s->is_provisional)
		return (struct cost){ COST_REPORTED, reported };
	/* A single JSON value has all its text before the usage, so a caller could stop there. */
	if (!s->is_stream && s->n_events <= 1 && reported == 0)
		return (struct cost){ COST_ESTIMATED,
			MAX(known + strings_bytes(&s->strings) / BYTES_PER_TOKEN, 1) };
	return (struct cost){ COST_ESTIMATED, MAX(known + s->n_events, 1) };
}

struct cost cost_parse(struct span value)
{
	struct cost cost = { value.n > 0 ? COST_REPORTED : COST_MISSING, 0 };

	for (size_t i = 0; i < value.n; i++) {
		if (!byte_is_digit(value.at[i]))
			return (struct cost){ COST_MISSING, 0 };
		cost.amount = number_append(cost.amount, value.at[i]);
	}
	return cost;
}

/* ---- the request ---- */

void cost_prompt_feed(struct cost_prompt *p, struct span bytes)
{
	/* A multipart body is recognised by its boundary, because backends may ignore the type. */
	if (p->size.all_bytes == 0 && bytes.n > 0)
		p->is_upload = bytes.at[0] == '-';
	for (size_t i = 0; i < bytes.n; i++)
		text_size_add(&p->size, bytes.at[i]);
}

int64_t cost_prompt_bytes(const struct cost_prompt *p, int64_t declared_bytes)
{
	const int64_t all = MAX(declared_bytes, p->size.all_bytes);

	if (p->is_upload)
		return MIN(all, TEXT_SIZE_MAX_FILE_BYTES);
	return all - p->size.base64_bytes + p->size.capped_bytes;
}
