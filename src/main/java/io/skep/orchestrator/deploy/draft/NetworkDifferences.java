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
   * Returns the keys whose values differ. Addresses and VXLAN IDs count only if the file sets them,
   * because an imported network has those that its old swarm chose.
   */
  static List<String> between(NetworkSpec present, NetworkSpec declared) {
    Map<String, String> options = new HashMap<>(orEmpty(present.options()));
    if (!orEmpty(declared.options()).containsKey(NetworkSpec.VXLANS)) {
      options.remove(NetworkSpec.VXLANS);
    }
    if (!orEmpty(declared.options()).containsKey(NetworkSpec.ENCRYPTED_BY_DEFAULT.getKey())) {
      options.entrySet().remove(NetworkSpec.ENCRYPTED_BY_DEFAULT);
    }
    return Stream.of(
            Map.entry("driver", Objects.equals(present.driver(), declared.driver())),
            Map.entry("driver_opts", options.equals(orEmpty(declared.options()))),
            Map.entry("labels", Objects.equals(present.labels(), declared.labels())),
            Map.entry("internal", present.internal() == declared.internal()),
            Map.entry("attachable", present.attachable() == declared.attachable()),
            Map.entry("enable_ipv6", present.ipv6() == declared.ipv6()),
            Map.entry("ipam", sameAddresses(present, declared)))
        .filter(same -> !same.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether the file names a subnet that the network does not have. */
  static boolean lacksSubnet(NetworkSpec present, NetworkSpec declared) {
    return pools(declared)
        .flatMap(wanted -> Stream.ofNullable(wanted.subnet()))
        .anyMatch(
            subnet -> pools(present).noneMatch(pool -> subnet.equalsIgnoreCase(pool.subnet())));
  }

  private static boolean sameAddresses(NetworkSpec present, NetworkSpec declared) {
    return requireNonNullElse(present.ipamDriver(), "default")
            .equals(requireNonNullElse(declared.ipamDriver(), "default"))
        && orEmpty(present.ipamOptions()).equals(orEmpty(declared.ipamOptions()))
        && pools(declared).allMatch(wanted -> pools(present).anyMatch(pool -> meets(pool, wanted)));
  }

  private static boolean meets(IpamPool pool, IpamPool wanted) {
    return pool.equals(wanted)
        || new IpamPool(pool.subnet(), pool.range(), null, pool.auxiliaryAddresses())
            .equals(wanted);
  }

  private static Stream<IpamPool> pools(NetworkSpec spec) {
    return requireNonNullElse(spec.pools(), List.<IpamPool>of()).stream();
  }

  private static Map<String, String> orEmpty(@Nullable Map<String, String> map) {
    return requireNonNullElse(map, Map.of());
  }
}
