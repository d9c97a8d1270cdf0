# Questions about the past.
paths:
  /skep/v1/why/{kind}/{id}:
    get:
      operationId: why
      tags: [History]
      summary: Follows the chain of causes from an object back to a command
      parameters:
        - name: kind
          in: path
          required: true
          schema:
            type: string
            enum:
              [any, task, service, stack, node, container, swarm, refusal, network, secret, config,
               volume, subscription, event]
          description: >-
            one of `any`, `task`, `service`, `node`, `container`, `swarm`, `refusal`, `network`,
            `secret`, `config`, `volume`, `subscription`, `stack`, `event`
        - { name: id, in: path, required: true, schema: { type: string } }
        - name: told
          in: query
          schema: { type: boolean }
          description: >-
            return a readable explanation instead of events: `subject`, `state`, `reason`, `because`
            (time and text) and `next` (commands)
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/Reveal" }
      responses:
        "200":
          description: the events, from the object to the command; with `told`, the explanation
          content: { application/json: { schema: { $ref: "#/components/schemas/WhyAnswer" } } }
          headers: { X-Skep-Earlier: { $ref: "#/components/headers/X-Skep-Earlier" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /skep/v1/history/{kind}/{id}:
    get:
      operationId: getHistory
      tags: [History]
      summary: Lists the newest 500 events of one object, oldest first
      parameters:
        - name: kind
          in: path
          required: true
          schema:
            type: string
            enum:
              [service, task, node, network, secret, config, volume, subscription, deployment, swarm]
          description: >-
            one of `service`, `task`, `node`, `network`, `secret`, `config`, `volume`, `subscription`,
            `deployment`, `swarm`
        - name: id
          in: path
          required: true
          schema: { type: string }
          description: the object's name or ID, also of a removed one
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/Reveal" }
      responses:
        "200":
          description: the events, each with a summary as for /skep/v1/events?told=true
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Event" } }
          headers: { X-Skep-Earlier: { $ref: "#/components/headers/X-Skep-Earlier" } }
        "400":
          description: unknown kind, or several objects match
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404":
          description: no such object
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "410": { $ref: "#/components/responses/Gone" }
  /skep/v1/diff:
    get:
      operationId: diff
      tags: [History]
      summary: Compares the swarm at two points in time. Objects that existed only in between are not shown
      parameters:
        - name: from
          in: query
          required: true
          schema: { type: string }
          description: >-
            the index of an event, a time such as 2026-01-31T10:00:00Z, or a duration ago such as 2h
        - name: to
          in: query
          schema: { type: string }
          description: "in the same forms (default: now)"
        - name: service
          in: query
          schema: { type: string }
          description: only this service and its tasks, by name or ID
        - name: node
          in: query
          schema: { type: string }
          description: only this node and the tasks that were or are on it, by name or ID
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/Reveal" }
      responses:
        "200":
          description: the differences
          content: { application/json: { schema: { $ref: "#/components/schemas/Diff" } } }
        "400":
          description: a point in time is neither an index nor a time, or has not come yet
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404":
          description: there was no swarm at this point in time, or no such service or node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "410": { $ref: "#/components/responses/Gone" }
  /skep/v1/stats:
    get:
      operationId: getStats
      tags: [History]
      summary: Reports the availability, restarts and updates of services
      parameters:
        - name: service
          in: query
          schema: { type: string }
          description: only this service, by name or ID
        - name: since
          in: query
          schema: { type: string }
          description: "begin with the week of this time (default: three weeks before the end)"
        - name: until
          in: query
          schema: { type: string }
          description: "end with the week of this time (default: now)"
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: one entry for each service and week
          content: { application/json: { schema: { $ref: "#/components/schemas/Stats" } } }
        "400":
          description: a time cannot be read, or since is after until
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/undo:
    get:
      operationId: planUndo
      tags: [History]
      summary: >-
        Lists the requests to Docker's API that would revert earlier requests and keep all other
        changes
      parameters:
        - name: request
          in: query
          schema: { type: array, items: { type: string } }
          description: >-
            the ID of a request, from the cause of its events, of a deployment, or of a stack's
            deploy or removal; may be repeated
        - name: stack
          in: query
          schema: { type: array, items: { type: string } }
          description: the last deploy or removal of this stack; may be repeated
        - name: since
          in: query
          schema: { type: integer }
          description: >-
            list the deploys and removals of stacks from this time on, in seconds since the epoch
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/Reveal" }
      responses:
        "200":
          description: the requests, in the order in which to send them
          content: { application/json: { schema: { $ref: "#/components/schemas/UndoPlan" } } }
        "400":
          description: no request, stack or time is named
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404":
          description: the request changed nothing, or does not exist
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "410": { $ref: "#/components/responses/Gone" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/retention:
    get:
      operationId: getRetention
      tags: [History]
      summary: >-
        Reports from which event on the history is complete. Requests for earlier states get status
        410
      parameters:
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the horizon of the history
          content: { application/json: { schema: { $ref: "#/components/schemas/Retention" } } }
components:
  schemas:
    Story:
      type: object
      description: Why an object is as it is, for people.
      required: [subject, state, reason, because, next]
      properties:
        subject: { type: string }
        state: { type: string }
        reason: { type: [string, "null"] }
        because: { type: array, items: { $ref: "#/components/schemas/StoryLine" } }
        next:
          type: array
          items: { type: string }
          description: "commands, some with a comment after `#`; the remedy comes last"
        deployment: { type: string, description: the ID of a deployment in which a service has failed }
        health: { $ref: "#/components/schemas/Verdict" }
        service: { type: string, description: "the ID of the service, for a service or a task" }
        tasks:
          type: array
          items: { type: string }
          description: the IDs of the tasks that it is about
        output:
          type: string
          enum: [readable, denied, removed]
          description: whether the client can read the last output of that service
    StoryLine:
      type: object
      required: [time, text]
      properties:
        time: { type: string, format: date-time }
        text: { type: string }
    Diff:
      type: object
      required: [from, to, changes]
      properties:
        from: { type: integer }
        to: { type: integer }
        changes: { type: array, items: { $ref: "#/components/schemas/ObjectChange" } }
    ObjectChange:
      type: object
      required: [kind, id, name, how, changed, differences]
      properties:
        kind: { type: string }
        id: { type: string }
        name: { type: string }
        how: { type: string, enum: [added, removed, changed] }
        changed: { type: string }
        differences: { type: array, items: { $ref: "#/components/schemas/Difference" } }
    Retention:
      type: object
      required: [index, removed]
      properties:
        index: { type: integer, description: 0 if the whole history is complete }
        time:
          type: string
          format: date-time
          description: when that event was written; missing if the index is 0
        removed: { type: integer, description: how many earlier events have lost their content }
        last: { type: integer, description: the index of the newest event }
        archived: { type: integer, description: the last event that is in the archive; 0 if none is }
    Stats:
      type: object
      required: [from, to, weeks]
      properties:
        from: { type: string, format: date-time }
        to: { type: string, format: date-time }
        weeks: { type: array, items: { $ref: "#/components/schemas/ServiceWeek" } }
        horizon:
          type: string
          format: date-time
          description: set if retention has removed the history before this time
    ServiceWeek:
      type: object
      required:
        [service, week, wantedSeconds, availableSeconds, completeSeconds, restarts, updates,
         failedUpdates, recoveries]
      properties:
        service:
          type: string
          description: its name; one that was created again counts as the same
        week: { type: string, description: "such as 2026-W51; from Monday, 00:00 UTC" }
        wantedSeconds:
          type: number
          description: how long at least one task should have run; 0 for a job
          format: double
        availableSeconds:
          type: number
          description: how long at least one task ran of that time
          format: double
        completeSeconds:
          type: number
          description: how long all tasks ran that should have
          format: double
        availability:
          type: number
          description: availableSeconds / wantedSeconds; missing if none was wanted
          format: double
        completeness:
          type: number
          description: completeSeconds / wantedSeconds; missing if none was wanted
          format: double
        restarts:
          type: integer
          description: >-
            tasks that replaced one that had ended unplanned, was rejected or had lost its node
        updates: { type: integer, description: rolling updates that ended }
        failedUpdates: { type: integer, description: those of them that were paused or rolled back }
        recoveries:
          type: integer
          description: failures that left too few tasks, until all ran again
        medianRecoverySeconds:
          type: number
          description: how long that took; missing if there was none
          format: double
        longestRecoverySeconds: { type: number, description: the longest of them, format: double }
        failingSince:
          type: string
          format: date-time
          description: >-
            a failure of this week from which the service had not recovered when the period ended
    UndoPlan:
      type: object
      required: [steps, conflicts, notes, stacks]
      properties:
        steps: { type: array, items: { $ref: "#/components/schemas/UndoStep" } }
        conflicts:
          type: array
          items: { type: string }
          description: what cannot be undone, and why
        notes:
          type: array
          items: { type: string }
          description: what else the client should know
        stacks:
          type: array
          items: { $ref: "#/components/schemas/StackCommand" }
          description: those that are undone; with `since`, all from then on
    UndoStep:
      type: object
      required: [action, kind, id, name, changed, method, path, differences]
      properties:
        action: { type: string, enum: [create, update, remove] }
        kind: { $ref: "#/components/schemas/ObjectKind" }
        id:
          type: string
          description: >-
            for an object to be created, the id that it had: later steps may name it, and need the
            new one
        name: { type: string }
        changed: { type: string }
        method: { type: string, enum: [POST, PUT, DELETE] }
        path: { type: string }
        body: { $ref: "#/components/schemas/UndoBody" }
        differences: { type: array, items: { $ref: "#/components/schemas/Difference" } }
    UndoBody:
      description: What the route in `path` takes.
      anyOf:
        - { $ref: "#/components/schemas/ServiceSpec" }
        - { $ref: "#/components/schemas/NodeSpec" }
        - { $ref: "#/components/schemas/SwarmSpec" }
        - { $ref: "#/components/schemas/NetworkRequest" }
        - { $ref: "#/components/schemas/PayloadRequest" }
        - type: object
          required: [Spec]
          properties:
            Spec: { type: object, additionalProperties: true, description: that of a cluster volume }
    WhyAnswer:
      oneOf:
        - { type: array, items: { $ref: "#/components/schemas/Event" } }
        - { $ref: "#/components/schemas/Story" }
    StackCommand:
      type: object
      description: The requests of one `docker stack deploy` or `docker stack rm`.
      required: [id, stack, action, principal, time, requests]
      properties:
        id: { type: string }
        stack: { type: string }
        action: { type: string, enum: [deploy, rm] }
        principal: { type: string }
        time: { type: string, format: date-time }
        requests: { type: array, items: { type: string } }
