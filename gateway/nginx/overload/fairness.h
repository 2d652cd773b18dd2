/* Makes the budgets of a shared gateway fair among its members.
 *
 * Each budget has a dynamic threshold: an operation or a client address must leave free an amount
 * that grows with what it holds. A member could evade that with many operations or addresses. In a
 * shared gateway, the amount is therefore the mean of what the holder and its whole member hold.
 * A holder that has only the member or only the address in common with the busiest one is thus
 * refused later.
 */
#ifndef GATEWAY_NGINX_OVERLOAD_FAIRNESS_H
#define GATEWAY_NGINX_OVERLOAD_FAIRNESS_H

#include "gateway/nginx/overload/workers.h"

/* Identifies one member's count of one resource. It stays valid after the member is freed. */
struct member_account {
	uint32_t slot; /* 0 for the default member, which is not counted */
	enum member_resource resource;
};

static inline struct member_account member_account_of(
	const struct apim *m, enum member_resource resource)
{
	return (struct member_account){
		.slot = m->member->name ? 1 + m->member->id % (MEMBER_SLOTS - 1) : 0,
		.resource = resource,
	};
}

static inline void member_account_add(struct member_account account, int64_t change)
{
	if (account.slot != 0)
		own_load->by_member[account.slot][account.resource] += change;
}

/* Returns what the member holds in all workers. */
static inline int64_t member_account_total(struct member_account account)
{
	int64_t n = 0;

	for (size_t i = 0; account.slot != 0 && i < workers->n; i++)
		n += workers_get_load(i)->by_member[account.slot][account.resource];
	return n;
}

/* Returns the amount that counts against an operation or address that holds `own` of a budget of
 * the pod. */
static inline int64_t fairness_weigh(struct member_account account, int64_t own)
{
	return account.slot == 0 ? own : (own + member_account_total(account)) / 2;
}

/* Does the same for a budget of this worker. */
static inline int64_t fairness_weigh_in_worker(struct member_account account, int64_t own)
{
	return account.slot == 0 ? own
				 : (own + own_load->by_member[account.slot][account.resource]) / 2;
}

#endif
