/* Describes how clients reach an API: the address of its gateway, and the credentials that the
 * gateway accepts. */
#ifndef PORTAL_CORE_OFFER_H
#define PORTAL_CORE_OFFER_H

struct arena;
struct entry;
struct json;
struct portal;

struct offer_address {
	const char *host;    /* includes the port; host and url are NULL if they are unknown */
	const char *url;     /* with the base path, without a slash at its end */
	bool is_self_signed; /* clients see the certificate that the gateway generated */
};

struct offer_address offer_address(struct arena *a, const struct portal *p, const struct entry *e);

/* Replaces the author's servers and security by those of the gateway, so that a generated client
 * works. The document is OpenAPI 3 or Swagger 2, and must be in the arena. */
void offer_rewrite_document(
	struct arena *a, const struct portal *p, const struct entry *e, struct json *document);

#endif
