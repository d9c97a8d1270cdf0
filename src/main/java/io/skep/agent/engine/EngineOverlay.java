package io.skep.agent.engine;

import io.skep.protocol.OverlayNetwork;
import java.util.ArrayList;
import java.util.List;

/**
 * The bridge network, named {@code name}, that implements an overlay network on this node's Docker
 * Engine. With {@code gatewayOnHost}, the gateway address is on the host, as Skep 0.2.0 created
 * overlays.
 */
public record EngineOverlay(OverlayNetwork network, String name, boolean gatewayOnHost) {
  /**
   * Returns the name servers for a new container in one or more overlays: this node's DNS server,
   * then the user's. If all overlays are {@code gatewayOnHost}, only the node's server is returned,
   * and it forwards queries to the user's servers.
   */
  public static List<String> nameServers(
      List<EngineOverlay> overlays, boolean hasOtherNetworks, List<String> userServers) {
    for (EngineOverlay overlay : overlays) {
      if (!overlay.gatewayOnHost()) {
        List<String> servers = new ArrayList<>(userServers);
        servers.addFirst(OverlayNames.gateway(overlay.network()));
        return List.copyOf(servers);
      }
    }
    return List.of(
        OverlayNames.nameServer(
            overlays.stream().map(EngineOverlay::network).toList(), hasOtherNetworks));
  }
}
