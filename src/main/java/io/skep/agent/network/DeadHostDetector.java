package io.skep.agent.network;

import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Detects hosts that neither accept nor refuse a TCP connection. Thread-safe. */
final class DeadHostDetector {
  private static final int GOSSIP_PORT = 7946;

  /** Allows for one lost SYN, which is retransmitted after a second. */
  private static final int CONNECT_TIMEOUT_MILLIS = 1_300;

  private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

  private record Result(boolean dead, long atNanos) {}

  private final Map<String, Result> results = new ConcurrentHashMap<>();
  private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

  /** Returns the latest result, and probes again in the background if that is too old. */
  boolean isDead(Peer node) {
    String address = node.address();
    Result last = results.get(address);
    if ((last == null || System.nanoTime() - last.atNanos() > PROBE_INTERVAL_NANOS)
        && inFlight.add(address)) {
      Thread.ofVirtual().name("host-probe").start(() -> probe(address));
    }
    return last != null && last.dead();
  }

  private void probe(String address) {
    boolean dead;
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral(address), GOSSIP_PORT),
          CONNECT_TIMEOUT_MILLIS);
      dead = false;
    } catch (ConnectException | IllegalArgumentException e) {
      dead = false;
    } catch (IOException e) {
      dead = true;
    }
    results.put(address, new Result(dead, System.nanoTime()));
    inFlight.remove(address);
  }
}
