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
 * Takes the questions of one container before the engine's resolver does, inside the container's
 * network namespace.
 *
 * <p>The engine knows the host names of its own node's containers, and would answer with these
 * alone where tasks on other nodes or a service have the same name. With the option {@code ndots}
 * it passes on no name without a dot. So the swarm's names are answered here. The rest goes to the
 * engine, which knows its local networks and asks the {@link NameServer} for all else, but for the
 * {@link GatewayNames}. If the container has lost the network in which it did so, a second port
 * here takes those questions.
 */
final class InnerResolver implements Closeable {
  private static final String ENGINE = "127.0.0.11";

  /** Questions from this address reach the engine. */
  private static final String PASSED_ON = "127.0.0.12";

  /** Above the ports that the kernel gives to clients. */
  private static final int PORT = 61_953;

  /** The rule that brings a container's questions here. */
  private static final String REDIRECT =
      "ip daddr %s ip saddr != %s meta l4proto { tcp, udp } th dport 53 dnat ip to %s:%d"
          .formatted(ENGINE, PASSED_ON, ENGINE, PORT);

  /** The rule that lets clients try again, not fail, between a daemon and its stand-in. */
  static final String NO_REFUSAL =
      "ip saddr %s ip daddr != %s icmp type destination-unreachable drop"
          .formatted(ENGINE, PASSED_ON);

  /** After this time, the engine has answered the questions of a container's first moment. */
  private static final Duration FIRST_MOMENT = Duration.ofSeconds(5);

  /** The engine keeps three servers, of which the node's own is one. */
  private static final int KEPT_SERVERS = 2;

  /** The engine tries three servers for 4 s each. */
  private static final int ENGINE_MILLIS = 12_000;

  /** How long the engine may take for a name of its own networks. */
  private static final int LOCAL_MILLIS = 1_000;

  private record Known(NameTable names, NetworkedContainer container, GatewayNames hidden) {}

  private final Semaphore passing;
  private final NameServerPorts ports;
  private final Executor threads;
  private @Nullable NameServerPorts outside;
  private volatile Known known;

  /**
   * Begins to answer.
   *
   * @param passing limits the questions that wait for the engine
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
   * Returns the rules that bring the container's questions here.
   *
   * @param stray whether the engine asks an address at which nobody answers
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

  /** Does what the engine would if the gateway network had no names. */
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
        // The next may answer.
      }
    }
    return OutsideNames.answer(asked, query, client, now.names(), overTcp);
  }

  /** Asks a server from inside the container; {@code own} is empty for any address. */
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
   * Brings the sockets here that began to ask before a container had its rules. Proxies keep theirs
   * for good, and would get no answers while the engine hangs.
   */
  static void takeOverEarlySockets(long pid) {
    StaleConnections.forgetAfter(FIRST_MOMENT, pid, InnerResolver::goesToEngine);
  }

  /** One that still waits for its answer stays, since it would lose that. */
  private static boolean goesToEngine(Connection connection) {
    return connection.protocol() == TrackedConnections.UDP
        && connection.answered()
        && connection.server().getHostAddress().equals(ENGINE)
        && connection.serverPort() != PORT
        && connection.serverPort() != PORT + 1;
  }
}
