#include "lib/base/fiber.h"
#include "lib/json/json.h"
#include "lib/plan/world.h"
#include "lib/svc/runtime.h"

enum {
	/* A parsed document takes some twenty times its size until the reconcile ends. */
	MAX_PARSED = 1024 * 1024,
	MAX_READ = 16 * 1024 * 1024,
	UNREAD = 1024 * 1024, /* the most that a ConfigMap holds */
};

static size_t text_bytes(const struct json *texts)
{
	size_t n = 0;

	json_foreach (text, texts)
		n += json_str(text) ? strlen(json_str(text)) : 0;
	return n;
}

static size_t document_bytes(const struct world *w)
{
	size_t n = 0;

	vec_foreach (const struct object *, o, &w->objects)
		if (o->ref.kind == KIND_CONFIG_MAP)
			n += text_bytes(json_get(o->json, "data")) +
			     (json_get(o->json, "binaryData") ? MAX_PARSED : 0) /* perhaps gzip */;
	return n;
}

static void budget_take(struct runtime *rt, size_t *own, size_t *all, size_t bytes, size_t max)
{
	/* A reconcile that waits occupies nothing, so that two never wait for each other. */
	*all -= *own;
	*own = 0;
	while (bytes > 0 && *all > 0 && *all + bytes > max) {
		runtime_keep_alive(rt);
		fiber_wait();
	}
	*own = bytes;
	*all += bytes;
}

void runtime_wait_to_read(struct runtime *rt)
{
	if (rt->all)
		budget_take(rt, &rt->own.read, &rt->all->read, UNREAD, MAX_READ);
}

void runtime_wait_for_room(struct runtime *rt, const struct world *w)
{
	const size_t bytes = document_bytes(w);

	if (!rt->all)
		return;
	/* A large one has parsed its documents already: it must not let others in meanwhile. */
	if (bytes > 2 * rt->own.parsed)
		budget_take(rt, &rt->own.parsed, &rt->all->parsed, bytes, MAX_PARSED);
	budget_take(rt, &rt->own.read, &rt->all->read, 0, MAX_READ);
}

void runtime_leave_room(struct runtime *rt)
{
	if (!rt->all)
		return;
	budget_take(rt, &rt->own.read, &rt->all->read, 0, MAX_READ);
	budget_take(rt, &rt->own.parsed, &rt->all->parsed, 0, MAX_PARSED);
}
