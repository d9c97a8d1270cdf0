# What the tasks of a service have printed.
paths:
  /skep/v1/services/{id}/lines:
    get:
      operationId: listLogLines
      tags: [Services and tasks]
      summary: Returns the newest lines in the logs of a service's tasks, oldest first
      parameters:
        - { $ref: "#/components/parameters/Service" }
        - name: limit
          in: query
          schema: { type: integer, minimum: 1, maximum: 10000 }
          description: "the most lines, up to 10000 (default: 1000)"
        - name: before
          in: query
          schema: { type: string }
          description: only earlier lines; the `older` of a response, or a time
        - { name: task, in: query, schema: { type: string }, description: only this task }
        - name: search
          in: query
          schema: { type: string }
          description: only lines that contain this text, in any case
        - name: download
          in: query
          schema: { type: boolean }
          description: return the whole log as text
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the lines
          content:
            application/json: { schema: { $ref: "#/components/schemas/LogLines" } }
            text/plain: { schema: { type: string } }
        "404": { $ref: "#/components/responses/NotFound" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/services/{id}/output:
    get:
      operationId: getLastOutput
      tags: [Services and tasks]
      summary: Returns the last lines of a service's failed tasks, which outlive their containers
      parameters:
        - { $ref: "#/components/parameters/Service" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the failed tasks, newest first
          content: { application/json: { schema: { $ref: "#/components/schemas/LastOutput" } } }
        "404": { $ref: "#/components/responses/NotFound" }
    delete:
      operationId: removeLastOutput
      tags: [Services and tasks]
      summary: Deletes the last lines of the failed tasks of a service on all managers
      parameters:
        - { $ref: "#/components/parameters/Service" }
      responses:
        "200":
          description: how many tasks had output
          content: { application/json: { schema: { $ref: "#/components/schemas/RemovedOutput" } } }
        "404": { $ref: "#/components/responses/NotFound" }
components:
  schemas:
    LogLines:
      type: object
      required: [lines, missing]
      properties:
        lines: { type: array, items: { $ref: "#/components/schemas/LogLine" } }
        older:
          type: string
          description: the value of `before` for the next page, if there are earlier lines
        missing: { type: array, items: { $ref: "#/components/schemas/MissingLog" } }
    LogLine:
      type: object
      required: [time, task, name, stream, text]
      properties:
        time: { type: string, format: date-time }
        task: { type: string }
        name: { type: string }
        stream: { type: string, enum: [stdout, stderr] }
        text: { type: string }
    MissingLog:
      type: object
      description: A task whose log could not be read.
      required: [task, reason]
      properties:
        task: { type: string }
        reason: { type: string }
    LastOutput:
      type: object
      required: [service, name, "off", tasks]
      properties:
        service: { type: string }
        name: { type: string }
        "off": { type: [string, "null"], description: why nothing is kept }
        tasks: { type: array, items: { $ref: "#/components/schemas/FailedTask" } }
    FailedTask:
      type: object
      required:
        [task, name, node, hostname, revision, time, error, first, lines, cut, healthCheck, note]
      properties:
        task: { type: string }
        name: { type: string }
        node: { type: string }
        hostname: { type: string }
        revision: { type: integer }
        time: { type: string, format: date-time }
        error: { type: string }
        first: { type: boolean, description: whether it is the first failure of a series }
        lines: { type: array, items: { $ref: "#/components/schemas/OutputLine" } }
        cut: { type: boolean, description: whether earlier lines were left out }
        healthCheck: { type: [string, "null"], description: the output of the check that failed }
        note: { type: [string, "null"], description: why there are no lines }
    OutputLine:
      type: object
      required: [time, stream, text]
      properties:
        time: { type: string, format: date-time }
        stream: { type: string, enum: [stdout, stderr] }
        text: { type: string }
    RemovedOutput:
      type: object
      required: [removed, pending]
      properties:
        removed: { type: integer }
        pending:
          type: array
          items: { type: string }
          description: the managers that are away, and delete it when they return
