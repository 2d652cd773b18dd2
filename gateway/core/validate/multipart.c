/* A streaming parser for multipart/form-data (RFC 7578). It converts the parts into a URL-encoded
 * form, which is then validated like any other form. A file is not kept: its size and type are
 * checked here, and a short placeholder represents it in the form.
 *
 * The body arrives in pieces that may end anywhere, so the parser is a state machine. line_read
 * handles boundary lines and headers, and content_read everything between them. */
#include "gateway/core/validate/multipart.h"

#include "gateway/core/http/header.h"
#include "lib/base/arena.h"
#include "lib/base/str.h"
#include "lib/base/vec.h"

enum {
	MAX_BOUNDARY = 70,	/* RFC 2046 */
	MAX_HEAD = 8 * 1024,	/* the headers of one part */
	MAX_OUTSIDE = 8 * 1024, /* before the first boundary, and after the last */
	MAX_PLACE = 60,		/* bytes of a name in a violation */
	/* A file's placeholder encodes the part's number, so that files differ for uniqueItems. */
	PLACEHOLDER_DIGITS = 4,
};

enum state {
	STATE_PREAMBLE,
	STATE_BOUNDARY, /* in the rest of a boundary's line */
	STATE_HEADERS,
	STATE_FIELD,
	STATE_FILE,
	STATE_EPILOGUE,
};

enum part_header {
	HAS_DISPOSITION = 1 << 0,
	HAS_TYPE = 1 << 1,
	HAS_TRANSFER_ENCODING = 1 << 2, /* a transfer encoding that changes the bytes */
	HAS_FILENAME = 1 << 3,
	HAS_EMPTY_FILENAME = 1 << 4, /* a browser's input in which no file was chosen */
};

/* The search for "--boundary" at the start of a line. */
struct scanner {
	struct span delimiter;
	size_t matched;	   /* bytes of the delimiter matched so far */
	char last[2];	   /* the bytes before the current piece */
	bool follows_crlf; /* the match began after CR LF, rather than a bare CR or LF */
};

struct multipart {
	struct arena *a;
	const struct contract_media *media;
	const struct schema *schema;
	struct multipart_status status;
	struct scanner scanner;
	enum state state;
	size_t size; /* bytes read in this state */
	size_t n_parts;
	struct str form;
	struct str line;
	struct vec members; /* the names in the schema: const struct value * */

	/* The current part. */
	struct str name;
	struct span declared_name; /* that name as the document spells it */
	struct str type;
	unsigned int headers; /* enum part_header */
	struct schema_size limits;
	size_t start;		 /* its offset in the form */
	bool is_absent_if_empty; /* it looks like a file input in which no file was chosen */
};

static struct span span_of_str(const struct str *s)
{
	return (struct span){ s->ptr, s->len };
}

static void state_enter(struct multipart *m, enum state state)
{
	m->state = state;
	m->size = 0;
	str_cut(&m->line, 0);
}

/* ---- failures ---- */

static void fail(struct multipart *m, const char *place, const char *rule, const char *text)
{
	if (!m->status.failure.text)
		m->status.failure = (struct violation){ place, rule, text };
}

static void syntax_fail(struct multipart *m, const char *text)
{
	fail(m, "", "multipart", text);
}

static void part_fail(struct multipart *m, const char *rule, const char *text)
{
	const char *place = arena_printf(m->a, "/%.*s", MAX_PLACE, m->name.ptr);

	fail(m, utf8_repair(m->a, place), rule, text);
}

/* ---- the URL-encoded form into which the parts are converted ---- */

static bool byte_is_escaped(char c)
{
	return c == '%' || c == '&' || c == '=' || c == '+' || c == ';';
}

static void form_add(struct multipart *m, struct span text)
{
	static const char digits[] = "0123456789ABCDEF";

	while (text.n > 0 && !m->form.overflow) {
		size_t n = 0;

		while (n < text.n && !byte_is_escaped(text.at[n]))
			n++;
		str_addn(&m->form, text.at, n);
		if (n < text.n)
			str_addn(&m->form,
				(char[]){ '%', digits[text.at[n] / 16], digits[text.at[n] % 16] },
				3);
		text = span_from(text, n + 1);
	}
}

