package io.skep.agent.network.standin;

import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import io.skep.agent.network.state.DetectedFailures;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.probe.TaskProbe.Liveness;
import io.skep.protocol.probe.TaskProber;
import io.skep.protocol.probe.TaskProber.Reply;
import io.skep.protocol.probe.TaskProber.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Detects failed tasks and hosts for a node that has no leader, by querying the hosts of the tasks
 * that it sends connections to. Not thread-safe.
 */
public final class PeerProbes implements AutoCloseable {
  /** How often to call {@link #poll}. */
  public static final Duration INTERVAL = Duration.ofMillis(250);

  private final String selfId;
  private final TaskProber prober;
  private final Predicate<Peer> isDead;
  private final Set<String> endedTasks = new HashSet<>();
  private NetworkState indexedState = NetworkState.NONE;

  /** The IDs of the ready service tasks on other nodes, by node ID. */
  private Map<String, List<String>> remoteTasks = Map.of();

  /** {@code isDead} decides about a host that does not reply, as silence alone proves nothing. */
  public PeerProbes(String selfId, TaskProber prober, Predicate<Peer> isDead) {
    this.selfId = selfId;
    this.prober = prober;
    this.isDead = isDead;
  }

  public void addEndedTasks(DetectedFailures earlier) {
    endedTasks.addAll(earlier.tasks());
  }

  /** Sends the probes that are due, and returns all failures that are known so far. */
  public DetectedFailures poll(NetworkState state, Map<String, ContainerProcess> localProcesses) {
    index(state);
    prober
        .poll(
            remoteTasks.keySet(),
            id ->
                state
                    .node(id)
                    .flatMap(
                        node ->
                            Target.of(
                                node.address(),
                                state.port(),
                                remoteTasks.getOrDefault(id, List.of()))))
        .forEach(this::recordFinding);
    localProcesses.forEach(
        (task, process) ->
            recordFinding(task, process.isRunning() ? Liveness.RUNNING : Liveness.ENDED));
    // Forget the tasks that get no connections anyway.
    endedTasks.removeIf(
        id -> Stream.ofNullable(state.tasks().get(id)).noneMatch(TaskEndpoint::ready));
    Set<String> lostNodes = new HashSet<>(); // on PORT_CLOSED, the host has no overlay network
    for (String id : remoteTasks.keySet()) {
      Reply reply = prober.lastReply(id);
      if (reply == Reply.PORT_CLOSED
          || (reply != Reply.RESPONDED && state.node(id).filter(isDead).isPresent())) {
        lostNodes.add(id);
      }
    }
    return new DetectedFailures(endedTasks, lostNodes);
  }

  private void recordFinding(String task, Liveness finding) {
    if (finding == Liveness.ENDED) {
      endedTasks.add(task);
    } else if (finding == Liveness.RUNNING) {
      endedTasks.remove(task);
    }
  }

  @SuppressWarnings("ReferenceEquality") // An equal copy only costs a needless re-index.
  private void index(NetworkState state) {
    if (state == indexedState) {
      return;
    }
    Map<String, List<String>> byNode = new HashMap<>();
    for (TaskEndpoint task : state.tasks().values()) {
      if (task.ready()
          && !task.service().isEmpty()
          && !task.node().equals(selfId)
          && state.node(task.node()).filter(node -> !node.down()).isPresent()) {
        byNode.computeIfAbsent(task.node(), _ -> new ArrayList<>()).add(task.id());
      }
    }
    remoteTasks = byNode;
    indexedState = state;
  }

  @Override
  public void close() {
    prober.close();
  }
}
