package io.skep.agent.network.probe;

import io.skep.agent.netlink.Links;
import io.skep.agent.network.datapath.MeshAddresses;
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
  private static final int SMALL_BYTES = 100;

  /**
   * A size that the kernel fragments; see {@link ProbeDevice#fragmenting}. The kernel then computes
   * the checksum itself, so the datagram arrives even if checksum offloading is broken.
   */
  private static final int FRAGMENTED_BYTES = 800;

  /** The step sizes, in bytes, of the search for the largest packet that passes. */
  private static final List<Integer> SEARCH_STEPS = List.of(256, 32, 4, 1);

  private static final int IP_UDP_HEADER_BYTES = 28;
  private static final int MAX_PACKET_BYTES = 65_535;
  private static final int MAX_ATTEMPTS = 12;
  private static final int LOSS_TEST_PACKETS = 20;
  private static final int LOSS_TEST_MIN_ACKS = 15;
  private static final Duration ACK_TIMEOUT = Duration.ofMillis(100);
  private static final Duration SEARCH_STEP_DELAY = Duration.ofMillis(200);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(1);

  private final int self; // this node's number; each node has a unique one
  private final int mtu;
  private final Map<String, Integer> nodeNumbers = new HashMap<>();
  private final ProbeDevice device;
  private final ProbeSockets sockets;

  /** The probes of the WireGuard port; null if only packet sizes are probed. */
  private final @Nullable TunnelProbes wireGuard;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /** The largest size that each node has acknowledged, by node number; 0 for a fragmented probe. */
  private final Map<Integer, Integer> maxAcked = new ConcurrentHashMap<>();

  private final Map<Integer, Semaphore> acks = new ConcurrentHashMap<>();
  private final Set<Integer> seenSenders = ConcurrentHashMap.newKeySet();

  private PathProbes(
      Peer self,
      int mtu,
      Collection<Peer> others,
      ProbeDevice device,
      ProbeSockets sockets,
      @Nullable TunnelProbes wireGuard) {
    this.self = self.number();
    this.mtu = mtu;
    this.device = device;
    this.sockets = sockets;
    this.wireGuard = wireGuard;
    others.forEach(peer -> nodeNumbers.put(peer.id(), peer.number()));
  }

  /**
   * Creates the probe device and starts answering; an empty source address means any. Throws {@link
   * IllegalStateException} with the error of the kernel's tools if that fails.
   */
  static PathProbes open(
      Peer self, Collection<Peer> others, String sourceAddress, OpenPaths request)
      throws IOException, InterruptedException {
    ProbeNamespace.Opened<ProbeSockets> opened =
        ProbeNamespace.open(() -> ProbeSockets.open(others.stream().map(Peer::number).toList()));
    ProbeDevice device = new ProbeDevice(opened.namespace(), self, others);
    boolean onlySizes = request.scope() == Scope.SIZES;
    TunnelProbes wireGuard = onlySizes ? null : new TunnelProbes(self, others, request.port());
    PathProbes probes =
        new PathProbes(self, request.mtu(), others, device, opened.sockets(), wireGuard);
    try {
      // Uses the VXLAN network identifiers just above that of the routing mesh.
      long vni = MeshAddresses.VNI + (onlySizes ? 2 : 1);
      device.create(new Links.Vxlan(vni, request.port(), sourceAddress), request.mtu());
      if (wireGuard != null) {
        wireGuard.startCounting();
      }
    } catch (IOException | RuntimeException | InterruptedException e) {
      probes.close();
      throw e;
    }
    probes.threads.execute(probes::receive);
    probes.threads.execute(() -> ProbeTransfers.serve(probes.sockets.server(), probes.threads));
    return probes;
  }

  Map<String, AgentAnswer.Path> probe(Collection<String> nodes)
      throws IOException, InterruptedException {
    Map<String, Future<AgentAnswer.Path>> futures = new HashMap<>();
    for (String node : nodes) {
      Integer nodeNumber = nodeNumbers.get(node);
      if (nodeNumber != null) {
        futures.put(node, threads.submit(() -> probePath(nodeNumber)));
      }
    }
    if (wireGuard != null) {
      wireGuard.send(nodes);
    }
    Map<String, AgentAnswer.Path> paths = new HashMap<>();
    for (Map.Entry<String, Future<AgentAnswer.Path>> future : futures.entrySet()) {
      try {
        paths.put(future.getKey(), future.getValue().get());
      } catch (ExecutionException e) {
        throw new IllegalStateException("the probes failed: " + e.getCause(), e);
      }
    }
    return paths;
  }

  /** The IDs of the nodes whose probes have arrived. */
  List<String> probeSenders() {
    return nodeNumbers.keySet().stream()
        .filter(id -> seenSenders.contains(nodeNumbers.get(id)))
        .toList();
  }

  /** The IDs of the nodes whose packets reach the WireGuard port. */
  List<String> wireGuardSenders() throws InterruptedException {
    return wireGuard == null ? List.of() : wireGuard.senders();
  }

  private AgentAnswer.Path probePath(int node) throws IOException, InterruptedException {
    if (!passes(node, 0)
        || (wireGuard != null && !isReliable(node))) { // size 0: a fragmented probe
      return new AgentAnswer.Path(false, 0, false);
    }
    int maxSize = findMaxSize(node);
    InetSocketAddress to = ProbeDevice.direct(node);
    boolean tcpWorks =
        maxSize == mtu
            && (wireGuard == null
                || ProbeTransfers.succeeds(
                    Objects.requireNonNull(sockets.clients().get(node)), to));
    return new AgentAnswer.Path(true, maxSize, tcpWorks);
  }

  /** Whether most packets are acknowledged. Otherwise any later probe could fail by chance. */
  private boolean isReliable(int node) throws IOException, InterruptedException {
    Semaphore acked = acksFrom(node);
    acked.drainPermits();
    int missing = LOSS_TEST_MIN_ACKS;
    for (int i = 0; i < LOSS_TEST_PACKETS && missing > 0; i++) {
      send(node, 0, false);
      missing -= acked.tryAcquire(ACK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS) ? 1 : 0;
    }
    return acked.tryAcquire(missing, MAX_ATTEMPTS * ACK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Semaphore acksFrom(int node) {
    return acks.computeIfAbsent(node, _ -> new Semaphore(0));
  }

  private int findMaxSize(int node) throws IOException, InterruptedException {
    if (!passes(node, SMALL_BYTES)) {
      return 0;
    }
    if (passes(node, mtu)) {
      return mtu;
    }
    // Each round sends sizes between the best so far and the bound, in ever smaller steps.
    int upperBound = mtu;
    for (int step : SEARCH_STEPS) {
      int best = maxAcked.getOrDefault(node, SMALL_BYTES);
      for (int size = best + step; size < upperBound; size += step) {
        send(node, size, false);
        send(node, size, false);
      }
      Thread.sleep(SEARCH_STEP_DELAY);
      upperBound = Math.min(upperBound, maxAcked.getOrDefault(node, SMALL_BYTES) + step);
    }
    return maxAcked.getOrDefault(node, SMALL_BYTES);
  }

  /** Sends a packet of this size a few times, and returns whether it was acknowledged. */
  private boolean passes(int node, int size) throws IOException, InterruptedException {
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      send(node, size, false);
      long deadline = System.nanoTime() + ACK_TIMEOUT.toNanos();
      while (System.nanoTime() < deadline) {
        if (maxAcked.getOrDefault(node, -1) >= size) {
          return true;
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
    return false;
  }

  /**
   * Sends a probe or an ack of this size; size 0 stands for a fragmented probe. Acks are always
   * fragmented, so the return path does not matter.
   */
  private void send(int node, int size, boolean isAck) throws IOException {
    boolean fragmented = isAck || size == 0;
    ByteBuffer data =
        ByteBuffer.allocate(fragmented ? FRAGMENTED_BYTES : size - IP_UDP_HEADER_BYTES);
    data.putInt(self).putInt(size).put((byte) (isAck ? 1 : 0)).rewind();
    sockets
        .datagrams()
        .send(data, fragmented ? ProbeDevice.fragmenting(node) : ProbeDevice.direct(node));
  }

  private void receive() {
    ByteBuffer data = ByteBuffer.allocate(MAX_PACKET_BYTES);
    try {
      while (true) {
        data.clear();
        sockets.datagrams().receive(data);
        data.flip();
        int node = data.getInt();
        int size = data.getInt();
        if (data.get() == 1) {
          maxAcked.merge(node, size, Math::max);
          acksFrom(node).release();
        } else {
          seenSenders.add(node);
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
      if (wireGuard != null) {
        wireGuard.close();
      }
      threads.shutdownNow();
    }
  }
}
