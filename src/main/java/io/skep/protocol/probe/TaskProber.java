package io.skep.protocol.probe;

import io.skep.protocol.probe.TaskProbe.Liveness;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Asks other hosts over UDP whether their tasks still run. Never blocks; not thread-safe. */
public interface TaskProber extends AutoCloseable {
  /** The VXLAN address and port of a node, and the IDs of the tasks to ask it about. */
  record Target(InetSocketAddress address, List<String> tasks) {
    public Target {
      tasks = List.copyOf(tasks);
    }

    /** Returns a target; empty without tasks, or for an invalid, loopback or wildcard address. */
    public static Optional<Target> of(String address, int port, List<String> tasks) {
      try {
        InetAddress host = InetAddress.ofLiteral(address);
        return tasks.isEmpty() || host.isLoopbackAddress() || host.isAnyLocalAddress()
            ? Optional.empty()
            : Optional.of(new Target(new InetSocketAddress(host, port), tasks));
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }
  }

  /** How a host has recently reacted to probes. */
  enum Reply {
    /** The first probe is too recent to tell, or has not been sent yet. */
    PENDING,
    /** No response: the host is connected to a leader, runs an older release, or is unreachable. */
    NONE,
    RESPONDED,
    /** The host's kernel reports the port as closed, so the host has no overlay network. */
    PORT_CLOSED
  }

  /**
   * Probes those of the given nodes that are due, and forgets all other nodes. Calls {@code
   * targets} only for the nodes that it probes. Returns the states received since the last call, by
   * task ID.
   */
  Map<String, Liveness> poll(Set<String> nodes, Function<String, Optional<Target>> targets);

  /** Returns the recent reaction of a node that was passed to the last {@link #poll}. */
  Reply lastReply(String node);

  @Override
  void close();
}
