package io.skep.transport;

/** A node's CSR for a new key, as PEM. The node is identified by its TLS certificate. */
public record RenewalRequest(String request) {}
