package io.skep.transport;

/**
 * A node's request to certify a new key. The node is identified by its TLS certificate.
 *
 * @param request PEM of a certificate request
 */
public record RenewalRequest(String request) {}
