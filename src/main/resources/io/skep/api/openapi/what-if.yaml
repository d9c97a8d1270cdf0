# Replays of the past with other nodes or specs.
paths:
  /skep/v1/what-if:
    post:
      operationId: whatIf
      tags: [History]
      summary: >-
        Replays a past period with other nodes or specs and reports the differences. The swarm is
        not changed
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/WhatIfRequest" } } }
      responses:
        "200":
          description: >-
            server-sent events: `percent` while the replay runs, then `report` or `error`
          content: { text/event-stream: { schema: { $ref: "#/components/schemas/WhatIfMessage" } } }
        "400":
          description: a point in time is neither an index nor a time, or has not come yet
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404":
          description: there was no swarm at this point in time, or no such service or node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "410": { $ref: "#/components/responses/Gone" }
        "429":
          description: this manager is answering another what-if
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
components:
  schemas:
    WhatIfRequest:
      type: object
      required: [from]
      properties:
        from:
          $ref: "#/components/schemas/Moment"
          description: the index of an event, or a time
        to:
          $ref: "#/components/schemas/Moment"
          description: "the index of an event, or a time (default: now)"
        withoutNodes:
          type: array
          description: nodes that are removed at the start, or never join; by name or ID
          items: { type: string }
        addNodes:
          type: array
          items: { $ref: "#/components/schemas/AddedNodes" }
          description: >-
            up to 1000 nodes that join at the start, as entries with `count`, `nanoCpus` and
            `memoryBytes`
        specs:
          type: object
          additionalProperties: { $ref: "#/components/schemas/ServiceSpec" }
          description: other specs of services by name or ID, as for POST /services/{id}/update
    AddedNodes:
      type: object
      properties:
        count: { type: integer }
        nanoCpus: { type: integer }
        memoryBytes: { type: integer }
    Moment:
      description: The index of an event, a time, or a duration ago.
      oneOf: [{ type: integer }, { type: string }]
    WhatIfMessage:
      type: object
      properties:
        percent: { type: integer }
        report:
          $ref: "#/components/schemas/WhatIfReport"
          description: what was, and what would have been; durations in seconds
        error: { type: string }
    WhatIfReport:
      type: object
      required: [from, to, events, fidelity, was, would, moved, waits, shortages, nodes, omitted]
      properties:
        from: { type: string, format: date-time }
        to: { type: string, format: date-time }
        events: { type: integer }
        fidelity:
          $ref: "#/components/schemas/Fidelity"
          description: how well a replay without changes follows the record
        was: { $ref: "#/components/schemas/ReplayTotals" }
        would: { $ref: "#/components/schemas/ReplayTotals" }
        moved:
          type: array
          items: { $ref: "#/components/schemas/MovedTask" }
          description: tasks that would have been on another node
        waits:
          type: array
          items: { $ref: "#/components/schemas/WaitingTask" }
          description: tasks that would have waited for another time, or would still wait
        shortages:
          type: array
          items: { $ref: "#/components/schemas/Shortage" }
          description: services that would have had too few running tasks for another time
        nodes:
          type: array
          items: { $ref: "#/components/schemas/NodeLoad" }
          description: what each node has, and the most that was reserved on it
        omitted:
          type: integer
          description: differences that were left out; at most 1000 of each kind are listed
    Fidelity:
      type: object
      required: [placements, same]
      properties:
        placements: { type: integer }
        same: { type: integer }
    ReplayTotals:
      type: object
      required: [nodes, placements, waited, waiting, shortage]
      properties:
        nodes: { type: integer, description: nodes at the end }
        placements: { type: integer, description: tasks that the scheduler chose a node for }
        waited:
          type: number
          description: how long tasks waited for a node, added up
          format: double
        waiting: { type: integer, description: tasks that wait at the end }
        shortage:
          type: number
          description: how long services had too few running tasks, added up
          format: double
    MovedTask:
      type: object
      required: [task, was, would, seconds]
      properties:
        task: { type: string }
        was: { type: string }
        would: { type: string }
        seconds: { type: number, format: double }
    WaitingTask:
      type: object
      required: [task, was, would, reason, open]
      properties:
        task: { type: string }
        was: { type: number, format: double }
        would: { type: number, format: double }
        reason: { type: string }
        open: { type: boolean }
    Shortage:
      type: object
      required: [service, was, would, missing]
      properties:
        service: { type: string }
        was: { type: number, format: double }
        would: { type: number, format: double }
        missing: { type: integer }
    NodeLoad:
      type: object
      required:
        [node, nanoCpus, memoryBytes, nanoCpusWas, nanoCpusWould, memoryBytesWas, memoryBytesWould]
      properties:
        node: { type: string }
        nanoCpus: { type: integer }
        memoryBytes: { type: integer }
        nanoCpusWas: { type: integer }
        nanoCpusWould: { type: integer }
        memoryBytesWas: { type: integer }
        memoryBytesWould: { type: integer }
