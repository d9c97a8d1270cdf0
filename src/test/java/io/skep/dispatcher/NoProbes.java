package io.skep.dispatcher;

import io.skep.model.NodeId;
import io.skep.protocol.probe.TaskProbe.Liveness;
import io.skep.protocol.probe.TaskProber;
import io.skep.protocol.probe.TaskProber.Target;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Monitors nodes only by their heartbeats. */
public final class NoProbes {
  private NoProbes() {}

  /** A probe that gets no answers: every silent node counts as failed together with its host. */
  private static final HostProbe HOSTS =
      new HostProbe() {
        @Override
        public void probe(Map<NodeId, String> hosts) {
          // Sends no probes.
        }

        @Override
        public boolean hasAnswered(NodeId node) {
          return false;
        }
      };

  /** A prober that learns nothing. */
  static final TaskProber TASKS =
      new TaskProber() {
        @Override
        public Map<String, Liveness> poll(
            Set<String> nodes, Function<String, Optional<Target>> targets) {
          return Map.of();
        }

        @Override
        public Reply lastReply(String node) {
          return Reply.NONE;
        }

        @Override
        public void close() {
          // Holds nothing.
        }
      };

  /** Returns a monitoring without gossip and probes, where only missing heartbeats count. */
  public static NodeMonitoring monitoring() {
    return new NodeMonitoring(
        Set::of,
        HOSTS,
        () -> TASKS,
        FailureDetectorSettings.defaults(),
        System::nanoTime,
        new NodeClocks());
  }
}
