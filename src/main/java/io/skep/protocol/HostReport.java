package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.protocol.AgentQuestion.Sender;
import java.util.List;

/**
 * What on a node's host is in the way of the swarm's networks; the answer to {@link
 * AgentQuestion.ReadHost}.
 *
 * @param problem why the node cannot apply its network settings; empty if it can
 * @param heldPorts the published ports that other programs keep, as in {@code 22/tcp}
 * @param blocked what its firewalls stop
 * @param closed the ports of the question that its firewalls close
 * @param unchecked why some firewalls were not probed, in words
 * @param oldNetworks the overlay networks whose gateway address the host has
 * @param restricted the published ports that its firewalls open to some clients only
 */
public record HostReport(
    String problem,
    List<String> heldPorts,
    List<Blocked> blocked,
    List<ClosedPort> closed,
    List<String> unchecked,
    List<OldNetwork> oldNetworks,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> restricted)
    implements AgentAnswer {
  /** Copies the lists. */
  public HostReport {
    restricted = restricted == null ? List.of() : List.copyOf(restricted);
    heldPorts = List.copyOf(heldPorts);
    blocked = List.copyOf(blocked);
    closed = List.copyOf(closed);
    unchecked = List.copyOf(unchecked);
    oldNetworks = List.copyOf(oldNetworks);
  }

  /**
   * Traffic that does not pass the host.
   *
   * @param problem which traffic, and which firewall, in words
   * @param command the one that lets it pass; empty if none is known
   */
  public record Blocked(String problem, String command) {}

  /** A port that a firewall closes for another node, and the command that opens it. */
  public record ClosedPort(Sender sender, String command) {}

  /**
   * A network with the old layout, and the names of the running containers that keep it so.
   *
   * @param containers those that belong to no task
   */
  public record OldNetwork(String name, List<String> tasks, List<String> containers) {
    /** Copies the lists. */
    public OldNetwork {
      tasks = List.copyOf(tasks);
      containers = List.copyOf(containers);
    }
  }
}
