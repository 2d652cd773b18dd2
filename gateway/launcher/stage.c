/* Watches the stage, a mounted folder with the API's settings, and compiles it with the image's
 * OpenAPI documents into a contract, the configuration that nginx's workers load.
 *
 * The folder holds the accepted settings (`conf`) and, during an edit, a candidate. Each has a
 * revision name. Both are compiled and offered to the workers, which fall back to the accepted
 * settings if the candidate fails. */
#include "gateway/launcher/stage.h"

#include <stdio.h>
#include <sys/stat.h>
#include <sysexits.h>
#include <unistd.h>

#include "gateway/core/contract/offer.h"
#include "gateway/launcher/build.h"
#include "gateway/launcher/settings.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/file.h"
#include "lib/base/hash.h"
#include "lib/base/str.h"
#include "lib/json/json.h"

enum {
	POLL_MS = 1000,
	RETRY_MS = 15 * 1000, /* a compilation may have failed for lack of memory or disk */
	MAX_NAME = 64,
};

enum stage_file {
	CONF,
	REVISION,
	CANDIDATE,
	CANDIDATE_REVISION,
	DOCUMENTS_SHA256, /* identifies the documents that the image must contain */
	NEW_ISSUERS,	  /* token issuers whose keys a starting gateway must fetch */
	STAGE_FILES,
};

static const char *const file_names[STAGE_FILES] = { "conf", "revision", "candidate",
	"candidate.revision", "documents.sha256", "new-issuers" };

/* The contents of all files at one moment. A missing or empty file is NULL. */
struct snapshot {
	const char *texts[STAGE_FILES];
};

/* The result of compiling one version of the settings. */
struct compiled {
	struct arena *arena;
	const char *inputs_sha256;
	/* The contract's folder, or NULL for the run folder, which is kept because nginx rereads
	 * its contract at a reload. */
	const char *dir;
	struct offered offered;
};

struct stage {
	const char *paths[STAGE_FILES];
	struct file_version versions[STAGE_FILES];
	const char *revisions_dir;
	struct compiled *accepted;
	struct compiled *candidate; /* may be NULL */
	uint64_t n_compiled;	    /* numbers the folders in revisions_dir */
	int64_t retry_ms;	    /* when to retry, or 0 if nothing has failed */
};

/* ---- the files ---- */

static bool files_have_changed(struct stage *stage)
{
	bool has_changed = false;

	for (size_t i = 0; i < STAGE_FILES; i++)
		has_changed |= file_has_changed(stage->paths[i], &stage->versions[i]);
	return has_changed;
}

/* Reads a consistent set of files. It starts over if the kubelet replaces them between two
 * reads. */
static struct snapshot snapshot_take(struct arena *a, struct stage *stage)
{
	struct snapshot now;

	(void)files_have_changed(stage); /* records the current versions */
	do {
		for (size_t i = 0; i < STAGE_FILES; i++) {
			const bool is_one_line =
				i == REVISION || i == CANDIDATE_REVISION || i == DOCUMENTS_SHA256;
			struct err ignored;
			size_t n = 0;
			char *text = file_read(a, stage->paths[i], JSON_MAX_TEXT, &n, &ignored);

			if (text && is_one_line)
				text[strcspn(text, "\r\n")] = '\0';
			now.texts[i] = str_empty(text) ? NULL : text;
		}
	} while (files_have_changed(stage));
	return now;
}

/* ---- compiling ---- */

struct inputs {
	const char *conf;
	const char *name;
	const char *documents_sha256;
};

static const char *text_or_empty(const char *text)
{
	return text ? text : "";
}

static const char *inputs_sha256(struct arena *a, const struct inputs *in)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	const char *text = arena_printf(tmp, "%s\n%s\n%s", text_or_empty(in->name),
		text_or_empty(in->documents_sha256), text_or_empty(in->conf));

	return sha256_hex(a, text, strlen(text));
}

