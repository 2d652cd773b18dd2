openapi: 3.0.3
info: {title: Orders, version: v1, description: Orders of the shop.}
x-wso2-basePath: /orders
x-wso2-production-endpoints: {urls: ["http://orders"]}
x-wso2-disable-security: true
x-apim-mcp: {enabled: true, tokenBudget: 300}
x-apim-headers: {request: {fromClaims: {X-User: sub}}}
paths:
  /:
    get:
      operationId: list orders
      summary: Lists orders
      description: The newest come first.
      parameters:
        - {name: "page[size]", in: query, description: At most so many, schema: {type: integer, minimum: 0, exclusiveMinimum: true, example: 5}}
        - {name: body, in: query, schema: {$ref: "#/components/schemas/State"}}
        - {name: X-User, in: header, required: true, description: Set by the gateway, schema: {type: string}}
        - {name: Authorization, in: header, schema: {type: string}}
      responses:
        200: {description: ok, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Order"}}}}}
    post:
      operationId: create_order
      x-apim-tool: {enabled: true, name: place_order, description: Places an order}
      requestBody: {required: true, description: The order, content: {application/xml: {}, application/json: {schema: {$ref: "#/components/schemas/Order"}}}}
      responses:
        201: {description: ok, content: {application/json: {schema: {$ref: "#/components/schemas/Order"}}}}
  /{id}:
    get: {operationId: listOrders}
    delete:
      x-apim-tool: {enabled: true}
      summary: Cancels an order
      parameters: [{name: id, in: query, schema: {type: boolean}}]
      responses: {200: {description: ok, content: {application/json: {schema: {type: object}}}}, 204: {description: gone}}
    put: {operationId: not_enabled}
  /files/*: {get: {}}
  /mcp: {get: {x-apim-hidden: true}}
components:
  schemas:
    State: {type: string, enum: [open, paid], nullable: true, description: Where the order is}
    Order:
      type: object
      additionalProperties: false
      required: [id, card, description]
      properties:
        id: {type: string, readOnly: true}
        card: {type: string, writeOnly: true, pattern: "^[0-9]+$"}
        description: {type: string, nullable: true, maxLength: 9, description: For the courier}
        state: {oneOf: [{$ref: "#/components/schemas/State"}, {type: integer, description: A code}]}
        parent: {$ref: "#/components/schemas/Order"}
