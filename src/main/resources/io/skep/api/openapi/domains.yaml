# The domains of services, and their certificates.
paths:
  /skep/v1/domains:
    get:
      operationId: listDomains
      tags: [Services and tasks]
      summary: Lists the domains of services, each with the certificate that the swarm serves for it
      parameters:
        - { name: stack, in: query, schema: { type: string }, description: the name of a stack }
        - { name: service, in: query, schema: { type: string }, description: the name of a service }
      responses:
        "200":
          description: the domains in the services' labels for Traefik, after a TLS handshake for each
          content:
            application/json:
              schema:
                type: object
                required: [domains]
                properties:
                  domains: { type: array, items: { $ref: "#/components/schemas/Domain" } }
                  proxy: { type: string, description: the service that publishes port 443 }
        "400":
          description: there are more than 500
          content: { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
components:
  schemas:
    Domain:
      type: object
      required: [domain, service, stack, certificate]
      properties:
        domain: { type: string }
        service: { type: string }
        stack: { type: string, description: empty if the service belongs to none }
        certificate:
          type: object
          required: [state, summary]
          properties:
            state: { type: string, enum: [valid, expiring, expired, untrusted, missing, unreachable] }
            summary: { type: string, description: the state in a sentence }
            issuer: { type: string }
            notAfter: { type: string, format: date-time }
