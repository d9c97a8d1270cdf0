# Deployments of whole stacks.
paths:
  /skep/v1/stacks/{id}/deploy:
    post:
      operationId: deployStack
      tags: [Services and tasks]
      summary: Deploys a Compose model as one change
      parameters:
        - { name: id, in: path, required: true, schema: { type: string }, description: the stack }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only return the plan }
        - { $ref: "#/components/parameters/Reveal" }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content:
          application/json: { schema: { $ref: "#/components/schemas/DeployRequest" } }
      responses:
        "200":
          description: the plan of a dry run, or that nothing has to change
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "202":
          description: the deployment has started
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "409": { $ref: "#/components/responses/Conflict" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/stacks/{id}/stop:
    post:
      operationId: stopStack
      tags: [Services and tasks]
      summary: Stops a stack or some of its services, clients first
      parameters:
        - { $ref: "#/components/parameters/StackOrService" }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only return the plan }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/StackOperationRequest" } }
      responses:
        "200":
          description: the plan of a dry run, or that nothing has to change
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "202":
          description: the deployment has started
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/stacks/{id}/start:
    post:
      operationId: startStack
      tags: [Services and tasks]
      summary: Starts a stopped stack or some of its services, in order
      parameters:
        - { $ref: "#/components/parameters/StackOrService" }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only return the plan }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/StackOperationRequest" } }
      responses:
        "200":
          description: the plan of a dry run, or that nothing has to change
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "202":
          description: the deployment has started
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/stacks/{id}/restart:
    post:
      operationId: restartStack
      tags: [Services and tasks]
      summary: Restarts a stack or some of its services, in order
      parameters:
        - { $ref: "#/components/parameters/StackOrService" }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only return the plan }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/StackOperationRequest" } }
      responses:
        "200":
          description: the plan of a dry run, or that nothing has to change
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "202":
          description: the deployment has started
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/deployments:
    get:
      operationId: listDeployments
      tags: [Services and tasks]
      summary: Lists the latest deployments, the newest first
      parameters:
        - { name: stack, in: query, schema: { type: string }, description: only of this stack }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/AsOfHeader" }
      responses:
        "200":
          description: the deployments, without their services
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Deployment" } }
  /skep/v1/deployments/{id}:
    get:
      operationId: getDeployment
      tags: [Services and tasks]
      summary: Returns a deployment with the progress of each service
      parameters:
        - { $ref: "#/components/parameters/Deployment" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/Stale" }
        - { $ref: "#/components/parameters/AsOfHeader" }
      responses:
        "200":
          description: the deployment
          content:
            application/json: { schema: { $ref: "#/components/schemas/Deployment" } }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/deployments/{id}/cancel:
    post:
      operationId: cancelDeployment
      tags: [Services and tasks]
      summary: Stops a deployment, and rolls it back
      parameters:
        - { $ref: "#/components/parameters/Deployment" }
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/CancelRequest" } }
      responses:
        "202":
          description: it is stopping
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "404": { $ref: "#/components/responses/NotFound" }
  /skep/v1/deployments/{id}/undo:
    post:
      operationId: undoDeployment
      tags: [Services and tasks]
      summary: Starts a deployment that undoes one which has ended
      parameters:
        - { $ref: "#/components/parameters/Deployment" }
        - { name: dryRun, in: query, schema: { type: boolean }, description: only return the plan }
        - { $ref: "#/components/parameters/Reveal" }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        content:
          application/json: { schema: { $ref: "#/components/schemas/UndoDeploymentRequest" } }
      responses:
        "200":
          description: the plan of a dry run, or that nothing has to change
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "202":
          description: the deployment has started
          content:
            application/json: { schema: { $ref: "#/components/schemas/DeploymentAnswer" } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
        "429": { $ref: "#/components/responses/Busy" }
  /skep/v1/deployments/{id}/output:
    get:
      operationId: getDeploymentOutput
      tags: [Services and tasks]
      summary: Returns the last output of the service that has failed a deployment
      parameters:
        - { $ref: "#/components/parameters/Deployment" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the failed tasks, newest first
          content:
            application/json: { schema: { $ref: "#/components/schemas/LastOutput" } }
        "404": { $ref: "#/components/responses/NotFound" }
    delete:
      operationId: removeDeploymentOutput
      tags: [Services and tasks]
      summary: Deletes the last output of the service that has failed a deployment
      parameters:
        - { $ref: "#/components/parameters/Deployment" }
      responses:
        "200":
          description: how many tasks had output
          content:
            application/json: { schema: { $ref: "#/components/schemas/RemovedOutput" } }
        "404": { $ref: "#/components/responses/NotFound" }
components:
  parameters:
    Deployment:
      name: id
      in: path
      required: true
      schema: { type: string }
      description: the ID of a deployment, or a stack for its newest
    StackOrService:
      name: id
      in: path
      required: true
      schema: { type: string }
      description: the name of a stack, or of a service that has none
  schemas:
    DeployRequest:
      type: object
      required: [compose]
      properties:
        compose:
          type: object
          additionalProperties: true
          description: the output of `docker compose config --format json`
        readAs:
          type: string
          enum: [compose, stack]
          description: "whose meaning the model has (default: as the stack was deployed, or by its keys)"
        secrets:
          type: object
          additionalProperties: { type: string }
          description: the contents of secrets in base64, by their keys in the model
        configs:
          type: object
          additionalProperties: { type: string }
          description: the same for configs
        registryAuth:
          type: object
          additionalProperties: { type: string }
          description: values of `X-Registry-Auth`, by image
        images:
          type: object
          additionalProperties: true
          description: answers of `GET /distribution/{name}/json`, by image, to pin their digests
        keepDigests: { type: boolean, description: pin only images whose name has changed }
        prune: { type: boolean, description: remove services that the model lacks }
        takeOver: { type: boolean, description: "stop the containers of the Compose project, and go on with their data" }
        message: { type: string, description: what it is for }
        commit: { type: string, description: the version of the sources }
        timeout: { type: string, description: "how long a task may take to be healthy (default: 10m)" }
        allowPending: { type: boolean, description: go on without tasks that find no node }
        overlap: { type: boolean, description: "change a service while those that it depends on are still monitored (default: with Compose's rules)" }
        rollback: { type: boolean, description: "roll it back if it fails (default: true)" }
        plan: { type: string, description: "the `plan` of a dry run, which must still hold" }
    UndoDeploymentRequest:
      type: object
      properties:
        message: { type: string, description: what it is for }
        commit: { type: string, description: the version of the sources }
        timeout: { type: string, description: "how long a task may take to be healthy (default: 10m)" }
        allowPending: { type: boolean, description: go on without tasks that find no node }
        overlap: { type: boolean, description: "change a service while those that it depends on are still monitored (default: with Compose's rules)" }
        rollback: { type: boolean, description: "roll it back if it fails (default: true)" }
        plan: { type: string, description: "the `plan` of a dry run, which must still hold" }
    StackOperationRequest:
      type: object
      properties:
        services:
          type: array
          items: { type: string }
          description: "the full names of some of its services (default: the whole stack)"
        message: { type: string, description: what it is for }
        timeout: { type: string, description: "how long a task may take to be healthy (default: 10m)" }
        allowPending: { type: boolean, description: go on without tasks that find no node }
        overlap: { type: boolean, description: "change a service while those that it depends on are still monitored (default: with Compose's rules)" }
        plan: { type: string, description: "the `plan` of a dry run, which must still hold" }
    CancelRequest:
      type: object
      properties:
        message: { type: string, description: why }
        rollback: { type: boolean, description: "take the deployment back (default: true)" }
    DeploymentAnswer:
      type: object
      description: The `id` of a deployment, or for a dry run its plan.
      properties:
        id: { type: string }
        readAs: { type: string, enum: [compose, stack, compose-0.3], description: how the model was read }
        readAsReason: { type: string }
        warnings: { type: array, items: { type: string } }
        warningGroups: { type: array, items: { $ref: "#/components/schemas/WarningGroup" } }
        dryRun: { type: boolean }
        stack: { type: string }
        undoes: { type: string }
        operation: { type: string, enum: [stop, start, restart] }
        plan: { type: string, description: identifies these changes }
        changes: { type: boolean, description: whether there is anything to do }
        objects: { type: array, items: { $ref: "#/components/schemas/StackObjectPlan" } }
        services: { type: array, items: { $ref: "#/components/schemas/StackServicePlan" } }
        refusals: { type: array, items: { type: string }, description: why it would not start }
        whole: { type: boolean, description: whether it was predicted to its end }
        needsApproval: { type: boolean, description: true in a dry run if the request lacks an approval }
    WarningGroup:
      type: object
      description: Warnings that say the same. Those that change behaviour come first.
      required: [text, changesBehaviour, subjects]
      properties:
        text: { type: string }
        changesBehaviour: { type: boolean }
        subjects: { type: array, items: { type: string }, description: the keys or services }
    StackObjectPlan:
      type: object
      required: [action, kind, name]
      properties:
        action: { type: string, enum: [create, relabel, remove, stop, start] }
        kind: { type: string, enum: [network, secret, config, volume, container] }
        node: { type: string, description: the host of a container }
        name: { type: string }
    StackServicePlan:
      type: object
      required: [name, action, told, differences, after, moves, pending]
      properties:
        name: { type: string }
        action: { type: string, enum: [create, update, revert, remove, keep] }
        told: { type: string, description: the change in one line }
        differences: { type: array, items: { $ref: "#/components/schemas/Difference" } }
        after: { type: array, items: { type: string }, description: the services that it waits for }
        moves: { type: array, items: { $ref: "#/components/schemas/StackTaskMove" } }
        pending: { type: array, items: { $ref: "#/components/schemas/StackTaskPending" } }
    StackTaskMove:
      type: object
      required: [action, slot]
      properties:
        action: { type: string, enum: [start, stop] }
        slot: { type: integer }
        node: { type: string }
        name: { type: string, description: that of the node }
        warning: { type: string, description: the data that the task starts without }
        canary: { type: boolean }
    StackTaskPending:
      type: object
      description: A task that would find no node.
      required: [slot, error]
      properties:
        slot: { type: integer }
        error: { type: string }
    Deployment:
      type: object
      required: [id, stack, state, message, commit, principal, by, startedAt]
      properties:
        id: { type: string }
        stack: { type: string }
        state: { type: string, enum: [running, rolling_back, succeeded, rolled_back, failed] }
        message: { type: string }
        commit: { type: string }
        principal: { type: string }
        by: { type: string }
        approver: { type: string }
        undoes: { type: string }
        operation: { type: string, enum: [stop, start, restart] }
        startedAt: { type: string, format: date-time }
        endedAt: { type: string, format: date-time }
        reason: { type: string, description: why it has failed }
        failedService: { type: string }
        progress:
          type: object
          required: [done, total]
          properties:
            done: { type: integer, description: the services that it has rolled out }
            total: { type: integer, description: the services that it changes }
        labels:
          type: object
          additionalProperties: { type: string }
          description: those that all its services have; not in the list
        services: { type: array, items: { $ref: "#/components/schemas/DeployedService" } }
        problems: { type: array, items: { type: string }, description: the steps that it has abandoned }
        images:
          type: array
          description: those that are pinned by their IDs, and are sent before any service changes
          items:
            type: object
            required: [name, state, transfers]
            properties:
              name: { type: string }
              state: { type: string, enum: [sending, done] }
              transfers:
                type: array
                description: those that are under way
                items:
                  type: object
                  required: [from, to, done, total]
                  properties:
                    from: { type: string, description: the name of the sender }
                    to: { type: string, description: the name of the receiver }
                    done: { type: integer, format: int64, description: bytes }
                    total: { type: integer, format: int64, description: "bytes; 0 while not known" }
        keptVolumes:
          type: array
          items: { type: string }
          description: the cluster volumes that it has created, and that stay although it has failed
    DeployedService:
      type: object
      required: [name, action, state, detail]
      properties:
        name: { type: string }
        action: { type: string, enum: [create, update, revert, remove, keep] }
        state:
          type: string
          enum: [unchanged, waiting, rolling_out, done, rolling_back, rolled_back, failed, left]
        detail: { type: string }