/* Removes the text from the end of the form. */
static void form_remove(struct multipart *m, struct span text)
{
	size_t n = text.n;

	/* An escaped byte takes three bytes in the form. */
	for (size_t i = 0; i < text.n; i++)
		n += byte_is_escaped(text.at[i]) ? 2 : 0;
	str_cut(&m->form, m->form.len - n);
}

/* ---- parts ---- */

/* Returns whether the name is exactly `declared`, optionally followed by keys in brackets. */
static bool name_is_spelt_as(struct span name, struct span declared)
{
	struct span keys;

	return name_may_mean(name, declared, &keys) && declared.n + keys.n == name.n &&
	       memcmp(name.at, declared.at, declared.n) == 0;
}

/* Returns the part's name as the document spells it: "Pics[]" becomes "pics[]", unless the document
 * declares "Pics" too. A name that has an encoding is preferred. */
static struct span name_normalize(const struct multipart *m)
{
	const struct span sent = span_of_str(&m->name);
	struct span declared_name = sent;
	struct span keys;

	/* Try the schema's members, and then the encodings. The last inexact match wins. */
	for (size_t i = 0; i < m->members.n + m->media->n_encodings; i++) {
		const struct span declared =
			i < m->members.n ? value_span(m->members.at[i])
					 : span_of(m->media->encodings[i - m->members.n].name);

		if (!name_may_mean(sent, declared, &keys))
			continue;
		if (name_is_spelt_as(sent, declared))
			return sent;
		declared_name = span_of(arena_printf(
			m->a, "%.*s%.*s", (int)declared.n, declared.at, (int)keys.n, keys.at));
	}
	return declared_name;
}

/* Returns the schema for a part named like "files", "files[]" or "user[photo]", or NULL if there is
 * none. */
static const struct schema *part_schema(const struct multipart *m, struct span rest)
{
	const struct schema *s = schema_member(m->schema, rest);
	const bool is_member = s && schema_types(s) != 0; /* the schema `false` has no types */
	struct span key;

	/* If the whole name is not an allowed member, follow its keys in brackets one by one. */
	if (!is_member && span_before(rest, '[').n < rest.n)
		for (s = m->schema; s && span_next(&rest, '[', &key);)
			s = shapes_of(s) & VALUE_OBJECT ? schema_member(s, span_before(key, ']'))
							: schema_item(s, 0);
	/* A part is one item of an array, unless the schema also allows a string. */
	if (s && (shapes_of(s) & (VALUE_ARRAY | VALUE_STRING)) == VALUE_ARRAY)
		return schema_item(s, 0);
	return s;
}

/* Returns whether the encoding's content types apply to the current part. Those of "pics" apply to
 * "pics[0]", but those of the object "user" do not apply to "user[photo]". */
static bool encoding_applies(const struct multipart *m, const struct contract_encoding *e)
{
	const struct schema *s;

	if (!e->types || !name_is_spelt_as(m->declared_name, span_of(e->name)))
		return false;
	s = part_schema(m, span_of(e->name));
	return span_is(m->declared_name, e->name) || !s || schema_types(s) & VALUE_STRING;
}

static void file_check_type(struct multipart *m)
{
	const struct span type = m->headers & HAS_TYPE ? media_essence(span_of_str(&m->type))
						       : span_of("text/plain");

	for (size_t i = 0; i < m->media->n_encodings; i++) {
		const struct contract_encoding *e = &m->media->encodings[i];
		struct span ranges = span_of(e->types);
		struct span range;

		if (!encoding_applies(m, e))
			continue;
		while (span_next(&ranges, ',', &range))
			if (media_fit(media_essence(range), type) > 0)
				return;
		part_fail(m, "contentType",
			arena_printf(m->a, "must have the Content-Type %.200s", e->types));
	}
}

/* Begins a part's content, after its headers. The part is treated as a file, whose bytes are only
 * counted, if the schema or a filename marks it as one and only its size is restricted. Any other
 * part is copied into the form. */
