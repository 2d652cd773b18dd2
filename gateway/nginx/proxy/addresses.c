#include "gateway/nginx/proxy/addresses.h"

enum {
	DOWN_MS = 10000,
};

struct address_state {
	/* The sequence number of this address's last use; the least recently used address is picked
	 * next. A rotating index would not work, because name servers shuffle their lists. */
	uint64_t turn;
	ngx_msec_t down_until_ms[PROTOCOLS]; /* 0 unless it has failed since its last response */
	bool was_connected[PROTOCOLS];	     /* in that failure */
};

void addresses_set(
	struct addresses *list, const struct address *at, size_t n, const struct addresses *known)
{
	struct addresses fresh = { .n = n };

	fresh.at = calloc(fresh.n + 1, sizeof(*fresh.at));
	fresh.states = calloc(fresh.n + 1, sizeof(*fresh.states));
	if (!fresh.at || !fresh.states)
		abort();
	for (size_t i = 0; i < fresh.n; i++) {
		fresh.at[i] = at[i];
		for (size_t k = 0; k < known->n; k++)
			if (address_eq(&known->at[k], &at[i]))
				fresh.states[i] = known->states[k];
	}
	addresses_clear(list);
	*list = fresh;
}

void addresses_clear(struct addresses *list)
{
	free(list->at);
	free(list->states);
	*list = (struct addresses){ 0 };
}

bool addresses_are_of_one_host(const struct addresses *list)
{
	return list->n < 2 || (list->n == 2 && list->at[0].socket.sockaddr.sa_family !=
						       list->at[1].socket.sockaddr.sa_family);
}

/* Ranks an address for the next attempt; lower is better. `before` is the address of the previous
 * attempt. The other IP family comes first (0), because a whole family may be unreachable. Then
 * come the same family (1), `before` itself (2), and addresses that are down (3, or 4 for
 * `before`). */
static int address_rank(
	const struct address *a, ngx_msec_t down_until_ms, const struct address *before)
{
	if (down_until_ms > ngx_current_msec)
		return 3 + address_eq(a, before);
	if (a->socket.sockaddr.sa_family != before->socket.sockaddr.sa_family)
		return 0;
	return 1 + address_eq(a, before);
}

const struct address *addresses_pick(
	struct addresses *list, enum protocol protocol, const struct address *before)
{
	static uint64_t turns;
	struct address_state *best = list->states;
	int best_rank = INT_MAX;

	for (size_t i = 0; i < list->n; i++) {
		struct address_state *s = &list->states[i];
		const int rank = address_rank(&list->at[i], s->down_until_ms[protocol], before);

		if (rank < best_rank || (rank == best_rank && s->turn < best->turn)) {
			best = s;
			best_rank = rank;
		}
	}
	best->turn = ++turns;
	return addresses_use(list, protocol, (size_t)(best - list->states));
}

const struct address *addresses_use(struct addresses *list, enum protocol protocol, size_t i)
{
	ngx_msec_t *down_until_ms = &list->states[i].down_until_ms[protocol];

	if (*down_until_ms != 0) /* let only one call test if it has recovered */
		*down_until_ms = ngx_current_msec + DOWN_MS;
	return &list->at[i];
}

bool addresses_can_reach(const struct addresses *list, enum protocol protocol, size_t i)
{
	const struct address_state *s = &list->states[i];

	return s->was_connected[protocol] || s->down_until_ms[protocol] <= ngx_current_msec;
}

void addresses_worked(struct addresses *list, enum protocol protocol, const struct address *a)
{
	for (size_t i = 0; i < list->n; i++)
		if (address_eq(&list->at[i], a))
			list->states[i].down_until_ms[protocol] = 0;
}

bool addresses_failed(
	struct addresses *list, enum protocol protocol, const struct address *a, bool was_connected)
{
	bool has_other = false;

	for (size_t i = 0; i < list->n; i++) {
		struct address_state *s = &list->states[i];

		if (address_eq(&list->at[i], a)) {
			s->down_until_ms[protocol] = ngx_current_msec + DOWN_MS;
			s->was_connected[protocol] = was_connected;
		} else {
			has_other |= s->down_until_ms[protocol] <= ngx_current_msec;
		}
	}
	return has_other;
}
