package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.netlink.ContainerSockets;
import io.skep.agent.network.TrackedConnections.Connection;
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
 * GatewayNames}, go to the engine, which resolves its local networks and forwards the rest to the
 * node's {@link NameServer}. If the container was disconnected from the network through which the
 * engine forwards, a second port here receives those queries.
 */
final class InnerResolver implements Closeable {
  private static final String ENGINE = "127.0.0.11";

  /** The source address of forwarded queries, which are not redirected and reach the engine. */
  private static final String PASSED_ON = "127.0.0.12";

  /** Above the kernel's range of ephemeral ports. */
  private static final int PORT = 61_953;

  /** The nftables rule that redirects the container's queries here. */
  private static final String REDIRECT =
      "ip daddr %s ip saddr != %s meta l4proto { tcp, udp } th dport 53 dnat ip to %s:%d"
          .formatted(ENGINE, PASSED_ON, ENGINE, PORT);

  /** Hides ICMP errors while no process has the port, so that clients retry rather than fail. */
  static final String NO_REFUSAL =
      "ip saddr %s ip daddr != %s icmp type destination-unreachable drop"
          .formatted(ENGINE, PASSED_ON);

  /** By this time the engine has answered the queries sent before the redirect existed. */
  private static final Duration FIRST_MOMENT = Duration.ofSeconds(5);

  /** The engine uses only three upstream servers, and the node's name server is one of them. */
  private static final int KEPT_SERVERS = 2;

  /** The engine tries three servers for 4 s each. */
  private static final int ENGINE_MILLIS = 12_000;

  /** The timeout for a name in one of the engine's local networks. */
  private static final int LOCAL_MILLIS = 1_000;

  private record Known(NameTable names, NetworkedContainer container, GatewayNames hidden) {}

  private final Semaphore passing;
  private final NameServerPorts ports;
  private final Executor threads;
  private @Nullable NameServerPorts outside;
  private volatile Known known;

  /**
   * Starts to serve.
   *
   * @param passing limits the number of queries that wait for the engine
   * @throws IOException if the container has ended, or uses the port itself
   */
  InnerResolver(
      NameTable names,
      NetworkedContainer container,
      GatewayNames hidden,
      Executor threads,
      Semaphore passing)
      throws IOException {
    this.passing = passing;
    this.threads = threads;
    this.known = new Known(names, container, hidden);
    InetSocketAddress at = new InetSocketAddress(ENGINE, PORT);
    this.ports =
        ContainerSockets.open(
            container.pid(),
            () ->
                NameServerPorts.bind(
                    at, threads, (query, from, overTcp) -> answer(query, overTcp)));
    ports.serve();
  }

  /**
   * Returns the nftables rules that redirect the container's queries here.
   *
   * @param stray whether the engine forwards to an address at which no server is reachable
   */
  List<String> rules(NetworkedContainer container, boolean stray) throws IOException {
    if (!stray) {
      return List.of(REDIRECT);
    }
    if (outside == null) {
      InetSocketAddress at = new InetSocketAddress(ENGINE, PORT + 1);
      outside =
          ContainerSockets.open(
              container.pid(),
              () ->
                  NameServerPorts.bind(
                      at, threads, (query, from, overTcp) -> outside(query, overTcp)));
      outside.serve();
    }
    return List.of(
        REDIRECT,
        "ip daddr %s meta l4proto { tcp, udp } th dport 53 dnat ip to %s:%d"
            .formatted(container.resolver(), ENGINE, PORT + 1));
  }

  private byte[] outside(byte[] query, boolean overTcp) throws IOException {
    Known now = known;
    return OutsideNames.answer(new Message(query), query, now.container(), now.names(), overTcp);
  }

  void know(NameTable names, NetworkedContainer container, GatewayNames hidden) {
    known = new Known(names, container, hidden);
  }

  private byte[] answer(byte[] query, boolean overTcp) throws IOException, InterruptedException {
    Known now = known;
    Message asked = new Message(query);
    Optional<byte[]> own =
        NameAnswers.of(
            asked,
            now.names(),
            now.container().addresses().keySet(),
            now.container().links(),
            overTcp);
    if (own.isPresent()) {
      return own.get();
    }
    passing.acquire();
    try {
      if (now.hidden().hide(asked, now.container())) {
        return pastGatewayNetwork(asked, query, now, overTcp);
      }
      long pid = now.container().pid();
      byte[] answer = ask(pid, PASSED_ON, ENGINE, query, overTcp, ENGINE_MILLIS);
      List<String> servers = now.container().nameservers();
      return servers.size() > KEPT_SERVERS
              && answer.length > 3
              && (answer[3] & 0xf) == Rcode.SERVFAIL
          ? ask(pid, "", servers.get(KEPT_SERVERS), query, overTcp, Upstream.LIMIT_MILLIS)
          : answer;
    } catch (IOException e) {
      return NameAnswers.error(asked, Rcode.SERVFAIL);
    } finally {
      passing.release();
    }
  }

  /** Resolves a name as the engine would if {@code docker_gwbridge} had no names. */
  private static byte[] pastGatewayNetwork(
      Message asked, byte[] query, Known now, boolean overTcp) {
    NetworkedContainer client = now.container();
    Optional<byte[]> local =
        GatewayNames.inLocalNetworks(
            asked,
            client,
            other -> ask(client.pid(), PASSED_ON, ENGINE, other, overTcp, LOCAL_MILLIS));
    if (local.isPresent()) {
      return local.get();
    }
    for (String server : client.nameservers()) {
      try {
        return ask(client.pid(), "", server, query, overTcp, Upstream.LIMIT_MILLIS);
      } catch (IOException e) {
        // Tries the next server.
      }
    }
    return OutsideNames.answer(asked, query, client, now.names(), overTcp);
  }

  /** Queries a server from inside the container. An empty source address means any. */
  private static byte[] ask(
      long pid, String own, String server, byte[] query, boolean overTcp, int millis)
      throws IOException {
    InetSocketAddress from =
        own.isEmpty() ? new InetSocketAddress(0) : new InetSocketAddress(own, 0);
    InetSocketAddress to = new InetSocketAddress(server, NameServerPorts.PORT);
    if (overTcp) {
      try (SocketChannel channel = ContainerSockets.open(pid, SocketChannel::open)) {
        return Upstream.overTcp(channel.bind(from).socket(), to, query, millis);
      }
    }
    return Upstream.overUdp(
        ContainerSockets.open(pid, () -> new DatagramSocket(from)), to, query, millis);
  }

  @Override
  public void close() throws IOException {
    ports.close();
    if (outside != null) {
      outside.close();
    }
  }

  /**
   * Flushes the conntrack entries of UDP sockets that queried before the redirect existed. Proxies
   * reuse such sockets forever, and would get no answers whenever the engine hangs.
   */
  static void takeOverEarlySockets(long pid) {
    StaleConnections.forgetAfter(FIRST_MOMENT, pid, InnerResolver::goesToEngine);
  }

  /** Skips a flow that has had no reply yet, because flushing it would lose the reply. */
  private static boolean goesToEngine(Connection connection) {
    return connection.protocol() == TrackedConnections.UDP
        && connection.answered()
        && connection.server().getHostAddress().equals(ENGINE)
        && connection.serverPort() != PORT
        && connection.serverPort() != PORT + 1;
  }
}
