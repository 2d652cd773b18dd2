#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/base/err.h"
#include "portal/web/request.h"
#include "portal/web/server.h"
#include "tests/support/unit.h"

enum {
	LONG_MS = 60 * 1000,
	TURNS = 1000,
};

static size_t no_body(void *self UNUSED, const char *method UNUSED, const char *path UNUSED)
{
	return 0;
}

/* Answered later, as a request that waits for the API server. */
static void keep(void *self, struct web_exchange *x, const struct web_request *request UNUSED)
{
	*(struct web_exchange **)self = x;
}

static int connect_to(const char *path)
{
	struct sockaddr_un at = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	(void)snprintf(at.sun_path, sizeof(at.sun_path), "%s", path);
	assert_int_equal(connect(fd, (struct sockaddr *)&at, sizeof(at)), 0);
	return fd;
}

static void serve(const struct web_response *response, char text[256])
{
	static const char request[] = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";
	char folder[] = "/tmp/server.XXXXXX";
	char path[64];
	struct web_exchange *x = NULL;
	struct web_server *s;
	struct err err;
	int fd;

	assert_non_null(mkdtemp(folder));
	(void)snprintf(path, sizeof(path), "%s/socket", folder);
	s = web_server_new(
		web_listen(path, &err), &(struct web_handler){ &x, no_body, keep }, &err);
	assert_non_null(s);
	fd = connect_to(path);
	assert_int_equal(write(fd, request, strlen(request)), strlen(request));
	for (int i = 0; i < TURNS && !x; i++)
		web_server_run(s);
	assert_non_null(x);
	for (int i = 0; i < TURNS && web_server_wait_ms(s, LONG_MS) == 0; i++)
		web_server_run(s);
	assert_true(web_server_wait_ms(s, LONG_MS) > 0);
	web_server_reply(x, response);
	assert_int_equal(web_server_wait_ms(s, LONG_MS), 0);
	web_server_run(s);
	assert_true(recv(fd, text, 255, MSG_DONTWAIT) > 0);
	(void)close(fd);
	web_server_free(s);
	(void)unlink(path);
	(void)rmdir(folder);
}

static void reply_is_sent_without_a_wait(void **state UNUSED)
{
	char text[256] = "";

	serve(&(struct web_response){ .status = 204 }, text);
	assert_non_null(strstr(text, "204"));
	assert_null(strstr(text, "Content-Type"));
}

/* Gateways take an empty list of revoked tokens only as text/plain. */
static void an_empty_text_has_its_type(void **state UNUSED)
{
	struct web_response response = { 0 };
	char text[256] = "";

	web_reply_text(&response, 200, "text/plain", "");
	serve(&response, text);
	assert_non_null(strstr(text, "Content-Type: text/plain\r\n"));
	assert_non_null(strstr(text, "Content-Length: 0\r\n"));
}

static size_t small_body(void *self UNUSED, const char *method UNUSED, const char *path UNUSED)
{
	return 4096;
}

static void reply_at_once(
	void *self UNUSED, struct web_exchange *x, const struct web_request *request UNUSED)
{
	web_server_reply(x, &(struct web_response){ .status = 204 });
}

static void post_form(const char *body, char text[1024])
{
	char folder[] = "/tmp/server.XXXXXX";
	char path[64];
	struct web_server *s;
	struct err err;
	int fd;

	assert_non_null(mkdtemp(folder));
	(void)snprintf(path, sizeof(path), "%s/socket", folder);
	s = web_server_new(web_listen(path, &err),
		&(struct web_handler){ NULL, small_body, reply_at_once }, &err);
	fd = connect_to(path);
	(void)dprintf(fd,
		"POST / HTTP/1.1\r\nHost: x\r\nContent-Type: multipart/form-data; boundary=bb\r\n"
		"Content-Length: %zu\r\n\r\n%s",
		strlen(body), body);
	for (int i = 0; i < TURNS; i++)
		web_server_run(s);
	assert_true(recv(fd, text, 1023, MSG_DONTWAIT) > 0);
	(void)close(fd);
	web_server_free(s);
	(void)unlink(path);
	(void)rmdir(folder);
}

#define FILE_PART                                                                                  \
	"--bb\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\nx\r\n"

static void form_has_at_most_one_file(void **state UNUSED)
{
	char one[1024] = "";
	char two[1024] = "";

	post_form(FILE_PART "--bb--\r\n", one);
	assert_non_null(strstr(one, "HTTP/1.1 204"));
	post_form(FILE_PART FILE_PART "--bb--\r\n", two);
	assert_non_null(strstr(two, "HTTP/1.1 400"));
	assert_non_null(strstr(two, "more than one file"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(reply_is_sent_without_a_wait),
		cmocka_unit_test(an_empty_text_has_its_type),
		cmocka_unit_test(form_has_at_most_one_file),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
