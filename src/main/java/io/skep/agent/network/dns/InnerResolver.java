package io.skep.agent.network.dns;

import static io.skep.agent.network.datapath.VirtualIps.ENGINE_RESOLVER;
import static io.skep.agent.network.datapath.VirtualIps.FORWARD_SOURCE;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.netlink.ContainerSockets;
import io.skep.agent.network.datapath.StaleConnections;
import io.skep.agent.network.datapath.TrackedConnections;
import io.skep.agent.network.datapath.TrackedConnections.Connection;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;

/**
 * A DNS server inside one container's network namespace, which intercepts the container's queries
 * before the engine's resolver gets them.
 *
 * <p>The engine knows only the containers on its own node, and would return just those for a name
 * that a service or remote tasks share. With {@code ndots} set, it also forwards no name without a
 * dot. So the swarm's names are answered here. Other queries, except those for {@link
 * GwBridgeNames}, go to the engine, which resolves its local networks and forwards the rest to the
 * node's {@link NameServer}. If the container was disconnected from the network through which the
 * engine forwards, a second port here receives those queries.
 */
final class InnerResolver implements Closeable {
  /** Above the kernel's range of ephemeral ports. */
  private static final int PORT = 61_953;

  /** The nftables rule that redirects queries here, except this server's own (FORWARD_SOURCE). */
  private static final String REDIRECT_RULE =
      "ip daddr %s ip saddr != %s meta l4proto { tcp, udp } th dport 53 dnat ip to %s:%d"
          .formatted(ENGINE_RESOLVER, FORWARD_SOURCE, ENGINE_RESOLVER, PORT);

  /** By this time the engine has answered the queries sent before the redirect existed. */
  private static final Duration STARTUP_PERIOD = Duration.ofSeconds(5);

  /** The engine uses only three upstream servers, and the node's name server is one of them. */
  private static final int MAX_USER_SERVERS = 2;

  /** The engine tries three servers for 4 s each. */
  private static final int ENGINE_TIMEOUT_MILLIS = 12_000;

  /** The timeout for a name in one of the engine's local networks. */
  private static final int LOCAL_TIMEOUT_MILLIS = 1_000;

  private record DnsView(
      NameTable names, NetworkedContainer container, GwBridgeNames gatewayNames) {}

  private final Semaphore forwardPermits;
  private final NameServerPorts ports;
  private final Executor threads;
  private @Nullable NameServerPorts upstreamPorts;
  private volatile DnsView view;

  /**
   * Starts to serve; throws if the container has ended, or uses the port itself. The permits limit
   * the number of queries that wait for the engine.
   */
  InnerResolver(
      NameTable names,
      NetworkedContainer container,
      GwBridgeNames gatewayNames,
      Executor threads,
      Semaphore forwardPermits)
      throws IOException {
    this.forwardPermits = forwardPermits;
    this.threads = threads;
    this.view = new DnsView(names, container, gatewayNames);
    InetSocketAddress address = new InetSocketAddress(ENGINE_RESOLVER, PORT);
    this.ports =
        ContainerSockets.open(
            container.pid(),
            () ->
                NameServerPorts.bind(
                    address, threads, (query, from, overTcp) -> answer(query, overTcp)));
    ports.serve();
  }

  /**
   * Returns the nftables rules that redirect the container's queries here, and also those that the
   * engine forwards, if it cannot reach its upstream server.
   */
  List<String> rules(NetworkedContainer container, boolean upstreamUnreachable) throws IOException {
    if (!upstreamUnreachable) {
      return List.of(REDIRECT_RULE);
    }
    if (upstreamPorts == null) {
      InetSocketAddress address = new InetSocketAddress(ENGINE_RESOLVER, PORT + 1);
      upstreamPorts =
          ContainerSockets.open(
              container.pid(),
              () ->
                  NameServerPorts.bind(
                      address,
                      threads,
                      (query, from, overTcp) -> answerAsUpstream(query, overTcp)));
      upstreamPorts.serve();
    }
    return List.of(
        REDIRECT_RULE,
        "ip daddr %s meta l4proto { tcp, udp } th dport 53 dnat ip to %s:%d"
            .formatted(container.resolver(), ENGINE_RESOLVER, PORT + 1)); // the node's name server
  }

