# Docker's routes for networks. They also show the networks of the local engine.
paths:
  /networks:
    get:
      operationId: listNetworks
      tags: [Docker]
      summary: Lists the networks of the swarm and of this node
      parameters:
        - name: filters
          in: query
          schema: { type: string }
          description: >-
            a JSON object with a list of values for any of: dangling, driver, id, label, name,
            scope, type
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the networks
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Network" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /networks/create:
    post:
      operationId: createNetwork
      tags: [Docker]
      summary: Creates a network
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/NetworkRequest" } } }
      responses:
        "201":
          description: the network was created
          content: { application/json: { schema: { $ref: "#/components/schemas/CreatedNetwork" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "500": { $ref: "#/components/responses/Failed" }
  /networks/{id}:
    get:
      operationId: getNetwork
      tags: [Docker]
      summary: Shows a network
      parameters:
        - { $ref: "#/components/parameters/Id" }
        - name: verbose
          in: query
          schema: { type: boolean }
          description: add the services in it
        - { name: scope, in: query, schema: { type: string }, description: only `swarm` or `local` }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the network
          content: { application/json: { schema: { $ref: "#/components/schemas/Network" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
    delete:
      operationId: removeNetwork
      tags: [Docker]
      summary: Removes a network
      parameters:
        - { $ref: "#/components/parameters/Id" }
      responses:
        "204": { description: the network was removed }
        "404": { $ref: "#/components/responses/NotFound" }
        "500": { $ref: "#/components/responses/Failed" }
components:
  schemas:
    Network:
      type: object
      description: >-
        The fields that all networks have. The engine adds others, depending on its version.
      required:
        [Name, Id, Created, Scope, Driver, EnableIPv6, IPAM, Internal, Attachable, Ingress,
         ConfigFrom, ConfigOnly, Options, Labels]
      properties:
        Name: { type: string }
        Id: { type: string }
        Created: { type: string, format: date-time }
        Scope: { type: string }
        Driver: { type: string }
        EnableIPv4: { type: boolean }
        EnableIPv6: { type: boolean }
        IPAM: { $ref: "#/components/schemas/NetworkAddressing" }
        Internal: { type: boolean }
        Attachable: { type: boolean }
        Ingress: { type: boolean }
        ConfigFrom: { $ref: "#/components/schemas/NetworkRequestConfigFrom" }
        ConfigOnly: { type: boolean }
        Options: { type: [object, "null"], additionalProperties: { type: string } }
        Labels: { type: [object, "null"], additionalProperties: { type: string } }
      additionalProperties: true
    NetworkAddressing:
      type: object
      required: [Driver, Options, Config]
      properties:
        Driver: { type: string }
        Options: { type: [object, "null"], additionalProperties: { type: string } }
        Config:
          type: [array, "null"]
          items: { $ref: "#/components/schemas/NetworkSpecIpamPool" }
    CreatedNetwork:
      type: object
      required: [Id, Warning]
      properties:
        Id: { type: string }
        Warning: { type: string }
    TaskAttachment:
      type: object
      description: A network of a task, with the task's addresses in it.
      required: [Network]
      properties:
        Network: { $ref: "#/components/schemas/AttachedNetwork" }
        Addresses: { type: array, items: { type: string } }
    AttachedNetwork:
      type: object
      required: [ID, Version, CreatedAt, UpdatedAt, Spec, DriverState]
      properties:
        ID: { type: string }
        Version: { $ref: "#/components/schemas/ObjectVersion" }
        CreatedAt: { type: string, format: date-time }
        UpdatedAt: { type: string, format: date-time }
        Spec: { $ref: "#/components/schemas/AttachedNetworkSpec" }
        DriverState: { $ref: "#/components/schemas/LogDriver" }
        IPAMOptions: { $ref: "#/components/schemas/AttachedAddressing" }
    AttachedNetworkSpec:
      type: object
      required: [Name, Labels, DriverConfiguration, Scope]
      properties:
        Name: { type: string }
        Labels: { type: [object, "null"], additionalProperties: { type: string } }
        DriverConfiguration: { $ref: "#/components/schemas/LogDriver" }
        IPv6Enabled: { type: boolean }
        Internal: { type: boolean }
        Attachable: { type: boolean }
        Ingress: { type: boolean }
        IPAMOptions: { $ref: "#/components/schemas/AttachedAddressing" }
        ConfigFrom: { $ref: "#/components/schemas/NetworkRequestConfigFrom" }
        Scope: { type: string }
    AttachedAddressing:
      type: object
      required: [Driver]
      properties:
        Driver: { $ref: "#/components/schemas/LogDriver" }
        Configs: { type: array, items: { $ref: "#/components/schemas/AttachedPool" } }
    AttachedPool:
      type: object
      properties:
        Subnet: { type: string }
        Range: { type: string }
        IPRange: { type: string }
        Gateway: { type: string }
        AuxiliaryAddresses: { type: object, additionalProperties: { type: string } }
