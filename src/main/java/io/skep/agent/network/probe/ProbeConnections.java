package io.skep.agent.network.probe;

import io.skep.agent.network.probe.FirewallProbe.Endpoint;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.ProtocolFamily;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * The client and server sockets for one attempt at some firewall probes. They are opened in the
 * network namespaces of a {@link ProbeHost}, which simulates this host.
 */
final class ProbeConnections implements Closeable {
  private static final int BACKLOG = 1024;
  private static final int MAX_BIND_ATTEMPTS = 100;
  private static final Duration BIND_RETRY_DELAY = Duration.ofMillis(20);

  private final Function<Endpoint, ProbeNamespace> namespaces;
  private final Selector selector = Selector.open();
  private final List<Closeable> opened = new ArrayList<>();
  private final Set<String> servers = new HashSet<>();

  /** A UDP probe carries its index in this list. */
  private final List<FirewallProbe> probes = new ArrayList<>();

  private final Set<FirewallProbe> passed = new HashSet<>();
  private int refusedCount;

  ProbeConnections(Function<Endpoint, ProbeNamespace> namespaces) throws IOException {
    this.namespaces = namespaces;
  }

  /** Sends the first packet of a probe from the given source port. */
  void begin(FirewallProbe probe, int sourcePort) throws IOException {
    probes.add(probe);
    serve(probe);
    Endpoint from = probe.from();
    SocketAddress to = probe.to().socketAddress(probe.to().port());
    try {
      if (probe.protocol().equals("tcp")) {
        SocketChannel client = open(from, () -> SocketChannel.open(family(from)));
        client.setOption(StandardSocketOptions.SO_LINGER, 0).bind(from.socketAddress(sourcePort));
        if (client.connect(to)) {
          passed.add(probe);
        } else {
          client.register(selector, SelectionKey.OP_CONNECT, probe);
        }
      } else {
        DatagramChannel client = open(from, () -> DatagramChannel.open(family(from)));
        client.bind(from.socketAddress(sourcePort)).register(selector, SelectionKey.OP_READ, probe);
        client.send(ByteBuffer.allocate(Integer.BYTES).putInt(0, probes.size() - 1), to);
      }
    } catch (SocketException byFirewall) {
      refusedCount++;
    }
  }

  /** Opens the probe's server socket. TCP needs no accept, as the kernel does the handshake. */
  private void serve(FirewallProbe probe) throws IOException {
    Endpoint endpoint = probe.dnatTarget();
    if (!servers.add(probe.protocol() + endpoint)) {
      return;
    }
    if (probe.protocol().equals("tcp")) {
      ServerSocketChannel server = open(endpoint, () -> ServerSocketChannel.open(family(endpoint)));
      retryBind(() -> server.bind(endpoint.socketAddress(endpoint.port()), BACKLOG));
    } else {
      DatagramChannel server = open(endpoint, () -> DatagramChannel.open(family(endpoint)));
      retryBind(() -> server.bind(endpoint.socketAddress(endpoint.port())))
          .register(selector, SelectionKey.OP_READ);
    }
  }

  /** Retries a bind: a child process that is starting briefly holds copies of closed sockets. */
  static <T> T retryBind(ProbeNamespace.Opener<T> binding) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return binding.open();
      } catch (BindException e) {
        if (attempt == MAX_BIND_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(BIND_RETRY_DELAY.toNanos());
      }
    }
  }

  private <T extends SelectableChannel> T open(Endpoint endpoint, ProbeNamespace.Opener<T> opener)
      throws IOException {
    T channel = namespaces.apply(endpoint).openInside(opener);
    opened.add(channel);
    channel.configureBlocking(false);
    return channel;
  }

  private static ProtocolFamily family(Endpoint end) {
    return end.isIpv6() ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET;
  }

  /** Returns the probes that have passed, once all are done or nothing happens for the timeout. */
  Set<FirewallProbe> await(Duration idleTimeout) throws IOException {
    while (passed.size() + refusedCount < probes.size()
        && selector.select(idleTimeout.toMillis()) > 0) {
      for (SelectionKey key : selector.selectedKeys()) {
        try {
          handleReady(key);
        } catch (SocketException byFirewall) {
          refusedCount++;
        }
      }
      selector.selectedKeys().clear();
    }
    return passed;
  }

  private void handleReady(SelectionKey key) throws IOException {
    if (key.attachment() instanceof FirewallProbe probe) {
      key.cancel();
      if (!(key.channel() instanceof SocketChannel client) || client.finishConnect()) {
        passed.add(probe);
      }
    } else if (key.channel() instanceof DatagramChannel server) {
      ByteBuffer data = ByteBuffer.allocate(Integer.BYTES);
      SocketAddress client = server.receive(data);
      if (client != null) {
        FirewallProbe probe = probes.get(data.getInt(0));
        if (probe.isOneWay()) {
          passed.add(probe);
        } else {
          server.send(data.flip(), client);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    selector.close();
    for (Closeable each : opened) {
      each.close();
    }
  }
}
