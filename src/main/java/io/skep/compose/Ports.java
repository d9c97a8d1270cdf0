package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.address.PublishLabels;
import io.skep.model.address.PublishScope;
import io.skep.model.spec.PortConfig;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Converts the {@code ports} in a Compose file, and their host addresses into service labels. */
final class Ports {
  static final int MAX_PORT = 65_535;
  private static final int MAX_PORTS_PER_STACK = 3 * MAX_PORT;
  private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:-(\\d{1,5}))?");
  private static final Set<String> ALL_INTERFACES = Set.of("0.0.0.0", "::");

  private final Project project; // the file; its Values record errors instead of throwing
  private final PortClaims claims;
  private int count;

  Ports(Project project, Networks networks) {
    this.project = project;
    this.claims = new PortClaims(project, networks);
  }

  /** Counts a service's ports without converting them; a range counts as all of its ports. */
  static long count(JsonNode service) {
    return service
        .path("ports")
        .valueStream()
        .distinct()
        .map(port -> RANGE.matcher(port.path("published").asText()))
        .mapToLong(
            range ->
                range.matches() && range.group(2) != null
                    ? Math.max(
                        1, Long.parseLong(range.group(2)) - Long.parseLong(range.group(1)) + 1)
                    : 1)
        .sum();
  }

  /** Returns a service's ports, and adds the labels for their host addresses. */
  List<PortConfig> read(Value service, Map<String, String> labels) {
    Value portList = service.get("ports");
    PublishLabels explicitLabels = PublishLabels.of(labels);
    Map<PortConfig, Set<String>> addresses = new LinkedHashMap<>();
    for (Value item : portList.items()) {
      Set<String> address = address(item.get("host_ip"));
      for (PortConfig port : expand(service, item)) {
        boolean labelled = !explicitLabels.scope(port).equals(PublishScope.ANY);
        if (labelled) {
          item.get("host_ip").ignore("a label " + PublishLabels.ADDRESS + " takes precedence");
        }
        addresses.computeIfAbsent(port, _ -> new TreeSet<>()).addAll(labelled ? Set.of() : address);
      }
    }
    labels.putAll(addressLabels(portList, addresses));
    return addresses.keySet().stream()
        .sorted(Comparator.comparingLong(PortConfig::publishedPort))
        .toList();
  }

  private List<PortConfig> expand(Value service, Value item) {
    item.get("target").requiredText("a port of the container");
    long target = item.get("target").number(1, MAX_PORT);
    String name = item.get("name").textOrNull();
    String protocol =
        Objects.requireNonNullElse(item.get("protocol").oneOf("tcp", "udp", "sctp"), "tcp");
    String mode = Objects.requireNonNullElse(item.get("mode").oneOf("ingress", "host"), "ingress");
    Value published = item.get("published");
    Matcher range = RANGE.matcher(published.textOr("0"));
    int first = range.matches() ? Integer.parseInt(range.group(1)) : -1;
    int last = first < 0 || range.group(2) == null ? first : Integer.parseInt(range.group(2));
    if (first < 0 || last < first || last > MAX_PORT) {
      published.refuse("a port up to " + MAX_PORT + ", or a range such as 8000-8009");
      return List.of();
    }
    // With the Compose rules of Skep 0.5 and later, only one port of a range is published.
    if (last > first && project.usesSkep05Rules()) {
      OptionalLong chosen = claims.choose(service, item, first, last);
      if (chosen.isEmpty()) {
        published.refuse("a range with a free port");
        return List.of();
      }
      published.report(KnownDifference.PORT_RANGE);
      return List.of(new PortConfig(name, protocol, target, chosen.getAsLong(), mode));
    }
    if (count + last - first >= MAX_PORTS_PER_STACK) {
      published.refuse("at most " + MAX_PORTS_PER_STACK + " ports in a stack");
      return List.of();
    }
    count += last - first + 1;
    return IntStream.rangeClosed(first, last)
        .mapToObj(port -> new PortConfig(name, protocol, target, port, mode))
        .toList();
  }

  private static Set<String> address(Value address) {
    if (address.text().isEmpty()) {
      return ALL_INTERFACES;
    }
    String text = address.text().replaceAll("^\\[(.+)]$", "$1");
    if (PublishLabels.of(Map.of(PublishLabels.ADDRESS, text))
        .limits()
        .getFirst()
        .scope()
        .equals(PublishScope.NONE)) { // the scope of a label with an invalid address
      address.refuse("an IP address such as 127.0.0.1");
    }
    return Set.of(text);
  }

  private static Map<String, String> addressLabels(
      Value portList, Map<PortConfig, Set<String>> addresses) {
    String allInterfaces = joinAddresses(ALL_INTERFACES);
    Set<String> dynamicPortIps = new TreeSet<>();
    Map<String, TreeMap<Long, String>> byProtocol = new TreeMap<>();
    addresses.forEach(
        (port, hostIps) -> {
          if (hostIps.size() > 1 && "ingress".equals(port.publishMode()) && hostIps.remove("::1")) {
            portList.warn("::1 is ignored: only ports in host mode can have this address");
          }
          if ("ingress".equals(port.publishMode()) && hostIps.remove("::1")) {
            portList.refuse(
                "::1", "an address of the routing mesh; " + KnownDifference.LOOPBACK_V6.text());
          }
          if (hostIps.isEmpty()) {
            return;
          }
          String text = joinAddresses(hostIps);
          if (port.publishedPort() == 0) {
            dynamicPortIps.add(text);
          } else if (!byProtocol
              .computeIfAbsent(port.protocol(), _ -> new TreeMap<>())
              .computeIfAbsent(port.publishedPort(), _ -> text)
              .equals(text)) {
            portList.refuse(
                "port " + port.publishedPort() + " twice", "the same target on all addresses");
          }
        });
    if (dynamicPortIps.size() > 1) {
      portList.refuse(
          String.join(" and ", dynamicPortIps),
          "one address for all ports that name no published port");
    }
    // A port that the swarm picks has no number yet, so only the label for all ports covers it.
    String defaultAddress = dynamicPortIps.stream().findFirst().orElse(allInterfaces);
    Map<String, String> labels = new TreeMap<>();
    byProtocol.forEach((protocol, ports) -> addRangeLabels(labels, protocol, ports));
    labels.values().removeIf(defaultAddress::equals);
    if (!defaultAddress.equals(allInterfaces)) {
      labels.put(PublishLabels.ADDRESS, defaultAddress);
    }
    return labels;
  }

  private static void addRangeLabels(
      Map<String, String> labels, String protocol, SortedMap<Long, String> ports) {
    ports.forEach(
        (first, address) -> {
          if (!address.equals(ports.get(first - 1))) {
            long last = first;
            while (address.equals(ports.get(last + 1))) {
              last++;
            }
            labels.put(
                PublishLabels.ADDRESS
                    + "."
                    + first
                    + (last > first ? "-" + last : "")
                    + "/"
                    + protocol,
                address);
          }
        });
  }

  private static String joinAddresses(Set<String> addresses) {
    return String.join(
        ",", new TreeSet<>(addresses.containsAll(ALL_INTERFACES) ? ALL_INTERFACES : addresses));
  }
}
