# The health of services, and the CPU time and memory that tasks use.
paths:
  /skep/v1/services/{id}/health:
    get:
      operationId: getServiceHealth
      tags: [Services and tasks]
      summary: Tells whether a service is healthy, and how many nodes meet each of its constraints
      parameters:
        - { $ref: "#/components/parameters/Service" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the verdict and its details
          content: { application/json: { schema: { $ref: "#/components/schemas/ServiceHealth" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/services/{id}/usage:
    get:
      operationId: getServiceUsage
      tags: [Services and tasks]
      summary: Returns the recent use of CPU and memory by a service's tasks
      parameters:
        - { $ref: "#/components/parameters/Service" }
        - name: seconds
          in: query
          schema: { type: integer, minimum: 60, maximum: 7200 }
          description: "how far back, from 60 to 7200 (default: 3600)"
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: a series for each task
          content: { application/json: { schema: { $ref: "#/components/schemas/Usage" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/nodes/{id}/usage:
    get:
      operationId: getNodeUsage
      tags: [Services and tasks]
      summary: Returns the recent use of CPU and memory by the tasks on a node
      parameters:
        - { $ref: "#/components/parameters/Node" }
        - name: seconds
          in: query
          schema: { type: integer, minimum: 60, maximum: 7200 }
          description: "how far back, from 60 to 7200 (default: 3600)"
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: a series for each service
          content: { application/json: { schema: { $ref: "#/components/schemas/Usage" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "429": { $ref: "#/components/responses/Busy" }
components:
  schemas:
    Verdict:
      type: object
      description: How a service, stack or node fares.
      required: [state, rank, code, reason]
      properties:
        state: { type: string, enum: [failing, degraded, changing, healthy, idle] }
        rank: { type: integer, description: "the place of the state in that list, from 0" }
        code: { type: string, description: such as crash-loop }
        reason: { type: string, description: one sentence for people }
        task: { type: string, description: the task to ask about }
    ServiceHealth:
      type: object
      required: [id, name, health, nodes, constraints, may, env, command]
      properties:
        id: { type: string }
        name: { type: string }
        health: { $ref: "#/components/schemas/Verdict" }
        nodes: { type: integer, description: those that are ready and active }
        constraints: { type: array, items: { $ref: "#/components/schemas/ConstraintMatch" } }
        may:
          type: array
          items: { type: string }
          description: >-
            what the client may do to the service, such as update, scale, logs, exec or history
        rollbackTo:
          type: integer
          description: after a failed update, the last revision that was rolled out completely
        env: { type: array, items: { $ref: "#/components/schemas/Variable" } }
        command:
          type: array
          items: { type: string }
          description: with its arguments, and credentials masked
    ConstraintMatch:
      type: object
      required: [constraint, nodes]
      properties:
        constraint: { type: string }
        nodes: { type: integer, description: how many of those nodes meet it }
    Variable:
      type: object
      required: [name, value, masked]
      properties:
        name: { type: string }
        value: { type: string }
        masked: { type: boolean }
    Usage:
      type: object
      description: Samples at the same times. Times and the step are in milliseconds.
      required: [from, to, step, times, series, total, limit, reservation, marks, missing]
      properties:
        from: { type: integer }
        to: { type: integer }
        step: { type: integer }
        times: { type: array, items: { type: integer } }
        series: { type: array, items: { $ref: "#/components/schemas/UsageSeries" } }
        total: { $ref: "#/components/schemas/UsageTotal" }
        limit:
          $ref: "#/components/schemas/UsageBound"
          description: of one task; for a node, its capacity
        reservation:
          $ref: "#/components/schemas/UsageBound"
          description: of one task; for a node, of all its tasks
        marks: { type: array, items: { $ref: "#/components/schemas/UsageMark" } }
        missing:
          type: array
          items: { $ref: "#/components/schemas/MissingUsage" }
          description: the nodes whose samples are lacking
    UsageSeries:
      type: object
      required: [id, name, node, cpu, memory]
      properties:
        id: { type: string }
        name: { type: string }
        node: { type: string }
        cpu:
          type: array
          items: { type: [number, "null"], format: double }
          description: in cores; null where there is no sample
        memory: { type: array, items: { type: [integer, "null"] }, description: in bytes }
    UsageTotal:
      type: object
      required: [cpu, memory]
      properties:
        cpu:
          type: array
          items: { type: [number, "null"], format: double }
          description: in cores; null where there is no sample
        memory: { type: array, items: { type: [integer, "null"] }, description: in bytes }
    UsageBound:
      type: object
      properties:
        cpu: { type: number, format: double }
        memory: { type: integer }
    UsageMark:
      type: object
      required: [time, kind, text]
      properties:
        time: { type: integer }
        kind: { type: string, enum: [deploy, failure] }
        text: { type: string }
    MissingUsage:
      type: object
      required: [node, reason]
      properties:
        node: { type: string }
        reason: { type: string }
