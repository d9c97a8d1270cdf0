package io.skep.state;

import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.node.HostRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A set of IPv4 ranges that nodes already route, and that a new overlay subnet should avoid. */
final class RoutedSubnets {
  static final RoutedSubnets NONE = new RoutedSubnets(List.of(), any -> false);

  private record Routed(HostRoute route, Ipv4Block block, boolean coversPool) {}

  /** Maps the first address of each block to its last. No block lies inside another. */
  private final NavigableMap<Long, Long> blocks = new TreeMap<>();

  private RoutedSubnets(List<Routed> routes, Predicate<Routed> avoided) {
    for (Routed each : routes) {
      Ipv4Block block = each.block();
      Map.Entry<Long, Long> preceding = blocks.floorEntry(block.base());
      if (avoided.test(each) && (preceding == null || preceding.getValue() < block.last())) {
        blocks.subMap(block.base(), true, block.last(), true).clear();
        blocks.put(block.base(), block.last());
      }
    }
  }

  /**
   * Returns sets of ranges to avoid, from strictest to empty; the caller uses the first that leaves
   * a free subnet in the pools. Routes that cover a whole pool are dropped first, and routes
   * through a router before a host's own subnets. The Docker Engines' networks are dropped last,
   * because an engine refuses an overlay network that overlaps one of them.
   */
  static List<RoutedSubnets> avoidanceLevels(List<HostRoute> routes, List<Ipv4Block> pools) {
    List<Routed> all = new ArrayList<>();
    for (HostRoute route : routes) {
      Ipv4Block.parse(route.subnet())
          .ifPresent(block -> all.add(new Routed(route, block, covers(block, pools))));
    }
    return List.of(
        new RoutedSubnets(all, any -> true),
        new RoutedSubnets(all, each -> each.route().onLink() || !each.coversPool()),
        new RoutedSubnets(all, each -> each.route().onLink()),
        new RoutedSubnets(all, each -> each.route().belongsToEngine() || !each.coversPool()),
        new RoutedSubnets(all, each -> each.route().belongsToEngine()),
        NONE);
  }

  private static boolean covers(Ipv4Block block, List<Ipv4Block> pools) {
    return pools.stream().anyMatch(pool -> block.overlaps(pool) && block.bits() <= pool.bits());
  }

  /** Returns the last address of a routed block that overlaps this one; -1 if none does. */
  long endOfOverlap(Ipv4Block block) {
    Map.Entry<Long, Long> last = blocks.floorEntry(block.last());
    return last == null || last.getValue() < block.base() ? -1 : last.getValue();
  }
}
