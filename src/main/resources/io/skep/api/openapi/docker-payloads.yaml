# Docker's routes for secrets and configs, as Skep answers them.
paths:
  /secrets:
    get:
      operationId: listSecrets
      tags: [Docker]
      summary: Lists the secrets
      parameters:
        - name: filters
          in: query
          schema: { type: string }
          description: "a JSON object with a list of values for any of: id, label, name"
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the secrets
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Payload" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /secrets/create:
    post:
      operationId: createSecret
      tags: [Docker]
      summary: Creates a secret
      parameters:
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/PayloadRequest" } } }
      responses:
        "201":
          description: the secret was created
          content: { application/json: { schema: { $ref: "#/components/schemas/CreatedPayload" } } }
        "409": { $ref: "#/components/responses/Conflict" }
        "422": { $ref: "#/components/responses/KeyReused" }
  /secrets/{id}:
    get:
      operationId: getSecret
      tags: [Docker]
      summary: Shows a secret
      parameters:
        - { $ref: "#/components/parameters/Id" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the secret
          content: { application/json: { schema: { $ref: "#/components/schemas/Payload" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
    delete:
      operationId: removeSecret
      tags: [Docker]
      summary: Removes a secret
      parameters:
        - { $ref: "#/components/parameters/Id" }
      responses:
        "204": { description: the secret was removed }
        "404": { $ref: "#/components/responses/NotFound" }
  /secrets/{id}/update:
    post:
      operationId: updateSecret
      tags: [Docker]
      summary: Replaces the labels of a secret
      parameters:
        - { $ref: "#/components/parameters/Id" }
        - { $ref: "#/components/parameters/Version" }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/PayloadRequest" } } }
      responses:
        "200": { description: the secret was updated }
        "404": { $ref: "#/components/responses/NotFound" }
        "422": { $ref: "#/components/responses/KeyReused" }
        "500": { $ref: "#/components/responses/Failed" }
  /configs:
    get:
      operationId: listConfigs
      tags: [Docker]
      summary: Lists the configs
      parameters:
        - name: filters
          in: query
          schema: { type: string }
          description: "a JSON object with a list of values for any of: id, label, name"
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the configs
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Payload" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /configs/create:
    post:
      operationId: createConfig
      tags: [Docker]
      summary: Creates a config
      parameters:
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/PayloadRequest" } } }
      responses:
        "201":
          description: the config was created
          content: { application/json: { schema: { $ref: "#/components/schemas/CreatedPayload" } } }
        "409": { $ref: "#/components/responses/Conflict" }
        "422": { $ref: "#/components/responses/KeyReused" }
  /configs/{id}:
    get:
      operationId: getConfig
      tags: [Docker]
      summary: Shows a config
      parameters:
        - { $ref: "#/components/parameters/Id" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the config
          content: { application/json: { schema: { $ref: "#/components/schemas/Payload" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
    delete:
      operationId: removeConfig
      tags: [Docker]
      summary: Removes a config
      parameters:
        - { $ref: "#/components/parameters/Id" }
      responses:
        "204": { description: the config was removed }
        "404": { $ref: "#/components/responses/NotFound" }
  /configs/{id}/update:
    post:
      operationId: updateConfig
      tags: [Docker]
      summary: Replaces the labels of a config
      parameters:
        - { $ref: "#/components/parameters/Id" }
        - { $ref: "#/components/parameters/Version" }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/PayloadRequest" } } }
      responses:
        "200": { description: the config was updated }
        "404": { $ref: "#/components/responses/NotFound" }
        "422": { $ref: "#/components/responses/KeyReused" }
        "500": { $ref: "#/components/responses/Failed" }
components:
  schemas:
    Payload:
      type: object
      description: A secret or a config.
      required: [ID, Version, CreatedAt, UpdatedAt, Spec]
      properties:
        ID: { type: string }
        Version: { $ref: "#/components/schemas/ObjectVersion" }
        CreatedAt: { type: string, format: date-time }
        UpdatedAt: { type: string, format: date-time }
        Spec: { $ref: "#/components/schemas/PayloadRequest" }
    CreatedPayload: { type: object, required: [ID], properties: { ID: { type: string } } }
    PayloadRequest:
      type: object
      description: >-
        The spec of a secret or a config. A secret with a `Driver` needs no `Data`, as that plugin
        supplies a value for each task; a config has no driver.
      required: [Name]
      properties:
        Name: { type: string }
        Labels: { type: [object, "null"], additionalProperties: { type: string } }
        Data: { type: string, description: the content in base64; never returned for a secret }
        Driver: { $ref: "#/components/schemas/LogDriver" }
        Templating: { $ref: "#/components/schemas/LogDriver" }
