/* With `x-wso2-endpoint-implementation-type: MOCKED_OAS`, the gateway responds with the examples of
 * the document, without a backend. */
#ifndef COMPILER_OPENAPI_MOCK_H
#define COMPILER_OPENAPI_MOCK_H

#include "compiler/openapi/model.h"

bool mock_is_asked(struct reader *r, struct place root, struct place operation);
void mock_read_examples(struct reader *r, struct model_operation *op);

#endif
