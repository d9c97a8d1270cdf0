package io.skep.state;

import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.node.HostRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** IPv4 addresses that nodes route, and that a new subnet should therefore not have. */
final class RoutedSubnets {
  /** No addresses. */
  static final RoutedSubnets NONE = new RoutedSubnets(List.of(), any -> false);

  private record Routed(HostRoute route, Ipv4Block block, boolean coversPool) {}

  /** The last address of the widest block that begins at each address; none is in another. */
  private final NavigableMap<Long, Long> blocks = new TreeMap<>();

  private RoutedSubnets(List<Routed> routes, Predicate<Routed> avoided) {
    for (Routed each : routes) {
      Ipv4Block block = each.block();
      Map.Entry<Long, Long> around = blocks.floorEntry(block.base());
      if (avoided.test(each) && (around == null || around.getValue() < block.last())) {
        blocks.subMap(block.base(), true, block.last(), true).clear();
        blocks.put(block.base(), block.last());
      }
    }
  }

  /**
   * Returns what to avoid, from the most to nothing. The first that leaves room in the pools
   * counts. A route that covers a whole pool gives way first, and a host's own subnets give way
   * later than those behind a router. The engines' networks come last: an engine refuses an overlay
   * network that overlaps one.
   */
  static List<RoutedSubnets> choices(List<HostRoute> routes, List<Ipv4Block> pools) {
    List<Routed> all = new ArrayList<>();
    for (HostRoute route : routes) {
      Ipv4Block.parse(route.subnet())
          .ifPresent(block -> all.add(new Routed(route, block, covers(block, pools))));
    }
    return List.of(
        new RoutedSubnets(all, any -> true),
        new RoutedSubnets(all, each -> each.route().onLink() || !each.coversPool()),
        new RoutedSubnets(all, each -> each.route().onLink()),
        new RoutedSubnets(all, each -> each.route().ofEngine() || !each.coversPool()),
        new RoutedSubnets(all, each -> each.route().ofEngine()),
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
