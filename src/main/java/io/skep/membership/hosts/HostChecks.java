package io.skep.membership.hosts;

import io.skep.model.display.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks whether a host meets the requirements for {@code skep setup} to make it a node. */
final class HostChecks {
  private static final Set<String> SYSTEMS = Set.of("debian 12", "debian 13");
  private static final Set<String> ARCHITECTURES = Set.of("amd64", "arm64");
  private static final long MIN_MEMORY_KB = 900_000;
  private static final long MIN_FREE_KB = 2L << 20;
  private static final List<String> SWARM_PORTS = List.of("2377", "2378", "7946");
  private static final List<String> WEB_PORTS = List.of("80", "443");

  private HostChecks() {}

  /** Returns a message for each unmet requirement. Skep's HTTP proxy needs ports 80 and 443. */
  static List<String> problems(HostFacts host, boolean runsProxy) {
    List<String> problems = new ArrayList<>();
    BiConsumer<Boolean, String> require =
        (isMet, problem) -> {
          if (!isMet) {
            problems.add(problem);
          }
        };
    require.accept(
        !host.get("docker-swarm").matches("active|pending|locked|error|stopped"),
        "it is part of a Docker Swarm; to move that swarm with its services and data, use skep migrate");
    require.accept(
        SYSTEMS.contains(host.get("system")),
        "system: %s (expected: Debian 12 or 13; on others, install Skep by hand)"
            .formatted(host.get("system")));
    require.accept(host.hasFact("systemd"), "it has not booted with systemd");
    require.accept(
        ARCHITECTURES.contains(host.get("arch")),
        "architecture: %s (expected: amd64 or arm64)".formatted(host.get("arch")));
    require.accept(
        isAtLeast(host.get("kernel"), 5, 14),
        "kernel: %s (expected: 5.14 or later)".formatted(host.get("kernel")));
    require.accept(
        host.number("memory-kb") >= MIN_MEMORY_KB,
        "memory: %s (expected: at least 1 GB)"
            .formatted(Sizes.text(host.number("memory-kb") << 10)));
    require.accept(
        host.hasFact("skep") || host.number("free-kb") >= MIN_FREE_KB,
        "free space in /var/lib: %s (expected: at least 2 GiB)"
            .formatted(Sizes.text(host.number("free-kb") << 10)));
    require.accept(
        !host.hasFact("snap"),
        "its Docker Engine is from the snap (expected: docker.io or Docker CE)");
    require.accept(
        !host.hasFact("engine") || isAtLeast(host.get("engine"), 20, 10),
        "Docker Engine: %s (expected: 20.10 or later)".formatted(host.get("engine")));
    require.accept(
        !host.hasFact("other-skep"),
        // other-skep is the path of a skep program that was installed another way.
        "%s is not from the Debian package; remove it first".formatted(host.get("other-skep")));
    Stream.concat(SWARM_PORTS.stream(), runsProxy ? WEB_PORTS.stream() : Stream.empty())
        .filter(host.all("listens")::contains)
        .forEach(port -> problems.add("another program listens on port " + port));
    return problems;
  }

  private static boolean isAtLeast(String version, int major, int minor) {
    Matcher parts = Pattern.compile("(\\d{1,6})\\.(\\d{1,6}).*").matcher(version);
    return parts.matches()
        && (Integer.parseInt(parts.group(1)) > major
            || (Integer.parseInt(parts.group(1)) == major
                && Integer.parseInt(parts.group(2)) >= minor));
  }
}
