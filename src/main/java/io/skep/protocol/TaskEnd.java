package io.skep.protocol;

/**
 * An echo socket in a task's network namespace, which other nodes probe in a network check.
 *
 * @param task the name of the task, or of a standalone container
 * @param network the ID of the overlay network to probe it through; empty for the routing mesh
 * @param address the task's address in that network; empty for the routing mesh
 * @param protocol {@code tcp} or {@code udp}
 * @param port the socket's port or, for the routing mesh, the published port
 */
public record TaskEnd(
    String node, String task, String network, String address, String protocol, int port) {
  public static final int MAX_PER_NODE = 128;

  /**
   * A socket that a probe from the task {@code client} (empty for a client of the routing mesh) did
   * not reach. With {@code onlyLarge}, only large packets were lost.
   */
  public record Lost(TaskEnd end, String client, boolean onlyLarge) {}

  public boolean behindMesh() {
    return network.isEmpty();
  }
}
