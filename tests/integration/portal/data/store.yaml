openapi: 3.0.0
info: {title: Online-Store, version: v1, description: What the shop sells.}
x-wso2-basePath: /store/v1
x-wso2-endpoint-implementation-type: MOCKED_OAS
x-apim-mcp: {enabled: true}
paths:
  /products:
    get:
      summary: All products
      operationId: listProducts
      description: |
        <Message warning>
        Prices may change.
        </Message>
      responses:
        '200': {description: OK, content: {application/json: {example: [apples]}}}
        '429': {description: The shop is busy.}
  /products#offers:
    get:
      summary: Special offers
      operationId: listOffers
      responses:
        '200': {description: OK, content: {application/json: {example: [apples]}}}
  /orders:
    post:
      summary: Order something
      security: [{petstorekey: []}]
      responses:
        '200': {description: OK, content: {application/json: {example: {}}}}
