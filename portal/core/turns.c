#include "portal/core/turns.h"

#include "lib/base/clock.h"
#include "lib/base/err.h"
#include "lib/base/fiber.h"

enum {
	MAX_WAIT_US = 30 * 1000 * 1000, /* less than the timeout of the portal's nginx */
};

static const struct turn *first_at(const struct turn *turn, struct ref ref)
{
	while (turn && !ref_eq(turn->ref, ref))
		turn = turn->next;
	return turn;
}

/* Returns the pointer that leads to the turn, or the end of the queue if it is not queued. */
static struct turn **link_to(const struct turn *turn)
{
	struct turn **link = turn->queue;

	while (*link && *link != turn)
		link = &(*link)->next;
	return link;
}

bool turn_is_needed(const struct turn *turn, struct ref ref)
{
	return !turn->is_queued && first_at(*turn->queue, ref);
}

bool turn_wait(struct turn *turn, struct ref ref, const struct clock_ops *clock, struct err *err)
{
	int64_t end_us;

	if (turn->is_queued || !fiber_inside())
		return true;
	end_us = clock->monotonic_us(clock->self) + MAX_WAIT_US;
	turn->ref = ref;
	turn->is_queued = true;
	*link_to(turn) = turn;
	while (first_at(*turn->queue, ref) != turn) {
		if (clock->monotonic_us(clock->self) >= end_us)
			return err_set(
				err, ERR_TIMEOUT, "other requests are still writing %s", ref.name);
		fiber_wait();
	}
	return true;
}

void turn_end(struct turn *turn)
{
	if (turn->is_queued)
		*link_to(turn) = turn->next;
	turn->is_queued = false;
}
