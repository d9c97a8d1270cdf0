package io.skep.transport;

/**
 * A node's current role ({@code manager} or {@code worker}), its renewed certificate followed by
 * the rest of its chain, and the trusted roots. The last two are in PEM format.
 */
public record RenewalResponse(String role, String chain, String trust) {}
