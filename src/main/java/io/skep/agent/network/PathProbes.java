package io.skep.agent.network;

import io.skep.agent.netlink.Links;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion.OpenPaths;
import io.skep.protocol.AgentQuestion.OpenPaths.Scope;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests which packet sizes pass between this node and others on the path that container traffic
 * takes: over VXLAN into a network namespace. Also answers the other nodes' probes until closed.
 */
final class PathProbes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PathProbes.class);

  /** The size of a small probe. Its checksum is offloaded to the NIC, as for most packets. */
  private static final int SMALL = 100;

  /**
   * A size that the kernel fragments; see {@link ProbeDevice#viaKernel}. The kernel then computes
   * the checksum itself, so the datagram arrives even if checksum offloading is broken.
   */
  private static final int SPLIT = 800;

  /** The step sizes, in bytes, of the search for the largest packet that passes. */
  private static final List<Integer> STEPS = List.of(256, 32, 4, 1);

  private static final int IP_AND_UDP = 28;
  private static final int MOST = 65_535;
  private static final int TRIES = 12;
  private static final int STEADY_TRIES = 20;
  private static final int STEADY_ANSWERS = 15;
  private static final Duration ANSWER = Duration.ofMillis(100);
  private static final Duration ANSWERS = Duration.ofMillis(200);
  private static final Duration LOOK = Duration.ofMillis(1);

  private final int self;
  private final int mtu;
  private final Map<String, Integer> numbers = new HashMap<>();
  private final ProbeDevice device;
  private final ProbeSockets sockets;

  /** Null if only packet sizes are probed. */
  private final @Nullable TunnelProbes tunnel;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /** The largest size that each node has acknowledged, by node number; 0 for a fragmented probe. */
  private final Map<Integer, Integer> confirmed = new ConcurrentHashMap<>();

  private final Map<Integer, Semaphore> answers = new ConcurrentHashMap<>();
  private final Set<Integer> heard = ConcurrentHashMap.newKeySet();

  private PathProbes(
      Peer self,
      int mtu,
      Collection<Peer> others,
      ProbeDevice device,
      ProbeSockets sockets,
      @Nullable TunnelProbes tunnel) {
    this.self = self.number();
    this.mtu = mtu;
    this.device = device;
    this.sockets = sockets;
    this.tunnel = tunnel;
    others.forEach(peer -> numbers.put(peer.id(), peer.number()));
  }

  /**
   * Creates the probe device and starts answering.
   *
   * @param local the source address of this host; empty for any
   * @throws IllegalStateException with the error of the kernel's tools if that fails
   */
  static PathProbes open(Peer self, Collection<Peer> others, String local, OpenPaths wanted)
      throws IOException, InterruptedException {
    ProbeNamespace.Opened<ProbeSockets> opened =
        ProbeNamespace.open(() -> ProbeSockets.open(others.stream().map(Peer::number).toList()));
    ProbeDevice device = new ProbeDevice(opened.namespace(), self, others);
    boolean onlySizes = wanted.scope() == Scope.SIZES;
    TunnelProbes tunnel = onlySizes ? null : new TunnelProbes(self, others, wanted.port());
    PathProbes probes =
        new PathProbes(self, wanted.mtu(), others, device, opened.sockets(), tunnel);
    try {
      // Uses the VXLAN network identifiers just above that of the routing mesh.
      long id = MeshAddresses.VXLAN + (onlySizes ? 2 : 1);
      device.create(new Links.Vxlan(id, wanted.port(), local), wanted.mtu());
      if (tunnel != null) {
        tunnel.listen();
      }
    } catch (IOException | RuntimeException | InterruptedException e) {
      probes.close();
      throw e;
    }
    probes.threads.execute(probes::receive);
    probes.threads.execute(() -> ProbeTransfers.receive(probes.sockets.server(), probes.threads));
    return probes;
  }

  /** Probes the paths to these nodes concurrently. */
  Map<String, AgentAnswer.Path> probe(Collection<String> nodes)
      throws IOException, InterruptedException {
    Map<String, Future<AgentAnswer.Path>> trials = new HashMap<>();
    for (String node : nodes) {
      Integer number = numbers.get(node);
      if (number != null) {
        trials.put(node, threads.submit(() -> path(number)));
      }
    }
    if (tunnel != null) {
      tunnel.send(nodes);
    }
    Map<String, AgentAnswer.Path> paths = new HashMap<>();
    for (Map.Entry<String, Future<AgentAnswer.Path>> trial : trials.entrySet()) {
      try {
        paths.put(trial.getKey(), trial.getValue().get());
      } catch (ExecutionException e) {
        throw new IllegalStateException("the probes failed: " + e.getCause(), e);
      }
    }
    return paths;
  }

  /** The IDs of the nodes whose probes have arrived. */
  List<String> heard() {
    return numbers.keySet().stream().filter(id -> heard.contains(numbers.get(id))).toList();
  }

  /** The IDs of the nodes whose packets reach the WireGuard port. */
  List<String> heardByTunnel() throws InterruptedException {
    return tunnel == null ? List.of() : tunnel.heard();
  }

  private AgentAnswer.Path path(int node) throws IOException, InterruptedException {
    if (!passes(node, 0) || (tunnel != null && !isSteady(node))) {
      return new AgentAnswer.Path(false, 0, false);
    }
    int largest = largest(node);
    InetSocketAddress to = ProbeDevice.direct(node);
    boolean transfers =
        largest == mtu
            && (tunnel == null
                || ProbeTransfers.succeeds(
                    Objects.requireNonNull(sockets.clients().get(node)), to));
    return new AgentAnswer.Path(true, largest, transfers);
  }

  /** Whether most packets are acknowledged. Otherwise any later probe could fail by chance. */
  private boolean isSteady(int node) throws IOException, InterruptedException {
    Semaphore answered = answers(node);
    answered.drainPermits();
    int missing = STEADY_ANSWERS;
    for (int i = 0; i < STEADY_TRIES && missing > 0; i++) {
      send(node, 0, false);
      missing -= answered.tryAcquire(ANSWER.toMillis(), TimeUnit.MILLISECONDS) ? 1 : 0;
    }
    return answered.tryAcquire(missing, TRIES * ANSWER.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Semaphore answers(int node) {
    return answers.computeIfAbsent(node, _ -> new Semaphore(0));
  }

  private int largest(int node) throws IOException, InterruptedException {
    if (!passes(node, SMALL)) {
      return 0;
    }
    if (passes(node, mtu)) {
      return mtu;
    }
    int end = mtu;
    for (int step : STEPS) {
      int best = confirmed.getOrDefault(node, SMALL);
      for (int size = best + step; size < end; size += step) {
        send(node, size, false);
        send(node, size, false);
      }
      Thread.sleep(ANSWERS);
      end = Math.min(end, confirmed.getOrDefault(node, SMALL) + step);
    }
    return confirmed.getOrDefault(node, SMALL);
  }

  /** Sends a packet of this size a few times, and returns whether it was acknowledged. */
  private boolean passes(int node, int size) throws IOException, InterruptedException {
    for (int i = 0; i < TRIES; i++) {
      send(node, size, false);
      long end = System.nanoTime() + ANSWER.toNanos();
      while (System.nanoTime() < end) {
        if (confirmed.getOrDefault(node, -1) >= size) {
          return true;
        }
        Thread.sleep(LOOK);
      }
    }
    return false;
  }

  /**
   * Sends a probe or an ack. Acks are always fragmented, so the return path does not matter.
   *
   * @param size the size of the probe to send or to acknowledge; 0 for a fragmented one
   */
  private void send(int node, int size, boolean confirms) throws IOException {
    boolean split = confirms || size == 0;
    ByteBuffer data = ByteBuffer.allocate(split ? SPLIT : size - IP_AND_UDP);
    data.putInt(self).putInt(size).put((byte) (confirms ? 1 : 0)).rewind();
    sockets.datagrams().send(data, split ? ProbeDevice.viaKernel(node) : ProbeDevice.direct(node));
  }

  private void receive() {
    ByteBuffer data = ByteBuffer.allocate(MOST);
    try {
      while (true) {
        data.clear();
        sockets.datagrams().receive(data);
        data.flip();
        int node = data.getInt();
        int size = data.getInt();
        if (data.get() == 1) {
          confirmed.merge(node, size, Math::max);
          answers(node).release();
        } else {
          heard.add(node);
          send(node, size, true);
        }
      }
    } catch (IOException closed) {
      LOG.debug("no more probes", closed);
    }
  }

  @Override
  public void close() {
    try (device) {
      sockets.close();
    } catch (IOException e) {
      LOG.debug("the sockets of probes did not close", e);
    } finally {
      if (tunnel != null) {
        tunnel.close();
      }
      threads.shutdownNow();
    }
  }
}
