package io.skep.dispatcher;

import io.skep.model.NodeId;
import io.skep.protocol.probe.TaskProber;
import io.skep.protocol.probe.UdpTaskProber;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * How nodes are monitored.
 *
 * @param unreachable supplies the nodes that gossip cannot reach now; must not block
 * @param hosts probes the hosts of silent nodes
 * @param tasks creates what asks those hosts for their tasks
 * @param nanos a monotonic clock, in nanoseconds
 * @param clocks receives the clock readings of heartbeats
 */
public record NodeMonitoring(
    Supplier<Set<NodeId>> unreachable,
    HostProbe hosts,
    Supplier<TaskProber> tasks,
    FailureDetectorSettings settings,
    LongSupplier nanos,
    NodeClocks clocks) {
  /** Returns a monitoring with gossip, and with probes of the hosts of silent nodes. */
  public static NodeMonitoring gossip(
      Supplier<Set<NodeId>> unreachable, FailureDetectorSettings settings, NodeClocks clocks) {
    return new NodeMonitoring(
        unreachable,
        new TcpHostProbe(),
        () -> new UdpTaskProber(System::nanoTime),
        settings,
        System::nanoTime,
        clocks);
  }
}
