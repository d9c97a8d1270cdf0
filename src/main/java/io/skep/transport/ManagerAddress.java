package io.skep.transport;

/**
 * A manager's node ID, the host and port of its control port, and whether it is the leader
 * according to the manager that responded.
 */
public record ManagerAddress(String node, String address, boolean leader) {}
