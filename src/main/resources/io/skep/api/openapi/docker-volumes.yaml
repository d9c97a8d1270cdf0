# Docker's routes for volumes. Skep answers them for cluster volumes, and the engine for local ones.
paths:
  /volumes:
    get:
      operationId: listVolumes
      tags: [Docker]
      summary: Lists the local volumes and the cluster volumes; in the past, only the latter
      parameters:
        - name: filters
          in: query
          schema: { type: string }
          description: "a JSON object with a list of values for any of: dangling, driver, label, name"
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the volumes
          content: { application/json: { schema: { $ref: "#/components/schemas/VolumeList" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
  /volumes/create:
    post:
      operationId: createVolume
      tags: [Docker]
      summary: Creates a cluster volume, or without `ClusterVolumeSpec` a local one
      parameters:
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/VolumeRequest" } } }
      responses:
        "201":
          description: the volume; a CSI driver creates it afterwards
          content: { application/json: { schema: { $ref: "#/components/schemas/Volume" } } }
        "422": { $ref: "#/components/responses/KeyReused" }
        "500": { $ref: "#/components/responses/Failed" }
  /volumes/{name}:
    get:
      operationId: getVolume
      tags: [Docker]
      summary: Shows a volume
      parameters:
        - { $ref: "#/components/parameters/VolumeName" }
        - { $ref: "#/components/parameters/AsOf" }
        - { $ref: "#/components/parameters/AsOfHeader" }
        - { $ref: "#/components/parameters/Stale" }
      responses:
        "200":
          description: the volume
          content: { application/json: { schema: { $ref: "#/components/schemas/Volume" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "410": { $ref: "#/components/responses/Gone" }
    put:
      operationId: updateVolume
      tags: [Docker]
      summary: Sets the availability of a cluster volume
      parameters:
        - { $ref: "#/components/parameters/VolumeName" }
        - { $ref: "#/components/parameters/Version" }
        - { $ref: "#/components/parameters/IdempotencyKey" }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/VolumeUpdate" } } }
      responses:
        "200": { description: the volume was updated }
        "404": { $ref: "#/components/responses/NotFound" }
        "422": { $ref: "#/components/responses/KeyReused" }
        "500": { $ref: "#/components/responses/Failed" }
    delete:
      operationId: removeVolume
      tags: [Docker]
      summary: Removes a volume, and destroys its data
      parameters:
        - { $ref: "#/components/parameters/VolumeName" }
        - name: force
          in: query
          schema: { type: boolean }
          description: remove a cluster volume even if it is in use, and keep its data
      responses:
        "204": { description: "the volume was removed, or its driver is about to delete it" }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
components:
  parameters:
    VolumeName:
      name: name
      in: path
      required: true
      schema: { type: string }
      description: the name of a local volume, or else the name or ID of a cluster volume
  schemas:
    VolumeList:
      type: object
      required: [Volumes]
      properties:
        Volumes: { type: [array, "null"], items: { $ref: "#/components/schemas/Volume" } }
        Warnings: { type: [array, "null"], items: { type: string } }
    Volume:
      type: object
      required: [Name, Driver, Scope]
      properties:
        ClusterVolume: { $ref: "#/components/schemas/ClusterVolume" }
        CreatedAt: { type: string }
        Driver: { type: string }
        Labels: { type: [object, "null"], additionalProperties: { type: string } }
        Mountpoint: { type: string }
        Name: { type: string }
        Options: { type: [object, "null"], additionalProperties: { type: string } }
        Scope: { type: string, enum: [local, global] }
        Status:
          type: object
          additionalProperties: true
          description: for a cluster volume, `Error` names its problems
    ClusterVolume:
      type: object
      required: [ID]
      properties:
        ID: { type: string }
        Version: { type: object, required: [Index], properties: { Index: { type: integer } } }
        CreatedAt: { type: string, format: date-time }
        UpdatedAt: { type: string, format: date-time }
        Spec: { $ref: "#/components/schemas/ClusterVolumeSpec" }
        PublishStatus: { type: array, items: { $ref: "#/components/schemas/PublishStatus" } }
        Info: { $ref: "#/components/schemas/VolumeInfo" }
    PublishStatus:
      type: object
      required: [NodeID, State]
      properties:
        NodeID: { type: string }
        State:
          type: string
          enum: [pending-publish, published, pending-node-unpublish, pending-controller-unpublish]
        PublishContext: { type: object, additionalProperties: { type: string } }
    VolumeRequest:
      type: object
      properties:
        Name: { type: string }
        Driver: { type: string }
        DriverOpts: { type: object, additionalProperties: { type: string } }
        Labels: { type: object, additionalProperties: { type: string } }
        ClusterVolumeSpec: { $ref: "#/components/schemas/ClusterVolumeSpec" }
    VolumeUpdate:
      type: object
      properties:
        Spec: { $ref: "#/components/schemas/ClusterVolumeSpec" }
