package io.skep.api.gate;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to change this node's addresses, or to give it new {@code host[:port]} of managers. The
 * address to advertise and that for container traffic are each an IP address or an interface, or
 * null to keep the current one.
 */
public record AddressChange(
    @Nullable String address, @Nullable String dataPath, List<String> managers) {
  public AddressChange {
    managers = List.copyOf(managers);
  }
}
