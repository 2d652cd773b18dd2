#include "tests/sim/user.h"

#include "lib/base/err.h"
#include "lib/base/str.h"
#include "lib/json/json.h"
#include "tests/sim/sim.h"

void user_applies(struct sim *s, struct task *t)
{
	struct kube_apply x = {
		.body = json_dup(s->arena, t->data), .manager = "kubectl", .force = true
	};
	struct vec taken = { .n = 0 };
	struct err err = { .code = ERR_NONE };
	const char *before = meta_version(store_get(&s->store, t->ref));

	if (!store_apply_one(&s->store, &x, &taken, &err))
		sim_violated(
			s, "the user cannot apply %s: %s", ref_text(s->arena, t->ref), err.msg);
	else if (!str_eq(before, meta_version(x.live)))
		sim_trace(s, "user", "applies %s, version %s", ref_text(s->arena, t->ref),
			meta_version(x.live));
}

void user_deletes(struct sim *s, struct task *t)
{
	struct kube_ops k = store_ops(&s->store);
	struct err err = { .code = ERR_NONE };

	if (!store_get(&s->store, t->ref))
		return;
	sim_trace(s, "user", "deletes %s", ref_text(s->arena, t->ref));
	vec_add(s->arena, &s->deletions, t);
	(void)!k.remove(k.self, s->arena, t->ref, NULL, &err);
}
