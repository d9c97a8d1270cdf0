package io.skep.diagnosis.network;

import io.skep.dispatcher.NetworkFeed;
import io.skep.model.NodeId;
import io.skep.protocol.AgentQuestion.OpenPaths.Scope;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether containers on different nodes can reach each other, by having nodes probe each
 * other in parallel. One check runs at a time; requests that arrive in the meantime share the next
 * one. Thread-safe.
 */
public final class NetworkCheck {
  private final LiveView liveView; // this manager's current copy of the swarm state
  private final AgentQuestions agents; // sends requests to the nodes
  private final Supplier<Map<NodeId, Duration>> clockOffsets;
  private final Executor executor;
  private final ReentrantLock runLock = new ReentrantLock(true);
  private @Nullable Round nextRound;

  /** The faults found, and the number of nodes in the swarm. */
  public record Result(int nodes, List<NetworkFault> faults) {
    public Result {
      faults = List.copyOf(faults);
    }

    /** Whether a node did not answer, as happens right after it has reconnected to the leader. */
    public boolean hasUncheckedNodes() {
      return faults.stream().anyMatch(PathCheck::isUnchecked);
    }
  }

  /** A check that has not started yet, and the nodes that it must cover. */
  private static final class Round {
    final CompletableFuture<Result> result = new CompletableFuture<>();
    final CompletableFuture<NetworkReport> report = new CompletableFuture<>();
    final Set<NodeId> nodes = new HashSet<>();
    boolean withHosts; // whether to do the full check of checkAll(), and complete the report
  }

  /** {@code clockOffsets}: by how much each wrong node clock is ahead. The executor may block. */
  public NetworkCheck(
      LiveView liveView,
      AgentQuestions agents,
      Supplier<Map<NodeId, Duration>> clockOffsets,
      Executor executor) {
    this.liveView = liveView;
    this.agents = agents;
    this.clockOffsets = clockOffsets;
    this.executor = executor;
  }

  /** Creates a checker for which no node answers, for the dummy requests that warm up the JVM. */
  public static NetworkCheck withoutAgents(LiveView liveView) {
    return new NetworkCheck(
        liveView,
        (node, question, timeout) -> CompletableFuture.completedFuture(Optional.empty()),
        Map::of,
        Runnable::run);
  }

  /** Checks the paths between all nodes, their hosts, and whether tasks have their networks. */
  public CompletionStage<NetworkReport> checkAll() {
    return enqueue(liveView.current().nodes().keySet(), true).report;
  }

  /** Checks the paths between one node and all others; returns only that node's faults. */
  public CompletionStage<Result> checkNode(NodeId node) {
    return enqueue(Set.of(node), false).result.thenApply(result -> faultsOfNode(node, result));
  }

  /** Explains, step by step, whether one end can connect to the other. */
  public CompletionStage<List<TraceStep>> trace(TraceEnd from, TraceEnd to) {
    return CompletableFuture.supplyAsync(
        () -> NetworkTrace.of(liveView.current(), from, to, agents, this), executor);
  }

  private Result faultsOfNode(NodeId node, Result all) {
    String name = new NodeFaults(liveView.current()).nameOrId(node);
    return new Result(
        all.nodes(),
        all.faults().stream()
            .filter(fault -> fault.from().equals(name) || fault.to().equals(name))
            .toList());
  }

  private synchronized Round enqueue(Set<NodeId> nodes, boolean withHosts) {
    Round waiting = nextRound;
    Round round = waiting == null ? new Round() : waiting;
    round.nodes.addAll(nodes);
    round.withHosts |= withHosts;
    if (waiting == null) {
      nextRound = round;
      executor.execute(() -> run(round));
    }
    return round;
  }

  private void run(Round round) {
    runLock.lock();
    try {
      synchronized (this) {
        nextRound = null;
      }
      check(round);
    } catch (RuntimeException e) {
      round.result.completeExceptionally(e);
      round.report.completeExceptionally(e);
    } finally {
      runLock.unlock();
    }
  }

  private void check(Round round) {
    SwarmView view = liveView.current();
    NodeFaults nodeFaults = new NodeFaults(view);
    List<NetworkFault> faults = new ArrayList<>(nodeFaults.nodeFaults());
    faults.addAll(nodeFaults.clockFaults(clockOffsets.get()));
    List<PathResults.BlockedPort> closedPorts = new ArrayList<>();
    List<TaskPaths.BrokenPath> brokenPaths = new ArrayList<>();
    Scope scope = round.withHosts ? Scope.TASKS : null; // null probes no paths to tasks
    Map<Boolean, List<Peer>> byIpVersion =
        nodeFaults.probeableNodes().stream()
            .collect(Collectors.partitioningBy(peer -> peer.address().contains(":")));
    for (List<Peer> group : byIpVersion.values()) {
      // Nodes whose addresses have different IP versions exchange no traffic.
      PathCheck.Findings found = PathCheck.of(view, group, round.nodes, scope, agents);
      faults.addAll(found.faults());
      closedPorts.addAll(found.closedPorts());
      brokenPaths.addAll(found.brokenPaths());
    }
    round.result.complete(new Result(view.nodes().size(), faults));
    if (round.withHosts) {
      NetworkReport hostReport =
          HostCheck.of(view, new PathCheck.Findings(faults, closedPorts, brokenPaths), agents);
      List<NetworkFault> portFaults =
          PublishFaults.of(
              NetworkFeed.fullState(view).services(), nodeFaults.probeableNodes(), agents);
      round.report.complete(
          hostReport.plusFaults(portFaults).plusFaults(TaskFaults.of(liveView.current())));
    }
  }
}
