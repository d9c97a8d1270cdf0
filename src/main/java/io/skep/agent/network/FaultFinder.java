package io.skep.agent.network;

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
 * Runs this node's part of the managers' network checks, such as {@code skep net check}: probes
 * other nodes and tasks, and reports routes and firewall problems. Thread-safe.
 */
final class FaultFinder implements AutoCloseable {
  /** A check is closed after this time, in case the manager that opened it is gone. */
  private static final int LONGEST_SECONDS = 60;

  private final NodeId self;
  private final LocalContainers containers;
  private final TunnelKeys keys;
  private final KernelRoutes routes = new KernelRoutes();
  private volatile HostReading host;
  private volatile Supplier<NetworkState> state = () -> NetworkState.NONE;
  private volatile LostPackets lost = LostPackets.NONE;

  /** At most two: key true is the leader's periodic check of packet sizes. Guarded by this. */
  private final Map<Boolean, Check> running = new HashMap<>();

  private long checks;

  private record Check(long number, OpenPaths question, PathProbes hosts, TaskProbes tasks) {
    boolean onlySizes() {
      return question.scope() == Scope.SIZES;
    }
  }

  FaultFinder(NodeId self, LocalContainers containers, TunnelKeys keys) {
    this.self = self;
    this.keys = keys;
    this.containers = containers;
    this.host = new HostReading(self, containers, () -> "", () -> NetworkState.NONE, List::of);
  }

  /**
   * Sets the sources of the node's network status. They may be called from any thread.
   *
   * @param problem why the last reconciliation failed; empty if it did not
   * @param heldPorts the published ports that other programs occupy, as in {@code 22/tcp}
   */
  void watch(
      Supplier<String> problem, Supplier<NetworkState> state, Supplier<List<String>> heldPorts) {
    this.state = state;
    host = new HostReading(self, containers, problem, state, heldPorts);
  }

  /** Removes the probe rules and devices of a daemon that was killed during a check. */
  synchronized void cleanUp() {
    try {
      if (running.isEmpty() && RuleChanges.tables().contains(TunnelProbes.NAME)) {
        MeshClient.remove();
        TunnelProbes.removeTable();
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(FaultFinder.class).debug("the last check's probes stay", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** May block for some seconds. */
  AgentAnswer answer(AgentQuestion question) throws InterruptedException {
    try {
      return switch (question) {
        case AgentQuestion.OpenPaths open -> open(open);
        case AgentQuestion.TryPaths wanted -> probe(opened(wanted.check()), wanted);
        case AgentQuestion.ClosePaths done -> end(opened(done.check()));
        case AgentQuestion.ReadRoutes wanted -> routes.read(wanted, containers.last());
        case AgentQuestion.ReadPort wanted -> routes.read(wanted);
        case AgentQuestion.ReadHost wanted -> host.report(wanted);
        default -> new AgentAnswer.Unable("the question is not about networks");
      };
    } catch (IOException | RuntimeException e) {
      return new AgentAnswer.Unable(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the node conditions for packet loss that the last periodic check found. */
  List<NodeCondition> packetLoss() {
    return lost.conditions(System.nanoTime());
  }

  private AgentAnswer probe(Check check, AgentQuestion.TryPaths wanted)
      throws IOException, InterruptedException {
    var ways = check.tasks().probe(wanted.tasks());
    Map<String, AgentAnswer.Path> paths = check.hosts().probe(wanted.to());
    if (check.onlySizes()) {
      lost = lost.next(check.question(), paths, state.get().networks().values(), System.nanoTime());
    }
    return new AgentAnswer.PathsTried(
        paths, ways.stream().flatMap(way -> way.join().stream()).toList());
  }

  private AgentAnswer end(Check check) throws InterruptedException {
    Encryption encryption = new Encryption(keys.missing(), check.hosts().heardByTunnel());
    AgentAnswer answer =
        new AgentAnswer.PathsClosed(
            check.hosts().heard(), encryption, check.tasks().ended(state.get()));
    close(check);
    return answer;
  }

  private synchronized Check opened(long wanted) {
    return running.values().stream()
        .filter(check -> check.number() == wanted)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("another check has ended this one"));
  }

  private synchronized AgentAnswer open(AgentQuestion.OpenPaths wanted)
      throws IOException, InterruptedException {
    Optional.ofNullable(running.get(wanted.scope() == Scope.SIZES)).ifPresent(this::close);
    Peer own =
        wanted.nodes().stream()
            .filter(peer -> peer.id().equals(self.value()))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("it is not among the nodes to check"));
    List<Peer> others = wanted.nodes().stream().filter(peer -> !peer.equals(own)).toList();
    NetworkInterface device =
        NetworkInterface.getByInetAddress(InetAddress.ofLiteral(own.address()));
    // Behind NAT, this host does not have the address that others use for it.
    String local = device == null ? "" : own.address();
    PathProbes hosts = PathProbes.open(own, others, local, wanted);
    Check check = new Check(++checks, wanted, hosts, new TaskProbes(own, state.get()));
    running.put(check.onlySizes(), check);
    CompletableFuture.delayedExecutor(LONGEST_SECONDS, TimeUnit.SECONDS)
        .execute(() -> close(check));
    List<TaskEnd> ends =
        wanted.scope() == Scope.TASKS ? check.tasks().open(containers.last()) : List.of();
    return new AgentAnswer.PathsOpen(check.number(), device == null ? "" : device.getName(), ends);
  }

  private synchronized void close(Check old) {
    if (running.remove(old.onlySizes(), old)) {
      old.tasks().close();
      old.hosts().close();
    }
  }

  @Override
  public synchronized void close() {
    List.copyOf(running.values()).forEach(this::close);
  }
}
