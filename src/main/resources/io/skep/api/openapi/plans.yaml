# What a change would do: dry runs, drains and rebalancing.
paths:
  /skep/v1/nodes/{id}/drain-plan:
    get:
      operationId: planDrain
      tags: [Services and tasks]
      summary: >-
        Shows what draining a node would do to each service that has a task on it, and changes
        nothing
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the node's host name or ID
          required: true
        - name: deadline
          in: query
          schema: { type: string }
          description: a deadline instead of the node's own, such as 5m, 0 or never
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: what would happen to each service, as in a dry run
          content: { application/json: { schema: { $ref: "#/components/schemas/DrainPlan" } } }
        "400":
          description: the deadline is invalid
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404":
          description: there is no such node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/rebalance:
    post:
      operationId: rebalance
      tags: [Services and tasks]
      summary: Moves tasks to nodes that have fewer
      parameters:
        - name: dryRun
          in: query
          description: return the plan and change nothing
          schema: { type: boolean }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/RebalanceRequest" } } }
      responses:
        "200":
          description: the tasks that move, and the services that are left alone
          content: { application/json: { schema: { $ref: "#/components/schemas/Rebalance" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "429": { $ref: "#/components/responses/Busy" }
components:
  schemas:
    ChangeResult:
      type: object
      description: >-
        The answer to a change of a service. For a dry run it has `dryRun` and the plan; otherwise
        only `ID` and `Warnings`.
      properties:
        ID: { type: string, description: only for a service that was created }
        Warnings: { type: [array, "null"], items: { type: string } }
        dryRun: { type: boolean }
        viewIndex: { type: integer, description: the last event that the plan knows }
        revision: { $ref: "#/components/schemas/PlannedRevision" }
        changes: { type: array, items: { $ref: "#/components/schemas/SpecChange" } }
        told: { type: string, description: "the changes, for people; missing for a new service" }
        updateStatus: { type: string, description: the state in which the update would end }
        assumes: { type: string }
        needsApproval: { type: boolean, description: true in a dry run if the request lacks an approval }
        service: { $ref: "#/components/schemas/PlannedService" }
        moves:
          type: array
          items: { $ref: "#/components/schemas/PlannedMove" }
          description: the starts and stops of tasks, in their order
        tasks:
          type: array
          items: { $ref: "#/components/schemas/PlannedTask" }
          description: the tasks that the service would have in the end
        seconds:
          type: number
          format: double
          description: how long the configured delays make it take
        whole: { type: boolean, description: false if the plan was cut short }
        differences:
          type: array
          items: { $ref: "#/components/schemas/Difference" }
          description: the same entry by entry; missing for a new service
      dependentRequired:
        dryRun: [viewIndex, revision, changes, assumes, service, moves, tasks, seconds, whole]
    PlannedService:
      type: object
      required: [name]
      properties:
        id: { type: string, description: missing for a new service }
        name: { type: string }
    PlannedRevision:
      type: object
      required: [from, to]
      properties:
        from: { type: integer }
        to: { type: integer }
    PlannedMove:
      type: object
      required: [after, action, slot]
      properties:
        after: { type: number, format: double, description: seconds since the change }
        action: { type: string, enum: [start, stop] }
        canary: { type: boolean, description: only for a canary }
        slot: { type: integer }
        task: { type: string, description: missing for a task that does not exist yet }
        node: { type: string }
        hostname: { type: string }
        name: { type: string, description: the node as commands show it }
        warning: { type: string }
        leftBehind:
          type: array
          items: { $ref: "#/components/schemas/LeftData" }
          description: the volumes without which the task would start
    PlannedTask:
      type: object
      required: [slot, action]
      properties:
        slot: { type: integer }
        action: { type: string, enum: [keep, start, wait] }
        canary: { type: boolean, description: only for a canary }
        task: { type: string }
        error: { type: string, description: why it would wait }
        node: { type: string }
        hostname: { type: string }
        name: { type: string, description: the node as commands show it }
    DrainPlan:
      type: object
      required: [node, name, viewIndex, services]
      properties:
        node: { type: string }
        name: { type: string }
        viewIndex: { type: integer }
        deadlineAfter: { type: integer, description: seconds until the deadline; absent for never }
        services: { type: array, items: { $ref: "#/components/schemas/DrainEffect" } }
        deployments: { type: array, items: { $ref: "#/components/schemas/DrainConflict" } }
        leavesData:
          type: array
          items: { type: string }
          description: >-
            the services that would start without their data, also those of `deployments`; missing
            if a manager of 0.4.0 has answered
    DrainConflict:
      type: object
      description: A deployment under way, whose further tasks the plan does not have.
      required: [id, stack, withData]
      properties:
        id: { type: string }
        stack: { type: string }
        withData:
          type: array
          items: { type: string }
          description: its services that would start without their data on the node
    DrainEffect:
      type: object
      required: [service, moves, tasks, seconds, whole]
      properties:
        service: { $ref: "#/components/schemas/PlannedService" }
        moves:
          type: array
          items: { $ref: "#/components/schemas/PlannedMove" }
          description: the starts and stops of tasks, in their order
        tasks:
          type: array
          items: { $ref: "#/components/schemas/PlannedTask" }
          description: the tasks that the service would have in the end
        seconds:
          type: number
          format: double
          description: how long the configured delays make it take
        whole: { type: boolean, description: false if the plan was cut short }
        goesDown: { type: boolean, description: its last task would stop although no node takes a new one }
        staysWithData: { type: boolean, description: its label asks it to wait for the node with its data }
    RebalanceRequest:
      type: object
      properties:
        services:
          type: array
          items: { type: string }
          description: the names of the services; empty for all
    Rebalance:
      type: object
      required: [moves, skipped]
      properties:
        moves: { type: array, items: { $ref: "#/components/schemas/RebalanceMove" } }
        skipped:
          type: object
          additionalProperties: { type: string }
          description: the reason, by the name of the service
        warnings: { type: array, items: { type: string } }
        needsApproval: { type: boolean, description: true in a dry run if the request lacks an approval }
    RebalanceMove:
      type: object
      required: [task, from, to]
      properties:
        task: { type: string }
        from: { type: string }
        to: { type: string }
