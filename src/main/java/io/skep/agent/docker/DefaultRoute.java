package io.skep.agent.docker;

import io.skep.agent.engine.EngineOverlay;
import java.util.List;
import java.util.OptionalInt;

/**
 * The default route that one of a container's networks offers, with its {@code GwPriority}.
 * Overlays have no such route, and rely on the gateway network ({@code docker_gwbridge}).
 */
record DefaultRoute(Kind kind, int priority) {
  /** Where packets for the outside go. */
  enum Kind {
    /** Nowhere: the network is internal. */
    NONE,
    /** To the network's own gateway. */
    OWN_GATEWAY,
    /** To the gateway network, because this is an overlay without an address on the host. */
    GATEWAY_NETWORK
  }

  static DefaultRoute of(EngineOverlay overlay) {
    Kind externalKind = overlay.gatewayOnHost() ? Kind.OWN_GATEWAY : Kind.GATEWAY_NETWORK;
    return new DefaultRoute(overlay.network().internal() ? Kind.NONE : externalKind, 0);
  }

  /**
   * Returns the priority with which a container with these routes joins the gateway network; empty
   * if it need not join. As in Docker Swarm, a network with its own gateway makes joining
   * unnecessary, unless the user has given an overlay a higher priority.
   */
  static OptionalInt gatewayPriority(List<DefaultRoute> routes) {
    OptionalInt overlayPriority = maxPriority(routes, Kind.GATEWAY_NETWORK);
    OptionalInt ownGatewayPriority = maxPriority(routes, Kind.OWN_GATEWAY);
    return overlayPriority.isPresent()
            && (ownGatewayPriority.isEmpty()
                || overlayPriority.getAsInt() > ownGatewayPriority.getAsInt())
        ? overlayPriority
        : OptionalInt.empty();
  }

  /**
   * Lowers a {@link #gatewayPriority} if that changes no route. The engine's DNS server tries
   * networks in order of priority, and should try the gateway network last.
   */
  static int lowerIfRoutesUnchanged(int priority, List<DefaultRoute> routes) {
    return priority == 0 && maxPriority(routes, Kind.OWN_GATEWAY).isEmpty() ? -1 : priority;
  }

  private static OptionalInt maxPriority(List<DefaultRoute> routes, Kind kind) {
    return routes.stream()
        .filter(route -> route.kind() == kind)
        .mapToInt(DefaultRoute::priority)
        .max();
  }
}
