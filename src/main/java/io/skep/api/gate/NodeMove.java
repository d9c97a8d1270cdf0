package io.skep.api.gate;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to change the addresses of this node, or to tell it those of managers.
 *
 * @param address an IP address or an interface to advertise; null to keep the present one
 * @param dataPath the same for the traffic of containers
 * @param managers control addresses, {@code host[:port]} each
 */
public record NodeMove(@Nullable String address, @Nullable String dataPath, List<String> managers) {
  /** Copies the list. */
  public NodeMove {
    managers = List.copyOf(managers);
  }
}
