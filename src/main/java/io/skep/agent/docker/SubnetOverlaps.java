package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.IpBlock;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayNetwork;
import java.util.Optional;

/** Finds the subnet that keeps the engine from creating an overlay; its own error names none. */
final class SubnetOverlaps {
  private SubnetOverlaps() {}

  /** Describes how an overlay overlaps a network of the engine; empty if it does not. */
  static Optional<String> describe(OverlayNetwork overlay, JsonNode other) {
    if (other.path("ConfigOnly").asBoolean()) {
      return Optional.empty();
    }
    for (IpamPool pool : overlay.pools()) {
      for (JsonNode otherPool : other.at("/IPAM/Config")) {
        String subnet = otherPool.path("Subnet").asText();
        if (IpBlock.overlap(String.valueOf(pool.subnet()), subnet)) {
          return Optional.of(
              ("the subnet %s of network %s overlaps %s of the network %s on this node's engine:"
                      + " create one of them with another --subnet")
                  .formatted(pool.subnet(), overlay.name(), subnet, EngineNetworks.name(other)));
        }
      }
    }
    return Optional.empty();
  }
}