static void part_begin(struct multipart *m)
{
	const struct schema *s;
	bool is_forbidden, may_be_file, is_file;

	m->declared_name = name_normalize(m);
	s = part_schema(m, m->declared_name);
	m->limits = (struct schema_size){ .max = SIZE_MAX };
	is_forbidden = s && schema_types(s) == 0;
	/* A forbidden part is refused by its name alone, so its content is not needed either. */
	may_be_file = !s || is_forbidden || schema_limits_only_size(s, &m->limits);
	is_file = may_be_file && (m->limits.is_file || (m->headers & HAS_FILENAME));
	/* Browsers send an empty part with an empty filename if no file was chosen. Some backends
	 * read that as an empty field, so it counts as absent only if that bypasses no rule. */
	m->is_absent_if_empty = (m->headers & HAS_EMPTY_FILENAME) && may_be_file && !is_forbidden &&
				(is_file || m->limits.min == 0);
	m->start = m->form.len;
	if (!(m->headers & HAS_DISPOSITION))
		syntax_fail(m, "must have a Content-Disposition in each part");
	else if (is_file && !(m->headers & HAS_EMPTY_FILENAME))
		file_check_type(m);
	else if (m->headers & HAS_TRANSFER_ENCODING)
		part_fail(m, "multipart", "must not have a Content-Transfer-Encoding");
	else if (!media_charset_is_ascii(span_of_str(&m->type)))
		part_fail(m, "multipart", "must have the charset utf-8");
	form_add(m, span_of_str(&m->name));
	str_addc(&m->form, '=');
	m->status.has_file |= is_file;
	/* The content begins at the start of a line, so a delimiter may follow at once. */
	m->scanner.last[0] = '\r';
	m->scanner.last[1] = '\n';
	state_enter(m, is_file ? STATE_FILE : STATE_FIELD);
}

static void file_check_max(struct multipart *m, size_t size)
{
	if (size > m->limits.max)
		part_fail(m, "maxLength",
			arena_printf(m->a, "must have at most %zu bytes", m->limits.max));
}

/* Checks a complete file, and writes its placeholder to the form, with a length that the schema
 * allows. */
static void file_end(struct multipart *m, size_t size)
{
	const size_t placeholder_bytes =
		m->limits.min > PLACEHOLDER_DIGITS ? m->limits.min : PLACEHOLDER_DIGITS;
	size_t number = m->n_parts;

	/* part_begin has put off this check, because the part might have been empty. */
	if (size > 0 && (m->headers & HAS_EMPTY_FILENAME))
		file_check_type(m);
	file_check_max(m, size);
	if (size < m->limits.min)
		part_fail(m, "minLength",
			arena_printf(m->a, "must have at least %zu byte%s", m->limits.min,
				m->limits.min == 1 ? "" : "s"));
	/* Write the digits of the part's number as the letters a to j, lowest digit first. */
	for (size_t i = 0; i < size && i < placeholder_bytes && !m->form.overflow;
		i++, number /= 10)
		str_addc(&m->form, (char)('a' + number % 10));
}

/* Finishes a part, removing the delimiter and the line break that were read as its content. In an
 * empty part, that line break may be the one that ended the headers. */
static void part_end(struct multipart *m)
{
	const size_t size = m->size - m->scanner.delimiter.n;
	const size_t line_break = size >= 2 ? 2 : 0;

	if (m->is_absent_if_empty && size == line_break && !m->form.overflow) {
		str_cut(&m->form, m->start);
		m->status.form = span_of_str(&m->form);
		return;
	}
	if (m->state == STATE_FILE) {
		file_end(m, size - line_break);
	} else if (!m->form.overflow) {
		form_remove(m, m->scanner.delimiter);
		str_cut(&m->form, m->form.len - line_break);
	}
	str_addc(&m->form, '&');
	m->status.form = span_of_str(&m->form);
}

/* ---- content ---- */

/* Returns the byte that is `distance` (1 or 2) positions before index i, even if it was in the
 * previous piece. */
static char byte_before(const struct scanner *s, struct span piece, size_t i, size_t distance)
{
	return (char)(i >= distance ? piece.at[i - distance] : s->last[2 + i - distance]);
}

/* Scans for the next delimiter. Returns the number of bytes up to its end, or piece.n if none ends
 * in this piece. */
