/* The steps that a client address has a budget for; see budget.h. */
#ifndef GATEWAY_NGINX_CLIENT_BUDGET_KIND_H
#define GATEWAY_NGINX_CLIENT_BUDGET_KIND_H

enum budget_kind {
	BUDGET_HANDSHAKE,
	BUDGET_LOGIN, /* checking credentials that are not cached */
	BUDGET_VALIDATION,
	BUDGET_REFUSAL, /* any 4xx of the gateway's own */
	BUDGET_HOOK,
	BUDGET_KINDS,
};

#endif
