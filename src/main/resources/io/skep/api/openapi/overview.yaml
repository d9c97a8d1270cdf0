# The compact state that the dashboard shows.
paths:
  /skep/v1/overview:
    get:
      operationId: getOverview
      tags: [Services and tasks]
      summary: Lists the services, tasks and nodes that the client may read, in a compact form
      parameters:
        - name: follow
          in: query
          description: stream the changes as server-sent events
          schema: { type: boolean }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/AsOfHeader" }
      responses:
        "200":
          description: the rows by ID; with `follow`, messages with those that have changed
          content:
            application/json: { schema: { $ref: "#/components/schemas/Overview" } }
            text/event-stream:
              schema:
                oneOf:
                  - { $ref: "#/components/schemas/Overview" }
                  - { $ref: "#/components/schemas/Heartbeat" }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/resources:
    get:
      operationId: listResources
      tags: [Services and tasks]
      summary: >-
        Lists the networks, secrets, configs and volumes that the client may read, with their users
      parameters:
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/AsOfHeader" }
      responses:
        "200":
          description: the objects, by name
          content: { application/json: { schema: { $ref: "#/components/schemas/UsedResources" } } }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/hosts:
    get:
      operationId: listHosts
      tags: [Services and tasks]
      summary: Lists the load, memory and disks of the nodes that the client may read
      parameters:
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/AsOfHeader" }
      responses:
        "200":
          description: the nodes, of which at most 1,000 are measured, and none for the past
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/HostLoad" } }
  /skep/v1/timeline:
    get:
      operationId: getTimeline
      tags: [History]
      summary: Lists what people did and what failed, the newest first
      parameters:
        - name: show
          in: query
          schema: { type: string, enum: [highlights, actions, all] }
          description: >-
            `highlights` among 5,000 events (default), up to 50 `actions` among 500,000, or `all` of 500
        - { name: after, in: query, schema: { type: integer }, description: only after this event }
        - { name: until, in: query, schema: { type: integer }, description: only up to this event }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the newest page of this range
          content: { application/json: { schema: { $ref: "#/components/schemas/Timeline" } } }
        "429": { $ref: "#/components/responses/Busy" }
