/* The lists that several parts of a contract use. */
#ifndef GATEWAY_CORE_CONTRACT_LISTS_H
#define GATEWAY_CORE_CONTRACT_LISTS_H

#include <stddef.h>
#include <stdint.h>

struct contract_words {
	const char **at;
	size_t n;
};

struct contract_codes {
	uint16_t *at; /* statuses of HTTP */
	size_t n;
};

#endif
