package io.skep.transport;

/**
 * A node's renewed certificate.
 *
 * @param role the node's current role: {@code manager} or {@code worker}
 * @param chain PEM: its certificate, followed by the rest of its chain
 * @param trust PEM: the trusted roots
 */
public record RenewalResponse(String role, String chain, String trust) {}
