# Docker's routes for the swarm and its nodes, as Skep answers them.
paths:
  /nodes:
    get:
      operationId: listNodes
      tags: [Docker]
      summary: Lists the nodes
      parameters:
        - name: filters
          in: query
          schema: { type: string }
          description: >-
            a JSON object with a list of values for any of: id, label, membership, name, node.label,
            role
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the nodes
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Node" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
        "500": { $ref: "#/components/responses/Failed" }
  /nodes/{id}:
    get:
      operationId: getNode
      tags: [Docker]
      summary: Shows a node
      parameters:
        - { $ref: "#/components/parameters/Node" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the node
          content: { application/json: { schema: { $ref: "#/components/schemas/Node" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
    delete:
      operationId: removeNode
      tags: [Docker]
      summary: Removes a node
      parameters:
        - { $ref: "#/components/parameters/Node" }
        - { name: force, in: query, schema: { type: boolean }, description: also if it is not down }
      responses:
        "200": { description: the node was removed }
        "404": { $ref: "#/components/responses/NotFound" }
  /nodes/{id}/update:
    post:
      operationId: updateNode
      tags: [Docker]
      summary: Replaces the role, availability and labels of a node
      parameters:
        - { $ref: "#/components/parameters/Node" }
        - { $ref: "#/components/parameters/Version" }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/NodeSpec" } } }
      responses:
        "200": { description: the node was updated }
        "404": { $ref: "#/components/responses/NotFound" }
        "422": { $ref: "#/components/responses/KeyReused" }
        "500": { $ref: "#/components/responses/Failed" }
  /swarm:
    get:
      operationId: getSwarm
      tags: [Docker]
      summary: Shows the swarm
      parameters:
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the swarm
          content: { application/json: { schema: { $ref: "#/components/schemas/Swarm" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /swarm/update:
    post:
      operationId: updateSwarm
      tags: [Docker]
      summary: Replaces the spec of the swarm
      parameters:
        - { $ref: "#/components/parameters/Version" }
        - { name: rotateWorkerToken, in: query, schema: { type: boolean } }
        - { name: rotateManagerToken, in: query, schema: { type: boolean } }
        - { name: rotateManagerUnlockKey, in: query, schema: { type: boolean } }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/SwarmSpec" } } }
      responses:
        "200": { description: the swarm was updated }
        "422": { $ref: "#/components/responses/KeyReused" }
        "500": { $ref: "#/components/responses/Failed" }
  /swarm/init:
    post:
      operationId: initSwarm
      tags: [Docker]
      summary: Creates a swarm with this node as its manager
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/InitRequest" } } }
      responses:
        "200":
          description: the ID of the node
          content: { application/json: { schema: { type: string } } }
        "500": { $ref: "#/components/responses/Failed" }
  /swarm/join:
    post:
      operationId: joinSwarm
      tags: [Docker]
      summary: Makes this node join a swarm
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/JoinRequest" } } }
      responses:
        "200": { description: the node has joined }
        "500": { $ref: "#/components/responses/Failed" }
  /swarm/leave:
    post:
      operationId: leaveSwarm
      tags: [Docker]
      summary: Makes this node leave its swarm
      parameters:
        - name: force
          in: query
          schema: { type: boolean }
          description: also if it is a manager
      responses:
        "200": { description: the node has left }
  /swarm/unlockkey:
    get:
      operationId: getUnlockKey
      tags: [Docker]
      summary: Returns the key that unlocks a manager
      responses:
        "200":
          description: the key; empty if autolock is off
          content: { application/json: { schema: { $ref: "#/components/schemas/UnlockKey" } } }
  /swarm/unlock:
    post:
      operationId: unlockSwarm
      tags: [Docker]
      summary: Unlocks this manager
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/UnlockKey" } } }
      responses:
        "200": { description: the manager is unlocked }
        "409": { $ref: "#/components/responses/Conflict" }
components:
  schemas:
    Node:
      type: object
      required: [ID, Version, CreatedAt, UpdatedAt, Spec, Description, Status]
      properties:
        ID: { type: string }
        Version: { $ref: "#/components/schemas/ObjectVersion" }
        CreatedAt: { type: string, format: date-time }
        UpdatedAt: { type: string, format: date-time }
        Spec: { $ref: "#/components/schemas/NodeSpec" }
        Description: { $ref: "#/components/schemas/NodeDescription" }
        Status: { $ref: "#/components/schemas/NodeStatus" }
        ManagerStatus: { $ref: "#/components/schemas/ManagerStatus" }
    Swarm:
      type: object
      required:
        [ID, Version, CreatedAt, UpdatedAt, Spec, TLSInfo, RootRotationInProgress, DefaultAddrPool,
         SubnetSize, DataPathPort, JoinTokens]
      properties:
        ID: { type: string }
        Version: { $ref: "#/components/schemas/ObjectVersion" }
        CreatedAt: { type: string, format: date-time }
        UpdatedAt: { type: string, format: date-time }
        Spec: { $ref: "#/components/schemas/SwarmSpec" }
        TLSInfo: { $ref: "#/components/schemas/TlsInfo" }
        RootRotationInProgress: { type: boolean }
        DefaultAddrPool: { type: [array, "null"], items: { type: string } }
        SubnetSize: { type: integer }
        DataPathPort: { type: integer }
        JoinTokens: { $ref: "#/components/schemas/SwarmTokens" }
    SwarmTokens:
      type: object
      description: Empty for a client that may not see them.
      required: [Worker, Manager]
      properties:
        Worker: { type: string }
        Manager: { type: string }
    UnlockKey: { type: object, required: [UnlockKey], properties: { UnlockKey: { type: string } } }
    InitRequest:
      type: object
      required: [ListenAddr]
      properties:
        ListenAddr: { type: string }
        AdvertiseAddr: { type: string }
        DataPathAddr: { type: string }
        DataPathPort: { type: integer }
        ForceNewCluster: { type: boolean }
        Spec: { $ref: "#/components/schemas/SwarmSpec" }
        AutoLockManagers: { type: boolean }
        Availability: { type: string }
        DefaultAddrPool: { type: array, items: { type: string } }
        SubnetSize: { type: integer }
        SkepIdentity:
          type: object
          description: the ID, the root CA in PEM and the join tokens, if they are chosen in advance
          required: [ID, RootCertificate, RootKey, WorkerToken, ManagerToken]
          properties:
            ID: { type: string }
            RootCertificate: { type: string }
            RootKey: { type: string }
            WorkerToken: { type: string }
            ManagerToken: { type: string }
    JoinRequest:
      type: object
      required: [ListenAddr, RemoteAddrs, JoinToken]
      properties:
        ListenAddr: { type: string }
        AdvertiseAddr: { type: string }
        DataPathAddr: { type: string }
        RemoteAddrs: { type: array, items: { type: string } }
        JoinToken: { type: string }
        Availability: { type: string }
