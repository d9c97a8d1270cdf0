package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Links;
import io.skep.agent.network.datapath.GatewayNamespace;
import io.skep.agent.network.datapath.GatewayReconciler;
import io.skep.agent.network.dns.InnerResolvers;
import io.skep.agent.network.dns.NameServer;
import io.skep.agent.network.dns.NameServer.DnsData;
import io.skep.agent.network.standin.NameRecords;
import io.skep.agent.network.standin.StandIn;
import io.skep.agent.network.standin.StandInWatch;
import io.skep.agent.network.standin.WatchedTasks;
import io.skep.agent.network.state.Endpoints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * The main class of the stand-in, the process that runs while the Skep daemon is down. Serves the
 * DNS records that the daemon left, and answers other nodes' probes about this node's tasks, until
 * the next daemon stops it. Exits on its own once the host has no overlay networks and none of
 * those containers.
 */
public final class StandInNameServer {
  private static final long POLL_INTERVAL_MILLIS = 10_000;
  private static final Path DEVICES = Path.of("/proc/sys/net/ipv4/conf");

  private StandInNameServer() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    CompletableFuture<Optional<WatchedTasks>> tasks =
        CompletableFuture.supplyAsync(
            StandInNameServer::answerProbes, work -> Thread.ofPlatform().daemon().start(work));
    if (Files.exists(StandIn.DNS_RECORDS_FILE)) {
      serveDns(tasks);
    } else {
      tasks.join().ifPresent(watched -> StandInWatch.start(watched, Map.of(), _ -> {}));
    }
    while (tasks.join().filter(WatchedTasks::isStillNeeded).isPresent()) {
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
  }

  private static void serveDns(CompletableFuture<Optional<WatchedTasks>> tasks)
      throws IOException, InterruptedException {
    NameRecords records = NameRecords.read(StandIn.DNS_RECORDS_FILE);
    try (NameServer server = new NameServer(Duration.ZERO); // never waits for unknown clients
        InnerResolvers resolvers = new InnerResolvers()) { // a DNS server in each container
      DnsData dnsData = records.toDnsData();
      server.update(dnsData);
      server.listenAtGateways(GatewayNamespace.find().map(ProcessHandle::pid).orElse(0L));
      Map<Long, List<String>> nftRulesByPid =
          resolvers.open(dnsData.names(), records.containers(), records.addresses());
      server.listen(records.addresses());
      Consumer<Endpoints> onEndpoints =
          endpoints -> updateRecords(endpoints, records, server, resolvers);
      tasks.join().ifPresent(watched -> StandInWatch.start(watched, nftRulesByPid, onEndpoints));
      while (hasOverlays()
          || records.containers().stream().anyMatch(StandInNameServer::isRunning)) {
        Thread.sleep(POLL_INTERVAL_MILLIS);
      }
    }
    // Nothing uses the overlays any more: remove their gateways and the gateways' namespace.
    GatewayReconciler.removeAll(Links.read(0)); // 0: this process's network namespace
    GatewayNamespace.destroy();
  }

  private static void updateRecords(
      Endpoints endpoints, NameRecords records, NameServer server, InnerResolvers resolvers) {
    DnsData next = DnsData.of(endpoints, records.swarm().networks(), records.containers());
    server.update(next);
    try {
      resolvers.update(next.names(), records.containers());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Only logs a failure, so that DNS is served even if probes cannot be answered. */
  private static Optional<WatchedTasks> answerProbes() {
    try {
      // The daemon sets the property if its release saves the state that watching tasks needs.
      return Boolean.getBoolean(StandIn.WATCHES_PROPERTY)
          ? Optional.of(WatchedTasks.loadAndServe())
          : Optional.empty();
    } catch (IOException | RuntimeException e) {
      LoggerFactory.getLogger(StandInNameServer.class).warn("cannot answer probes", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }

  private static boolean isRunning(NetworkedContainer container) {
    return ProcessHandle.of(container.pid()).isPresent();
  }

  private static boolean hasOverlays() throws IOException {
    try (var devices = Files.list(DEVICES)) {
      return devices.anyMatch(
          device -> OverlayNames.isOverlayBridge(device.getFileName().toString()));
    }
  }
}
