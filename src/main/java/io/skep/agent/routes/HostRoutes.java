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

/** Reads the routes of this host, for the description of its node. Thread-safe. */
public final class HostRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(HostRoutes.class);

  /** A router may have the million routes of the internet. */
  private static final int MOST_ROUTES = 20_000;

  /** The main table of IPv4, which is cheap to read. */
  private static final Path MAIN_TABLE = Path.of("/proc/net/route");

  private static final int MOST_BYTES = 1 << 16;
  private static final Duration LOOK = Duration.ofSeconds(3);

  private final SteadyRoutes steady = new SteadyRoutes();
  private final long began = System.nanoTime();

  /**
   * Returns the routes to report.
   *
   * @param networks asks the engine for {@code GET /networks}
   */
  public synchronized List<HostRoute> read(Supplier<JsonNode> networks) {
    // The engine is asked last, so that it lists a bridge whose route has just appeared.
    List<HostRoute> present = new ArrayList<>(ofHost());
    present.addAll(RouteTable.ofEngine(networks.get()));
    return steady.report(present, Duration.ofNanos(System.nanoTime() - began));
  }

  /** Returns all that the host is known to reach at this moment: its routes and its peers. */
  public static List<HostRoute> reached() {
    List<HostRoute> all = new ArrayList<>(ofHost());
    all.addAll(HostPeers.read());
    return all;
  }

  /** A VPN often has a table of its own. */
  private static List<HostRoute> ofHost() {
    try {
      Map<Integer, String> devices = new HashMap<>();
      Links.read(0).byName().forEach((name, link) -> devices.put(link.index(), name));
      return RouteTable.ofHost(Route.first(MOST_ROUTES), devices);
    } catch (IOException e) {
      LOG.debug("cannot list the routes of this host", e);
      return List.of();
    }
  }

  /** Starts a thread that tells when the main table has changed, until it is interrupted. */
  public static Thread watch(Runnable changed) {
    return Thread.ofVirtual().name("host-routes").start(() -> poll(changed));
  }

  private static void poll(Runnable changed) {
    try {
      byte[] before = mainTable();
      while (true) {
        Thread.sleep(LOOK);
        byte[] now = mainTable();
        if (!Arrays.equals(before, now)) {
          changed.run();
        }
        before = now;
      }
    } catch (InterruptedException | IOException e) {
      LOG.trace("stopped watching the routes of this host", e);
    }
  }

  private static byte[] mainTable() throws IOException {
    try (InputStream table = Files.newInputStream(MAIN_TABLE)) {
      return table.readNBytes(MOST_BYTES);
    }
  }
}
