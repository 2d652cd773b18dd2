/* How often passwords were guessed: each wrong one makes the next attempt wait longer.
 *
 * After GUESSES_FREE wrong passwords for one user, an address waits 1 s, 2 s, 4 s … up to
 * GUESSES_MAX_WAIT_S before the next one. Other users of the address do not wait: only the local
 * user can have a password that is worth guessing.
 *
 * A second count has the wrong passwords for the user from everywhere. Past GUESSES_FREE_USER an
 * address waits after its first wrong password already. The first attempt of an address is always
 * checked at once: nobody can lock a person out from another address.
 *
 * The right password ends the waiting of that address for that user. Counts end after
 * GUESSES_FORGET_S without a wrong password. They are in the memory of the replica, of fixed size:
 * when it is full, the counts that grew longest ago are forgotten. The addresses of an IPv6 network
 * /64 count as one.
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

/* Process lifetime. secret: random, so that nobody can choose what is forgotten. */
struct guesses *guesses_new(uint64_t secret);
void guesses_free(struct guesses *g); /* accepts NULL */

/* Seconds until the password may be checked; 0: now. peer: address of the client; NULL: unknown. */
int64_t guesses_wait_s(const struct guesses *g, const char *user, const char *peer, int64_t now_s);

void guesses_add(struct guesses *g, const char *user, const char *peer, int64_t now_s);
void guesses_end(struct guesses *g, const char *user, const char *peer);

#endif
