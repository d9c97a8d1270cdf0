package io.skep.model.spec.validation;

import io.skep.model.Rejection.Code;
import io.skep.model.spec.StrictAddresses;
import io.skep.model.spec.fault.SpecFault;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The overlay network settings chosen at {@code swarm init}, with Swarm's defaults and checks.
 * Subnets with the prefix length {@code subnetSize} are allocated from the pools, which are null if
 * only a size was given.
 */
public record OverlaySettings(long dataPathPort, @Nullable List<String> pools, int subnetSize) {
  private static final int DEFAULT_DATA_PATH_PORT = 4789;
  private static final int MIN_DATA_PATH_PORT = 1024;
  private static final int MAX_DATA_PATH_PORT = 49_151;
  private static final int DEFAULT_SUBNET_SIZE = 24;
  private static final int MAX_SUBNET_SIZE = 29;

  /** Returns the first error in the settings that a client sent, where 0 means the default. */
  public static Optional<SpecFault> validate(long port, @Nullable List<String> pools, long size) {
    if (port != 0 && (port < MIN_DATA_PATH_PORT || port > MAX_DATA_PATH_PORT)) {
      return fault("Datapath port number is not in valid range (1024-49151) : " + port);
    }
    if (pools == null) {
      return Optional.empty();
    }
    int bits = of(port, pools, size).subnetSize;
    return bits > MAX_SUBNET_SIZE
        ? fault("subnet size is out of range: " + bits)
        : pools.stream().flatMap(pool -> checkPool(pool, bits).stream()).findFirst();
  }

  /** Fills in the defaults. The default pool applies only if the subnet size is unset too. */
  public static OverlaySettings of(long port, @Nullable List<String> pools, long size) {
    boolean noPools = pools == null || pools.isEmpty();
    return new OverlaySettings(
        port == 0 ? DEFAULT_DATA_PATH_PORT : port,
        noPools && size == 0 ? List.of("10.0.0.0/8") : noPools ? null : pools,
        size == 0 ? DEFAULT_SUBNET_SIZE : (int) size);
  }

  private static Optional<SpecFault> checkPool(String pool, int subnetSize) {
    if (!StrictAddresses.isCidr(pool)) {
      return fault("invalid base pool " + pool + ": invalid CIDR address: " + pool);
    }
    return subnetSize < Integer.parseInt(pool.substring(pool.indexOf('/') + 1))
        ? fault(
            "invalid CIDR: \"%s\". Subnet size is too small for pool: %d"
                .formatted(pool, subnetSize))
        : Optional.empty();
  }

  private static Optional<SpecFault> fault(String message) {
    return Optional.of(SpecFault.ofDockerEngine(Code.UNKNOWN, message));
  }
}