  private byte[] answerAsUpstream(byte[] query, boolean overTcp) throws IOException {
    DnsView current = view;
    return ExternalNames.answer(
        new Message(query), query, current.container(), current.names(), overTcp);
  }

  void update(NameTable names, NetworkedContainer container, GwBridgeNames gatewayNames) {
    view = new DnsView(names, container, gatewayNames);
  }

  private byte[] answer(byte[] query, boolean overTcp) throws IOException, InterruptedException {
    DnsView current = view;
    Message request = new Message(query);
    Optional<byte[]> swarmAnswer =
        DnsResponses.resolve(
            request,
            current.names(),
            current.container().addresses().keySet(),
            current.container().links(),
            overTcp);
    if (swarmAnswer.isPresent()) {
      return swarmAnswer.get();
    }
    forwardPermits.acquire();
    try {
      if (current.gatewayNames().mustHide(request, current.container())) {
        return resolveWithoutGatewayNames(request, query, current, overTcp);
      }
      long pid = current.container().pid();
      byte[] answer =
          forward(pid, FORWARD_SOURCE, ENGINE_RESOLVER, query, overTcp, ENGINE_TIMEOUT_MILLIS);
      // After a SERVFAIL, try the user's third name server, which the engine ignores.
      List<String> servers = current.container().nameservers();
      return servers.size() > MAX_USER_SERVERS
              && answer.length > 3
              && (answer[3] & 0xf) == Rcode.SERVFAIL
          ? forward(pid, "", servers.get(MAX_USER_SERVERS), query, overTcp, Upstream.TIMEOUT_MILLIS)
          : answer;
    } catch (IOException e) {
      return DnsResponses.error(request, Rcode.SERVFAIL);
    } finally {
      forwardPermits.release();
    }
  }

  /** Resolves a name as the engine would if {@code docker_gwbridge} had no names. */
  private static byte[] resolveWithoutGatewayNames(
      Message request, byte[] query, DnsView current, boolean overTcp) {
    NetworkedContainer client = current.container();
    Optional<byte[]> local =
        GwBridgeNames.resolveInLocalNetworks(
            request,
            client,
            qualified ->
                forward(
                    client.pid(),
                    FORWARD_SOURCE,
                    ENGINE_RESOLVER,
                    qualified,
                    overTcp,
                    LOCAL_TIMEOUT_MILLIS));
    if (local.isPresent()) {
      return local.get();
    }
    for (String server : client.nameservers()) {
      try {
        return forward(client.pid(), "", server, query, overTcp, Upstream.TIMEOUT_MILLIS);
      } catch (IOException e) {
        // Tries the next server.
      }
    }
    return ExternalNames.answer(request, query, client, current.names(), overTcp);
  }

  /** Queries a server from inside the container. An empty source address means any. */
  private static byte[] forward(
      long pid, String source, String server, byte[] query, boolean overTcp, int timeoutMillis)
      throws IOException {
    InetSocketAddress from =
        source.isEmpty() ? new InetSocketAddress(0) : new InetSocketAddress(source, 0);
    InetSocketAddress to = new InetSocketAddress(server, NameServerPorts.PORT);
    if (overTcp) {
      try (SocketChannel channel = ContainerSockets.open(pid, SocketChannel::open)) {
        return Upstream.queryTcp(channel.bind(from).socket(), to, query, timeoutMillis);
      }
    }
    return Upstream.queryUdp(
        ContainerSockets.open(pid, () -> new DatagramSocket(from)), to, query, timeoutMillis);
  }

  @Override
  public void close() throws IOException {
    ports.close();
    if (upstreamPorts != null) {
      upstreamPorts.close();
    }
  }

  /**
   * Flushes the conntrack entries of UDP sockets that queried before the redirect existed. Proxies
   * reuse such sockets forever, and would get no answers whenever the engine hangs.
   */
  static void flushBypassingSockets(long pid) {
    StaleConnections.flushAfter(STARTUP_PERIOD, pid, InnerResolver::goesToEngine);
  }

  /** Skips a flow that has had no reply yet, because flushing it would lose the reply. */
  private static boolean goesToEngine(Connection connection) {
    return connection.protocol() == TrackedConnections.IPPROTO_UDP
        && connection.hasSeenReply()
        && connection.server().getHostAddress().equals(ENGINE_RESOLVER)
        && connection.serverPort() != PORT
        && connection.serverPort() != PORT + 1;
  }
}
