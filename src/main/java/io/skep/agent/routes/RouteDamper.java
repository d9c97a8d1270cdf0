package io.skep.agent.routes;

import io.skep.model.Prefix;
import io.skep.model.spec.node.HostRoute;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Dampens changes to the routes that a node reports, because each change becomes an event in the
 * swarm's log. The subnet of a removed engine network lingers for a while, and changes are
 * rate-limited. Not thread-safe.
 */
final class RouteDamper {
  static final int MAX_ROUTES = 500;

  /** How long a removed engine subnet is still reported, since the engine soon reuses it. */
  static final Duration LINGER = Duration.ofMinutes(5);

  /** This many changes are reported immediately; after that, one per {@link #INTERVAL}. */
  static final int BURST = 20;

  static final Duration INTERVAL = Duration.ofMinutes(2);

  private record Seen(HostRoute route, Prefix prefix, Duration at) {}

  /** Engine subnets first, then those in which the host has an address, IPv4, and larger ones. */
  private static final Comparator<Seen> BY_IMPORTANCE =
      Comparator.comparing((Seen each) -> !each.route().belongsToEngine())
          .thenComparing(each -> !each.route().onLink())
          .thenComparing(each -> !each.prefix().ipv4())
          .thenComparingInt(each -> each.prefix().bits())
          .thenComparing(each -> each.prefix().value())
          .thenComparing(each -> each.route().device());

  private final Map<Prefix, Seen> seen = new HashMap<>();
  private List<HostRoute> reported = List.of();

  /** The rate limiter's state: the time at which the full burst is available again. */
  private Duration refilledAt = Duration.ZERO;

  /** Returns the routes to report. The time may be measured from any fixed earlier moment. */
  List<HostRoute> report(List<HostRoute> current, Duration now) {
    seen.values()
        .removeIf(
            each -> !each.route().belongsToEngine() || each.at().plus(LINGER).compareTo(now) < 0);
    for (HostRoute route : current) {
      Seen fresh = new Seen(route, RouteTable.prefix(route), now);
      seen.merge(
          fresh.prefix(), fresh, (old, _) -> BY_IMPORTANCE.compare(old, fresh) < 0 ? old : fresh);
    }
    List<HostRoute> routes =
        seen.values().stream().sorted(BY_IMPORTANCE).limit(MAX_ROUTES).map(Seen::route).toList();
    Duration nextRefilledAt = (refilledAt.compareTo(now) > 0 ? refilledAt : now).plus(INTERVAL);
    if (!routes.equals(reported)
        && nextRefilledAt.minus(now).compareTo(INTERVAL.multipliedBy(BURST)) <= 0) {
      reported = routes;
      refilledAt = nextRefilledAt;
    }
    return reported;
  }
}
