package io.skep.protocol.probe;

import io.skep.protocol.probe.TaskProbe.Finding;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Sends {@link TaskProbe}s and collects their answers. No method blocks. Not thread-safe. */
public interface TaskProber extends AutoCloseable {
  /**
   * What to ask a node.
   *
   * @param address its UDP port of overlay networks
   */
  record Target(InetSocketAddress address, List<String> tasks) {
    /** Copies the list. */
    public Target {
      tasks = List.copyOf(tasks);
    }

    /** Returns a target; empty without tasks, or unless the address is that of another host. */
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

  /** What has come from a host of late. */
  enum Reply {
    /** It has not been asked long enough ago to tell. */
    AWAITED,
    /** Nothing: it has a session, is of an earlier release, or cannot be reached. */
    NONE,
    ANSWER,
    /** Its kernel says that the port is closed, so it carries no overlay network. */
    CLOSED
  }

  /**
   * Asks those of these nodes whose turn it is, and forgets all others.
   *
   * @param targets is called only for those that are asked now
   * @return the findings that have arrived since the last call, by task
   */
  Map<String, Finding> ask(Set<String> nodes, Function<String, Optional<Target>> targets);

  /** Returns what has come from a node of the last call to {@link #ask}. */
  Reply reply(String node);

  @Override
  void close();
}
