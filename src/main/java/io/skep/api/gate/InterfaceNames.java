package io.skep.api.gate;

import org.jspecify.annotations.Nullable;

/**
 * The network interfaces, such as {@code eth0}, that an init or join request gave instead of IP
 * addresses. A component is null if the request named no interface for it.
 */
public record InterfaceNames(
    @Nullable String listen, @Nullable String advertise, @Nullable String dataPath) {
  public static final InterfaceNames NONE = new InterfaceNames(null, null, null);
}
