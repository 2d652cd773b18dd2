#include "lib/http/smtp.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/err.h"
#include "lib/http/trust.h"

enum {
	MS_PER_S = 1000,
	CONNECT_MS = 30 * MS_PER_S,
	MAX_REFUSAL = 200,
	REPLY_CLOSING = 421,
	REPLY_BAD_PARAMETER = 504, /* such as the name in EHLO */
	REPLY_NEEDS_AUTHENTICATION = 530,
};

struct smtp {
	CURL *curl;
	const char *unsent; /* the rest of the current message */
	char error[CURL_ERROR_SIZE];
	char refusal[MAX_REFUSAL]; /* the server's error replies to the current message */
};

static size_t message_read(char *to, size_t size, size_t n, void *arg)
{
	struct smtp *s = arg;
	const size_t bytes = strnlen(s->unsent, size * n);

	memcpy(to, s->unsent, bytes);
	s->unsent += bytes;
	return bytes;
}

/* A libcurl callback that collects the server's 4xx and 5xx replies as printable text. */
static size_t reply_read(char *line, size_t size UNUSED, size_t n, void *arg)
{
	struct smtp *s = arg;
	size_t kept = strlen(s->refusal);

	for (size_t i = 0; i < n && kept + 1 < MAX_REFUSAL && (*line == '4' || *line == '5'); i++)
		if (line[i] != '\r')
			s->refusal[kept++] =
				(char)(line[i] >= ' ' && line[i] <= '~' ? line[i] : ' ');
	s->refusal[kept] = '\0';
	return n;
}

struct smtp *smtp_new(const struct smtp_options *o)
{
	struct smtp *s = calloc(1, sizeof(*s));
	CURL *c = curl_easy_init();

	if (!s || !c)
		abort();
	s->curl = c;
	curl_easy_setopt(c, CURLOPT_ERRORBUFFER, s->error);
	curl_easy_setopt(c, CURLOPT_URL, o->url);
	curl_easy_setopt(c, CURLOPT_PROTOCOLS_STR, "smtp,smtps");
	curl_easy_setopt(
		c, CURLOPT_USE_SSL, (long)(o->without_tls ? CURLUSESSL_NONE : CURLUSESSL_ALL));
	curl_easy_setopt(c, CURLOPT_USERNAME, o->user);
	curl_easy_setopt(c, CURLOPT_PASSWORD, o->password);
	curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(c, CURLOPT_TIMEOUT_MS, (long)o->timeout_ms);
	/* CURLOPT_TIMEOUT_MS does not limit the wait for the reply to QUIT, but this timeout
	 * does. */
	curl_easy_setopt(c, CURLOPT_SERVER_RESPONSE_TIMEOUT, (long)o->timeout_ms / MS_PER_S);
	curl_easy_setopt(c, CURLOPT_CONNECTTIMEOUT_MS, (long)CONNECT_MS);
	curl_easy_setopt(c, CURLOPT_HEADERFUNCTION, reply_read);
	curl_easy_setopt(c, CURLOPT_HEADERDATA, s);
	curl_easy_setopt(c, CURLOPT_UPLOAD, 1L);
	curl_easy_setopt(c, CURLOPT_READFUNCTION, message_read);
	curl_easy_setopt(c, CURLOPT_READDATA, s);
	if (o->ca)
		trust_add(c, o->ca);
	return s;
}

void smtp_auto(struct smtp **s)
{
	curl_easy_cleanup((*s)->curl);
	free(*s);
}

/* Maps a failure to an error code of smtp_send. libcurl reports a refused MAIL, RCPT or DATA
 * command as CURLE_SEND_ERROR, and a refused message body as CURLE_WEIRD_SERVER_REPLY. Status
 * 5.4.5, Gmail's daily sending limit, counts as an unavailable server, because the message is not
 * at fault. */
static enum err_code failure_code(CURLcode code, long reply, const char *text)
{
	if ((code != CURLE_SEND_ERROR && code != CURLE_WEIRD_SERVER_REPLY) || reply < 400 ||
		reply == REPLY_CLOSING || reply == REPLY_NEEDS_AUTHENTICATION ||
		strstr(text, "5.4.5 "))
		return ERR_UNAVAILABLE;
	return reply < 500 || reply == REPLY_BAD_PARAMETER ? ERR_LIMIT : ERR_INVALID;
}

bool smtp_send(
	struct smtp *s, const char *from, const char *to, const char *message, struct err *err)
{
	struct curl_slist *recipients = curl_slist_append(NULL, to);
	long reply = 0;
	CURLcode code;

	s->unsent = message;
	s->refusal[0] = '\0';
	curl_easy_setopt(s->curl, CURLOPT_MAIL_FROM, from);
	curl_easy_setopt(s->curl, CURLOPT_MAIL_RCPT, recipients);
	code = curl_easy_perform(s->curl);
	curl_easy_setopt(s->curl, CURLOPT_MAIL_RCPT, NULL);
	curl_slist_free_all(recipients);
	if (code == CURLE_OK)
		return true;
	curl_easy_getinfo(s->curl, CURLINFO_RESPONSE_CODE, &reply);
	return err_set(err, failure_code(code, reply, s->refusal), "%s (last reply: %ld) %s",
		s->error[0] ? s->error : curl_easy_strerror(code), reply, s->refusal);
}
