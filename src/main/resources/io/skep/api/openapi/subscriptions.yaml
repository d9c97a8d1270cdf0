# Subscriptions and webhooks. The list stands before the stream, as generators make a method for the
# first content type only.
paths:
  /skep/v1/subscriptions:
    get:
      operationId: listSubscriptions
      tags: [Subscriptions]
      summary: Lists the subscriptions
      parameters:
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the subscriptions, ordered by ID
          content: { application/json: { schema: { $ref: "#/components/schemas/Subscriptions" } } }
    post:
      operationId: createSubscription
      tags: [Subscriptions]
      summary: Creates a subscription
      requestBody:
        required: true
        content:
          application/json: { schema: { $ref: "#/components/schemas/SubscriptionRequest" } }
      responses:
        "201":
          description: the subscription and its webhook's secret, which is shown only once
          content: { application/json: { schema: { $ref: "#/components/schemas/Subscription" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "410": { $ref: "#/components/responses/Gone" }
  /skep/v1/subscriptions/{id}:
    get:
      operationId: getSubscription
      tags: [Subscriptions]
      summary: Shows a subscription
      parameters:
        - name: id
          in: path
          required: true
          schema: { type: string }
          description: the subscription's name or ID
      responses:
        "200":
          description: the subscription
          content: { application/json: { schema: { $ref: "#/components/schemas/Subscription" } } }
        "404": { $ref: "#/components/responses/NotFound" }
    delete:
      operationId: removeSubscription
      tags: [Subscriptions]
      summary: Removes a subscription
      parameters:
        - name: id
          in: path
          required: true
          schema: { type: string }
          description: the subscription's name or ID
      responses:
        "204": { description: the subscription was removed }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/subscriptions/{id}/events:
    get:
      operationId: readSubscription
      tags: [Subscriptions]
      summary: Returns the unacknowledged events as CloudEvents
      parameters:
        - name: id
          in: path
          required: true
          schema: { type: string }
          description: the subscription's name or ID
        - name: follow
          in: query
          schema: { type: boolean }
          description: keep the stream open for new events
        - name: limit
          in: query
          schema: { type: integer }
          description: "the maximum number of events in a list, 1 to 1000 (default: 100)"
        - name: told
          in: query
          schema: { type: boolean }
          description: add the field `told` to each event
        - name: Last-Event-ID
          in: header
          schema: { type: integer }
          description: the last event that the client has; browsers send it when they reconnect
      responses:
        "200":
          description: the same as for /skep/v1/events?format=cloudevents
          content:
            application/cloudevents-batch+json:
              schema: { type: array, items: { $ref: "#/components/schemas/CloudEvent" } }
            text/event-stream: { schema: { $ref: "#/components/schemas/CloudEvent" } }
          headers: { X-Skep-Cursor: { $ref: "#/components/headers/X-Skep-Cursor" } }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/subscriptions/{id}/ack:
    post:
      operationId: acknowledge
      tags: [Subscriptions]
      summary: Acknowledges all events up to an index
      parameters:
        - name: id
          in: path
          required: true
          schema: { type: string }
          description: the subscription's name or ID
        - name: index
          in: query
          schema: { type: integer }
          description: the last event that was received
          required: true
      responses:
        "204": { description: the events are not returned again }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/subscriptions/{id}/redeliver:
    post:
      operationId: redeliver
      tags: [Subscriptions]
      summary: Sends undelivered events to the webhook again, and resumes delivery if it was stopped
      parameters:
        - name: id
          in: path
          required: true
          schema: { type: string }
          description: the subscription's name or ID
      responses:
        "204": { description: delivery has begun }
        "404": { $ref: "#/components/responses/NotFound" }
components:
  schemas:
    Subscriptions:
      type: object
      required: [subscriptions]
      properties:
        subscriptions: { type: array, items: { $ref: "#/components/schemas/Subscription" } }
    SubscriptionRequest:
      type: object
      required: [name]
      properties:
        name:
          type: string
          pattern: ^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,63}$
          description: 1 to 64 letters, digits, underscores, dots or hyphens
        service: { type: string, description: only this service and its tasks }
        principal: { type: string, description: only events by this principal }
        types:
          type: array
          items: { $ref: "#/components/schemas/EventSelector" }
          description: only these kinds of object or types of event
        commands:
          type: boolean
          description: only the commands of users, without their consequences
        after:
          oneOf: [{ type: integer }, { type: string }]
          description: "begin after the event with this index, or after this time (default: now)"
        webhook:
          $ref: "#/components/schemas/WebhookRequest"
          description: "where to send the events: `url`, `retrySeconds` and `secret`"
    WebhookRequest:
      type: object
      required: [url]
      properties:
        url: { type: string, format: uri }
        retrySeconds:
          type: integer
          minimum: 1
          maximum: 604800
          description: "how long an event is tried (default: 3600)"
        secret:
          type: string
          description: "whsec_ followed by 24 to 64 bytes in base64 (default: a new secret)"
    Subscription:
      type: object
      required: [id, name, createdAt, cursor]
      properties:
        id: { type: string }
        name: { type: string }
        createdAt: { type: string, format: date-time }
        service: { type: string }
        principal: { type: string }
        types: { type: array, items: { type: string } }
        commands: { type: boolean }
        cursor:
          type: integer
          description: the subscriber has all events up to this index, except for the undelivered
        webhook: { $ref: "#/components/schemas/Webhook" }
        stopped: { type: string, description: why nothing is sent any more }
        redelivering: { type: boolean }
        undelivered: { type: array, items: { $ref: "#/components/schemas/UndeliveredEvent" } }
        secret:
          type: string
          description: signs what the webhook gets; shown only when the subscription is created
    Webhook:
      type: object
      required: [url, retrySeconds]
      properties:
        url: { type: string }
        retrySeconds: { type: integer }
    UndeliveredEvent:
      type: object
      required: [index, since, reason]
      properties:
        index: { type: integer }
        since: { type: string, format: date-time }
        reason: { type: string }
