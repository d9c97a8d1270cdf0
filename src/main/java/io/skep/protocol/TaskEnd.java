package io.skep.protocol;

/**
 * A socket in a task's network namespace that returns what it gets, during a check of the networks.
 *
 * @param task the name of the task, or of a plain container
 * @param network the id of the overlay network in which it is reached; empty for the routing mesh
 * @param address its address in that network; empty for the routing mesh
 * @param protocol {@code tcp} or {@code udp}
 * @param port for the routing mesh, the published port
 */
public record TaskEnd(
    String node, String task, String network, String address, String protocol, int port) {
  /** The most that a node offers. */
  public static final int MOST_PER_NODE = 128;

  /**
   * One that was not reached.
   *
   * @param client the task that has tried it; empty for a client of the routing mesh
   * @param onlyLarge whether small packets have passed
   */
  public record Lost(TaskEnd end, String client, boolean onlyLarge) {}

  public boolean behindMesh() {
    return network.isEmpty();
  }
}
