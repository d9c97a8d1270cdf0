# Moves of local volumes between nodes.
paths:
  /skep/v1/move-plan:
    get:
      operationId: getMovePlan
      tags: [Services and tasks]
      summary: Shows which local volumes would move where, with their sizes
      parameters:
        - { name: node, in: query, schema: { type: string }, description: all data of this node }
        - name: slot
          in: query
          schema: { type: string }
          description: instead, the data of a slot such as `db.1`, or of a service if they are one
        - name: to
          in: query
          schema: { type: string }
          description: the new node; by default any that fits
        - name: leavePaths
          in: query
          schema: { type: boolean }
          description: move slots although bind mounts tie them to the host
      responses:
        "200":
          description: the plan
          content: { application/json: { schema: { $ref: "#/components/schemas/MovePlan" } } }
        "404":
          description: there is no such node or service
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: the slot has no data that can move
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/nodes/{id}/moves:
    post:
      operationId: startMove
      tags: [Services and tasks]
      summary: Starts to move local volumes off a node, with the tasks that use them
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the host name or ID of the node that has the data
          required: true
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        content: { application/json: { schema: { $ref: "#/components/schemas/MoveRequest" } } }
      responses:
        "202":
          description: it has started
          content:
            application/json:
              schema: { type: object, required: [id], properties: { id: { type: string } } }
        "404":
          description: there is no such node or service
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: the plan refuses it, or nothing can move
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "422": { $ref: "#/components/responses/KeyReused" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/nodes/{id}/moves/{move}/cancel:
    post:
      operationId: cancelMove
      tags: [Services and tasks]
      summary: Gives up a move; what has not moved yet stays where it is
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the host name or ID of the old node
          required: true
        - { name: move, in: path, schema: { type: string }, description: its ID, required: true }
      responses:
        "204": { description: it is aborted }
        "404":
          description: there is no such move from this node
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: all has moved
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/moves:
    get:
      operationId: listMoves
      tags: [Services and tasks]
      summary: Lists the moves that are under way and the last 100, the newest first
      responses:
        "200":
          description: the moves
          content:
            application/json:
              schema:
                type: object
                required: [moves]
                properties:
                  moves: { type: array, items: { $ref: "#/components/schemas/DataMove" } }
  /skep/v1/moves/{id}:
    get:
      operationId: getMove
      tags: [Services and tasks]
      summary: Shows how far a move is
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: its ID, or a service, slot or old node for the newest move
          required: true
      responses:
        "200":
          description: the move
          content: { application/json: { schema: { $ref: "#/components/schemas/DataMove" } } }
        "404":
          description: there is no such move
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
components:
  schemas:
    MoveRequest:
      type: object
      properties:
        slot: { type: string, description: "such as `db.1`; by default all slots of the node" }
        to: { type: string, description: the new node; by default any that fit }
        leavePaths: { type: boolean, description: move slots although bind mounts tie them }
        drain: { type: boolean, description: drain the node once all has moved }
        deadline: { type: string, description: "that of the drain, such as `5m`" }
        leaveData: { type: boolean, description: drain although some data cannot move }
    MoveNode:
      type: object
      required: [id, name]
      properties:
        id: { type: string }
        name: { type: string }
    MovePlan:
      type: object
      required: [from, parts]
      properties:
        from: { $ref: "#/components/schemas/MoveNode" }
        parts: { type: array, items: { $ref: "#/components/schemas/PlannedMovePart" } }
    PlannedMovePart:
      type: object
      description: slots that share volumes, and so move together
      required: [slots, volumes]
      properties:
        slots: { type: array, items: { type: string } }
        volumes:
          type: array
          items:
            type: object
            required: [name, bytes]
            properties:
              name: { type: string }
              bytes: { type: integer, description: its size on the disk }
        paths:
          type: array
          items: { type: string }
          description: their bind mounts, which are not copied
        to: { $ref: "#/components/schemas/MoveNode" }
        freeAfter: { type: integer, description: the bytes that the new node has left afterwards }
        replaces:
          type: array
          items: { type: string }
          description: the volumes of which the new node has another copy, which is set aside
        refusal: { type: string, description: why they cannot move; there is no `to` then }
    DataMove:
      type: object
      required: [id, by, startIndex, from, phase, part, parts, drain, waitsFor, problem]
      properties:
        id: { type: string }
        by: { type: string, description: who has started it }
        startIndex: { type: integer, description: the index of its first event }
        from: { $ref: "#/components/schemas/MoveNode" }
        phase:
          type: string
          enum: [copying, stopping, switching, draining, discarding, tidying, done, failed]
          description: the first three are those of the present part
        part: { type: integer, description: "the number of the present part, from 0" }
        parts: { type: array, items: { $ref: "#/components/schemas/MovePart" } }
        drain: { type: boolean, description: whether the node is drained at the end }
        waitsFor: { type: string, description: what holds it up; may be empty }
        problem: { type: string, description: why it was aborted; empty if it was not }
        progress:
          type: object
          description: of the copy that is under way
          required: [bytes, total]
          properties:
            bytes: { type: integer }
            total: { type: integer, description: 0 while it is not known }
    MovePart:
      type: object
      required: [slots, volumes, to, bytes, moved, oldCopies]
      properties:
        slots: { type: array, items: { type: string } }
        volumes: { type: array, items: { type: string } }
        to: { $ref: "#/components/schemas/MoveNode" }
        bytes: { type: integer, description: their size when the move was planned }
        moved: { type: boolean, description: whether the copy on the new node counts }
        oldCopies:
          type: array
          items: { type: string }
          description: the volumes in which the old node keeps its copy
        replaced:
          type: array
          items: { type: string }
          description: the volumes in which the new node keeps what it had before
        notRunning:
          type: object
          additionalProperties: { type: string }
          description: the state of each slot that has moved and does not run now
