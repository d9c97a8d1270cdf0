package io.skep.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Route;
import io.skep.model.spec.node.HostRoute;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads this host's routes, which the node reports in its description. Thread-safe. */
public final class HostRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(HostRoutes.class);

  /** A limit, because a router may hold the full internet table of a million routes. */
  private static final int MAX_ROUTES = 20_000;

  /** The main IPv4 routing table, which is cheap to poll. */
  private static final Path MAIN_TABLE = Path.of("/proc/net/route");

  private static final int MAX_TABLE_BYTES = 1 << 16;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  private final RouteDamper damper = new RouteDamper(); // rate-limits reported changes
  private final long startNanos = System.nanoTime();

  /** Returns the routes to report; the supplier fetches Docker's {@code GET /networks}. */
  public synchronized List<HostRoute> read(Supplier<JsonNode> networks) {
    // Query the engine last, so that it lists any bridge whose route has just appeared.
    List<HostRoute> current = new ArrayList<>(kernelRoutes());
    current.addAll(RouteTable.ofEngine(networks.get()));
    return damper.report(current, Duration.ofNanos(System.nanoTime() - startNanos));
  }

  /** Returns the host's current routes, and the addresses of the peers that it talks to. */
  public static List<HostRoute> routesAndPeers() {
    List<HostRoute> all = new ArrayList<>(kernelRoutes());
    all.addAll(HostPeers.read());
    return all;
  }

  /** Reads all routing tables, not only the main one, because a VPN often has its own. */
  private static List<HostRoute> kernelRoutes() {
    try {
      Map<Integer, String> devices = new HashMap<>();
      // 0: this thread's network namespace
      Links.read(0).byName().forEach((name, link) -> devices.put(link.index(), name));
      return RouteTable.ofHost(Route.readUpTo(MAX_ROUTES), devices);
    } catch (IOException e) {
      LOG.debug("cannot list the routes of this host", e);
      return List.of();
    }
  }

  /** Starts a thread that reports each change of the main table, until it is interrupted. */
  public static Thread watch(Runnable onChange) {
    return Thread.ofVirtual().name("host-routes").start(() -> poll(onChange));
  }

  private static void poll(Runnable onChange) {
    try {
      byte[] before = mainTable();
      while (true) {
        Thread.sleep(POLL_INTERVAL);
        byte[] now = mainTable();
        if (!Arrays.equals(before, now)) {
          onChange.run();
        }
        before = now;
      }
    } catch (InterruptedException | IOException e) {
      LOG.trace("stopped watching the routes of this host", e);
    }
  }

  private static byte[] mainTable() throws IOException {
    try (InputStream table = Files.newInputStream(MAIN_TABLE)) {
      return table.readNBytes(MAX_TABLE_BYTES);
    }
  }
}
