# Revisions of services, and what Skep knows of their state.
paths:
  /skep/v1/services/{id}/revisions:
    get:
      operationId: listRevisions
      tags: [Services and tasks]
      summary: >-
        Lists the revisions of a service, oldest first: all, or a page of the newest. The service
        may be a removed one
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the service's name, ID or ID prefix
          required: true
        - name: limit
          in: query
          schema: { type: integer, minimum: 1, maximum: 1000 }
          description: the most entries of a page; 50 if only `before` or `fold` is given
        - name: before
          in: query
          schema: { type: integer, minimum: 1 }
          description: the page ends before this revision
        - name: fold
          in: query
          schema: { type: boolean }
          description: consecutive scheduled runs, or scalings, are one entry of the page
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Reveal" }
      responses:
        "200":
          description: the revisions
          content: { application/json: { schema: { $ref: "#/components/schemas/Revisions" } } }
          headers: { X-Skep-Earlier: { $ref: "#/components/headers/X-Skep-Earlier" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /skep/v1/services/{id}/rollback:
    post:
      operationId: rollBackService
      tags: [Services and tasks]
      summary: Rolls a service back to one of its revisions
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the service's name, ID or ID prefix
          required: true
        - name: revision
          in: query
          schema: { type: integer }
          description: the revision to go back to
          required: true
        - name: version
          in: query
          schema: { type: integer }
          description: refuse if the spec has changed since this version of the service
        - name: dryRun
          in: query
          schema: { type: boolean }
          description: return the plan and change nothing
        - { $ref: "#/components/parameters/IdempotencyKey" }
        - { $ref: "#/components/parameters/Reveal" }
      responses:
        "200":
          description: the same as for an update; for a dry run, the plan
          content: { application/json: { schema: { $ref: "#/components/schemas/ChangeResult" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "410": { $ref: "#/components/responses/Gone" }
        "422": { $ref: "#/components/responses/KeyReused" }
        "429": { $ref: "#/components/responses/Busy" }
        "500": { $ref: "#/components/responses/Failed" }
  /skep/v1/services/{id}/runs:
    get:
      operationId: listRuns
      tags: [Services and tasks]
      summary: Lists the runs of a job, newest first
      parameters:
        - { $ref: "#/components/parameters/Service" }
        - name: limit
          in: query
          schema: { type: integer, minimum: 1, maximum: 100 }
          description: "the most runs (default: 20)"
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the runs
          content: { application/json: { schema: { $ref: "#/components/schemas/Runs" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "429": { $ref: "#/components/responses/Busy" }
components:
  schemas:
    Revisions:
      type: object
      required: [id, name, revisions]
      properties:
        id: { type: string }
        name: { type: string }
        next:
          type: integer
          description: the value of `before` for the next page, if there are earlier revisions
        revisions: { type: array, items: { $ref: "#/components/schemas/Revision" } }
    Revision:
      type: object
      required:
        [revision, index, time, principal, cause, origin, spec, changed, changesApplication,
         changes, differences]
      properties:
        revision: { type: integer }
        index: { type: integer }
        time: { type: string, format: date-time }
        principal: { type: string }
        cause: { type: string }
        origin: { type: string, enum: [created, updated, rolled_back] }
        sameAs: { type: integer }
        updateStatus: { $ref: "#/components/schemas/UpdateStatus" }
        spec: { $ref: "#/components/schemas/ServiceSpec" }
        changed: { type: string, description: "what changed since the revision before, for people" }
        automatic:
          type: string
          enum: [run, scaling, image, rebalance]
          description: what automation has done; missing for a change by a user
        changesApplication:
          type: boolean
          description: false for runs, scalings and rebalances, which a rollback passes over
        superseded:
          type: boolean
          description: true if a later revision took over during its rollout; missing otherwise
        folded:
          $ref: "#/components/schemas/FoldedRevisions"
          description: the series that ends with this revision, to whose start `changed` refers
        changes:
          type: array
          items: { $ref: "#/components/schemas/SpecChange" }
          description: the same, field by field
        differences:
          type: array
          items: { $ref: "#/components/schemas/Difference" }
          description: the same, entry by entry and with credentials masked
        approver: { type: string }
    FoldedRevisions:
      type: object
      required: [count, firstRevision]
      properties:
        count: { type: integer }
        firstRevision: { type: integer }
        firstTime: { type: string, format: date-time }
    SpecChange:
      type: object
      description: A field that differs between two specs. Its values have the type of that field.
      required: [path]
      properties:
        path:
          type: string
          description: the place in the spec, such as /Mode/Replicated/Replicas
        from: { description: missing if the field was added }
        to: { description: missing if the field was removed }
    Difference:
      type: object
      description: A setting, or an entry of a list, that differs between two specs.
      required: [field, how, masked, text]
      properties:
        field: { type: string, description: "as people call it, such as env" }
        key: { type: string, description: "the name of a variable, label or option" }
        how: { type: string, enum: [added, removed, changed, reordered] }
        from: { type: string }
        to: { type: string }
        masked: { type: boolean, description: whether credentials in the values are masked }
        text: { type: string, description: all of it in one line }
    Runs:
      type: object
      required: [runs]
      properties:
        runs: { type: array, items: { $ref: "#/components/schemas/Run" } }
    Run:
      type: object
      required: [revision, started, state, scheduled, completed, failed, wanted, tasks]
      properties:
        revision: { type: integer }
        started: { type: integer, description: in milliseconds since the epoch }
        ended: { type: integer }
        state: { type: string, enum: [running, completed, failed, replaced] }
        scheduled: { type: boolean, description: whether its schedule has started it }
        completed: { type: integer }
        failed: { type: integer }
        wanted: { type: integer, description: how many tasks should complete }
        error: { type: string }
        tasks: { type: array, items: { type: string } }
