package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNullElse;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a network with its declaration in a Compose file. */
final class NetworkDifferences {
  private NetworkDifferences() {}

  /**
   * Returns the Compose keys whose values differ. Addresses, VXLAN IDs and default encryption count
   * only if the file sets them, as Skep or an imported network's old swarm may have chosen them.
   */
  static List<String> between(NetworkSpec current, NetworkSpec declared) {
    Map<String, String> options = new HashMap<>(orEmpty(current.options()));
    if (!orEmpty(declared.options()).containsKey(NetworkSpec.VXLANS_OPTION)) {
      options.remove(NetworkSpec.VXLANS_OPTION);
    }
    if (!orEmpty(declared.options()).containsKey(NetworkSpec.ENCRYPTED_BY_DEFAULT.getKey())) {
      options.entrySet().remove(NetworkSpec.ENCRYPTED_BY_DEFAULT);
    }
    return Stream.of(
            Map.entry("driver", Objects.equals(current.driver(), declared.driver())),
            Map.entry("driver_opts", options.equals(orEmpty(declared.options()))),
            Map.entry("labels", Objects.equals(current.labels(), declared.labels())),
            Map.entry("internal", current.internal() == declared.internal()),
            Map.entry("attachable", current.attachable() == declared.attachable()),
            Map.entry("enable_ipv6", current.ipv6() == declared.ipv6()),
            Map.entry("ipam", sameAddresses(current, declared)))
        .filter(same -> !same.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether the file names a subnet that the network does not have. */
  static boolean lacksSubnet(NetworkSpec current, NetworkSpec declared) {
    return pools(declared)
        .flatMap(declaredPool -> Stream.ofNullable(declaredPool.subnet()))
        .anyMatch(
            subnet -> pools(current).noneMatch(pool -> subnet.equalsIgnoreCase(pool.subnet())));
  }

  private static boolean sameAddresses(NetworkSpec current, NetworkSpec declared) {
    return requireNonNullElse(current.ipamDriver(), "default")
            .equals(requireNonNullElse(declared.ipamDriver(), "default"))
        && orEmpty(current.ipamOptions()).equals(orEmpty(declared.ipamOptions()))
        && pools(declared)
            .allMatch(declaredPool -> pools(current).anyMatch(pool -> matches(pool, declaredPool)));
  }

  private static boolean matches(IpamPool pool, IpamPool declaredPool) {
    // A declared pool without a gateway (null) matches any gateway.
    return pool.equals(declaredPool)
        || new IpamPool(pool.subnet(), pool.range(), null, pool.auxiliaryAddresses())
            .equals(declaredPool);
  }

  private static Stream<IpamPool> pools(NetworkSpec spec) {
    return requireNonNullElse(spec.pools(), List.<IpamPool>of()).stream();
  }

  private static Map<String, String> orEmpty(@Nullable Map<String, String> map) {
    return requireNonNullElse(map, Map.of());
  }
}
