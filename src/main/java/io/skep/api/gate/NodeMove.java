package io.skep.api.gate;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to change this node's addresses, or to give it new addresses of managers.
 *
 * @param address an IP address or an interface to advertise; null to keep the current one
 * @param dataPath likewise, for container traffic
 * @param managers control addresses, {@code host[:port]} each
 */
public record NodeMove(@Nullable String address, @Nullable String dataPath, List<String> managers) {
  public NodeMove {
    managers = List.copyOf(managers);
  }
}
