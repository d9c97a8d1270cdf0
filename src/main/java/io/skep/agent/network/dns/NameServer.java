package io.skep.agent.network.dns;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.netlink.ContainerSockets;
import io.skep.agent.network.state.Endpoints;
import io.skep.protocol.OverlayNetwork;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;

/**
 * The node's DNS server. Resolves service and task names for local containers, each only in its own
 * networks, and hands other queries to {@link ExternalNames}.
 */
public final class NameServer implements Closeable {
  /** The DNS records, and the containers whose networks are set up, by each of their addresses. */
  public record DnsData(NameTable names, Map<String, NetworkedContainer> clients) {
    public static DnsData of(
        Endpoints endpoints, List<OverlayNetwork> networks, List<NetworkedContainer> containers) {
      Map<String, NetworkedContainer> clients = new HashMap<>();
      for (NetworkedContainer container : containers) {
        container.all().forEach(address -> clients.put(address, container)); // every address
      }
      List<String> ids = networks.stream().map(OverlayNetwork::id).toList();
      return new DnsData(new NameTable(endpoints, ids), Map.copyOf(clients));
    }

    /** Falls back to the managers' data for a container that the engine has not listed yet. */
    Optional<NetworkedContainer> client(String address) {
      return Optional.ofNullable(clients.get(address)).or(() -> names.containerAt(address));
    }
  }

  private final Duration unknownClientTimeout;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, NameServerPorts> ports = new HashMap<>();
  private @Nullable DnsData data;
  private @Nullable NameServerPorts gatewayPorts;
  private long gatewayPid;

  /** A query from an unknown address waits this long for an update that contains the address. */
  public NameServer(Duration unknownClientTimeout) {
    this.unknownClientTimeout = unknownClientTimeout;
  }

  /** Listens at exactly these host addresses; throws if an address cannot be bound. */
  public void listen(Set<String> addresses) throws IOException {
    for (var iterator = ports.entrySet().iterator(); iterator.hasNext(); ) {
      Map.Entry<String, NameServerPorts> each = iterator.next();
      if (!addresses.contains(each.getKey())) {
        each.getValue().close();
        iterator.remove();
      }
    }
    for (String address : addresses) {
      if (!ports.containsKey(address)) {
        ports.put(address, NameServerPorts.open(address, threads, this::answer));
      }
    }
  }

  /** Listens in the network namespace of the overlay gateways, given a PID in it; 0 to stop. */
  public void listenAtGateways(long pid) throws IOException {
    if (pid == gatewayPid) {
      return;
    }
    if (gatewayPorts != null) {
      gatewayPorts.close();
      gatewayPorts = null;
    }
    gatewayPid = 0;
    if (pid != 0) {
      InetSocketAddress wildcard = new InetSocketAddress(NameServerPorts.PORT);
      gatewayPorts =
          ContainerSockets.open(pid, () -> NameServerPorts.bind(wildcard, threads, this::answer));
      gatewayPorts.serve();
      gatewayPid = pid;
    }
  }

  public synchronized void update(DnsData next) {
    data = next;
    notifyAll();
  }

  /** Returns the current data once it includes the client, or after the timeout. */
  private synchronized @Nullable DnsData awaitClient(String client) throws InterruptedException {
    long deadline = System.nanoTime() + unknownClientTimeout.toNanos();
    while (true) {
      DnsData current = data;
      long remainingMillis = (deadline - System.nanoTime()) / 1_000_000;
      if ((current != null && current.clients().containsKey(client)) || remainingMillis <= 0) {
        return current;
      }
      wait(remainingMillis);
    }
  }

  private byte[] answer(byte[] query, InetAddress from, boolean overTcp)
      throws InterruptedException, IOException {
    Message request = DnsResponses.tryParse(query).orElse(null);
    if (request == null) {
      return new byte[0];
    }
    Record question = request.getQuestion();
    DnsData current = awaitClient(from.getHostAddress());
    NetworkedContainer client =
        current == null ? null : current.client(from.getHostAddress()).orElse(null);
    if (question == null || current == null || client == null) {
      return DnsResponses.error(request, Rcode.REFUSED);
    }
    Optional<byte[]> swarmAnswer =
        DnsResponses.resolve(
            request, current.names(), client.addresses().keySet(), client.links(), overTcp);
    return swarmAnswer.orElseGet(
        () -> ExternalNames.answer(request, query, client, current.names(), overTcp));
  }

  @Override
  public void close() throws IOException {
    listen(Set.of());
    listenAtGateways(0);
    threads.shutdownNow();
  }
}
