/* Any bytes as a message from the bus. What is accepted survives being sent again. */
#include "lib/base/arena.h"
#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/msg/msg.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);

static void round_trip(struct arena *a, enum msg_type type, const uint8_t *data, size_t n)
{
	struct err err = { .code = ERR_NONE };
	const void *bytes;
	struct msg again;
	struct msg m;
	size_t size;

	if (!msg_decode(a, type, data, n, &m, &err))
		return;
	msg_encode(a, &m, &bytes, &size);
	if (!msg_decode(a, type, bytes, size, &again, &err) || !ref_eq(m.ref, again.ref) ||
		!str_eq(m.cause, again.cause) || !str_eq(m.image, again.image) ||
		m.moved.n != again.moved.n)
		abort();
	(void)subject_for(a, "cr.api", m.ref.ns, m.ref.name);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	AUTO(arena_auto) struct arena *a = arena_new();

	for (enum msg_type type = MSG_RESOURCE_CHANGED; type <= MSG_BUILD_FAILED; type++)
		round_trip(a, type, data, n);
	return 0;
}
