# A document with each kind of input, for the tests of the reference. The gateway accepts none of its security schemes.
openapi: 3.1.0
info:
  title: Ferry
  version: v2
  description: |
    Book a **crossing**.

    ## Fares
    See the [price list](https://ferry.example/fares).
  contact: {name: Harbour office, email: office@ferry.example}
  license: {name: Apache 2.0, identifier: Apache-2.0}
servers: [{url: 'https://internal.ferry.example/v2'}]
security: [{author: []}]
tags:
  - {name: Trips}
  - {name: Bookings, description: A booking expires after an hour.}
paths:
  /bookings:
    post:
      tags: [Bookings]
      operationId: createBooking
      summary: Create a booking
      security: [{author: [book]}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Booking'}
            examples:
              card: {summary: By card, value: {passenger_name: "O'Neil \"true\" $HOME `id` \\ é", seats: 2, cabin: true, note: null}}
              bank: {summary: By bank, value: {passenger_name: Ann, payment: {iban: DE02}}}
      responses:
        '200':
          description: Booked
          content: {application/json: {schema: {$ref: '#/components/schemas/Booking'}}}
        '409':
          description: Sold out
          headers: {Retry-After: {schema: {type: integer}}}
          content: {application/json: {example: {reason: full}}}
  /bookings/{id}/photo:
    parameters: [{name: id, in: path, required: true, schema: {type: string}, example: b 7}]
    post:
      tags: [Bookings]
      summary: Add a photo
      requestBody:
        content:
          multipart/form-data:
            schema: {type: object, required: [caption, photo], properties: {caption: {type: string}, photo: {type: string, format: binary}}}
            example: {caption: '@front'}
      responses: {'200': {description: Added}}
    put:
      tags: [Bookings]
      summary: Replace the photo
      requestBody: {content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses: {'200': {description: Replaced}}
  /feedback:
    post:
      tags: [Bookings]
      summary: Send feedback
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema: {type: object, required: [text], properties: {text: {type: string}}}
            example: {text: fast & 100% calm}
      responses: {'200': {description: Thanks}}
  /staff:
    get: {tags: [internal], summary: List the crew, responses: {'200': {description: All}}}
  /trips:
    get:
      tags: [Trips]
      operationId: listTrips
      summary: List trips
      parameters:
        - {name: from, in: query, required: true, schema: {type: string}, example: Kiel & Oslo}
        - {name: deck, in: query, schema: {type: array, items: {type: string, enum: [upper, lower, car]}}}
        - {name: night, in: query, schema: {type: boolean}}
        - {name: status, in: query, schema: {type: integer, minimum: 200}}
      responses: {'200': {description: The trips}}
webhooks:
  departed:
    post: {summary: A ferry has left, responses: {'200': {description: Received}}}
components:
  securitySchemes:
    author: {type: oauth2, flows: {authorizationCode: {authorizationUrl: 'https://id.ferry.example/a', tokenUrl: 'https://id.ferry.example/t', scopes: {book: Book}}}}
  schemas:
    Booking:
      type: object
      required: [passenger_name]
      properties:
        id: {type: string, format: uuid, readOnly: true}
        seats: {type: integer, minimum: 1, maximum: 9}
        passenger_name: {type: string, description: As in the *passport*.}
        currency: {type: string, enum: [eur, nok]}
        payment: {oneOf: [{$ref: '#/components/schemas/Card'}, {$ref: '#/components/schemas/Bank'}]}
        route: {type: object, properties: {port: {type: object, properties: {berth: {type: integer}}}}}
        return_trip: {$ref: '#/components/schemas/Booking'}
    Card: {type: object, properties: {cvc: {type: string, writeOnly: true}}}
    Bank: {type: object, properties: {iban: {type: string}}}
