package io.skep.agent.network;

import io.skep.agent.ContainerProcesses.Seen;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.probe.TaskProbe.Finding;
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
final class PeerProbes implements AutoCloseable {
  /** How often to call {@link #look}. */
  static final Duration INTERVAL = Duration.ofMillis(250);

  private final String self;
  private final TaskProber prober;
  private final Predicate<Peer> isDead;
  private final Set<String> ended = new HashSet<>();
  private NetworkState indexed = NetworkState.NONE;

  /** The IDs of the ready service tasks on other nodes, by node ID. */
  private Map<String, List<String>> tasks = Map.of();

  /** {@code isDead} is consulted for a host that does not reply, as that alone proves nothing. */
  PeerProbes(String self, TaskProber prober, Predicate<Peer> isDead) {
    this.self = self;
    this.prober = prober;
    this.isDead = isDead;
  }

  /** Starts from the ended tasks that earlier probes have found. */
  void know(Losses earlier) {
    ended.addAll(earlier.tasks());
  }

  /** Sends the probes that are due, and returns all failures that are known so far. */
  Losses look(NetworkState state, Map<String, Seen> own) {
    index(state);
    prober
        .ask(
            tasks.keySet(),
            id ->
                state
                    .node(id)
                    .flatMap(
                        node ->
                            Target.of(
                                node.address(), state.port(), tasks.getOrDefault(id, List.of()))))
        .forEach(this::note);
    own.forEach((task, seen) -> note(task, seen.runs() ? Finding.RUNS : Finding.ENDED));
    ended.removeIf(id -> Stream.ofNullable(state.tasks().get(id)).noneMatch(TaskEndpoint::ready));
    Set<String> lost = new HashSet<>();
    for (String id : tasks.keySet()) {
      Reply reply = prober.reply(id);
      if (reply == Reply.CLOSED
          || (reply != Reply.ANSWER && state.node(id).filter(isDead).isPresent())) {
        lost.add(id);
      }
    }
    return new Losses(ended, lost);
  }

  private void note(String task, Finding finding) {
    if (finding == Finding.ENDED) {
      ended.add(task);
    } else if (finding == Finding.RUNS) {
      ended.remove(task);
    }
  }

  @SuppressWarnings("ReferenceEquality") // An equal copy only costs a needless re-index.
  private void index(NetworkState state) {
    if (state == indexed) {
      return;
    }
    Map<String, List<String>> byNode = new HashMap<>();
    for (TaskEndpoint task : state.tasks().values()) {
      if (task.ready()
          && !task.service().isEmpty()
          && !task.node().equals(self)
          && state.node(task.node()).filter(node -> !node.down()).isPresent()) {
        byNode.computeIfAbsent(task.node(), _ -> new ArrayList<>()).add(task.id());
      }
    }
    tasks = byNode;
    indexed = state;
  }

  @Override
  public void close() {
    prober.close();
  }
}