components:
  schemas:
    Timeline:
      type: object
      required: [after, until, more, routine, oldest, entries]
      properties:
        after: { type: integer, description: the `until` of the next older page }
        until: { type: integer }
        more: { type: boolean, description: whether there are older events }
        routine: { type: integer, description: the events left out after the newest entry }
        oldest:
          type: object
          description: the earliest point in time that `asOf` accepts
          required: [index, time]
          properties:
            index: { type: integer }
            time: { type: integer, description: in milliseconds since the epoch }
        entries: { type: array, items: { $ref: "#/components/schemas/TimelineEntry" } }
    TimelineEntry:
      type: object
      required: [index, time, kind, role, by, subject, what, routine]
      properties:
        index: { type: integer }
        time: { type: integer, description: in milliseconds since the epoch }
        kind: { $ref: "#/components/schemas/ObjectKind" }
        role: { type: string, enum: [action, failure, outcome, routine] }
        by: { type: string }
        subject: { type: string }
        what: { type: string, description: at most 500 characters }
        series: { type: string, description: the same for failures that repeat each other }
        routine: { type: integer, description: the events left out since the entry before }
    HostLoad:
      type: object
      description: Sizes are in bytes.
      required: [id]
      properties:
        id: { type: string, description: that of the node }
        missing: { type: string, description: why it has no figures }
        downSince: { type: integer, description: in milliseconds since the epoch }
        load:
          type: array
          items: { type: number, format: double }
          description: the load averages of 1, 5 and 15 minutes
        memory:
          type: object
          required: [used, total]
          properties:
            used: { type: integer, description: without caches that the kernel can drop }
            total: { type: integer }
        disks:
          type: array
          description: the file systems of the engine's and the daemon's directories
          items:
            type: object
            required: [path, used, available]
            properties:
              path: { type: string }
              used: { type: integer }
              available: { type: integer }
    Overview:
      type: object
      required: [index, whole, rows]
      properties:
        index: { type: integer, description: the last event that it includes }
        whole:
          type: boolean
          description: false if these are only the changes since the last message
        rows:
          type: object
          additionalProperties:
            oneOf: [{ $ref: "#/components/schemas/OverviewRow" }, { type: "null" }]
          description: by ID; null for an object that is gone
        stacks:
          type: object
          additionalProperties: { $ref: "#/components/schemas/StackRow" }
          description: all stacks by name; missing in a message if they have not changed
        now:
          type: integer
          description: the time of the manager, in milliseconds since the epoch; only in messages
    Heartbeat:
      type: object
      description: Sent while nothing changes.
      required: [stale]
      properties:
        stale: { type: string, description: why the rows may be out of date; empty if they are not }
    OverviewRow:
      oneOf:
        - { $ref: "#/components/schemas/ServiceRow" }
        - { $ref: "#/components/schemas/TaskRow" }
        - { $ref: "#/components/schemas/NodeRow" }
      discriminator:
        propertyName: kind
        mapping:
          service: "#/components/schemas/ServiceRow"
          task: "#/components/schemas/TaskRow"
          node: "#/components/schemas/NodeRow"
    ServiceRow:
      type: object
      required: [kind, id, name, image, revision, job, health, mode, running, desired]
      properties:
        kind: { type: string, enum: [service] }
        id: { type: string }
        name: { type: string }
        image: { type: string }
        revision: { type: integer }
        job: { type: boolean }
        replicas: { type: integer }
        nextRun: { type: integer, description: in milliseconds since the epoch }
        update: { type: string, description: the state of its last update }
        failedDeployment:
          type: string
          description: the latest deployment of its stack, if that has failed at this service
        displayHealth:
          $ref: "#/components/schemas/Verdict"
          description: only with failedDeployment; like health, but degraded instead of idle
        canaries: { $ref: "#/components/schemas/Canaries" }
        message: { type: [string, "null"] }
        health: { $ref: "#/components/schemas/Verdict" }
        stack: { type: string }
        mode: { type: string, enum: [replicated, global, replicated-job, global-job] }
        running: { type: integer }
        desired: { type: integer }
        completed: { type: integer, description: only for a job }
    TaskRow:
      type: object
      required:
        [kind, id, name, service, node, host, image, state, wanted, error, time, slot, revision]
      properties:
        kind: { type: string, enum: [task] }
        id: { type: string }
        name: { type: string }
        service: { type: string }
        node: { type: string, description: empty while it has none }
        host: { type: string }
        image: { type: string }
        state: { type: string }
        wanted: { type: boolean, description: whether it should run }
        failed: { type: boolean, description: whether it has ended by a fault of its own }
        error: { type: [string, "null"] }
        time:
          type: integer
          description: of its end or last change, in milliseconds since the epoch
        container: { type: string }
        cpus: { type: number, format: double, description: reserved cores }
        memory: { type: integer, description: reserved bytes }
        slot: { type: integer }
        revision: { type: integer }
        exitCode: { type: integer }
    NodeRow:
      type: object
      required:
        [kind, id, name, role, availability, state, message, health, tasks, reservedCpus,
         reservedMemory]
      properties:
        kind: { type: string, enum: [node] }
        id: { type: string }
        name: { type: string }
        role: { type: string, enum: [leader, manager, worker] }
        availability: { type: string }
        state: { type: string }
        message: { type: [string, "null"] }
        cpus: { type: number, format: double, description: its cores }
        memory: { type: integer, description: its bytes }
        health: { $ref: "#/components/schemas/Verdict" }
        tasks: { type: integer }
        reservedCpus: { type: number, format: double }
        reservedMemory: { type: integer }
        conditions:
          type: array
          description: what it cannot do, the most serious first; missing if it has none
          items:
            type: object
            required: [summary, message]
            properties:
              summary: { type: string }
              message: { type: string }
              since: { type: integer, description: in milliseconds since the epoch }
    StackRow:
      type: object
      required: [services, health]
      properties:
        services: { type: integer }
        health: { $ref: "#/components/schemas/Verdict" }
        displayHealth:
          $ref: "#/components/schemas/Verdict"
          description: only if one of its services has it; the verdict that follows from those
    UsedResources:
      type: object
      required: [networks, secrets, configs, volumes]
      properties:
        networks: { type: array, items: { $ref: "#/components/schemas/UsedNetwork" } }
        secrets: { type: array, items: { $ref: "#/components/schemas/UsedPayload" } }
        configs: { type: array, items: { $ref: "#/components/schemas/UsedPayload" } }
        volumes: { type: array, items: { $ref: "#/components/schemas/UsedVolume" } }
    UsedNetwork:
      type: object
      required: [id, name, created, users, others, driver, subnets]
      properties:
        id: { type: string }
        name: { type: string }
        stack: { type: string }
        created: { type: integer, description: in milliseconds since the epoch }
        users: { type: array, items: { $ref: "#/components/schemas/Named" } }
        others:
          type: integer
          description: how many more services use it, which the client may not read
        driver: { type: string }
        subnets: { type: array, items: { type: string } }
    UsedPayload:
      type: object
      required: [id, name, created, users, others]
      properties:
        id: { type: string }
        name: { type: string }
        stack: { type: string }
        created: { type: integer, description: in milliseconds since the epoch }
        users: { type: array, items: { $ref: "#/components/schemas/Named" } }
        others:
          type: integer
          description: how many more services use it, which the client may not read
        driver: { type: string, description: the plugin that supplies the value of a secret }
    UsedVolume:
      type: object
      required: [name, driver, users, nodes]
      properties:
        name: { type: string }
        driver: { type: string }
        stack: { type: string }
        users: { type: array, items: { $ref: "#/components/schemas/Named" } }
        nodes:
          type: array
          items: { $ref: "#/components/schemas/Named" }
          description: where tasks have used it
    Named:
      type: object
      description: A service or a node.
      required: [id, name]
      properties:
        id: { type: string }
        name: { type: string }
