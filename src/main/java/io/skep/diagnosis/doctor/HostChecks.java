package io.skep.diagnosis.doctor;

import io.skep.agent.network.datapath.Requirements;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.node.ManagerHints;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The {@code skep doctor} checks of this host: kernel, free disk space, manager ports. */
final class HostChecks {
  private static final long MIN_FREE_BYTES = 1L << 30;
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  private HostChecks() {}

  static Check kernel(Optional<? extends ExaminedNode> node) throws InterruptedException {
    return (node.isPresent() ? node.get().missingNetworkSupport() : Requirements.missing())
        .map(
            why ->
                Check.error(
                    "kernel",
                    "No overlay networks: "
                        + why
                        + ". The daemon needs root, and \"apt install iptables nftables\"."))
        .orElse(Check.ok("kernel", "Linux " + System.getProperty("os.version")));
  }

  static Check disk(String name, Path directory) {
    long free = directory.toFile().getUsableSpace();
    String message = "%d MiB are free in %s".formatted(free >> 20, directory);
    return free >= MIN_FREE_BYTES
        ? Check.ok(name, message)
        : Check.warning(
            name,
            "Only "
                + message
                + ": make room, see \"docker system df\" and the setting skep.retention.");
  }

  /** Checks that this node can connect to the managers' ports. */
  static Check ports(ExaminedNode node, Executor executor) {
    Set<String> addresses = new TreeSet<>(node.state().managers());
    node.asManager()
        .ifPresent(
            manager -> {
              addresses.clear(); // The stored addresses may belong to former managers.
              manager.view().nodes().values().stream()
                  .map(each -> each.value().managerStatus())
                  .filter(Objects::nonNull)
                  .forEach(each -> addresses.add(each.address()));
              manager.journal().managers().members().forEach(each -> addresses.add(each.address()));
            });
    List<String> unreachable =
        addresses.stream()
            .map(each -> CompletableFuture.supplyAsync(() -> connectError(each), executor))
            .toList()
            .stream()
            .flatMap(each -> each.join().stream())
            .toList();
    return unreachable.isEmpty()
        ? Check.ok("ports", String.join(", ", addresses))
        : Check.error(
            "ports",
            "This node does not reach "
                + String.join(", ", unreachable)
                + ": run \"systemctl start skep\" there, or open these TCP ports in the firewall. "
                + ManagerHints.ADVICE);
  }

  private static Optional<String> connectError(String address) {
    URI uri = URI.create("tcp://" + address);
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()), CONNECT_TIMEOUT_MILLIS);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(address + " (" + e.getMessage() + ")");
    }
  }
}
