package io.skep.agent.docker;

import io.skep.agent.engine.EngineOverlay;
import java.util.List;
import java.util.OptionalInt;

/**
 * The default route that one of a container's networks offers. Overlays have none of their own, and
 * rely on the gateway network ({@code docker_gwbridge}).
 *
 * @param priority the endpoint's {@code GwPriority}
 */
record WayOut(Kind kind, int priority) {
  /** Where packets for the outside go. */
  enum Kind {
    /** Nowhere: the network is internal. */
    CLOSED,
    /** To the network's own gateway. */
    OWN,
    /** To the gateway network, because this is an overlay without an address on the host. */
    GATEWAY
  }

  static WayOut of(EngineOverlay overlay) {
    Kind open = overlay.onHost() ? Kind.OWN : Kind.GATEWAY;
    return new WayOut(overlay.network().internal() ? Kind.CLOSED : open, 0);
  }

  /**
   * Returns the priority with which a container with these routes joins the gateway network; empty
   * if it need not join. As in Docker Swarm, a network with its own gateway makes joining
   * unnecessary, unless the user has given an overlay a higher priority.
   */
  static OptionalInt gatewayPriority(List<WayOut> ways) {
    OptionalInt overlays = highest(ways, Kind.GATEWAY);
    OptionalInt own = highest(ways, Kind.OWN);
    return overlays.isPresent() && (own.isEmpty() || overlays.getAsInt() > own.getAsInt())
        ? overlays
        : OptionalInt.empty();
  }

  /**
   * Lowers a {@link #gatewayPriority} if that changes no route. The engine's DNS server tries
   * networks in order of priority, and should try the gateway network last.
   */
  static int behindOverlays(int priority, List<WayOut> ways) {
    return priority == 0 && highest(ways, Kind.OWN).isEmpty() ? -1 : priority;
  }

  private static OptionalInt highest(List<WayOut> ways, Kind kind) {
    return ways.stream().filter(way -> way.kind() == kind).mapToInt(WayOut::priority).max();
  }
}
