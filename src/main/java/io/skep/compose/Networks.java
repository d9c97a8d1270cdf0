package io.skep.compose;

import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Converts the networks of services, and the declarations of those that are in use. */
final class Networks {
  private static final Set<String> BUILT_IN = Set.of("default", "bridge", "host", "none");

  private final Project project;
  private final Value declarations;
  private final Set<String> used = new TreeSet<>();

  Networks(Project project) {
    this.project = project;
    this.declarations = project.model().get("networks");
  }

  List<NetworkAttachment> attachments(Value service) {
    Value mode = service.get("network_mode");
    List<Value> joined = service.get("networks").entries();
    if (mode.text().matches("bridge|default")) {
      mode.ignore("the service joins the networks of the stack");
    } else if (project.format() == FileFormat.STACK
        && !mode.isBlank()
        && !mode.text().equals("host")) {
      mode.ignore(
          "docker stack deploy does the same, and the service joins the networks of the stack");
    } else if (project.honours(mode)) {
      if (mode.text().equals("host") && joined.isEmpty()) {
        return List.of(new NetworkAttachment("host", null, null));
      }
      mode.refuse("either host, or networks; an internal network closes a service in");
    }
    return (joined.isEmpty() ? List.of(service.get("networks").get("default")) : joined)
        .stream()
            .map(network -> attachment(service, network))
            .sorted(Comparator.comparing(NetworkAttachment::target))
            .toList();
  }

  private NetworkAttachment attachment(Value service, Value network) {
    String key = network.key();
    used.add(key);
    String name =
        project.name(
            key.equals("default")
                ? declarations.get(key)
                : project.declared("networks", key, network));
    List<String> aliases = new ArrayList<>(network.get("aliases").texts());
    if (!BUILT_IN.contains(name)) {
      aliases.add(service.key());
    }
    return new NetworkAttachment(
        name, Omitted.ifEmpty(aliases), Omitted.ifEmpty(network.get("driver_opts").mapping()));
  }

  /** Returns the networks to create for the attachments so far. */
  List<NetworkRequest> used() {
    declarations.entries().stream()
        .filter(network -> !used.contains(network.key()))
        .forEach(Value::skipUnused);
    Map<String, NetworkRequest> requests = new TreeMap<>();
    for (String key : used) {
      Value network = declarations.get(key);
      if (network.get("external").flag()) {
        network.forEachUnread(
            (setting, _) -> {
              if (!setting.isBlank()) {
                setting.ignore("the network is external");
              }
            });
      } else {
        requests.put(project.name(network), request(network));
      }
    }
    return List.copyOf(requests.values());
  }

  private NetworkRequest request(Value network) {
    if (network.get("enable_ipv4").isSet() && !network.get("enable_ipv4").flag()) {
      network.get("enable_ipv4").refuse("true; an overlay network always has IPv4");
    }
    return new NetworkRequest(
        project.name(network),
        driver(network.get("driver")),
        null,
        ipam(network.get("ipam")),
        network.get("internal").flag(),
        network.get("attachable").flag(),
        false,
        network.get("enable_ipv6").flag(),
        Omitted.ifEmpty(network.get("driver_opts").mapping()),
        project.labels(network),
        false,
        false,
        null);
  }

  private static String driver(Value driver) {
    if (driver.text().equals("bridge")) {
      driver.ignore("a bridge ends at its node, so this becomes an overlay network");
      return "overlay";
    }
    if (driver.text().matches("macvlan|ipvlan|host|null|none")) {
      driver.refuse("overlay, or an external network that was created with --scope swarm");
    }
    return driver.textOr("overlay");
  }

  private static NetworkRequest.@Nullable Ipam ipam(Value ipam) {
    List<IpamPool> pools = ipam.get("config").items().stream().map(Networks::pool).toList();
    String driver = ipam.get("driver").text();
    Map<String, String> options = ipam.get("options").mapping();
    return driver.isEmpty() && pools.isEmpty() && options.isEmpty()
        ? null
        : new NetworkRequest.Ipam(driver, Omitted.ifEmpty(options), Omitted.ifEmpty(pools));
  }

  private static IpamPool pool(Value pool) {
    return new IpamPool(
        pool.get("subnet").textOrNull(),
        pool.get("ip_range").textOrNull(),
        pool.get("gateway").textOrNull(),
        Omitted.ifEmpty(pool.get("aux_addresses").mapping()));
  }
}
