openapi: 3.1.0
info: {title: Pets, version: v1}
x-wso2-basePath: /pets
x-wso2-disable-security: true
x-apim-validation: {requests: strict, response: report}
x-wso2-production-endpoints: {urls: [http://pets]}
components:
  schemas:
    Loop: {allOf: [{$ref: '#/components/schemas/Loop'}]}
    Regex: {type: object, properties: {code: {pattern: '^(?=x)'}}}
    Types: {type: int}
    Deep: {properties: {x: {patternProperties: {a: {}}}}}
paths:
  /a:
    post:
      requestBody: {content: {application/json: {schema: {$ref: '#/components/schemas/Loop'}}}}
      responses:
        '200': {content: {application/json: {schema: {$ref: '#/components/schemas/Regex'}}}}
        '201': {content: {application/json: {schema: {$ref: '#/components/schemas/Types'}}}}
        '202': {content: {application/json: {schema: {$ref: '#/components/schemas/Deep'}}}}
        '203': {content: {application/json: {schema: {$ref: 'other.yaml#/Pet'}}}}
        '204': {content: {application/json: {schema: 5}}}
        '205': {content: {application/json: {schema: {unevaluatedProperties: false, minContains: 2, allOf: {}}}}}
        '206': {$ref: '#/components/responses/none'}
  /b: {post: {requestBody: {content: {application/json: {}, application/json; charset=utf-8: {}, nonsense: {}, 'appl:on/json': {}}}}}
