# Exports and proofs, in the formats of C2SP.
paths:
  /skep/v1/export:
    get:
      operationId: exportEvents
      tags: [Export and proof]
      summary: Exports all events, with the data that 'skep verify' needs to check them offline
      responses:
        "200":
          description: a gzip file of JSON lines
          content: { application/gzip: { schema: { type: string, format: binary } } }
        "503":
          description: >-
            this node is not a manager, or its tree does not have all events; the message says why
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/proof/key:
    get:
      operationId: getProofKey
      tags: [Export and proof]
      summary: Returns the public key with which this manager signs checkpoints
      responses:
        "200":
          description: NAME+ID+KEY, in the format C2SP signed-note
          content: { text/plain: { schema: { type: string } } }
        "503":
          description: this node is not a manager
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/proof/checkpoint:
    get:
      operationId: getCheckpoint
      tags: [Export and proof]
      summary: "Returns a signed checkpoint: the size and root of the Merkle tree over all events"
      responses:
        "200":
          description: the signed checkpoint, in the format C2SP tlog-checkpoint
          content: { text/plain: { schema: { type: string } } }
        "503":
          description: >-
            this node is not a manager, or its tree does not have all events; the message says why
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/proof/add-checkpoint:
    get:
      operationId: getWitnessRequest
      tags: [Export and proof]
      summary: Returns the request that asks a witness to cosign the log
      parameters:
        - name: old
          in: query
          required: true
          schema: { type: integer }
          description: the number of events when the witness last signed; 0 if it never has
      responses:
        "200":
          description: the body of add-checkpoint, in the format C2SP tlog-witness
          content: { text/plain: { schema: { type: string } } }
        "400":
          description: there are fewer events
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503":
          description: >-
            this node is not a manager, or its tree does not have all events; the message says why
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/proof/events/{index}:
    get:
      operationId: proveEvent
      tags: [Export and proof]
      summary: Proves that an event is in the log
      parameters:
        - name: index
          in: path
          required: true
          schema: { type: integer }
          description: the index of the event, from 1
      responses:
        "200":
          description: a proof in the format C2SP tlog-proof, with the leaf as its extra data
          content: { text/plain: { schema: { type: string } } }
        "400":
          description: there is no such event
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503":
          description: >-
            this node is not a manager, or its tree does not have all events; the message says why
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/proof/tile/{level}/{tile}:
    get:
      operationId: getHashTile
      tags: [Export and proof]
      summary: Returns a tile of hashes of the Merkle tree
      parameters:
        - name: level
          in: path
          required: true
          schema: { type: string }
          description: 0 to 63, or entries for the leaves themselves
        - name: tile
          in: path
          required: true
          schema: { type: string }
          description: such as 000, x001/234 or x001/234.p/17
      responses:
        "200":
          description: the tile, in the format C2SP tlog-tiles
          content: { application/octet-stream: { schema: { type: string, format: binary } } }
        "404":
          description: the tree does not have all of them yet
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "503":
          description: this node is not a manager
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/proof/tile/entries/{tile}:
    get:
      operationId: getEntryTile
      tags: [Export and proof]
      summary: Returns the events of a tile
      parameters:
        - { name: tile, in: path, required: true, schema: { type: string } }
      responses:
        "200":
          description: the entry bundle, in the format C2SP tlog-tiles
          content: { application/octet-stream: { schema: { type: string, format: binary } } }
        "404":
          description: no such tile
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
