# The records of local volumes, and decisions about lost data.
paths:
  /skep/v1/data:
    get:
      operationId: listLocalVolumes
      tags: [Services and tasks]
      summary: Lists the local volumes of services, each with its users and old copies
      parameters:
        - { name: service, in: query, schema: { type: string }, description: the name of a service }
        - name: sizes
          in: query
          schema: { type: boolean }
          description: have the nodes measure the volumes, which takes as long as `du`
      responses:
        "200":
          description: the volumes
          content:
            application/json:
              schema:
                type: object
                required: [defaultPolicy, volumes]
                properties:
                  defaultPolicy: { type: string, description: "`never` or a duration" }
                  volumes: { type: array, items: { $ref: "#/components/schemas/LocalVolume" } }
        "404":
          description: there is no such service
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/data/prune:
    post:
      operationId: pruneOldCopies
      tags: [Services and tasks]
      summary: Removes the old copies of local volumes whose current copy a node shows
      parameters:
        - { name: dryRun, in: query, schema: { type: boolean }, description: only say what it would do }
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                service: { type: string, description: only the copies of the service with this name }
                copies:
                  type: array
                  items: { type: string }
                  description: only these, each as `NODE-ID/NAME`
      responses:
        "200":
          description: what has become of each copy, or would
          content:
            application/json:
              schema:
                type: object
                required: [dryRun, copies]
                properties:
                  dryRun: { type: boolean }
                  copies: { type: array, items: { $ref: "#/components/schemas/PrunedCopy" } }
        "404":
          description: there is no such service
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/services/{id}/data/start-empty:
    post:
      operationId: startEmpty
      tags: [Services and tasks]
      summary: Lets slots that wait for their data start without them
      parameters:
        - { name: id, in: path, schema: { type: string }, description: name or ID, required: true }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only say what it would do }
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                slot: { type: integer, description: by default all that wait }
      responses:
        "200":
          description: what was done, or would be
          content: { application/json: { schema: { $ref: "#/components/schemas/DataRepair" } } }
        "404":
          description: there is no such service or node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: it cannot be done now
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/services/{id}/data/return:
    post:
      operationId: returnToCopy
      tags: [Services and tasks]
      summary: Restarts a slot with an older copy of its data
      parameters:
        - { name: id, in: path, schema: { type: string }, description: name or ID, required: true }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only say what it would do }
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                slot: { type: integer, description: needed if several slots have data }
                to: { type: string, description: the node that has the copy }
      responses:
        "200":
          description: what was done, or would be
          content: { application/json: { schema: { $ref: "#/components/schemas/DataRepair" } } }
        "404":
          description: there is no such service or node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: it cannot be done now
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/services/{id}/data/restore:
    get:
      operationId: planDataRestore
      tags: [Services and tasks]
      summary: Plans the restore of a slot's volumes from their backup
      description: >-
        To restore, run `command` in a detached one-off task of `job`, with `Node` set to `node` and
        `Restores` to `slot`. When that task has completed, POST its ID here.
      parameters:
        - { name: id, in: path, schema: { type: string }, description: name or ID, required: true }
        - { name: slot, in: query, schema: { type: integer }, description: needed if several slots have data }
        - { name: to, in: query, schema: { type: string }, description: the node on which to restore }
      responses:
        "200":
          description: the plan
          content: { application/json: { schema: { $ref: "#/components/schemas/DataRestorePlan" } } }
        "404":
          description: there is no such service or node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: it cannot be done now
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    post:
      operationId: finishDataRestore
      tags: [Services and tasks]
      summary: Starts a slot with the volumes that a one-off task has restored
      parameters:
        - { name: id, in: path, schema: { type: string }, description: name or ID, required: true }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only say what it would do }
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [run]
              properties:
                run: { type: string, description: the ID of the task that has filled the volumes }
      responses:
        "200":
          description: what was done, or would be
          content: { application/json: { schema: { $ref: "#/components/schemas/DataRepair" } } }
        "404":
          description: there is no such service
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: it cannot be done now
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/services/{id}/data/accept:
    post:
      operationId: acceptLoss
      tags: [Services and tasks]
      summary: Accepts that a service has left or lost data
      parameters:
        - { name: id, in: path, schema: { type: string }, description: name or ID, required: true }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only say what it would do }
      responses:
        "200":
          description: what was done, or would be
          content: { application/json: { schema: { $ref: "#/components/schemas/DataRepair" } } }
        "404":
          description: there is no such service or node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: it cannot be done now
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
components:
  schemas:
    DataRepair:
      type: object
      required: [dryRun, effects]
      properties:
        dryRun: { type: boolean }
        effects: { type: array, items: { type: string }, description: "in sentences, with what is lost" }
    DataRestorePlan:
      type: object
      required: [slot, job, node, command, setsDataAside, effects]
      properties:
        slot: { type: string, description: such as `db.1` }
        job: { type: string, description: the name of the backup job }
        node: { type: string, description: the ID of the node on which to restore }
        command: { type: array, items: { type: string }, description: the job's restore command }
        lastBackup: { type: string, format: date-time, description: "when the last backup of these data began, if there is a record of one" }
        setsDataAside: { type: boolean, description: "the slot has intact data, and would stop using them" }
        effects: { type: array, items: { type: string }, description: "in sentences, with what is lost" }
        run:
          type: object
          description: the task of an earlier restore that is not finished
          required: [id, node, command]
          properties:
            id: { type: string }
            node: { type: string }
            command: { type: array, items: { type: string } }
    LocalVolumeState:
      type: string
      enum: [filled, empty, unknown, missing, removed, emptied, moved]
    LocalVolumeNode:
      type: object
      required: [id, name, state]
      properties:
        id: { type: string }
        name: { type: string }
        state: { type: string, enum: [ready, down, removed] }
    LocalVolume:
      type: object
      required: [name, node, state, id, policy, users, oldCopies, problem, next]
      properties:
        name: { type: string }
        node: { $ref: "#/components/schemas/LocalVolumeNode" }
        state: { $ref: "#/components/schemas/LocalVolumeState" }
        bytes: { type: integer, description: absent unless its node has measured it }
        id: { type: string, description: empty until its node has reported one }
        policy: { type: string, description: the `io.skep.data.move` that applies to its users }
        lastBackup: { type: string, format: date-time, description: when its last completed backup began }
        needsBackup: { type: boolean, description: "a service needs its files, and no job backs it up" }
        users:
          type: array
          description: the slots whose current copy it is; none if it is only an old copy
          items:
            type: object
            required: [service, name, exists]
            properties:
              service: { type: string }
              slot: { type: integer, description: absent for a global service }
              name: { type: string }
              exists: { type: boolean, description: false if the service is removed }
        oldCopies: { type: array, items: { $ref: "#/components/schemas/OldCopy" } }
        problem: { type: string, description: empty if there is none }
        next: { type: array, items: { type: string }, description: commands that mend or accept it }
    OldCopy:
      type: object
      required: [name, node, state, left]
      properties:
        name: { type: string }
        node: { $ref: "#/components/schemas/LocalVolumeNode" }
        state: { $ref: "#/components/schemas/LocalVolumeState" }
        bytes: { type: integer, description: absent unless its node has measured it }
        left: { type: boolean, description: "a slot has started without it, and nobody has accepted that" }
    PrunedCopy:
      type: object
      required: [name, node, state, slots, kept]
      properties:
        name: { type: string }
        node: { $ref: "#/components/schemas/LocalVolumeNode" }
        state: { $ref: "#/components/schemas/LocalVolumeState" }
        bytes: { type: integer, description: absent unless its node has measured it }
        slots: { type: array, items: { type: string } }
        unique: { type: boolean, description: it has data that the current copy may lack }
        kept: { type: string, description: why it stays; empty if it is removed }
