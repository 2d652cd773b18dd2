openapi: 3.0.0
info:
  title: Online-Store
  description: What the store sells, as a list and one by one.
  version: v1.0.0
x-wso2-basePath: /store/v1.0.0
x-wso2-production-endpoints:
  urls:
    - http://products
paths:
  /products:
    get:
      summary: All products
      operationId: listProducts
      responses:
        "200":
          description: Every product with its price
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ProductList"
  /products/{productId}:
    get:
      summary: One product
      operationId: getProduct
      parameters:
        - name: productId
          in: path
          required: true
          example: 101
          schema:
            type: integer
      responses:
        "200":
          description: The product with its review score and whether it is in stock
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ProductDetail"
        "404":
          description: There is no such product
components:
  schemas:
    Product:
      type: object
      properties:
        name: {type: string}
        id: {type: integer}
        price: {type: string}
    ProductList:
      type: object
      properties:
        products:
          type: array
          items:
            $ref: "#/components/schemas/Product"
    ProductDetail:
      allOf:
        - $ref: "#/components/schemas/Product"
        - type: object
          properties:
            reviewScore: {type: string}
            stockAvailability: {type: boolean}
