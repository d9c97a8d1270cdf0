package io.skep.model.address;

import io.skep.model.Immutable;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The service labels that restrict the host addresses on which ports are published, parsed into
 * {@code limits} with the narrowest port range first. An invalid label closes its ports, so that no
 * port is exposed more widely than intended.
 */
public record PublishLabels(List<PortLimit> limits) {
  /** The label for all ports. A suffix such as {@code .8080} limits it to a port or range. */
  public static final String ADDRESS = "io.skep.publish.address";

  public static final PublishLabels NONE = new PublishLabels(List.of());

  private static final int MAX_PORT = 65_535;
  private static final int MAX_ENTRIES = 64;
  private static final Pattern PORT_SUFFIX =
      Pattern.compile("\\.([1-9][0-9]{0,4})(?:-([1-9][0-9]{0,4}))?(?:/(tcp|udp|sctp))?");

  /** A parsed label for the ports first to last. An empty protocol stands for all. */
  public record PortLimit(String key, int first, int last, String protocol, PublishScope scope) {
    boolean covers(PortConfig port) {
      return port.publishedPort() >= first
          && port.publishedPort() <= last
          && (protocol.isEmpty()
              || protocol.equalsIgnoreCase(Objects.requireNonNullElse(port.protocol(), "tcp")));
    }
  }

  public PublishLabels {
    limits = List.copyOf(limits);
  }

  public static PublishLabels of(@Nullable Map<String, String> labels) {
    List<PortLimit> limits = new ArrayList<>();
    Immutable.sortedOrEmpty(labels)
        .forEach(
            (key, value) -> {
              if (isPublishLabel(key)) {
                limits.add(
                    parseLimit(key, parseScope(value))
                        .orElse(new PortLimit(key, 0, MAX_PORT, "", PublishScope.NONE)));
              }
            });
    limits.sort(
        Comparator.<PortLimit>comparingInt(limit -> limit.last() - limit.first())
            .thenComparing(limit -> limit.protocol().isEmpty()));
    return new PublishLabels(limits);
  }

  public static boolean isPublishLabel(String key) {
    return key.equals(ADDRESS) || key.startsWith(ADDRESS + ".");
  }

  private static Optional<PortLimit> parseLimit(String key, PublishScope scope) {
    if (key.equals(ADDRESS)) {
      return Optional.of(new PortLimit(key, 0, MAX_PORT, "", scope));
    }
    Matcher ports = PORT_SUFFIX.matcher(key.substring(ADDRESS.length()));
    if (!ports.matches()) {
      return Optional.empty();
    }
    int first = Integer.parseInt(ports.group(1));
    int last = ports.group(2) == null ? first : Integer.parseInt(ports.group(2));
    String protocol = Objects.requireNonNullElse(ports.group(3), "");
    return first <= last && last <= MAX_PORT
        ? Optional.of(new PortLimit(key, first, last, protocol, scope))
        : Optional.empty();
  }

  private static PublishScope parseScope(String value) {
    String[] entries = value.split(",", MAX_ENTRIES + 1);
    List<String> cidrs = new ArrayList<>();
    for (String entry : entries) {
      PublishScope.parseCidr(entry.strip()).ifPresent(cidrs::add);
    }
    return entries.length > MAX_ENTRIES || cidrs.size() < entries.length
        ? PublishScope.NONE
        : new PublishScope(cidrs);
  }

  public PublishScope scope(PortConfig port) {
    for (PortLimit limit : limits) {
      if (limit.covers(port)) {
        return limit.scope();
      }
    }
    return PublishScope.ANY;
  }

  /**
   * Whether the other labels bind the host-mode ports to the same addresses. If not, the tasks must
   * be replaced, because the engine cannot change a container's port bindings.
   */
  public boolean hasSameBindings(PublishLabels other, List<PortConfig> ports) {
    return equals(other)
        || ports.stream()
            .filter(port -> PublishMode.HOST.is(port.publishMode()))
            .allMatch(port -> scope(port).equals(other.scope(port)));
  }

  public static Optional<SpecFault> check(ServiceSpec spec) {
    Map<String, String> labels = Immutable.sortedOrEmpty(spec.labels());
    if (labels.keySet().stream().filter(PublishLabels::isPublishLabel).count() > MAX_ENTRIES) {
      return Optional.of(
          SpecFault.invalid(
              "too many labels %s.PORT (expected: at most %d)".formatted(ADDRESS, MAX_ENTRIES)));
    }
    List<PortConfig> ports =
        Optional.ofNullable(spec.endpointSpec()).map(EndpointSpec::ports).orElse(List.of());
    PublishLabels all = of(labels);
    for (PortLimit limit : all.limits) {
      String expected = all.expected(limit, ports);
      if (!expected.isEmpty()) {
        String label = (limit.key() + "=" + labels.get(limit.key())).replaceAll("\\p{C}", "?");
        return Optional.of(SpecFault.invalid("label " + label + " (expected: " + expected + ")"));
      }
    }
    return Optional.empty();
  }

  /** Describes what an invalid label should look like; empty if the label is valid. */
  private String expected(PortLimit limit, List<PortConfig> ports) {
    List<String> cidrs = limit.scope().cidrs();
    if (parseLimit(limit.key(), limit.scope()).isEmpty()) {
      return "a published port or range after the name, as in .8080, .5000-5099 or .53/udp";
    }
    if (cidrs.isEmpty()) {
      return "up to %d addresses or subnets with commas between, such as 127.0.0.1,10.1.0.0/16"
          .formatted(MAX_ENTRIES);
    }
    if (cidrs.stream().anyMatch(block -> block.matches("fe[89ab][0-9a-f]:.*"))) {
      return "no link-local IPv6 address";
    }
    // first() is 0 only for the label that covers all ports.
    if (limit.first() > 0 && ports.stream().noneMatch(limit::covers)) {
      return "a port that the service publishes; it is the published port, not the target";
    }
    boolean meshOnIpv6Loopback =
        cidrs.contains("::1/128")
            && ports.stream()
                .filter(port -> !PublishMode.HOST.is(port.publishMode()))
                .anyMatch(port -> scope(port).equals(limit.scope()));
    return meshOnIpv6Loopback
        ? "127.0.0.1 in place of ::1, which only ports in host mode can have"
        : "";
  }
}
