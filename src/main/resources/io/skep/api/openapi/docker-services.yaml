# Docker's routes for services and tasks, as Skep answers them.
paths:
  /services:
    get:
      operationId: listServices
      tags: [Docker]
      summary: Lists the services
      parameters:
        - name: filters
          in: query
          schema: { type: string }
          description: "a JSON object with a list of values for any of: id, label, mode, name"
        - { name: status, in: query, schema: { type: boolean }, description: add `ServiceStatus` }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the services
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Service" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /services/create:
    post:
      operationId: createService
      tags: [Docker]
      summary: Creates a service
      parameters:
        - name: dryRun
          in: query
          schema: { type: boolean }
          description: return the plan and change nothing
        - name: X-Registry-Auth
          in: header
          schema: { type: string }
          description: the registry's credentials, as JSON in base64url
        - { $ref: "#/components/parameters/IdempotencyKey" }
        - { $ref: "#/components/parameters/Reveal" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/ServiceSpec" } } }
      responses:
        "200":
          description: the plan of a dry run
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangeResult" } } }
        "201":
          description: the service was created
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangeResult" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "422": { $ref: "#/components/responses/KeyReused" }
        "429": { $ref: "#/components/responses/Busy" }
        "500": { $ref: "#/components/responses/Failed" }
        "501": { $ref: "#/components/responses/Failed" }
  /services/{id}:
    get:
      operationId: getService
      tags: [Docker]
      summary: Shows a service
      parameters:
        - { $ref: "#/components/parameters/Service" }
        - name: insertDefaults
          in: query
          schema: { type: boolean }
          description: fill in the defaults of fields that are not set
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the service
          content: { application/json: { schema: { $ref: "#/components/schemas/Service" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
    delete:
      operationId: removeService
      tags: [Docker]
      summary: Removes a service
      parameters:
        - { $ref: "#/components/parameters/Service" }
      responses:
        "200": { description: the service was removed }
        "404": { $ref: "#/components/responses/NotFound" }
  /services/{id}/update:
    post:
      operationId: updateService
      tags: [Docker]
      summary: Replaces the spec of a service
      parameters:
        - { $ref: "#/components/parameters/Service" }
        - { $ref: "#/components/parameters/Version" }
        - name: dryRun
          in: query
          schema: { type: boolean }
          description: return the plan and change nothing
        - name: rollback
          in: query
          schema: { type: string, enum: [previous] }
          description: go back to the previous spec instead
        - name: registryAuthFrom
          in: query
          schema: { type: string, enum: [spec, previous-spec] }
          description: whose credentials to keep if none are sent
        - name: X-Registry-Auth
          in: header
          schema: { type: string }
          description: the registry's credentials, as JSON in base64url
        - { $ref: "#/components/parameters/IdempotencyKey" }
        - { $ref: "#/components/parameters/Reveal" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/ServiceSpec" } } }
      responses:
        "200":
          description: the update has begun; for a dry run, the plan
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangeResult" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "422": { $ref: "#/components/responses/KeyReused" }
        "429": { $ref: "#/components/responses/Busy" }
        "500": { $ref: "#/components/responses/Failed" }
        "501": { $ref: "#/components/responses/Failed" }
  /services/{id}/logs:
    get:
      operationId: getServiceLogs
      tags: [Docker]
      summary: Streams the output of a service's tasks
      parameters:
        - { $ref: "#/components/parameters/Service" }
        - { name: stdout, in: query, schema: { type: boolean } }
        - { name: stderr, in: query, schema: { type: boolean } }
        - { name: follow, in: query, schema: { type: boolean } }
        - { name: timestamps, in: query, schema: { type: boolean } }
        - { name: details, in: query, schema: { type: boolean } }
        - { name: since, in: query, schema: { type: string }, description: seconds since the epoch }
        - name: tail
          in: query
          schema: { type: string }
          description: a number of lines, or `all`
      responses:
        "200":
          description: frames with a header of 8 bytes, or the plain output of a terminal
          content:
            application/vnd.docker.multiplexed-stream: { schema: { type: string, format: binary } }
            application/vnd.docker.raw-stream: { schema: { type: string, format: binary } }
            "*/*": { schema: { type: string, format: binary } }
        "404": { $ref: "#/components/responses/NotFound" }
        "500": { $ref: "#/components/responses/Failed" }
        "501": { $ref: "#/components/responses/Failed" }
  /tasks:
    get:
      operationId: listTasks
      tags: [Docker]
      summary: Lists the tasks
      parameters:
        - name: filters
          in: query
          schema: { type: string }
          description: >-
            a JSON object with a list of values for any of: desired-state, id, label, name, node,
            service
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the tasks
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Task" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
        "500": { $ref: "#/components/responses/Failed" }
  /tasks/{id}:
    get:
      operationId: getTask
      tags: [Docker]
      summary: Shows a task
      parameters:
        - { $ref: "#/components/parameters/Id" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the task
          content: { application/json: { schema: { $ref: "#/components/schemas/Task" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /tasks/{id}/logs:
    get:
      operationId: getTaskLogs
      tags: [Docker]
      summary: Streams the output of a task
      parameters:
        - { $ref: "#/components/parameters/Id" }
        - { name: stdout, in: query, schema: { type: boolean } }
        - { name: stderr, in: query, schema: { type: boolean } }
        - { name: follow, in: query, schema: { type: boolean } }
        - { name: timestamps, in: query, schema: { type: boolean } }
        - { name: details, in: query, schema: { type: boolean } }
        - { name: since, in: query, schema: { type: string }, description: seconds since the epoch }
        - name: tail
          in: query
          schema: { type: string }
          description: a number of lines, or `all`
      responses:
        "200":
          description: frames with a header of 8 bytes, or the plain output of a terminal
          content:
            application/vnd.docker.multiplexed-stream: { schema: { type: string, format: binary } }
            application/vnd.docker.raw-stream: { schema: { type: string, format: binary } }
            "*/*": { schema: { type: string, format: binary } }
        "404": { $ref: "#/components/responses/NotFound" }
        "500": { $ref: "#/components/responses/Failed" }
        "501": { $ref: "#/components/responses/Failed" }
components:
  schemas:
    ObjectVersion:
      type: object
      required: [Index]
      properties:
        Index: { type: integer, description: the object's last event }
    Service:
      type: object
      required: [ID, Version, CreatedAt, UpdatedAt, Spec, Endpoint]
      properties:
        ID: { type: string }
        Version: { $ref: "#/components/schemas/ObjectVersion" }
        CreatedAt: { type: string, format: date-time }
        UpdatedAt: { type: string, format: date-time }
        Spec: { $ref: "#/components/schemas/ServiceSpec" }
        PreviousSpec: { $ref: "#/components/schemas/ServiceSpec" }
        Endpoint: { $ref: "#/components/schemas/ServiceEndpoint" }
        UpdateStatus: { $ref: "#/components/schemas/UpdateStatus" }
        ServiceStatus: { $ref: "#/components/schemas/ServiceStatus" }
        JobStatus: { $ref: "#/components/schemas/JobStatus" }
    ServiceEndpoint:
      type: object
      required: [Spec]
      properties:
        Spec: { $ref: "#/components/schemas/EndpointSpec" }
        Ports: { type: array, items: { $ref: "#/components/schemas/PortConfig" } }
        VirtualIPs: { type: array, items: { $ref: "#/components/schemas/VirtualIp" } }
    VirtualIp:
      type: object
      required: [NetworkID]
      properties:
        NetworkID: { type: string }
        Addr: { type: string }
    JobStatus:
      type: object
      required: [JobIteration, LastExecution]
      properties:
        JobIteration: { $ref: "#/components/schemas/JobIteration" }
        LastExecution: { type: string, format: date-time }
    JobIteration:
      type: object
      properties:
        Index: { type: integer, description: missing for the first run }
    Task:
      type: object
      required: [ID, Version, CreatedAt, UpdatedAt, Labels, Spec, ServiceID, Status, DesiredState]
      properties:
        ID: { type: string }
        Version: { $ref: "#/components/schemas/ObjectVersion" }
        CreatedAt: { type: string, format: date-time }
        UpdatedAt: { type: string, format: date-time }
        Labels: { type: object, additionalProperties: { type: string } }
        Spec: { $ref: "#/components/schemas/TaskSpec" }
        ServiceID: { type: string }
        Slot: { type: integer }
        NodeID: { type: string }
        Status: { $ref: "#/components/schemas/TaskStatus" }
        DesiredState: { type: string }
        NetworksAttachments: { type: array, items: { $ref: "#/components/schemas/TaskAttachment" } }
        GenericResources: { type: array, items: { $ref: "#/components/schemas/GenericResource" } }
        JobIteration: { $ref: "#/components/schemas/JobIteration" }
