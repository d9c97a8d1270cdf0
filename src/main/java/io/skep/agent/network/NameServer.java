package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.netlink.ContainerSockets;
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
 * networks, and hands other queries to {@link OutsideNames}.
 */
final class NameServer implements Closeable {
  /** The records, and the containers whose networks are set up, by each of their addresses. */
  record Knowledge(NameTable names, Map<String, NetworkedContainer> clients) {
    static Knowledge of(
        Endpoints endpoints, List<OverlayNetwork> networks, List<NetworkedContainer> containers) {
      Map<String, NetworkedContainer> clients = new HashMap<>();
      for (NetworkedContainer container : containers) {
        container.all().forEach(address -> clients.put(address, container));
      }
      List<String> ids = networks.stream().map(OverlayNetwork::id).toList();
      return new Knowledge(new NameTable(endpoints, ids), Map.copyOf(clients));
    }

    /** Falls back to the managers' state for a container that the engine has not listed yet. */
    Optional<NetworkedContainer> client(String address) {
      return Optional.ofNullable(clients.get(address)).or(() -> names.holder(address));
    }
  }

  private final Duration patience;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, NameServerPorts> ports = new HashMap<>();
  private @Nullable Knowledge knowledge;
  private @Nullable NameServerPorts gateways;
  private long namespace;

  /** The timeout is how long a query from an unknown address waits for an update that knows it. */
  NameServer(Duration patience) {
    this.patience = patience;
  }

  /**
   * Listens at exactly these addresses of the host.
   *
   * @throws IOException if another program has the port, or the host does not have an address
   */
  void listen(Set<String> addresses) throws IOException {
    for (var all = ports.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<String, NameServerPorts> each = all.next();
      if (!addresses.contains(each.getKey())) {
        each.getValue().close();
        all.remove();
      }
    }
    for (String address : addresses) {
      if (!ports.containsKey(address)) {
        ports.put(address, NameServerPorts.open(address, threads, this::answer));
      }
    }
  }

  /** Listens at all overlay gateways, given the PID of the {@link GatewayNamespace}; 0 for none. */
  void listenIn(long pid) throws IOException {
    if (pid == namespace) {
      return;
    }
    if (gateways != null) {
      gateways.close();
      gateways = null;
    }
    namespace = 0;
    if (pid != 0) {
      InetSocketAddress all = new InetSocketAddress(NameServerPorts.PORT);
      gateways = ContainerSockets.open(pid, () -> NameServerPorts.bind(all, threads, this::answer));
      gateways.serve();
      namespace = pid;
    }
  }

  synchronized void know(Knowledge next) {
    knowledge = next;
    notifyAll();
  }

  /** Returns the current data once it includes the client, or after the timeout. */
  private synchronized @Nullable Knowledge about(String client) throws InterruptedException {
    long end = System.nanoTime() + patience.toNanos();
    while (true) {
      Knowledge now = knowledge;
      long left = (end - System.nanoTime()) / 1_000_000;
      if ((now != null && now.clients().containsKey(client)) || left <= 0) {
        return now;
      }
      wait(left);
    }
  }

  private byte[] answer(byte[] query, InetAddress from, boolean overTcp)
      throws InterruptedException, IOException {
    Message asked = NameAnswers.query(query).orElse(null);
    if (asked == null) {
      return new byte[0];
    }
    Record question = asked.getQuestion();
    Knowledge now = about(from.getHostAddress());
    NetworkedContainer client = now == null ? null : now.client(from.getHostAddress()).orElse(null);
    if (question == null || now == null || client == null) {
      return NameAnswers.error(asked, Rcode.REFUSED);
    }
    Optional<byte[]> known =
        NameAnswers.of(asked, now.names(), client.addresses().keySet(), client.links(), overTcp);
    return known.orElseGet(() -> OutsideNames.answer(asked, query, client, now.names(), overTcp));
  }

  @Override
  public void close() throws IOException {
    listen(Set.of());
    listenIn(0);
    threads.shutdownNow();
  }
}
