/* apictl's commands over an API server in memory, with a document in a file. */
#ifndef TESTS_UNIT_CLI_APICTL_CLUSTER_FIXTURE_H
#define TESTS_UNIT_CLI_APICTL_CLUSTER_FIXTURE_H

#include <unistd.h>

#include "cli/apictl/cli/commands.h"
#include "cli/apictl/cluster/publish.h"
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/support/memory.h"
#include "tests/support/unit.h"

#define INFO                                                                                       \
	"openapi: 3.0.0\ninfo: {title: t, version: v1}\nservers: [{url: 'http://b/t'}]\npaths:\n"
#define SECOND_FILE "deploy/samples/scenario-16/pets_swagger.yaml"
#define OLD INFO "  /x: {get: {}}\n"
#define NEW INFO "  /y: {get: {}}\n"

struct fixture {
	struct arena *arena;
	struct memory memory;
	struct cli cli;
	char output[4096];
	struct err err;
	char *file;
};

static inline int set_up(void **state)
{
	struct arena *a = arena_new();
	struct fixture *f = arena_alloc(a, sizeof(*f));

	f->arena = a;
	memory_init(&f->memory, a);
	f->cli = (struct cli){ .arena = a, .kube = memory_kube(&f->memory), .ns = "shop" };
	f->cli.now_s = 1572256179;
	f->file = arena_dup(a, "/tmp/apictl-command.XXXXXX");
	(void)close(mkstemp(f->file));
	*state = f;
	return 0;
}

static inline int tear_down(void **state)
{
	struct fixture *f = *state;

	(void)unlink(f->file);
	arena_free(f->arena);
	return 0;
}

static inline void write_file(struct fixture *f, const char *text)
{
	FILE *out = fopen(f->file, "w");

	assert_true(fputs(text, out) >= 0);
	assert_int_equal(fclose(out), 0);
}

static inline bool run(struct fixture *f,
	bool (*command)(struct cli *, const struct args *, struct err *), const struct args *args)
{
	bool ok;

	memset(f->output, 0, sizeof(f->output));
	f->err = (struct err){ .code = ERR_NONE };
	f->cli.out = fmemopen(f->output, sizeof(f->output) - 1, "w");
	ok = command(&f->cli, args, &f->err);
	(void)fclose(f->cli.out);
	return ok;
}

static inline struct args api(struct fixture *f, const char *name, size_t files)
{
	struct args args = { .name = name, .replicas = -1 };

	for (size_t i = 0; i < files; i++)
		vec_add(f->arena, &args.files, arena_dup(f->arena, i == 0 ? f->file : SECOND_FILE));
	return args;
}

static inline void add_store(struct fixture *f)
{
	struct args args = api(f, "online-store", 1);

	write_file(f, OLD);
	assert_true(run(f, add_run, &args));
}

static inline const char *key_of(struct fixture *f)
{
	return strrchr(f->file, '/') + 1;
}

static inline void put_api_of(struct fixture *f, const char *name, const char *definition)
{
	memory_put(&f->memory,
		arena_printf(f->arena,
			"{'apiVersion':'wso2.com/v1alpha1','kind':'API','metadata':{'name':'%s','namespace':'shop'},"
			"'spec':{'definition':%s,'replicas':1}}",
			name, definition));
}

static inline const char *text_of(struct fixture *f, const char *config_map)
{
	return json_str(json_first(
		json_get(memory_get(&f->memory, KIND_CONFIG_MAP, "shop", config_map), "data")));
}

/* The first document of API "both" has the name of API "both-1"'s only one. */
#endif
