package io.skep.agent.routes;

import io.skep.model.Prefix;
import io.skep.model.spec.node.HostRoute;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which routes a node reports. Each change is an event in the swarm's log, so a subnet of
 * the engine stays for a while after its network is gone, and changes are rationed. Not
 * thread-safe.
 */
final class SteadyRoutes {
  /** How many routes a node reports at most. */
  static final int MOST = 500;

  /** The engine gives the same few subnets to networks that come and go. */
  static final Duration LINGER = Duration.ofMinutes(5);

  /** So many changes are reported at once, and then one in each {@link #INTERVAL}. */
  static final int BURST = 20;

  static final Duration INTERVAL = Duration.ofMinutes(2);

  private record Seen(HostRoute route, Prefix prefix, Duration at) {}

  private static final Comparator<Seen> BY_IMPORTANCE =
      Comparator.comparing((Seen each) -> !each.route().ofEngine())
          .thenComparing(each -> !each.route().onLink())
          .thenComparing(each -> !each.prefix().ipv4())
          .thenComparingInt(each -> each.prefix().bits())
          .thenComparing(each -> each.prefix().value())
          .thenComparing(each -> each.route().device());

  private final Map<Prefix, Seen> seen = new HashMap<>();
  private List<HostRoute> reported = List.of();

  /** When the changes so far would all have been reported, at one in each interval. */
  private Duration paidAt = Duration.ZERO;

  /**
   * Returns what to report.
   *
   * @param present the routes that {@link RouteTable} has found
   * @param now the time since any fixed moment before the first call
   */
  List<HostRoute> report(List<HostRoute> present, Duration now) {
    seen.values()
        .removeIf(each -> !each.route().ofEngine() || each.at().plus(LINGER).compareTo(now) < 0);
    for (HostRoute route : present) {
      Seen fresh = new Seen(route, RouteTable.prefix(route), now);
      seen.merge(
          fresh.prefix(), fresh, (old, _) -> BY_IMPORTANCE.compare(old, fresh) < 0 ? old : fresh);
    }
    List<HostRoute> routes =
        seen.values().stream().sorted(BY_IMPORTANCE).limit(MOST).map(Seen::route).toList();
    Duration due = (paidAt.compareTo(now) > 0 ? paidAt : now).plus(INTERVAL);
    if (!routes.equals(reported) && due.minus(now).compareTo(INTERVAL.multipliedBy(BURST)) <= 0) {
      reported = routes;
      paidAt = due;
    }
    return reported;
  }
}
