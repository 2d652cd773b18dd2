swagger: "2.0"
info: {title: Pets, version: v1}
basePath: /pets
x-wso2-production-endpoints: {urls: ["http://pets"]}
x-wso2-disable-security: true
x-apim-mcp: {enabled: true}
paths:
  /:
    get:
      summary: Finds pets
      parameters: [{name: tags, in: query, type: array, items: {type: string}, collectionFormat: pipes, required: true, description: Any of them}]
      responses: {200: {description: ok, schema: {$ref: "#/definitions/Pet"}}}
    put:
      summary: Replaces a pet
      x-apim-tool: {enabled: true}
      parameters: [{name: pet, in: body, required: true, schema: {$ref: "#/definitions/Pet"}}]
    post:
      summary: Adds a pet
      x-apim-tool: {enabled: true}
      parameters: [{name: name, in: formData, type: string}, {name: photo, in: formData, type: file}]
definitions:
  Pet: {properties: {name: {type: string, x-nullable: true}}}
