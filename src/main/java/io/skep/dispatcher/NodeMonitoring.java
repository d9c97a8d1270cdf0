package io.skep.dispatcher;

import io.skep.model.NodeId;
import io.skep.protocol.probe.TaskProber;
import io.skep.protocol.probe.UdpTaskProber;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The probes, clocks and settings with which the leader monitors the liveness of nodes.
 *
 * @param unreachable supplies the nodes that gossip cannot reach now; must not block
 * @param hosts probes the hosts of nodes that send no heartbeats
 * @param taskProber creates the prober that checks which tasks still run on those hosts
 * @param clocks estimates the nodes' clock offsets from the timestamps of heartbeats
 */
public record NodeMonitoring(
    Supplier<Set<NodeId>> unreachable,
    HostProbe hosts,
    Supplier<TaskProber> taskProber,
    FailureDetectorSettings settings,
    LongSupplier nanoTime,
    NodeClocks clocks) {
  /** Returns the production setup: gossip, TCP probes of hosts, and UDP probes of tasks. */
  public static NodeMonitoring withGossip(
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
