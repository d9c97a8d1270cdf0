# The progress of a drain.
paths:
  /skep/v1/nodes/{id}/drain:
    get:
      operationId: getDrain
      tags: [Services and tasks]
      summary: Shows how far the drain of a node is, and what each of its tasks waits for
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the node's host name or ID
          required: true
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the progress
          content: { application/json: { schema: { $ref: "#/components/schemas/DrainProgress" } } }
        "404":
          description: there is no such node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "429": { $ref: "#/components/responses/Busy" }
components:
  schemas:
    DrainProgress:
      type: object
      required: [node, name, state, clean, tasks]
      properties:
        node: { type: string }
        name: { type: string }
        state:
          type: string
          enum: [none, draining, drained]
          description: drained once the node is empty and no replacement is starting
        clean: { type: boolean, description: false if a task is overdue or unreplaced }
        since: { type: string, format: date-time }
        deadline: { type: string, format: date-time, description: absent if there is none }
        tasks: { type: array, items: { $ref: "#/components/schemas/DrainedTask" } }
    DrainedTask:
      type: object
      required: [task, service, slot, phase, reason, overdue]
      properties:
        task: { type: string }
        service: { type: string, description: the name of its service }
        slot: { type: integer }
        phase: { type: string, enum: [waiting, stopping, starting, moved, stopped, unreplaced] }
        reason: { type: string, description: what it waits for or what is wrong; may be empty }
        to: { type: string, description: the node of its replacement }
        overdue: { type: boolean, description: whether it was still on the node at the deadline }
        stays: { type: boolean, description: "whether it runs, and cannot leave before the deadline" }
