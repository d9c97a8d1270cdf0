package io.skep.model.address;

import io.skep.model.NetworkId;
import org.jspecify.annotations.Nullable;

/**
 * An IP address in a network, held by a service or a task.
 *
 * @param address in CIDR form, such as {@code 10.0.1.5/24}; null in a node-local network
 */
public record AllocatedAddress(NetworkId network, @Nullable String address) {
  /** Returns the address without the prefix length; empty if there is none. */
  public String ip() {
    String text = address;
    return text == null ? "" : text.split("/", 2)[0];
  }
}
