package io.skep.compose;

import io.skep.model.spec.DualStack;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.StrictAddresses;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts the top-level networks of a Compose or stack file into requests for overlay networks. A
 * {@link Value} is a node of the file; {@code refuse} records an error with the expected value.
 */
final class NetworkDeclarations {
  private static final String BRIDGE_OPTION_PREFIX = "com.docker.network.bridge.";

  private final Project project;
  private final Value declarations;

  /** The fixed IPv4 addresses, by network key and then service key. */
  private final Map<String, Map<String, String>> fixedAddresses = new HashMap<>();

  NetworkDeclarations(Project project) {
    this.project = project;
    this.declarations = project.model().get("networks");
  }

  /** Reserves a service's fixed address, so that the swarm does not assign it to another. */
  void reserve(String network, String service, Value address) {
    Value declared = declarations.get(network);
    if (declared.get("external").flag()) {
      return;
    }
    if (declared.get("ipam").get("config").items().stream()
        .noneMatch(pool -> contains(pool, address.text()))) {
      address.refuse("an address in a subnet of the network's ipam.config");
    }
    Map<String, String> others = fixedAddresses.computeIfAbsent(network, _ -> new TreeMap<>());
    if (others.containsValue(address.text())) {
      address.refuse("an address that no other service has");
    }
    others.put(service, address.text());
  }

  /** Refuses an IPv6 address other than the one that Skep derives from the IPv4 address. */
  void checkIpv6(String network, Value ipv4, Value ipv6) {
    List<Value> pools = declarations.get(network).get("ipam").get("config").items();
    boolean canDerive =
        declarations.get(network).get("enable_ipv6").flag()
            && pools.stream().anyMatch(pool -> contains(pool, ipv4.text()))
            && pools.stream().allMatch(pool -> StrictAddresses.isCidr(pool.get("subnet").text()));
    String derived =
        canDerive
            ? DualStack.ipv6(pools.stream().map(pool -> pool(network, pool)).toList(), ipv4.text())
            : "";
    if (derived.isEmpty()) {
      ipv6.refuse("none, unless the file declares the network with enable_ipv6 and both subnets");
    } else if (!StrictAddresses.isAddress(ipv6.text())
        || !InetAddress.ofLiteral(derived).equals(InetAddress.ofLiteral(ipv6.text()))) {
      ipv6.refuse(derived + ", which has the place of ipv4_address in its subnet");
    }
  }

  private static boolean contains(Value pool, String address) {
    Optional<Long> number = Ipv4Block.address(address);
    return number.isPresent()
        && Ipv4Block.parse(pool.get("subnet").text())
            .filter(block -> block.contains(number.get()))
            .isPresent();
  }

  /** Returns the networks to create, given the keys of those that services use. */
  List<NetworkRequest> requests(Set<String> used) {
    declarations.entries().stream()
        .filter(network -> !used.contains(network.key()))
        .forEach(Value::skipUnusedMapping);
    Map<String, NetworkRequest> requests = new TreeMap<>();
    for (String key : used) {
      Value network = declarations.get(key);
      if (network.get("external").flag()) {
        network.forEachUnread(
            (setting, _) -> {
              if (!setting.isBlank()) {
                setting.ignoreHarmless("the network is external");
              }
            });
      } else {
        requests.put(project.networkName(network), request(network));
      }
    }
    return List.copyOf(requests.values());
  }

  private NetworkRequest request(Value network) {
    if (network.get("enable_ipv4").isSet() && !network.get("enable_ipv4").flag()) {
      network.get("enable_ipv4").refuse("true", KnownDifference.NO_IPV4);
    }
    if (project.isCompose()) {
      network.get("ipam").get("config").items().stream()
          .map(pool -> pool.get("gateway"))
          .filter(Value::isSet)
          .forEach(gateway -> gateway.report(KnownDifference.GATEWAY_NOT_ON_HOST));
    }
    // Scope, ingress, checkDuplicate, configOnly and configFrom stay unset.
    return new NetworkRequest(
        project.networkName(network),
        driver(network.get("driver")),
        null,
        ipam(network),
        network.get("internal").flag(),
        // Under Compose, standalone containers can join any network.
        network.get("attachable").flag() || project.isCompose(),
        false,
        network.get("enable_ipv6").flag(),
        Omitted.nullIfEmpty(options(network.get("driver_opts"))),
        project.labels(network),
        false,
        false,
        null);
  }

  private String driver(Value driver) {
    if (driver.text().equals("bridge")) {
      if (!project.isCompose()) {
        driver.ignoreHarmless("a bridge ends at its node, so this becomes an overlay network");
      }
      return "overlay";
    }
    if (driver.text().matches("macvlan|ipvlan|host|null|none")) {
      driver.refuse("overlay", KnownDifference.HOST_DRIVER);
    }
    return driver.textOr("overlay");
  }

  /** Drops bridge options. Refuses those that restrict traffic, as an overlay would ignore them. */
  private Map<String, String> options(Value options) {
    Map<String, String> driverOptions = options.mapping();
    for (Value option : options.entries()) {
      if (project.isCompose() && option.key().startsWith(BRIDGE_OPTION_PREFIX)) {
        driverOptions.remove(option.key());
        String setting =
            option.key().substring(BRIDGE_OPTION_PREFIX.length()) + "=" + option.text();
        if (setting.startsWith("name=")) {
          option.report(KnownDifference.BRIDGE_NAME);
        } else if (!setting.matches(
            "enable_(icc|ip_masquerade)=(true|1)|host_binding_ipv4=0.0.0.0|default_bridge=false")) {
          option.refuse("no such option", KnownDifference.BRIDGE_OPTION);
        }
      }
    }
    return driverOptions;
  }

  private NetworkRequest.@Nullable Ipam ipam(Value network) {
    Value ipam = network.get("ipam");
    List<IpamPool> pools =
        ipam.get("config").items().stream().map(pool -> pool(network.key(), pool)).toList();
    String driver = ipam.get("driver").text();
    Map<String, String> options = ipam.get("options").mapping();
    return driver.isEmpty() && pools.isEmpty() && options.isEmpty()
        ? null
        : new NetworkRequest.Ipam(driver, Omitted.nullIfEmpty(options), Omitted.nullIfEmpty(pools));
  }

  private IpamPool pool(String network, Value pool) {
    Map<String, String> reserved = pool.get("aux_addresses").mapping();
    fixedAddresses
        .getOrDefault(network, Map.of())
        .forEach(
            (service, address) -> {
              if (contains(pool, address)) {
                reserved.put(project.serviceName(service), address);
              }
            });
    return new IpamPool(
        pool.get("subnet").textOrNull(),
        pool.get("ip_range").textOrNull(),
        pool.get("gateway").textOrNull(),
        Omitted.nullIfEmpty(reserved));
  }
}
