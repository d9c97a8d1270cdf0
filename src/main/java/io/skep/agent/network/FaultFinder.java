package io.skep.agent.network;

import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentAnswer.Encryption;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers what managers ask to find faults in the swarm's networks. Thread-safe. */
final class FaultFinder implements AutoCloseable {
  /** Probes end after this time, in case the manager that wanted them is gone. */
  private static final int LONGEST_SECONDS = 60;

  private final NodeId self;
  private final LocalContainers containers;
  private final TunnelKeys keys;
  private final KernelRoutes routes = new KernelRoutes();
  private volatile HostReading host;
  private @Nullable PathProbes probes;
  private long check;

  FaultFinder(NodeId self, LocalContainers containers, TunnelKeys keys) {
    this.self = self;
    this.keys = keys;
    this.containers = containers;
    this.host = new HostReading(self, containers, () -> "", () -> NetworkState.NONE, List::of);
  }

  /**
   * Sets where it learns how the node's networks are doing. All are asked from any thread.
   *
   * @param problem why the last round failed; empty if it did not
   * @param heldPorts the published ports that other programs keep, as in {@code 22/tcp}
   */
  void watch(
      Supplier<String> problem, Supplier<NetworkState> state, Supplier<List<String>> heldPorts) {
    host = new HostReading(self, containers, problem, state, heldPorts);
  }

  /** Answers a question; may take some seconds. */
  AgentAnswer answer(AgentQuestion question) throws InterruptedException {
    try {
      return switch (question) {
        case AgentQuestion.OpenPaths open -> open(open);
        case AgentQuestion.TryPaths wanted ->
            new AgentAnswer.PathsTried(opened(wanted.check()).probe(wanted.to()));
        case AgentQuestion.ClosePaths done -> {
          PathProbes ended = opened(done.check());
          List<String> heard = ended.heard();
          Encryption encryption = new Encryption(keys.missing(), ended.heardByTunnel());
          close();
          yield new AgentAnswer.PathsClosed(heard, encryption);
        }
        case AgentQuestion.ReadRoutes wanted -> routes.read(wanted, containers.last());
        case AgentQuestion.ReadPort wanted -> routes.read(wanted);
        case AgentQuestion.ReadHost wanted -> host.report(wanted);
        case AgentQuestion.ReadUsage _ -> new AgentAnswer.Unable("networks keep no usage");
        case AgentQuestion.ReadOutput _ -> new AgentAnswer.Unable("networks keep no output");
        case AgentQuestion.MountVolume _, AgentQuestion.UnmountVolume _ ->
            new AgentAnswer.Unable("networks have no volumes");
        case AgentQuestion.PullImage _ -> new AgentAnswer.Unable("networks pull no images");
      };
    } catch (IOException | RuntimeException e) {
      return new AgentAnswer.Unable(String.valueOf(e.getMessage()));
    }
  }

  private synchronized PathProbes opened(long wanted) {
    PathProbes now = probes;
    if (now == null || wanted != check) {
      throw new IllegalStateException("another check has ended this one");
    }
    return now;
  }

  private synchronized AgentAnswer open(AgentQuestion.OpenPaths wanted)
      throws IOException, InterruptedException {
    close();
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
    PathProbes opened = PathProbes.open(own, others, local, wanted.port(), wanted.mtu());
    probes = opened;
    check++;
    CompletableFuture.delayedExecutor(LONGEST_SECONDS, TimeUnit.SECONDS)
        .execute(() -> close(opened));
    return new AgentAnswer.PathsOpen(check, device == null ? "" : device.getName());
  }

  private synchronized void close(PathProbes old) {
    if (old.equals(probes)) {
      close();
    }
  }

  @Override
  public synchronized void close() {
    if (probes != null) {
      probes.close();
      probes = null;
    }
  }
}
