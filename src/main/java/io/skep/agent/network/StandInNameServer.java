package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.NameServer.Knowledge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Answers the names that a daemon knew when it ended, until the next one takes over. Ends by itself
 * when the host has no overlay network any more, and none of those containers.
 */
public final class StandInNameServer {
  private static final long LOOK_MILLIS = 10_000;
  private static final Path DEVICES = Path.of("/proc/sys/net/ipv4/conf");

  private StandInNameServer() {}

  /** Runs it; takes no arguments. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    NameRecords records = NameRecords.read(StandIn.RECORDS);
    try (NameServer server = new NameServer(Duration.ZERO);
        InnerResolvers inner = new InnerResolvers()) {
      Knowledge knowledge = records.knowledge();
      server.know(knowledge);
      server.listenIn(GatewayNamespace.find().map(ProcessHandle::pid).orElse(0L));
      inner.open(knowledge.names(), records.containers(), records.addresses());
      server.listen(records.addresses());
      while (hasOverlays() || records.containers().stream().anyMatch(StandInNameServer::runs)) {
        Thread.sleep(LOOK_MILLIS);
      }
    }
    GatewayAlignment.align(Gateways.NONE, Links.read(0));
    GatewayNamespace.end();
  }

  private static boolean runs(NetworkedContainer container) {
    return ProcessHandle.of(container.pid()).isPresent();
  }

  private static boolean hasOverlays() throws IOException {
    try (var devices = Files.list(DEVICES)) {
      return devices.anyMatch(device -> OverlayNames.isOverlay(device.getFileName().toString()));
    }
  }
}
