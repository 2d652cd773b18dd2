#include "compiler/lint/grpc.h"

#include <ctype.h>

#include "lib/base/arena.h"
#include "lib/base/str.h"

/* By the conventions of Protocol Buffers, services and methods begin with a capital letter. */
static bool path_is_grpc_method(const char *path)
{
	const char *method = strrchr(path, '/');
	const char *service = strrchr(path, '.');

	return service && service < method && strchr(path + 1, '/') == method &&
	       isupper((unsigned char)service[1]) && isupper((unsigned char)method[1]);
}

static const struct model_operation *grpc_method_find(const struct model *m)
{
	vec_foreach (const struct model_path *, path, &m->paths)
		vec_foreach (const struct model_operation *, op, &path->operations)
			if (op->method == METHOD_POST && path_is_grpc_method(op->template))
				return op;
	return NULL;
}

void grpc_check_base_path(struct model *m)
{
	if (str_empty(m->base_path) || str_eq(m->base_path, "/"))
		return;
	const struct model_operation *op = grpc_method_find(m);

	if (op)
		reader_note(&m->reader, op->place,
			arena_printf(m->reader.a,
				"looks like a gRPC method, but gRPC clients do not send the base path \"%.200s\"; "
				"publish such methods as an API with spec.basePath: /",
				m->base_path));
}
