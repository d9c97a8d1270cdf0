package io.skep.model.inventory;

/**
 * A port of a host that is in use.
 *
 * @param port such as {@code 80/tcp}
 * @param address empty for all addresses
 */
public record BoundPort(String port, String address) {}
