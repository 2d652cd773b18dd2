#include "cli/apictl/portal/login.h"

#include <signal.h>
#include <termios.h>
#include <unistd.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/local/path.h"
#include "cli/apictl/portal/client.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/str.h"

enum {
	MAX_LINE = 4096
};

static const char *read_line(struct arena *a, FILE *in)
{
	char line[MAX_LINE];

	if (!fgets(line, sizeof(line), in))
		return NULL;
	line[strcspn(line, "\r\n")] = '\0';
	return *line ? arena_dup(a, line) : NULL;
}

static struct termios saved_settings; /* the terminal's original settings */
static int terminal_fd = -1;	      /* its descriptor, while a password is typed */

/* Handles Ctrl-C: turns the terminal's echo back on, and then ends the program as usual. */
static void restore_and_exit(int number)
{
	(void)tcsetattr(terminal_fd, TCSANOW, &saved_settings);
	(void)signal(number, SIG_DFL);
	(void)raise(number); /* delivered when this function has returned */
}

static const char *read_hidden(struct arena *a, FILE *terminal)
{
	const struct sigaction ours = { .sa_handler = restore_and_exit };
	struct sigaction usual;
	struct termios silent;
	const char *line;

	terminal_fd = fileno(terminal);
	if (tcgetattr(terminal_fd, &saved_settings) != 0)
		return NULL;
	(void)sigaction(SIGINT, &ours, &usual);
	silent = saved_settings;
	silent.c_lflag &= ~(tcflag_t)ECHO;
	(void)tcsetattr(terminal_fd, TCSAFLUSH, &silent);
	line = read_line(a, terminal);
	(void)tcsetattr(terminal_fd, TCSAFLUSH, &saved_settings);
	(void)sigaction(SIGINT, &usual, NULL);
	(void)fputc('\n', terminal);
	return line;
}

/* Prompts for whichever of *username and *password is NULL. */
static bool credentials_prompt(
	struct portal *p, const char **username, const char **password, struct err *err)
{
	AUTO(file_auto) FILE *terminal = fopen("/dev/tty", "r+e");
	struct arena *a = p->cli->arena;

	if (!terminal)
		return err_set(err, ERR_INVALID,
			"not logged in to %s, and there is no terminal to ask for a password: run 'apictl "
			"login %s -u USER --password-stdin' first",
			p->env.name, p->env.name);
	if (!*username) {
		(void)fputs("Username: ", terminal);
		*username = read_line(a, terminal);
	}
	if (*username && !*password) {
		(void)fputs("Password: ", terminal);
		*password = read_hidden(a, terminal);
	}
	return (*username && *password) ||
	       err_set(err, ERR_INVALID, "user name and password are needed");
}

static bool sign_in(
	struct portal *p, const char *username, const char *password, FILE *out, struct err *err)
{
	if (!portal_register(p, username, password, err) ||
		!config_set_credentials(p->cli->arena, p->env.name, &p->who, err))
		return false;
	(void)fprintf(out, "Logged into %s environment\n", p->env.name);
	return true;
}

bool login_ask(struct portal *p, struct err *err)
{
	const char *username = NULL;
	const char *password = NULL;

	(void)fprintf(stderr, "Login to %s\n", p->env.name);
	return credentials_prompt(p, &username, &password, err) &&
	       sign_in(p, username, password, stderr, err);
}

static bool given_password(
	struct cli *cli, const struct args *args, const char **ret, struct err *err)
{
	*ret = args->password;
	if (!args->password_stdin)
		return true;
	if (!args->username)
		return cli_misused(
			cli, err, "--password-stdin needs the user name: add --username=USER");
	*ret = read_line(cli->arena, stdin);
	return *ret || err_set(err, ERR_INVALID, "--password-stdin: standard input is empty");
}

bool login_run(struct cli *cli, const struct args *args, struct err *err)
{
	const char *username = args->username;
	const char *password;
	struct portal p;
	bool ok;

	if (!given_password(cli, args, &password, err) ||
		!portal_connect(cli, args, args->environment, &p, err))
		return false;
	if (args->password)
		(void)fprintf(stderr,
			"Warning: Using --password in CLI is not secure. Use --password-stdin\n");
	ok = ((username && password) || credentials_prompt(&p, &username, &password, err)) &&
	     sign_in(&p, username, password, cli->out, err);
	portal_close(&p);
	return ok;
}

/* Only deletes the stored credentials. Tokens are never stored, so none has to be revoked. */
bool logout_run(struct cli *cli, const struct args *args, struct err *err)
{
	const char *name = args->environment;
	struct credentials who;

	if (!config_credentials(cli->arena, name, &who, err))
		return false;
	if (!who.username)
		return err_set(err, ERR_NOT_FOUND, "not logged in to \"%s\"", name);
	if (!config_set_credentials(cli->arena, name, NULL, err))
		return false;
	(void)fprintf(cli->out, "Logged out from %s environment\n", name);
	return true;
}
