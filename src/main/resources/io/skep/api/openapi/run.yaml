# Commands in one-off tasks.
paths:
  /skep/v1/services/{id}/run:
    post:
      operationId: runCommand
      tags: [Services and tasks]
      summary: Runs a command once, in a new task with the service's image, secrets and networks
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/RunRequest" } } }
      responses:
        "200":
          description: one object a line; closing the connection stops the command
          content: { application/x-ndjson: { schema: { $ref: "#/components/schemas/RunLine" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
  /skep/v1/runs/{id}/input:
    post:
      operationId: sendRunInput
      tags: [Services and tasks]
      summary: Sends the request body to a command as input
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
        - { name: close, in: query, schema: { type: boolean }, description: ends the input }
      requestBody:
        content: { application/octet-stream: { schema: { type: string, format: binary } } }
      responses:
        "204": { description: the input was sent }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
  /skep/v1/runs/{id}/resize:
    post:
      operationId: resizeRun
      tags: [Services and tasks]
      summary: Sets the size of a command's terminal
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
        - { name: h, in: query, required: true, schema: { type: integer }, description: rows }
        - { name: w, in: query, required: true, schema: { type: integer }, description: columns }
      responses:
        "204": { description: the size is set as soon as the command runs }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/runs/{id}/signal:
    post:
      operationId: signalRun
      tags: [Services and tasks]
      summary: Sends a signal to a command
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
        - name: signal
          in: query
          required: true
          description: the signal's name
          schema: { type: string, enum: [HUP, INT, QUIT, KILL, TERM, USR1, USR2] }
      responses:
        "204": { description: the signal was sent }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
components:
  schemas:
    RunRequest:
      type: object
      required: [Cmd]
      properties:
        Cmd: { type: array, items: { type: string }, description: the command and its arguments }
        Env: { type: array, items: { type: string }, description: as NAME=VALUE }
        User: { type: string, description: in place of the service's user }
        WorkingDir: { type: string, description: in place of the service's directory }
        Tty: { type: boolean, description: gives the command a terminal }
        ConsoleSize: { type: array, items: { type: integer }, description: rows and columns }
        AttachStdin: { type: boolean, description: keeps its input open }
        Slot: { type: integer, description: the replica whose volumes and templates count }
        Node: { type: string, description: a host name or a node's ID }
        Detach: { type: boolean, description: ends the response when the command has started }
        WithEntrypoint: { type: boolean, description: passes Cmd to the entrypoint }
        NoInit: { type: boolean, description: runs the command as process 1 }
        Restores: { type: string, description: "a slot such as `db.1`, for which a backup job fills new volumes" }
    RunLine:
      type: object
      required: [type]
      properties:
        type: { type: string, enum: [created, notice, started, stdout, stderr, alive, ended] }
        id: { type: string, description: the ID of the run and of its task }
        container: { type: string }
        node: { type: string }
        message: { type: string }
        text: { type: string, description: a piece of output that is UTF-8 }
        base64: { type: string, description: any other piece of output }
        exitCode: { type: [integer, "null"], description: null if it is not known or has not run }
        error: { type: [string, "null"] }