static size_t scanner_run(struct scanner *s, struct span piece)
{
	size_t i = 0;

	/* A mismatch needs no backtracking, because a delimiter contains no line break. */
	while (i < piece.n && s->matched < s->delimiter.n) {
		if (s->matched > 0) {
			s->matched =
				piece.at[i] == s->delimiter.at[s->matched] ? s->matched + 1 : 0;
			i++;
			continue;
		}
		/* Jump to the next "-". It is the first byte of a match only after a line break. */
		if (piece.at[i] != '-')
			i += span_before(span_from(piece, i), '-').n;
		if (i == piece.n)
			break;
		if (byte_before(s, piece, i, 1) == '\n' || byte_before(s, piece, i, 1) == '\r')
			s->matched = 1;
		s->follows_crlf =
			byte_before(s, piece, i, 2) == '\r' && byte_before(s, piece, i, 1) == '\n';
		i++;
	}
	s->last[0] = byte_before(s, piece, i, 2);
	s->last[1] = byte_before(s, piece, i, 1);
	return i;
}

/* Consumes content up to the end of the next delimiter, and returns the number of bytes
 * consumed. */
static size_t content_read(struct multipart *m, struct span piece)
{
	/* The last bytes may turn out to be CR LF and the delimiter, rather than part of a file. */
	const size_t slack = m->scanner.delimiter.n + 2;

	piece.n = scanner_run(&m->scanner, piece);
	m->size += piece.n;
	if (m->state == STATE_FIELD)
		form_add(m, piece);
	else if (m->state == STATE_FILE)
		file_check_max(m, m->size > slack ? m->size - slack : 0);
	else if (m->size > MAX_OUTSIDE)
		syntax_fail(m, m->state == STATE_PREAMBLE ? "must begin with its boundary"
							  : "must end at its closing boundary");
	if (m->scanner.matched < m->scanner.delimiter.n)
		return piece.n;
	/* A whole delimiter has been read. */
	if (m->state == STATE_EPILOGUE)
		syntax_fail(m, "must end at its closing boundary");
	else if (!m->scanner.follows_crlf)
		syntax_fail(m, "must have CR LF before each boundary");
	else if (m->state != STATE_PREAMBLE)
		part_end(m);
	m->scanner.matched = 0;
	state_enter(m, STATE_BOUNDARY);
	return piece.n;
}

/* ---- lines ---- */

static void disposition_read(struct multipart *m, struct span value)
{
	struct span name = { "", 0 };
	struct span filename = { "", 0 };

	if (!span_is_nocase(media_essence(value), "form-data") ||
		media_parameter_find(value, "name", &name) != MEDIA_PARAMETER_FOUND)
		syntax_fail(
			m, "must have Content-Disposition: form-data with one name in each part");
	str_addn(&m->name, name.at, name.n);
	if (media_parameter_find(value, "filename", &filename) != MEDIA_PARAMETER_ABSENT)
		m->headers |= filename.n > 0 ? HAS_FILENAME : HAS_EMPTY_FILENAME;
}

static void header_note(struct multipart *m, enum part_header header)
{
	if (m->headers & header)
		syntax_fail(m, "must not repeat a header in a part");
	m->headers |= header;
}

static void header_read(struct multipart *m, struct span line)
{
	const struct span name = span_before(line, ':');
	const struct span value = span_trim(span_from(line, name.n + 1));

	/* Refuse a missing colon, a name that is invalid or begins like a delimiter, and CR or NUL
	 * in the value. */
	if (name.n == line.n || !header_name_is_valid(name) || name.at[0] == '-' ||
		span_before(value, '\r').n < value.n || span_before(value, '\0').n < value.n) {
		syntax_fail(m, "has a malformed header in a part");
	} else if (span_is_nocase(name, "content-disposition")) {
		header_note(m, HAS_DISPOSITION);
		disposition_read(m, value);
	} else if (span_is_nocase(name, "content-type")) {
		header_note(m, HAS_TYPE);
		str_addn(&m->type, value.at, value.n);
	} else if (span_is_nocase(name, "content-transfer-encoding") &&
		   !span_is_nocase(value, "binary") && !span_is_nocase(value, "8bit") &&
		   !span_is_nocase(value, "7bit")) {
		m->headers |= HAS_TRANSFER_ENCODING;
	}
}

/* Begins a part's headers. `padding` is the rest of the boundary's line, and must be blank. */
static void headers_begin(struct multipart *m, struct span padding)
{
	if (span_trim(padding).n > 0)
		syntax_fail(m, "must not have its boundary inside a part");
	if (++m->n_parts > MULTIPART_MAX_PARTS)
		fail(m, "", "limit",
			arena_printf(m->a, "must have at most %d parts", MULTIPART_MAX_PARTS));
	m->headers = 0;
	str_cut(&m->name, 0);
	str_cut(&m->type, 0);
	state_enter(m, STATE_HEADERS);
}

