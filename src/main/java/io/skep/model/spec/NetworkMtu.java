package io.skep.model.spec;

import java.util.Map;
import java.util.OptionalInt;

/** The driver option that sets the MTU of the links between the hosts of an overlay network. */
public final class NetworkMtu {
  public static final String OPTION = "com.docker.network.driver.mtu";

  /**
   * Ethernet's MTU, and the most that a network gets without the option, because a host's jumbo
   * frames often do not get beyond its own segment.
   */
  public static final int DEFAULT_MTU = 1500;

  /** The datagram size that every IPv4 host must accept. */
  public static final int MIN_MTU = 576;

  public static final int MAX_MTU = 65_535;

  private NetworkMtu() {}

  /** Returns the value of the option; empty if it is absent, 0 or invalid. */
  public static OptionalInt of(Map<String, String> options) {
    String value = options.getOrDefault(OPTION, "");
    int mtu = value.matches("\\+?0*[0-9]{1,5}") ? Integer.parseInt(value) : 0;
    return mtu >= MIN_MTU && mtu <= MAX_MTU ? OptionalInt.of(mtu) : OptionalInt.empty();
  }
}
