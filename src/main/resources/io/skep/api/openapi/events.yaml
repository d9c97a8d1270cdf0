# The stream of events. EventSchemas.java adds the kinds, the types and their data. The list stands
# before the stream, as generators make a method for the first content type only.
paths:
  /skep/v1/events:
    get:
      operationId: listEvents
      tags: [History]
      summary: Streams the swarm's events as server-sent events. Last-Event-ID resumes a stream
      parameters:
        - name: after
          in: query
          schema: { type: integer }
          description: only events after this index; the header Last-Event-ID does the same
        - name: follow
          in: query
          schema: { type: boolean }
          description: keep the stream open for new events
        - name: service
          in: query
          schema: { type: string }
          description: only events of this service, by ID or name, and of its tasks
        - name: object
          in: query
          schema: { type: string }
          description: >-
            only events of the object with this name or ID, of any kind, and refused commands for it
        - name: principal
          in: query
          schema: { type: string }
          description: only events by this principal
        - name: since
          in: query
          schema: { type: string }
          description: >-
            only events from this point in time on: the index of an event, a time such as
            2026-01-31T10:00:00Z, or a duration ago such as 2h
        - name: until
          in: query
          schema: { type: string }
          description: only events up to this point in time, in the same forms
        - name: request
          in: query
          schema: { type: string }
          description: >-
            only the events of this request and their consequences; the ID is in the cause of its
            events, and several are separated by commas
        - name: commands
          in: query
          schema: { type: boolean }
          description: only the commands of users, without their consequences
        - name: refused
          in: query
          schema: { type: boolean }
          description: only commands that were refused
        - name: told
          in: query
          schema: { type: boolean }
          description: "add the field `told` to each event: a readable summary of who changed what"
        - name: type
          in: query
          schema: { type: array, items: { $ref: "#/components/schemas/EventSelector" } }
          explode: true
          description: >-
            only this kind of object (node) or type of event (service-created); may be repeated
        - name: format
          in: query
          schema: { type: string, enum: [cloudevents] }
          description: "`cloudevents` wraps each event in a CloudEvents 1.0 envelope"
        - name: limit
          in: query
          schema: { type: integer }
          description: "the maximum number of events in a list, 1 to 1000 (default: 100)"
        - name: Last-Event-ID
          in: header
          schema: { type: integer }
          description: the last event that the client has; browsers send it when they reconnect
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/Reveal" }
      responses:
        "200":
          description: >-
            messages with the index as `id` and an event as `data`; a message without data only
            reports progress. A client that accepts `application/cloudevents-batch+json` gets a list
          content:
            application/cloudevents-batch+json:
              schema: { type: array, items: { $ref: "#/components/schemas/CloudEvent" } }
            text/event-stream:
              schema:
                oneOf:
                  - { $ref: "#/components/schemas/Event" }
                  - { $ref: "#/components/schemas/CloudEvent" }
          headers: { X-Skep-Cursor: { $ref: "#/components/headers/X-Skep-Cursor" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
components:
  schemas:
    Event:
      type: object
      description: >-
        Something that happened in the swarm. The field `event` says which type `data` has. Keys,
        tokens and the content of secrets are never shown.
      required: [index, time, principal, kind, id, event, cause]
      properties:
        index:
          type: integer
          description: place in the log of the whole swarm, from 1; Docker's Version.Index
        time: { type: string, format: date-time }
        principal:
          type: string
          description: user:NAME(UID), tcp:ADDRESS, node:ID or system:PART
        kind: { $ref: "#/components/schemas/ObjectKind" }
        id: { type: string, description: the ID of the object }
        event: { type: string, description: "what happened, such as TaskAssigned" }
        cause:
          type: string
          description: command:ID WORDS for a command from outside, event:INDEX for an earlier event
        told: { $ref: "#/components/schemas/EventSummary" }
        approver: { type: string, description: the second person who has approved the request }
    EventSummary:
      type: object
      description: The event in words, with names instead of IDs.
      required: [by, subject, what]
      properties:
        by: { type: string }
        subject: { type: string }
        what: { type: string }
        differences: { type: array, items: { $ref: "#/components/schemas/Difference" } }
    ObjectKind: { type: string, description: A kind of object that has events. }
    EventSelector:
      type: string
      description: A kind of object, or a type of event under the name that CloudEvents have for it.
    CloudEvent:
      type: object
      description: An event in the envelope of CloudEvents 1.0.
      required: [specversion, id, source, type, subject, time, datacontenttype, data]
      properties:
        specversion: { type: string, enum: ["1.0"] }
        id: { type: string, description: the index }
        source: { type: string, description: the swarm }
        type: { type: string, description: such as io.skep.service-created.v1 }
        subject: { type: string, description: "the object, such as service/ID" }
        time: { type: string, format: date-time }
        datacontenttype: { type: string, enum: [application/json] }
        data: { $ref: "#/components/schemas/Event" }