/* Handles a complete line in m->line, which ends with LF. */
static void line_end(struct multipart *m)
{
	struct span line = span_of_str(&m->line);

	if (line.n < 2 || line.at[line.n - 2] != '\r') {
		syntax_fail(m, "must end its lines with CR LF");
		return;
	}
	line.n -= 2;
	if (m->state == STATE_BOUNDARY)
		headers_begin(m, line);
	else if (line.n > 0)
		header_read(m, line);
	else
		part_begin(m);
	str_cut(&m->line, 0);
}

/* Consumes bytes of a boundary line or a header line, and returns their number. A boundary line is
 * read byte by byte, because the closing "--" needs no line break after it. */
static size_t line_read(struct multipart *m, struct span piece)
{
	const size_t wanted = m->state == STATE_BOUNDARY ? 1 : span_before(piece, '\n').n + 1;
	const size_t n = wanted < piece.n ? wanted : piece.n;

	m->size += n;
	str_addn(&m->line, piece.at, n);
	if (m->size > MAX_HEAD) {
		fail(m, "", "limit",
			arena_printf(
				m->a, "must have at most %d bytes of headers in a part", MAX_HEAD));
	} else if (m->state == STATE_BOUNDARY && span_is(span_of_str(&m->line), "--")) {
		m->status.is_complete = true;
		state_enter(m, STATE_EPILOGUE);
	} else if (piece.at[n - 1] == '\n') {
		line_end(m);
	}
	return n;
}

/* ---- the body ---- */

/* Finds the boundary, and refuses one that PHP would read differently. PHP takes the first
 * "boundary" anywhere in the header, and ends its value at "," or ";". */
static bool boundary_find(struct span type, struct span *ret)
{
	size_t n_mentions = 0;

	if (media_parameter_find(type, "boundary", ret) != MEDIA_PARAMETER_FOUND)
		return false;
	/* Count how often the word occurs before the value. The parameter's own name is one. */
	for (size_t i = 0; type.at + i < ret->at; i++)
		n_mentions += span_starts_nocase(span_from(type, i), "boundary");
	for (size_t i = 0; i < ret->n; i++)
		if (ret->at[i] < ' ' || ret->at[i] > '~' || ret->at[i] == ',' || ret->at[i] == ';')
			return false;
	return n_mentions == 1 && ret->n > 0 && ret->n <= MAX_BOUNDARY;
}

struct multipart *multipart_new(struct arena *a, struct span type,
	const struct contract_media *media, const struct schema *schema, size_t max_bytes)
{
	struct multipart *m = arena_alloc(a, sizeof(*m));
	struct span boundary;

	*m = (struct multipart){ .a = a, .media = media, .schema = schema };
	m->members = schema_member_names(a, schema, &(int64_t){ SCHEMA_MAX_STEPS });
	m->status.form = span_of("");
	m->scanner = (struct scanner){ .last = { '\r', '\n' } };
	str_init(&m->form, a, max_bytes);
	str_init(&m->line, a, MAX_HEAD);
	str_init(&m->name, a, MAX_HEAD);
	str_init(&m->type, a, MAX_HEAD);
	if (boundary_find(type, &boundary))
		m->scanner.delimiter =
			span_of(arena_printf(a, "--%.*s", (int)boundary.n, boundary.at));
	else
		fail(m, "header Content-Type", "multipart",
			arena_printf(a, "must have one boundary of at most %d characters",
				MAX_BOUNDARY));
	return m;
}

const struct multipart_status *multipart_read(struct multipart *m, struct span piece, bool is_last)
{
	while (piece.n > 0 && !m->status.failure.text) {
		const bool is_line = m->state == STATE_BOUNDARY || m->state == STATE_HEADERS;

		piece = span_from(piece, is_line ? line_read(m, piece) : content_read(m, piece));
		if (m->form.overflow && !m->status.failure.text) {
			m->status.is_too_large = true;
			fail(m, "", "limit",
				arena_printf(m->a, "must have at most %zu bytes besides its files",
					m->form.max));
		}
	}
	if (is_last && !m->status.is_complete)
		syntax_fail(m, "must end with its closing boundary");
	return &m->status;
}
