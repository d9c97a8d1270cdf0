package io.skep.agent.engine;

import io.skep.protocol.OverlayNetwork;
import java.util.ArrayList;
import java.util.List;

/**
 * The bridge that stands for an overlay network on this node's engine.
 *
 * @param name its name on the engine
 * @param onHost whether the host has its gateway address, as in the old layout
 */
public record EngineOverlay(OverlayNetwork network, String name, boolean onHost) {
  /**
   * The name servers of a new container in these networks. The first is this node's. With the old
   * layout it is the only one, and asks the user's servers itself.
   *
   * @param overlays at least one
   * @param others whether the container is in other networks too
   * @param users the servers that the container's user asked for
   */
  public static List<String> nameServers(
      List<EngineOverlay> overlays, boolean others, List<String> users) {
    for (EngineOverlay overlay : overlays) {
      if (!overlay.onHost()) {
        List<String> servers = new ArrayList<>(users);
        servers.addFirst(OverlayNames.gateway(overlay.network()));
        return List.copyOf(servers);
      }
    }
    return List.of(
        OverlayNames.nameServer(overlays.stream().map(EngineOverlay::network).toList(), others));
  }
}
