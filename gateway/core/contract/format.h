/* The JSON format of the contract, the gateway's compiled configuration. format*.c have one row for
 * each field, for reading and for writing. finish.h has the rules that concern several fields. */
#ifndef GATEWAY_CORE_CONTRACT_FORMAT_H
#define GATEWAY_CORE_CONTRACT_FORMAT_H

#include "gateway/core/contract/field.h"

extern const struct form contract_form;
extern const struct form operation_form;
extern const struct form traffic_form;
extern const struct form endpoint_form;
extern const struct form assertion_form;

#endif
