/* Tiers that documents name and policies → the contract's limits. */
#ifndef COMPILER_COMPILE_LIMIT_H
#define COMPILER_COMPILE_LIMIT_H

#include "gateway/core/contract/limits.h"

struct arena;
struct contract;
struct contract_api;
struct model;
struct model_tier;
struct policies;
struct reader;
struct toolkit_inputs;
struct vec;

/* Warns of tiers that no policy has: their calls are refused until there is one.
 * models: struct model *. policies NULL: the defaults. all_resources: those are in, too, that no
 * document names. */
struct limits limits_compile(
	struct arena *a, const struct vec *models, const struct policies *p, bool all_resources);

/* Warns of each plan of a consumer that the contract lacks. */
void limits_check_plans(
	struct reader *r, const struct toolkit_inputs *in, const struct contract *c);

/* What the contract says; "Unlimited" is no tier. */
struct tier limits_tier(const struct limits *l, const struct model_tier *t);

/* Sets the policy of each name. */
void limits_resolve(const struct limits *l, struct tiers *list);

/* Turns off the tiers Default and Unauthenticated if the API has no document, or has a policy's
 * default for rateLimits. Neither of these ends a limit that the namespace has set itself. */
void limits_drop_built_in(
	struct arena *a, const struct policies *p, const struct model *m, struct contract_api *api);

/* Adds a note for each RateLimiting without countTogether that several routes name, because its
 * author may expect one counter. p may be NULL. */
void limits_note_separate_counters(struct model *m, const struct policies *p);

/* Adds a note for each open route that has the built-in limit for addresses. One page of a web
 * application can need dozens of calls. */
void limits_note_open_routes(struct model *m, const struct policies *p);

#endif
