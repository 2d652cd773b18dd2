# An API that accepts API keys and tokens, as the manual recommends. The test serves it in two versions.
openapi: 3.0.3
info:
  title: Parcels
  version: VERSION
  description: Book shipments, print their labels, and follow each parcel to the customer's door.
x-wso2-basePath: /parcels/VERSION
security: [{petstorekey: []}, {default-security-jwt: []}]
tags: [{name: Shipments}, {name: Billing}]
paths:
  /shipments/{id}/events:
    get:
      tags: [Shipments]
      summary: Track a shipment
      parameters: [{name: id, in: path, required: true, description: The ID of the shipment., schema: {type: string}}]
      responses: {'200': {description: The scans of the parcel}}
  /shipments:
    post:
      tags: [Shipments]
      operationId: createShipment
      summary: Create a shipment
      description: Books a pickup, and reserves a tracking number. The label is ready as soon as the shipment is created.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Shipment'}
            example: {service: express, weight_grams: 1250, recipient: {company: Harbour Books, postcode: '20457', country: DE}}
      responses:
        '200':
          description: The shipment is booked.
          content: {application/json: {example: {id: shp_8Kq2, status: booked, service: express}}}
        '422': {description: The address cannot be served.}
    get:
      tags: [Shipments]
      summary: List shipments
      parameters: [{name: status, in: query, schema: {type: string, enum: [booked, in_transit, delivered]}}]
      responses: {'200': {description: The latest shipments}}
  /shipments/{id}/label:
    get:
      tags: [Shipments]
      summary: Download a label
      parameters: [{name: id, in: path, required: true, schema: {type: string}, example: shp_8Kq2}]
      responses: {'200': {description: The label, content: {application/pdf: {schema: {type: string, format: binary}}}}}
  /invoices:
    get:
      tags: [Billing]
      summary: List invoices
      security: [{default-security-jwt: [billing]}]
      responses: {'200': {description: The invoices}}
  /refunds:
    post:
      tags: [Billing]
      summary: Refund a shipment
      security: [{default-security-jwt: [refund]}]
      responses: {'200': {description: Refunded}}
components:
  securitySchemes:
    petstorekey: {type: apiKey, in: header, name: x-api-key}
  schemas:
    Shipment:
      type: object
      required: [service, weight_grams, recipient]
      properties:
        service: {type: string, enum: [economy, express], description: Express parcels arrive on the next working day.}
        weight_grams: {type: integer, minimum: 1, maximum: 31500, description: The weight with packaging.}
        recipient:
          type: object
          description: The address to which the parcel is delivered.
          properties: {company: {type: string}, postcode: {type: string}, country: {type: string}}
        reference: {type: string, description: Your own order number. It is printed on the label.}
