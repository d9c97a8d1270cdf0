# Checks and explanations of overlay networks.
paths:
  /skep/v1/networks/check:
    get:
      operationId: checkNetworks
      tags: [Networks]
      summary: Sends test packets between all nodes and reports the faults of the overlay networks
      responses:
        "200":
          description: the faults, if there are any
          content: { application/json: { schema: { $ref: "#/components/schemas/NetworkCheck" } } }
  /skep/v1/networks/trace:
    get:
      operationId: traceConnection
      tags: [Networks]
      summary: Follows a connection through the managers' state and the kernels of the nodes
      parameters:
        - name: from
          in: query
          schema: { type: string }
          description: a task, service or container, or `outside`
          required: true
        - name: to
          in: query
          schema: { type: string }
          description: a service, task or container, or a published port such as :8080 or :53/udp
          required: true
      responses:
        "200":
          description: the steps, up to the one that blocks the connection
          content:
            application/json: { schema: { $ref: "#/components/schemas/ConnectionTrace" } }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/networks/{id}/explain:
    get:
      operationId: explainNetwork
      tags: [Networks]
      summary: Shows the free addresses of a network and what uses the others
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the network's name, ID or ID prefix
          required: true
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
      responses:
        "200":
          description: the subnets and the users of their addresses
          content:
            application/json: { schema: { $ref: "#/components/schemas/NetworkExplanation" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
components:
  schemas:
    NetworkCheck:
      type: object
      required: [nodes, faults, unchecked, oldLayout]
      properties:
        nodes: { type: integer }
        faults: { type: array, items: { $ref: "#/components/schemas/NetworkFault" } }
        unchecked:
          type: array
          items: { $ref: "#/components/schemas/NetworkFault" }
          description: the hosts and firewalls that could not be checked
        oldLayout:
          type: array
          items: { $ref: "#/components/schemas/NetworkFault" }
          description: the networks whose gateway address a host still has
    NetworkFault:
      type: object
      required: [from, problem, remedy]
      properties:
        from: { type: string }
        to: { type: string, description: missing if the fault concerns all other nodes }
        problem: { type: string }
        remedy: { type: string }
    ConnectionTrace:
      type: object
      required: [works, steps]
      properties:
        works: { type: boolean }
        steps: { type: array, items: { $ref: "#/components/schemas/TraceStep" } }
    TraceStep:
      type: object
      required: [works, text]
      properties:
        works: { type: boolean }
        node: { type: string }
        text: { type: string }
    NetworkExplanation:
      type: object
      required: [id, name, subnets, warnings, users]
      properties:
        id: { type: string }
        name: { type: string }
        subnets: { type: array, items: { $ref: "#/components/schemas/SubnetUse" } }
        warnings: { type: array, items: { type: string } }
        users: { type: array, items: { $ref: "#/components/schemas/AddressUser" } }
    SubnetUse:
      type: object
      required: [subnet, gateway, free]
      properties:
        subnet: { type: string }
        gateway: { type: string }
        free: { type: integer }
    AddressUser:
      type: object
      required: [address, user]
      properties:
        address: { type: string }
        user: { type: string }
