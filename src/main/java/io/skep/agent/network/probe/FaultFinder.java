package io.skep.agent.network.probe;

import io.skep.agent.network.datapath.RuleChanges;
import io.skep.agent.network.datapath.TunnelKeys;
import io.skep.agent.network.state.LocalContainers;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentAnswer.Encryption;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestion.OpenPaths;
import io.skep.protocol.AgentQuestion.OpenPaths.Scope;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.TaskEnd;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's part of the managers' network checks, such as {@code skep net check}: probes the
 * paths to other nodes and to tasks, and reports routes and firewall problems. A {@link TaskEnd} is
 * an echo socket in a task's network namespace, which other nodes probe. Thread-safe.
 */
public final class FaultFinder implements AutoCloseable {
  /** A check is closed after this time, in case the manager that opened it is gone. */
  private static final int CHECK_TIMEOUT_SECONDS = 60;

  private final NodeId self;
  private final LocalContainers containers;
  private final TunnelKeys tunnelKeys;
  private final RouteInspector routes = new RouteInspector();
  private volatile HostDiagnosis hostDiagnosis;
  private volatile Supplier<NetworkState> networkState = () -> NetworkState.NONE;
  private volatile LostPackets packetLoss = LostPackets.NONE;

  /** The open checks, by {@link Check#isSizeCheck}: at most one of each kind. Guarded by this. */
  private final Map<Boolean, Check> openChecks = new HashMap<>();

  private long lastCheckNumber;

  private record Check(
      long number, OpenPaths request, PathProbes hostProbes, TaskProbes taskProbes) {

    /** Whether this is the leader's periodic check of which packet sizes pass between hosts. */
    boolean isSizeCheck() {
      return request.scope() == Scope.SIZES;
    }
  }

  public FaultFinder(NodeId self, LocalContainers containers, TunnelKeys tunnelKeys) {
    this.self = self;
    this.tunnelKeys = tunnelKeys;
    this.containers = containers;
    this.hostDiagnosis =
        new HostDiagnosis(self, containers, () -> "", () -> NetworkState.NONE, List::of);
  }

  /**
   * Sets the sources of the node's network status. They may be called from any thread.
   *
   * @param problem why the last reconciliation failed; empty if it did not
   * @param heldPorts the published ports that other programs occupy, as in {@code 22/tcp}
   */
  public void setStatusSources(
      Supplier<String> problem,
      Supplier<NetworkState> networkState,
      Supplier<List<String>> heldPorts) {
    this.networkState = networkState;
    hostDiagnosis = new HostDiagnosis(self, containers, problem, networkState, heldPorts);
  }

  /** Removes the probe rules and devices of a daemon that was killed during a check. */
  public synchronized void cleanUp() {
    try {
      if (openChecks.isEmpty() && RuleChanges.tables().contains(TunnelProbes.TABLE_NAME)) {
        MeshProbeClient.remove();
        TunnelProbes.removeTable();
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(FaultFinder.class).debug("cannot remove old probes", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Handles a manager's request to open, run or close a check, or to report. May take seconds. */
  public AgentAnswer answer(AgentQuestion question) throws InterruptedException {
    try {
      return switch (question) {
        case AgentQuestion.OpenPaths open -> open(open);
        case AgentQuestion.TryPaths request -> probe(findCheck(request.check()), request);
        case AgentQuestion.ClosePaths request -> finish(findCheck(request.check()));
        case AgentQuestion.ReadRoutes request -> routes.read(request, containers.cached());
        case AgentQuestion.ReadPort request -> routes.read(request);
        case AgentQuestion.ReadHost request -> hostDiagnosis.report(request);
        default -> new AgentAnswer.Unable("the question is not about networks");
      };
    } catch (IOException | RuntimeException e) {
      return new AgentAnswer.Unable(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the node conditions for packet loss that the last periodic check found. */
  public List<NodeCondition> packetLoss() {
    return packetLoss.conditions(System.nanoTime());
  }

  private AgentAnswer probe(Check check, AgentQuestion.TryPaths request)
      throws IOException, InterruptedException {
    var taskResults = check.taskProbes().probe(request.tasks());
    Map<String, AgentAnswer.Path> paths = check.hostProbes().probe(request.to());
    if (check.isSizeCheck()) {
      packetLoss =
          packetLoss.next(
              check.request(), paths, networkState.get().networks().values(), System.nanoTime());
    }
    return new AgentAnswer.PathsTried(
        paths, taskResults.stream().flatMap(result -> result.join().stream()).toList());
  }

  private AgentAnswer finish(Check check) throws InterruptedException {
    Encryption encryption =
        new Encryption(tunnelKeys.unavailableReason(), check.hostProbes().wireGuardSenders());
    AgentAnswer answer =
        new AgentAnswer.PathsClosed(
            check.hostProbes().probeSenders(),
            encryption,
            check.taskProbes().stoppedContainers(networkState.get()));
    close(check);
    return answer;
  }

  private synchronized Check findCheck(long number) {
    return openChecks.values().stream()
        .filter(check -> check.number() == number)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("another check has ended this one"));
  }

  private synchronized AgentAnswer open(AgentQuestion.OpenPaths request)
      throws IOException, InterruptedException {
    Optional.ofNullable(openChecks.get(request.scope() == Scope.SIZES)).ifPresent(this::close);
    Peer selfPeer =
        request.nodes().stream()
            .filter(peer -> peer.id().equals(self.value()))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("it is not among the nodes to check"));
    List<Peer> others = request.nodes().stream().filter(peer -> !peer.equals(selfPeer)).toList();
    NetworkInterface device =
        NetworkInterface.getByInetAddress(InetAddress.ofLiteral(selfPeer.address()));
    // Behind NAT, this host does not have the address that others use for it.
    String local = device == null ? "" : selfPeer.address();
    PathProbes hosts = PathProbes.open(selfPeer, others, local, request);
    Check check =
        new Check(++lastCheckNumber, request, hosts, new TaskProbes(selfPeer, networkState.get()));
    openChecks.put(check.isSizeCheck(), check);
    CompletableFuture.delayedExecutor(CHECK_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .execute(() -> close(check));
    List<TaskEnd> endpoints =
        request.scope() == Scope.TASKS ? check.taskProbes().open(containers.cached()) : List.of();
    return new AgentAnswer.PathsOpen(
        check.number(), device == null ? "" : device.getName(), endpoints);
  }

  private synchronized void close(Check check) {
    if (openChecks.remove(check.isSizeCheck(), check)) {
      check.taskProbes().close();
      check.hostProbes().close();
    }
  }

  @Override
  public synchronized void close() {
    List.copyOf(openChecks.values()).forEach(this::close);
  }
}
