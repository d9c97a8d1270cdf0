# Roles, credentials, approvals and sessions of the dashboard.
paths:
  /skep/v1/access:
    get:
      operationId: getPolicy
      tags: [Access control]
      summary: Shows the access policy
      responses:
        "200":
          description: the roles, grants, protected objects and credentials
          content: { application/json: { schema: { $ref: "#/components/schemas/Policy" } } }
  /skep/v1/access/self:
    get:
      operationId: getIdentity
      tags: [Access control]
      summary: Shows the client's identity and permissions
      responses:
        "200":
          description: the name of the client, and its rules
          content: { application/json: { schema: { $ref: "#/components/schemas/Identity" } } }
  /skep/v1/access/enable:
    post:
      operationId: enableAccess
      tags: [Access control]
      summary: Turns access control on, permanently
      responses:
        "200":
          description: access control is on
          content: { application/json: { schema: { $ref: "#/components/schemas/Done" } } }
        "400":
          description: invalid, or access control is off
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/access/rotate-ca:
    post:
      operationId: rotateClientCa
      tags: [Access control]
      summary: Replaces the CA of clients, which ends all client certificates
      parameters:
        - name: force
          in: query
          description: also if client certificates are still valid
          schema: { type: boolean }
      responses:
        "200":
          description: the new certificate, and the users whose certificates have ended
          content: { application/json: { schema: { $ref: "#/components/schemas/NewClientCa" } } }
        "400":
          description: access control is off, or the upgrade is not finished
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409":
          description: client certificates are still valid, and force is not set
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/access/roles:
    post:
      operationId: defineRole
      tags: [Access control]
      summary: Creates, replaces or removes a role
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/RoleRequest" } } }
      responses:
        "200":
          description: the role was stored or removed
          content: { application/json: { schema: { $ref: "#/components/schemas/Done" } } }
        "400":
          description: invalid, or access control is off
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/access/grants:
    post:
      operationId: grantRoles
      tags: [Access control]
      summary: Replaces the roles of a user or group
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/GrantRequest" } } }
      responses:
        "200":
          description: the roles were replaced
          content: { application/json: { schema: { $ref: "#/components/schemas/Done" } } }
        "400":
          description: invalid, or access control is off
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/access/protection:
    post:
      operationId: protect
      tags: [Access control]
      summary: Replaces the rules that say which requests need a second person's approval
      requestBody:
        required: true
        content:
          application/json: { schema: { $ref: "#/components/schemas/ProtectionRequest" } }
      responses:
        "200":
          description: the rules were replaced
          content: { application/json: { schema: { $ref: "#/components/schemas/Done" } } }
        "400":
          description: invalid, or access control is off
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/access/credentials:
    post:
      operationId: issueCredential
      tags: [Access control]
      summary: Issues an access token or a client certificate
      requestBody:
        required: true
        content:
          application/json: { schema: { $ref: "#/components/schemas/CredentialRequest" } }
      responses:
        "200":
          description: the token or certificate; a token is shown only once
          content: { application/json: { schema: { $ref: "#/components/schemas/NewCredential" } } }
  /skep/v1/access/credentials/{id}:
    delete:
      operationId: revokeCredential
      tags: [Access control]
      summary: Revokes an access token or a client certificate
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
      responses:
        "200":
          description: the credential was revoked
          content: { application/json: { schema: { $ref: "#/components/schemas/Done" } } }
        "404":
          description: unknown
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/access/approvals:
    get:
      operationId: listApprovals
      tags: [Access control]
      summary: Lists the client's own requests that need approval, and those that it may approve
      responses:
        "200":
          description: the requests that have not expired
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Approval" } }
      parameters:
        - name: all
          in: query
          schema: { type: boolean }
          description: also those that were used, withdrawn or rejected
  /skep/v1/access/approvals/{id}:
    post:
      operationId: approve
      tags: [Access control]
      summary: Approves another person's request, which can then be sent once
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
      responses:
        "200":
          description: the approved request
          content: { application/json: { schema: { $ref: "#/components/schemas/Approval" } } }
        "403":
          description: it is your own, or you may not
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "404":
          description: unknown or expired
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
        "409": { $ref: "#/components/responses/Conflict" }
    delete:
      operationId: withdrawApproval
      tags: [Access control]
      summary: Withdraws a request for approval, or the approval
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
      responses:
        "200":
          description: the withdrawn request
          content: { application/json: { schema: { $ref: "#/components/schemas/Approval" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
  /skep/v1/ui/links:
    post:
      operationId: createSignInLink
      tags: [Access control]
      summary: Creates a sign-in link to the dashboard on loopback, which works once
      requestBody:
        required: true
        content:
          application/json: { schema: { $ref: "#/components/schemas/SignInLinkRequest" } }
      responses:
        "201":
          description: the link
          content: { application/json: { schema: { $ref: "#/components/schemas/SignInLink" } } }
        "403":
          description: the client is no user of the socket
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /skep/v1/ui/session:
    delete:
      operationId: signOut
      tags: [Access control]
      summary: Ends all of the client's dashboard sessions on this manager
      responses:
        "204": { description: the sessions have ended }
  /skep/v1/access/approvals/{id}/reject:
    post:
      operationId: rejectRequest
      tags: [Access control]
      summary: Rejects another person's request
      parameters:
        - { name: id, in: path, required: true, schema: { type: string } }
      requestBody:
        required: true
        content: { application/json: { schema: { $ref: "#/components/schemas/RejectionRequest" } } }
      responses:
        "200":
          description: the rejected request
          content: { application/json: { schema: { $ref: "#/components/schemas/Approval" } } }
        "404": { $ref: "#/components/responses/NotFound" }
        "409": { $ref: "#/components/responses/Conflict" }
components:
  schemas:
    Policy:
      type: object
      required: [enabled, ca, roles, grants, protection, credentials]
      properties:
        enabled: { type: boolean }
        ca:
          type: [string, "null"]
          description: the certificate of the CA of clients, in PEM format
        roles:
          type: object
          additionalProperties: { type: array, items: { type: string } }
          description: the rules of each role
        grants:
          type: object
          additionalProperties: { type: array, items: { type: string } }
          description: the roles of each user or group
        protection:
          type: array
          items: { type: string }
          description: the rules that say which requests need an approval
        credentials: { type: array, items: { $ref: "#/components/schemas/Credential" } }
    Credential:
      type: object
      required: [id, subject, type, expires]
      properties:
        id: { type: string }
        subject: { type: string }
        type: { type: string, enum: [token, certificate] }
        expires: { type: string, format: date-time }
    Identity:
      type: object
      required: [subject, rules]
      properties:
        subject: { type: string }
        rules: { type: array, items: { type: string } }
    NewClientCa:
      type: object
      required: [ca, revoked]
      properties:
        ca: { type: string }
        revoked: { type: array, items: { type: string } }
    RoleRequest:
      type: object
      required: [role, rules]
      properties:
        role: { type: string, description: the name of the role }
        rules:
          type: array
          items: { type: string }
          description: the rules, each VERBS:KINDS[:LABELS]; an empty list removes the role
    GrantRequest:
      type: object
      required: [subject, roles]
      properties:
        subject: { type: string, description: "NAME, unix:NAME, oidc:NAME or group:NAME" }
        roles: { type: array, items: { type: string }, description: the names of the roles }
    ProtectionRequest:
      type: object
      required: [rules]
      properties:
        rules:
          type: array
          items: { type: string }
          description: the rules, each VERBS:KINDS[:LABELS]
    CredentialRequest:
      type: object
      required: [subject, ttlSeconds]
      properties:
        subject: { type: string, description: the user to whom the credential is issued }
        ttlSeconds:
          type: integer
          description: how long the credential is valid, up to ten years
        request:
          type: string
          description: "for a certificate: a PKCS #10 request in PEM format"
    NewCredential:
      type: object
      required: [id, expires, ca]
      properties:
        id: { type: string }
        expires: { type: string, format: date-time }
        ca: { type: string, description: the certificate with which the client verifies managers }
        token: { type: string }
        certificate: { type: string }
    Approval:
      type: object
      required: [id, subject, request, changes, state, approver, asked, expires]
      properties:
        id: { type: string }
        subject: { type: string, description: who has sent the request }
        request: { type: string, description: what it would do }
        changes:
          type: array
          items: { type: string }
          description: the same entry by entry, with credentials masked
        state: { type: string, enum: [pending, approved, used, withdrawn, rejected] }
        approver: { type: [string, "null"] }
        endedBy: { type: string, description: who has withdrawn or rejected it }
        reason: { type: string }
        asked: { type: string, format: date-time }
        expires: { type: string, format: date-time }
        mayApprove: { type: boolean, description: only in the list }
        mayWithdraw: { type: boolean, description: only in the list }
    SignInLinkRequest:
      type: object
      properties:
        port: { type: integer, description: the port to listen on; 0 for any free port }
    SignInLink: { type: object, required: [url], properties: { url: { type: string } } }
    RejectionRequest:
      type: object
      properties:
        reason: { type: string, description: shown to the person who has sent the request }
