# What the other files of this directory share. The daemon serves them all as one document; see
# OpenApi.java. It adds the responses 400, 401, 403, 503 and default to each operation.
openapi: 3.1.0
info:
  title: Skep API
  version: "1"
  description: >-
    The routes that Skep adds to the Docker Engine API, and the routes of that API for swarm
    objects. A read includes all changes that any manager acknowledged before it; if no manager can
    guarantee that, the response is 503. For a stream of server-sent events, the schema is that of
    the data of one message. Later releases add fields and types of events, so a client should
    ignore those that it does not know.
  license:
    name: Apache-2.0
    identifier: Apache-2.0
servers:
  - url: /
    description: the daemon that serves this document, on its unix socket or its TLS port
security:
  - { token: [] }
  - {}
tags:
  - name: Services and tasks
    description: Revisions, health, plans and explanations of services and their tasks.
  - { name: Networks, description: Checks and explanations of overlay networks. }
  - { name: Volumes, description: The nodes and problems of cluster volumes. }
  - { name: History, description: "The events of the swarm, and what can be computed from them." }
  - name: Subscriptions
    description: Events that are kept for a client until it acknowledges them.
  - { name: Export and proof, description: "Signed checkpoints, proofs and exports of the log." }
  - { name: Operations, description: "Health, metrics, backups, join tokens and upgrades." }
  - { name: Access control, description: "Roles, credentials and approvals." }
  - name: Docker
    description: The routes of Docker's API for swarm objects, which Skep answers itself.
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: >-
        An access token from `skep access token`. A client needs none on the unix socket, or if it
        shows a certificate from `skep access certificate` in the TLS handshake.
  parameters:
    Stale:
      name: X-Skep-Stale
      in: header
      schema: { type: string, enum: [allowed] }
      description: accept this manager's last known state if no leader confirms it
    AsOf:
      name: asOf
      in: query
      schema: { type: string }
      description: >-
        shows the state at this point in time: the index of an event, a time such as 2026-01-31T10:00:00Z,
        or a duration ago such as 2h
    AsOfHeader:
      name: X-Skep-As-Of
      in: header
      schema: { type: string }
      description: the same as the parameter `asOf`, which counts if both are given
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      schema: { type: string }
      description: >-
        1 to 255 visible characters; a request that is repeated with the same key gets the same
        response and has no second effect
    Service:
      name: id
      in: path
      required: true
      schema: { type: string }
      description: the service's name, ID or ID prefix
    Node:
      name: id
      in: path
      required: true
      schema: { type: string }
      description: the node's host name or ID
    Id:
      name: id
      in: path
      required: true
      schema: { type: string }
      description: the object's name, ID or ID prefix
    Version:
      name: version
      in: query
      required: true
      schema: { type: integer }
      description: >-
        the object's `Version.Index` as it was read; the update is refused if it has changed since
    Reveal:
      name: reveal
      in: query
      schema: { type: boolean }
      description: show credentials in the differences instead of masking them
  headers:
    X-Skep-Stale:
      description: why the answer may be out of date; missing if it is not
      schema: { type: string }
    X-Skep-As-Of:
      description: for a past state, the index of the last event that it includes
      schema: { type: integer }
    X-Skep-Cursor:
      description: >-
        with a list: the index of the last event that was read for it, in the list or not
      schema: { type: integer }
    Idempotency-Replayed:
      description: set if this is the stored response to an earlier request with the same key
      schema: { type: boolean }
    X-Skep-Earlier:
      description: the short IDs of removed objects that had the same name, separated by commas
      schema: { type: string }
  responses:
    Invalid:
      description: a parameter or the body is invalid
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Unauthenticated:
      description: access control is on, and the client sent no valid credential
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Forbidden:
      description: no role allows the request, or it needs a second person's approval
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    NotFound:
      description: the object does not exist
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Conflict:
      description: the request conflicts with the current state, such as a name that is in use
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Gone:
      description: retention has removed the part of the history that the request needs
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    KeyReused:
      description: the Idempotency-Key was used for a different request
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Busy:
      description: the manager is answering too many such questions; try again
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Unavailable:
      description: >-
        this node is not a manager, or the swarm is locked or has no leader; a change that timed out
        may still be carried out
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
    Failed:
      description: >-
        the request has failed; as in Docker Swarm, an update of an outdated version gets 500
      content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  schemas:
    Error:
      type: object
      required: [message]
      properties:
        message: { type: string, description: "what is wrong, for people" }
    Done: { type: object, description: "An empty object: the change was made.", properties: {} }
