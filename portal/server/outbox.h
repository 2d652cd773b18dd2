/* Mails that wait for the SMTP server. A thread sends them, so a slow server delays nothing else.
 *
 * All functions are for the main thread. The mails are in memory only (ADR 108).
 */
#ifndef PORTAL_SERVER_OUTBOX_H
#define PORTAL_SERVER_OUTBOX_H

#include <stddef.h>
#include <stdint.h>

struct mail_settings;
struct outbox;

enum {
	OUTBOX_MAX = 20000, /* further mails are dropped */
	OUTBOX_KEEP_S = 24 * 3600,
};

struct outbox_counts {
	uint64_t waiting;
	uint64_t sent;
	uint64_t dropped; /* refused, too old, or too many */
};

struct outbox *outbox_new(void);

/* Frees the outbox at shutdown, after waiting a few seconds for a mail that is being sent. Accepts
 * NULL. */
void outbox_free(struct outbox *o);

void outbox_add(struct outbox *o, const char *to, const char *message, int64_t now_s);

/* Collects the result of a thread that has ended. Returns whether it is time for outbox_send. */
bool outbox_turn(struct outbox *o, int64_t now_s);

/* Starts the sending thread with a copy of the settings, if mails are waiting and the backoff after
 * the last failure is over. */
void outbox_send(struct outbox *o, const struct mail_settings *settings, int64_t now_s);

const struct outbox_counts *outbox_counts(const struct outbox *o);

#endif
