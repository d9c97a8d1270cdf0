# Canaries and their promotion.
paths:
  /skep/v1/services/{id}/promote:
    post:
      operationId: promoteService
      tags: [Services and tasks]
      summary: Promotes the canaries of a service
      parameters:
        - name: id
          in: path
          schema: { type: string }
          description: the service's name or ID
          required: true
        - name: revision
          in: query
          schema: { type: integer }
          description: refuse if the canaries are not those of this revision
        - { name: dryRun, in: query, schema: { type: boolean }, description: only return what would be promoted }
      responses:
        "200":
          description: the canaries are promoted, and the update goes on
          content: { application/json: { schema: { $ref: "#/components/schemas/Promotion" } } }
        "400":
          description: there are no such canaries, or not all are healthy
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/stacks/{name}/promote:
    post:
      operationId: promoteStack
      tags: [Services and tasks]
      summary: Promotes all canaries that wait in a stack
      parameters:
        - name: name
          in: path
          schema: { type: string }
          description: the stack's name
          required: true
        - { name: dryRun, in: query, schema: { type: boolean }, description: only return what would be promoted }
      responses:
        "200":
          description: the canaries are promoted, and the update goes on
          content: { application/json: { schema: { $ref: "#/components/schemas/Promotion" } } }
        "400":
          description: not all canaries are healthy
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404": { $ref: "#/components/responses/NotFound" }
components:
  schemas:
    Promotion:
      type: object
      required: [promoted]
      properties:
        dryRun: { type: boolean }
        needsApproval: { type: boolean }
        promoted: { type: array, items: { $ref: "#/components/schemas/PromotedService" } }
    PromotedService:
      type: object
      required: [id, name, revision]
      properties:
        id: { type: string }
        name: { type: string }
        revision: { type: integer }
    Canaries:
      type: object
      description: The canaries of a service while they wait for promotion.
      required: [revision, stableRevision, wanted, healthy, ready]
      properties:
        revision: { type: integer, description: the revision that brought their spec }
        stableRevision: { type: integer, description: tasks of later revisions are canaries }
        wanted: { type: integer }
        healthy: { type: integer }
        ready: { type: boolean, description: whether they can be promoted now }
        promotesAt: { type: integer, description: in milliseconds since the epoch }
        deadline: { type: integer, description: in milliseconds since the epoch }
