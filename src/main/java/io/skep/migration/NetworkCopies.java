package io.skep.migration;

import static io.skep.model.EntityKind.NETWORK;

import io.skep.migration.ImportStep.Action;
import io.skep.migration.ImportStep.CreateNetwork;
import io.skep.model.Immutable;
import io.skep.model.spec.IpBlock;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Plans the import of networks from a Docker Swarm, one at a time. An overlay keeps its subnets,
 * except those that overlap an overlay of the target swarm or an earlier copy.
 */
final class NetworkCopies {
  private final List<String> usedSubnets = new ArrayList<>();

  NetworkCopies(Collection<NetworkSpec> existing) {
    existing.stream()
        .filter(NetworkSpec::usesOverlayDriver)
        .flatMap(network -> pools(network).stream())
        .forEach(pool -> usedSubnets.add(subnet(pool)));
  }

  ImportStep step(String name, NetworkSpec network) {
    if (network.configFrom() != null) {
      // Drop the options and subnets, which the API shows from one node's local configuration.
      return ImportStep.create(
          NETWORK, name, new CreateNetwork(copy(network, null, List.of(), false)));
    }
    List<IpamPool> kept = new ArrayList<>();
    List<IpamPool> dropped = new ArrayList<>();
    for (IpamPool pool : pools(network)) {
      (!network.usesOverlayDriver() || tryReserve(subnet(pool)) ? kept : dropped).add(pool);
    }
    boolean losesIpv6 = !allIpv4(dropped) && allIpv4(kept);
    NetworkSpec copy = copy(network, options(network), kept, network.ipv6() && !losesIpv6);
    return new ImportStep(
        Action.CREATE, NETWORK, name, note(kept, dropped), new CreateNetwork(copy));
  }

  /** Returns the step, if any, that makes the target's ingress network match the source's. */
  static Optional<ImportStep> ingress(Inventory source, Inventory target) {
    Optional<NetworkSpec> desired = ingress(source);
    Optional<NetworkSpec> existing = ingress(target);
    String name = desired.or(() -> existing).map(NetworkSpec::name).orElse("");
    if (desired
        .map(NetworkCopies::comparedSettings)
        .equals(existing.map(NetworkCopies::comparedSettings))) {
      return desired.map(
          _ -> ImportStep.withoutWork(Action.KEEP, NETWORK, name, "is there already"));
    }
    ImportStep.Work work =
        new ImportStep.ReplaceIngress(
            existing.map(NetworkSpec::name).orElse(null), desired.orElse(null));
    return Optional.of(
        desired.isPresent()
            ? ImportStep.create(NETWORK, name, work)
            : new ImportStep(Action.SKIP, NETWORK, name, "Docker Swarm has none", work));
  }

  private static Optional<NetworkSpec> ingress(Inventory swarm) {
    return swarm.networks().values().stream()
        .filter(NetworkSpec::ingress)
        .findFirst()
        .map(network -> copy(network, options(network), pools(network), network.ipv6()));
  }

  private static List<?> comparedSettings(NetworkSpec ingress) {
    return List.of(
        String.valueOf(ingress.name()),
        options(ingress),
        pools(ingress).stream().map(NetworkCopies::subnet).toList());
  }

  private static Map<String, String> options(NetworkSpec network) {
    Map<String, String> options = new TreeMap<>(Immutable.sortedOrEmpty(network.options()));
    options.remove(NetworkSpec.VXLANS_OPTION);
    return options;
  }

  /** Whether the swarm picks the subnet. Such steps run last, to take no other copy's subnet. */
  static boolean needsAutomaticSubnet(ImportStep step) {
    return step.work() instanceof CreateNetwork(NetworkSpec spec)
        && spec.usesOverlayDriver()
        && pools(spec).stream().noneMatch(IpamPool::hasIpv4Subnet);
  }

  private boolean tryReserve(String subnet) {
    boolean free = usedSubnets.stream().noneMatch(other -> IpBlock.overlap(subnet, other));
    if (free) {
      usedSubnets.add(subnet);
    }
    return free;
  }

  /** Explains dropped subnets. The swarm assigns a new one only if no IPv4 subnet is left. */
  private static String note(List<IpamPool> kept, List<IpamPool> dropped) {
    if (dropped.isEmpty()) {
      return "";
    }
    String subnets = String.join(", ", dropped.stream().map(NetworkCopies::subnet).toList());
    return allIpv4(dropped) && kept.stream().noneMatch(IpamPool::hasIpv4Subnet)
        ? "with another subnet, as its own is in use: " + subnets
        : "without the subnets that are in use: " + subnets;
  }

  private static NetworkSpec copy(
      NetworkSpec old, @Nullable Map<String, String> options, List<IpamPool> pools, boolean ipv6) {
    boolean hasOwnConfig = old.configFrom() == null;
    return new NetworkSpec(
        old.name(),
        old.labels(),
        old.driver(),
        options,
        old.internal(),
        old.attachable(),
        old.ingress(),
        ipv6,
        hasOwnConfig ? old.ipamDriver() : null,
        hasOwnConfig ? old.ipamOptions() : null,
        pools.isEmpty() ? null : pools,
        false,
        old.configFrom());
  }

  private static boolean allIpv4(List<IpamPool> pools) {
    return pools.stream().allMatch(IpamPool::hasIpv4Subnet);
  }

  private static List<IpamPool> pools(NetworkSpec network) {
    return network.pools() == null ? List.of() : network.pools();
  }

  private static String subnet(IpamPool pool) {
    return String.valueOf(pool.subnet());
  }
}