/* Checks a revision's name, which must be safe as the value of a header. */
static bool name_check(const char *name, struct err *err)
{
	static const char letters[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";

	return !name || (strlen(name) <= MAX_NAME && name[strspn(name, letters)] == '\0') ||
	       err_set(err, ERR_INVALID,
		       "revision: is \"%.100s\", expected at most %d letters, digits and \"._-\"",
		       name, MAX_NAME);
}

/* Compiles a contract into dir. On failure, it sets both offered.error of the result and
 * *ret_err. */
static struct compiled *compiled_new(
	const struct settings *s, const struct inputs *in, const char *dir, struct err *ret_err)
{
	struct arena *a = arena_new();
	struct compiled *c = arena_alloc(a, sizeof(*c));
	const char *out = dir ? dir : s->run_dir;

	c->arena = a;
	c->inputs_sha256 = inputs_sha256(a, in);
	c->dir = arena_dup(a, dir);
	c->offered.name = arena_dup(a, in->name);
	c->offered.contract = arena_printf(a, "%s/contract.json", out);
	if (!name_check(in->name, ret_err) ||
		!build_contract(s, in->conf, in->documents_sha256, out, ret_err))
		c->offered.error = arena_dup(a, ret_err->msg);
	return c;
}

static void compiled_free(struct compiled *c)
{
	if (!c)
		return;
	if (c->dir)
		build_folder_remove(c->dir);
	arena_free(c->arena);
}

/* Returns the contract for these inputs, and compiles it only if it is new. A candidate that
 * becomes the accepted stage keeps its contract, so workers have nothing to do. */
static struct compiled *compiled_ensure(const struct settings *s, const struct inputs *in)
{
	AUTO(arena_auto) struct arena *tmp = arena_new();
	struct stage *stage = s->stage;
	struct compiled *const known[] = { stage->accepted, stage->candidate };
	const char *sum = inputs_sha256(tmp, in);
	struct err err;

	for (size_t i = 0; i < ARRAY_LEN(known); i++)
		if (known[i] && !known[i]->offered.error && str_eq(known[i]->inputs_sha256, sum))
			return known[i];
	(void)mkdir(stage->revisions_dir, 0750); /* build_contract reports a failure */
	return compiled_new(s, in,
		arena_printf(tmp, "%s/%llu", stage->revisions_dir,
			(unsigned long long)++stage->n_compiled),
		&err);
}

/* ---- offering ---- */

/* Compiles the accepted stage and the candidate, and writes the offer, the file from which nginx's
 * workers learn of both contracts. Returns false if any step has failed. */
static bool stage_offer(const struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stage *stage = s->stage;
	const struct snapshot now = snapshot_take(a, stage);
	const char *const *texts = now.texts;
	struct compiled *const old[] = { stage->accepted, stage->candidate };
	struct compiled *accepted = stage->accepted;
	struct compiled *candidate = NULL;
	struct offer offer = { .new_issuers = texts[NEW_ISSUERS] };
	struct err err;
	bool ok;

	if (texts[CONF] && texts[REVISION])
		accepted = compiled_ensure(s,
			&(struct inputs){ texts[CONF], texts[REVISION], texts[DOCUMENTS_SHA256] });
	if (texts[CANDIDATE] && texts[CANDIDATE_REVISION])
		candidate = compiled_ensure(
			s, &(struct inputs){ texts[CANDIDATE], texts[CANDIDATE_REVISION],
				   texts[DOCUMENTS_SHA256] });
	stage->accepted = accepted;
	offer.accepted = accepted->offered;
	stage->candidate = candidate == accepted ? NULL : candidate;
	if (stage->candidate)
		offer.candidate = stage->candidate->offered;
	ok = offer_write(s->run_dir, &offer, &err);
	if (!ok)
		(void)fprintf(stderr, "gateway: %s\n", err.msg);
	for (size_t i = 0; i < ARRAY_LEN(old); i++)
		if (old[i] != accepted && old[i] != candidate)
			compiled_free(old[i]);
	return ok && !offer.accepted.error && !offer.candidate.error;
}

void stage_start(const struct settings *s)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	(void)unlink(arena_printf(a, "%s/" OFFER_FILE, s->run_dir));
	if (!s->stage)
		return;
	build_folder_remove(s->stage->revisions_dir);
	if (!stage_offer(s))
		s->stage->retry_ms = 1; /* retry at the first poll */
}

int64_t stage_poll(const struct settings *s, int64_t now_ms)
{
	struct stage *stage = s->stage;

	if (!stage)
		return -1;
	if (files_have_changed(stage) || (stage->retry_ms != 0 && now_ms >= stage->retry_ms))
		stage->retry_ms = stage_offer(s) ? 0 : now_ms + RETRY_MS;
	return now_ms + POLL_MS;
}

int stage_compile_and_run(struct settings *s, int (*run)(struct settings *s))
{
	AUTO(arena_auto) struct arena *a = arena_new();
	struct stage *stage = arena_alloc(a, sizeof(*stage));
	struct err err = { .code = ERR_NONE };
	struct snapshot now;
	int status = EXIT_FAILURE;

	for (size_t i = 0; i < STAGE_FILES; i++)
		stage->paths[i] = arena_printf(a, "%s/%s", s->stage_dir, file_names[i]);
	stage->revisions_dir = arena_printf(a, "%s/revisions", s->run_dir);
	now = snapshot_take(a, stage);
	stage->accepted = compiled_new(s,
		&(struct inputs){
			now.texts[CONF], now.texts[REVISION], now.texts[DOCUMENTS_SHA256] },
		NULL, &err);
	if (!stage->accepted->offered.error) {
		s->contract = arena_dup(a, stage->accepted->offered.contract);
		/* The files are followed for changes only if they name a revision. */
		s->stage = now.texts[REVISION] ? stage : NULL;
		status = run(s);
	} else if (err.code == ERR_CONFLICT) {
		(void)fprintf(stderr, "gateway: %s\n", err.msg);
		status = EX_CONFIG; /* api-svc reports it as ImageMismatch */
	} else {
		(void)fprintf(stderr,
			"gateway: %s\ngateway: not started; issuers, limits and backends are read from %s\n",
			err.msg, stage->paths[CONF]);
	}
	compiled_free(stage->accepted);
	compiled_free(stage->candidate);
	return status;
}
