# Running a swarm.
paths:
  /skep/v1/health:
    get:
      operationId: getHealth
      tags: [Operations]
      summary: Checks the components that this node needs. If one is unhealthy, the status is 503
      responses:
        "200":
          description: all components are healthy
          content: { application/json: { schema: { $ref: "#/components/schemas/NodeHealth" } } }
        "503":
          description: a component is unhealthy; the same body says what is wrong and what to do
          content: { application/json: { schema: { $ref: "#/components/schemas/NodeHealth" } } }
  /skep/v1/metrics:
    get:
      operationId: getMetrics
      tags: [Operations]
      summary: Returns the metrics
      responses:
        "200":
          description: the metrics in the text format of Prometheus
          content: { text/plain: { schema: { type: string } } }
  /skep/v1/doctor:
    get:
      operationId: examineHost
      tags: [Operations]
      summary: Checks the engine, kernel, disks, ports, certificates, clocks, quorum and versions
      responses:
        "200":
          description: the result of each check
          content: { application/json: { schema: { $ref: "#/components/schemas/Examination" } } }
  /skep/v1/openapi.json:
    get:
      operationId: getOpenApi
      tags: [Operations]
      summary: Returns the description of these routes
      responses:
        "200":
          description: an OpenAPI 3.1 document
          content: { application/json: { schema: { type: object, additionalProperties: true } } }
  /skep/v1/address:
    post:
      operationId: changeAddress
      tags: [Operations]
      summary: Changes this node's addresses, or tells it those of managers. Its containers keep running
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/AddressRequest" } } }
      responses:
        "200":
          description: >-
            the node listens on the new address, and tells the managers as soon as it reaches one
          content: { application/json: { schema: { $ref: "#/components/schemas/Address" } } }
        "400":
          description: not an address
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: this host is a copy of a node that still answers at its address
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503":
          description: this node is in no swarm
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/tokens:
    get:
      operationId: listJoinTokens
      tags: [Operations]
      summary: Lists the join tokens that expire, without their secret values
      parameters:
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the valid tokens, and those that have ended since the last one was created
          content: { application/json: { schema: { $ref: "#/components/schemas/JoinTokenList" } } }
    post:
      operationId: createJoinToken
      tags: [Operations]
      summary: Creates a join token that expires and admits a limited number of hosts
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/JoinTokenRequest" } } }
      responses:
        "201":
          description: the token, which is shown only once
          content: { application/json: { schema: { $ref: "#/components/schemas/NewJoinToken" } } }
  /skep/v1/tokens/{id}:
    delete:
      operationId: revokeJoinToken
      tags: [Operations]
      summary: Revokes a join token
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
      responses:
        "204": { description: the token was revoked }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/upgrade:
    get:
      operationId: getUpgrade
      tags: [Operations]
      summary: Shows the release of each node and the format of the events
      responses:
        "200":
          description: the releases, and whether there is a way back
          content: { application/json: { schema: { $ref: "#/components/schemas/Upgrade" } } }
  /skep/v1/upgrade/finish:
    post:
      operationId: finishUpgrade
      tags: [Operations]
      summary: Switches the swarm to the newest format. No node can be downgraded afterwards
      responses:
        "200":
          description: the same as for GET /skep/v1/upgrade
          content: { application/json: { schema: { $ref: "#/components/schemas/Upgrade" } } }
        "409":
          description: some nodes are not upgraded
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/upgrade/defaults:
    post:
      operationId: adoptDefaults
      tags: [Operations]
      summary: Gives the swarm the defaults of a release, and lists what differs
      parameters:
        - { name: dryRun, in: query, schema: { type: boolean }, description: only list what would differ }
        - name: release
          in: query
          description: a version such as 0.4.0; the default is that of the leader
          schema: { type: string }
      responses:
        "200":
          description: what has changed, or would change
          content: { application/json: { schema: { $ref: "#/components/schemas/Adoption" } } }
        "400":
          description: the release is unknown, or the upgrade is not finished
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/migration/find-data:
    post:
      operationId: findData
      tags: [Operations]
      summary: Asks all nodes whether they have these volumes and paths
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/DataQuery" } } }
      responses:
        "200":
          description: the hosts that have each
          content: { application/json: { schema: { $ref: "#/components/schemas/FoundData" } } }
        "400":
          description: the list is missing, or has more than 2,000 entries
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/migration/finish:
    post:
      operationId: finishMigration
      tags: [Operations]
      summary: Deletes the state of Docker Swarm that the nodes keep for their way back
      responses:
        "200":
          description: the hosts that still have it
          content:
            application/json: { schema: { $ref: "#/components/schemas/FinishedMigration" } }
  /skep/v1/backup:
    post:
      operationId: backUp
      tags: [Operations]
      summary: Creates an encrypted backup of the events and keys
      parameters:
        - { $ref: "#/components/parameters/Stale" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/BackupRequest" } } }
      responses:
        "200":
          description: >-
            a file encrypted with age; the header X-Skep-Events has the number of events, and
            X-Skep-Stale is set if acknowledged events may be missing
          content: { application/octet-stream: { schema: { type: string, format: binary } } }
          headers:
            X-Skep-Events:
              description: the number of events in the backup
              schema: { type: integer }
        "400":
          description: a recipient is invalid
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503":
          description: >-
            no leader confirms that this manager has all events, and the request lacks the header
            X-Skep-Stale: allowed
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/backup/saved:
    post:
      operationId: confirmBackup
      tags: [Operations]
      summary: Reports that a backup was stored and read back, which ends the condition BackupOverdue
      responses:
        "204":
          description: this node has noted the time
components:
  schemas:
    DataQuery:
      type: object
      required: [sources]
      properties:
        sources:
          type: array
          items: { type: string }
          description: names of volumes, and absolute paths
    FoundData:
      type: object
      required: [hosts, silent]
      properties:
        hosts:
          type: object
          additionalProperties: { type: array, items: { type: string } }
          description: the host names for each source
        silent:
          type: array
          items: { type: string }
          description: the hosts that have not answered
    FinishedMigration:
      type: object
      required: [unfinished]
      properties:
        unfinished:
          type: object
          additionalProperties: { type: string }
          description: the reason for each host name
    NodeHealth:
      type: object
      required: [status, parts]
      properties:
        status: { type: string, enum: [ok, degraded] }
        warnings: { type: array, items: { type: string } }
        parts: { type: object, additionalProperties: { type: string } }
        duties:
          type: array
          items: { $ref: "#/components/schemas/Duty" }
          description: the control loops of the leader; missing on other nodes
        message: { type: string, description: all that is wrong }
        next:
          type: array
          items: { type: string }
          description: what to run for the first part that is not ok
        services:
          type: array
          items: { $ref: "#/components/schemas/TroubledService" }
          description: the services that are failing or degraded
        nodes:
          type: array
          items: { $ref: "#/components/schemas/TroubledService" }
          description: the nodes that are failing or degraded, in the same form
    Duty:
      type: object
      required: [name, state, failures]
      properties:
        name: { type: string }
        state: { type: string, description: "running, waiting or failing" }
        failures: { type: integer }
        detail: { type: string }
    Examination:
      type: object
      required: [version, manager, settings, checks]
      properties:
        version: { type: string }
        manager: { type: boolean }
        settings:
          type: object
          additionalProperties: { type: string }
          description: those that differ from the defaults
        checks: { type: array, items: { $ref: "#/components/schemas/HostCheck" } }
    HostCheck:
      type: object
      required: [check, status, detail]
      properties:
        check: { type: string }
        status: { type: string, enum: [ok, warning, error] }
        detail: { type: string, description: "what was found, and what to do" }
    AddressRequest:
      type: object
      description: needs at least one of its fields
      properties:
        address:
          type: string
          description: >-
            the address to advertise, without a port: an IP address, which is fixed, or the name of
            a network interface, whose address the node follows
        dataPathAddress: { type: string, description: the same for the traffic of containers }
        managers:
          type: array
          maxItems: 16
          items: { type: string }
          description: new addresses of managers, as HOST or HOST:PORT, for a node that reaches none
    Address: { type: object, required: [address], properties: { address: { type: string } } }
    JoinTokenRequest:
      type: object
      required: [ttlSeconds, uses]
      properties:
        role:
          type: string
          enum: [worker, manager]
          description: "the role of the nodes that join: worker (the default) or manager"
        ttlSeconds:
          type: integer
          minimum: 1
          maximum: 31536000
          description: how long the token is valid, up to a year
        uses:
          type: integer
          minimum: 1
          maximum: 1000
          description: how many hosts may join with it, up to 1000
    JoinTokenList:
      type: object
      required: [tokens]
      properties:
        tokens: { type: array, items: { $ref: "#/components/schemas/JoinToken" } }
    JoinToken:
      type: object
      required: [id, role, uses, createdAt, expiresAt, open, usedBy]
      properties:
        id: { type: string }
        role: { type: string, enum: [worker, manager] }
        uses: { type: integer }
        createdAt: { type: string, format: date-time }
        expiresAt: { type: string, format: date-time }
        open: { type: boolean, description: whether it would let one more machine in }
        usedBy: { type: array, items: { type: string }, description: nodes }
    NewJoinToken:
      type: object
      required: [id, role, uses, createdAt, expiresAt, token]
      properties:
        id: { type: string }
        role: { type: string, enum: [worker, manager] }
        uses: { type: integer }
        createdAt: { type: string, format: date-time }
        expiresAt: { type: string, format: date-time }
        token: { type: string }
    Upgrade:
      type: object
      required: [format, newest, nodes, oldestVersion, suspended]
      properties:
        format: { type: integer, description: that of the swarm's events }
        newest: { type: integer, description: the newest format of this release }
        nodes: { type: array, items: { $ref: "#/components/schemas/NodeRelease" } }
        oldestVersion: { type: string, description: the oldest release that can read the events }
        closedBy: { $ref: "#/components/schemas/Obstacle" }
        suspended:
          type: array
          items: { type: string }
          description: what waits for the end of the upgrade
        defaults: { type: string, description: the release whose defaults the swarm has }
        newerDefaults:
          type: array
          items: { $ref: "#/components/schemas/ChangedDefault" }
          description: what would differ with the defaults of this release
    Adoption:
      type: object
      required: [from, to, changes]
      properties:
        from: { type: string, description: the release whose defaults the swarm had }
        to: { type: string }
        changes: { type: array, items: { $ref: "#/components/schemas/ChangedDefault" } }
    ChangedDefault:
      type: object
      required: [subject, now, then]
      properties:
        subject: { type: string }
        now: { type: string, description: what happens to it before the change }
        then: { type: string, description: what happens to it afterwards }
    NodeRelease:
      type: object
      required: [node, role, version, format]
      properties:
        node: { type: string }
        role: { type: string }
        version: { type: string }
        format: { type: integer }
    Obstacle:
      type: object
      description: The event that has closed the way back to 0.1.0.
      required: [index, feature]
      properties:
        index: { type: integer }
        feature: { type: string }
    BackupRequest:
      type: object
      required: [recipients]
      properties:
        recipients:
          type: array
          items: { type: string }
          description: the age public keys to encrypt for
    TroubledService:
      type: object
      required: [name, health]
      properties:
        name: { type: string }
        health: { $ref: "#/components/schemas/Verdict" }
