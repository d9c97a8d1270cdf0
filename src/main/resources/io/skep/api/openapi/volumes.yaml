# What Docker's routes lack for cluster volumes.
paths:
  /skep/v1/volumes:
    get:
      operationId: listClusterVolumes
      tags: [Volumes]
      summary: Lists the cluster volumes with their nodes, tasks and problems
      parameters:
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the volumes by name, also those removed by force that are still attached
          content: { application/json: { schema: { $ref: "#/components/schemas/VolumeReports" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /skep/v1/volumes/{id}/release:
    post:
      operationId: releaseVolume
      tags: [Volumes]
      summary: Takes a cluster volume from nodes that cannot give it up
      parameters:
        - { $ref: "#/components/parameters/Id" }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/ReleaseRequest" } } }
      responses:
        "200":
          description: the release is recorded; the driver detaches the volume afterwards
          content: { application/json: { schema: { $ref: "#/components/schemas/ReleasedVolume" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409":
          description: >-
            the volume is not attached there, is already being detached or is suspended, or a task
            uses it on a node that is not down
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "422": { $ref: "#/components/responses/KeyReused" }
components:
  schemas:
    VolumeReports:
      type: object
      required: [volumes]
      properties:
        volumes: { type: array, items: { $ref: "#/components/schemas/VolumeReport" } }
    VolumeReport:
      type: object
      required:
        [id, name, driver, scope, sharing, type, availability, state, createdAt, nodes, slots,
         services, problems]
      properties:
        id: { type: string }
        name: { type: string }
        driver: { type: string }
        group: { type: string }
        scope: { type: string, enum: [single, multi] }
        sharing: { type: string, enum: [none, readonly, onewriter, all] }
        type: { type: string, enum: [mount, block] }
        availability: { type: string, enum: [active, pause, drain] }
        state: { type: string, enum: [creating, unused, attached, suspended, deleting, removed] }
        createdAt: { type: string, format: date-time }
        nodes: { type: array, items: { $ref: "#/components/schemas/VolumeNode" } }
        slots:
          type: array
          items: { type: string }
          description: those that have had it from its group and get it again, such as `db.1`
        services:
          type: array
          items: { $ref: "#/components/schemas/Named" }
          description: those that mount it or its group, and that the client may read
        problems: { type: array, items: { type: string } }
    VolumeNode:
      type: object
      required: [id, name, phase, since, presumed, tasks]
      properties:
        id: { type: string }
        name: { type: string }
        phase:
          type: string
          enum: [attaching, attached, mounted, unmounting, detaching, fencing, left-over]
        since: { type: string, format: date-time, description: when the phase began }
        presumed:
          type: boolean
          description: only events that a recovery has lost can have attached it there
        tasks: { type: array, items: { $ref: "#/components/schemas/VolumeUser" } }
    VolumeUser:
      type: object
      required: [id, name, writes]
      properties:
        id: { type: string }
        name: { type: string }
        writes: { type: boolean }
    ReleaseRequest:
      type: object
      properties:
        node:
          type: string
          description: >-
            a host name or ID, also of a removed node; without it, all of the volume's nodes that
            are down or removed
        withoutDriver:
          type: boolean
          description: count the volume as detached without asking its driver
    ReleasedVolume:
      type: object
      required: [id, name, nodes]
      properties:
        id: { type: string }
        name: { type: string }
        nodes: { type: array, items: { $ref: "#/components/schemas/Named" } }
