/* Slows down password guessing with an exponential backoff.
 *
 * After GUESSES_FREE wrong passwords for one user, a client address waits 1 s, 2 s, 4 s … up to
 * GUESSES_MAX_WAIT_S before its next attempt for that user. Attempts for other users are not
 * delayed. Trying many user names gains nothing: only the portal's built-in user has a password
 * that a person chose, and all others have random tokens.
 *
 * A second counter sums the user's wrong passwords over all addresses. Beyond GUESSES_FREE_USER, an
 * address has to wait after its very first wrong password. The first attempt of an address is never
 * delayed, so nobody can lock a person out from another address.
 *
 * The right password resets the counter of that address and user. Counters expire after
 * GUESSES_FORGET_S without a wrong password. Each replica keeps them in a table of fixed size,
 * which evicts the least recently incremented ones. An IPv6 /64 network counts as one address.
 */
#ifndef PORTAL_PEOPLE_GUESSES_H
#define PORTAL_PEOPLE_GUESSES_H

#include <stdint.h>

struct guesses;

enum {
	GUESSES_FREE = 5,
	GUESSES_FREE_USER = 100,
	GUESSES_MAX_WAIT_S = 60,
	GUESSES_FORGET_S = 3600,
};

/* Creates a table. The secret keys its hash and must be random, so that an attacker cannot choose
 * which counters are evicted. */
struct guesses *guesses_new(uint64_t secret);
void guesses_free(struct guesses *g); /* accepts NULL */

/* Returns the seconds until the next attempt is allowed, or 0 if it is allowed now. `peer` is the
 * client's address, or NULL if it is unknown. */
int64_t guesses_wait_s(const struct guesses *g, const char *user, const char *peer, int64_t now_s);

/* Counts a wrong password. */
void guesses_add(struct guesses *g, const char *user, const char *peer, int64_t now_s);

/* Resets the counter of the user at that address, after the right password. */
void guesses_end(struct guesses *g, const char *user, const char *peer);

#endif
