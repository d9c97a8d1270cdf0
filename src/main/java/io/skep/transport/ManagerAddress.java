package io.skep.transport;

/**
 * The address of a manager's control port.
 *
 * @param node the manager's node ID
 * @param address host and port
 * @param leader whether it is the leader, according to the manager that responded
 */
public record ManagerAddress(String node, String address, boolean leader) {}
