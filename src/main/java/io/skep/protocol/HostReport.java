package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.protocol.AgentQuestion.Sender;
import java.util.List;

/**
 * What on a node's host obstructs the swarm's networks; the response to {@link
 * AgentQuestion.ReadHost}.
 *
 * @param problem why the node cannot apply its network settings; empty if it can
 * @param heldPorts the published ports that other programs are bound to, as in {@code 22/tcp}
 * @param blocked the traffic that the host's firewalls block
 * @param closed the ports named in the request that the firewalls close
 * @param unchecked the reasons why some firewalls were not probed
 * @param oldNetworks the overlay networks whose gateway address is on the host itself
 * @param restricted the published ports that the firewalls open to some clients only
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
  public HostReport {
    restricted = restricted == null ? List.of() : List.copyOf(restricted);
    heldPorts = List.copyOf(heldPorts);
    blocked = List.copyOf(blocked);
    closed = List.copyOf(closed);
    unchecked = List.copyOf(unchecked);
    oldNetworks = List.copyOf(oldNetworks);
  }

  /** Traffic that a firewall blocks, and a shell command that allows it (empty if unknown). */
  public record Blocked(String problem, String command) {}

  /** A UDP port that is closed to another node ({@code sender}), and the command that opens it. */
  public record ClosedPort(Sender sender, String command) {}

  /**
   * A network that still has its gateway on the host, as Skep 0.2.0 created it, with the names of
   * the running tasks and standalone containers that keep it from being converted.
   */
  public record OldNetwork(String name, List<String> tasks, List<String> containers) {
    public OldNetwork {
      tasks = List.copyOf(tasks);
      containers = List.copyOf(containers);
    }
  }
}
