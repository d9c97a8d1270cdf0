package io.skep.agent.network.datapath;

import io.skep.agent.engine.NetworkEngine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Checks that this process has the tools, capabilities and kernel for the swarm's networks. */
public final class Requirements {
  private static final List<String> TOOLS = List.of("nft", "iptables", "nsenter", "unshare");
  private static final int CAP_NET_ADMIN = 12;

  private static final Map<String, Integer> CAPABILITIES =
      Map.of(
          "CAP_NET_BIND_SERVICE",
          10,
          "CAP_NET_ADMIN",
          CAP_NET_ADMIN,
          "CAP_SYS_PTRACE",
          19,
          "CAP_SYS_ADMIN",
          21);

  /** Rules with the newest nftables features that Skep uses. They are checked but not applied. */
  private static final String FEATURE_CHECK =
      """
      nft -c -f - <<'END'
      table inet skep_needs {
      map zones { typeof ether saddr : ct original zone; }
      chain c { type nat hook prerouting priority 0;
      fib daddr type local dnat ip to numgen random mod 2 map { 0 : 192.0.2.1, 1 : 192.0.2.2 }
      }
      }
      END
      """;

  /** Caches a success, as the kernel's features do not change until the next boot. */
  private static volatile boolean kernelChecked;

  private Requirements() {}

  /** Describes what a node with this Docker Engine lacks; empty if it meets all requirements. */
  public static Optional<String> missing(NetworkEngine engine) {
    try {
      return engine.isLocal()
          ? missing()
          : Optional.of("this node's engine may be on another host, as it is reached over TCP");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("this node is being stopped");
    }
  }

  public static Optional<String> missing() throws InterruptedException {
    List<String> missing = new ArrayList<>();
    for (String tool : TOOLS) {
      if (!isInstalled(tool)) {
        missing.add("the program " + tool);
      }
    }
    long effective = capabilities("self", "CapEff:");
    CAPABILITIES.forEach(
        (name, bit) -> {
          if ((effective >> bit & 1) == 0) {
            missing.add(name);
          }
        });
    if (missing.isEmpty() && !kernelChecked) {
      String errors = Shell.run(FEATURE_CHECK).errors();
      kernelChecked = errors.isEmpty();
      if (!errors.isEmpty()) {
        String first = errors.lines().findFirst().orElse(errors);
        missing.add("Linux 5.14 or later with its modules for nf_tables (nft says: " + first + ")");
      }
    }
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of("this node lacks " + String.join(", ", missing));
  }

  static boolean isInstalled(String tool) {
    String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
    for (String directory : path.split(":", -1)) {
      if (!directory.isEmpty() && Files.isExecutable(Path.of(directory, tool))) {
        return true;
      }
    }
    return false;
  }

  /** Whether CAP_NET_ADMIN is in the bounding set of a process. */
  public static boolean hasNetAdmin(long pid) {
    return (capabilities(Long.toString(pid), "CapBnd:") >> CAP_NET_ADMIN & 1) != 0;
  }

  private static long capabilities(String process, String statusField) {
    try {
      return Files.readAllLines(Path.of("/proc", process, "status"), StandardCharsets.ISO_8859_1)
          .stream()
          .filter(line -> line.startsWith(statusField))
          .map(line -> Long.parseUnsignedLong(line.substring(statusField.length()).strip(), 16))
          .findFirst()
          .orElse(0L);
    } catch (IOException e) {
      return 0;
    }
  }
}
