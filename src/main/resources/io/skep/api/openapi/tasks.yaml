# Explanations of tasks, and terminals in them.
paths:
  /skep/v1/tasks/{id}/explain:
    get:
      operationId: explainTask
      tags: [Services and tasks]
      summary: >-
        Shows each node's filters and rank at the time of a task's placement, or at present for a
        pending task
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the task's ID, ID prefix or slot, such as web.1
          required: true
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: a verdict for each node, the best node first
          content:
            application/json: { schema: { $ref: "#/components/schemas/TaskExplanation" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /skep/v1/exec/{id}/terminal:
    post:
      operationId: openTerminal
      tags: [Services and tasks]
      summary: Starts an exec with a TTY in a task
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
      responses:
        "200":
          description: the output, until the process ends
          content: { application/octet-stream: { schema: { type: string, format: binary } } }
        "404":
          description: the client has not created it through this manager
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409": { $ref: "#/components/responses/Conflict" }
  /skep/v1/exec/{id}/input:
    post:
      operationId: typeInTerminal
      tags: [Services and tasks]
      summary: Sends the request body to a terminal as input
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
      responses:
        "204": { description: the input was sent }
        "404": { $ref: "#/components/responses/NotFound" }
        "409":
          description: the terminal is not open
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
      requestBody:
        required: true
        content: { application/octet-stream: { schema: { type: string, format: binary } } }
components:
  schemas:
    TaskExplanation:
      type: object
      required: [task, service, slot, state, source, nodes, name, networks, message]
      properties:
        task: { type: string }
        service: { type: string }
        slot: { type: integer }
        state: { type: string }
        error: { type: string }
        schedule:
          $ref: "#/components/schemas/JobSchedule"
          description: only for a task of a scheduled job
        source: { type: string, enum: [journal, present] }
        decision: { $ref: "#/components/schemas/PlacementDecision" }
        nodes: { type: array, items: { $ref: "#/components/schemas/NodeVerdict" } }
        name: { type: string, description: as web.1 (jf7pk0q) }
        networks: { type: array, items: { $ref: "#/components/schemas/TaskNetwork" } }
        message: { type: [string, "null"] }
    JobSchedule:
      type: object
      required: [cron, timezone, nextRun, overdue]
      properties:
        cron: { type: string }
        timezone: { type: string }
        nextRun:
          type: [string, "null"]
          format: date-time
          description: when the next run is due; null if never
        overdue: { type: boolean, description: whether that run waits for the present one }
    PlacementDecision:
      type: object
      required: [index, time, node, exact, cause]
      properties:
        index: { type: integer }
        time: { type: string, format: date-time }
        node: { type: string }
        seen: { type: integer }
        turn: { type: integer }
        exact: { type: boolean }
        cause: { type: string }
    TaskNetwork:
      type: object
      required: [network]
      properties:
        network: { type: string }
        address: { type: string }
        reason: { type: string, description: why the task does not take part; only if it does not }
    NodeVerdict:
      type: object
      required: [id, hostname, fits, chosen, filters, ranking]
      properties:
        id: { type: string }
        hostname: { type: string }
        fits: { type: boolean }
        rank: { type: integer }
        chosen: { type: boolean }
        filters: { type: array, items: { $ref: "#/components/schemas/FilterVerdict" } }
        ranking: { $ref: "#/components/schemas/NodeRanking" }
    FilterVerdict:
      type: object
      required: [filter, passes]
      properties:
        filter: { type: string }
        passes: { type: boolean }
        reason: { type: string }
    NodeRanking:
      type: object
      description: The criteria by which nodes are ranked, most important first.
      required: [spread, recentFailures, tasksOfService, tasks]
      properties:
        spread: { type: array, items: { $ref: "#/components/schemas/SpreadBranch" } }
        recentFailures: { type: integer }
        tasksOfService: { type: integer }
        tasks: { type: integer }
    SpreadBranch:
      type: object
      description: >-
        The nodes with the same value for a placement preference, and the service's tasks on them.
      required: [preference, value, tasks]
      properties:
        preference: { type: string }
        value: { type: string }
        tasks: { type: integer }
