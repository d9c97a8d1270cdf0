package io.skep.api.gate;

import org.jspecify.annotations.Nullable;

/** The network interfaces by whose names a request gives addresses; null where it names none. */
public record InterfaceNames(
    @Nullable String listen, @Nullable String advertise, @Nullable String dataPath) {
  public static final InterfaceNames NONE = new InterfaceNames(null, null, null);
}
