package io.skep.model.volume;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates the specs of cluster volumes, with Docker Swarm's messages where they exist. */
public final class VolumeSpecs {
  private static final List<String> AVAILABILITIES = List.of("active", "pause", "drain");

  /** Docker's rule for the names of local volumes, limited to the length that CSI allows. */
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,127}");

  private VolumeSpecs() {}

  public static Optional<SpecFault> check(VolumeSpec spec) {
    ClusterVolumeSpec cluster = spec.clusterVolumeSpec();
    AccessMode mode = cluster.accessMode();
    if (spec.name().isEmpty()) {
      return fault("meta: name must be provided");
    }
    if (mode == null) {
      return fault("AccessMode must not be nil");
    }
    if (mode.mountVolume() == null && mode.blockVolume() == null) {
      return fault("Volume AccessMode must specify either Mount or Block access type");
    }
    return checkName(spec.name())
        .or(() -> checkDriver(spec.driver()))
        .or(() -> checkOneOf("scope", mode.scope(), AccessMode.SCOPES))
        .or(() -> checkOneOf("sharing", mode.sharing(), AccessMode.SHARINGS))
        .or(() -> checkAvailability(cluster.availability()))
        .or(() -> checkCapacity(cluster.capacityRange()))
        .or(() -> checkSecrets(cluster.secrets()))
        .or(() -> DetachPolicy.check(spec.labels())); // the io.skep.volume labels
  }

  public static Optional<SpecFault> checkAvailability(String value) {
    return checkOneOf("availability", value, AVAILABILITIES);
  }

  private static Optional<SpecFault> checkName(String name) {
    return NAME.matcher(name).matches()
        ? Optional.empty()
        : unexpectedValue(
            "volume name", name, "up to 128 of [a-zA-Z0-9_.-], a letter or digit first");
  }

  private static Optional<SpecFault> checkDriver(String driver) {
    if (driver.isEmpty() || driver.equals("local")) {
      return unexpectedValue("driver", driver, "the name of a CSI driver, as in --driver NAME");
    }
    if (driver.startsWith("/") || driver.startsWith("unix:")) {
      return unexpectedValue(
          "driver", driver, "a name, which the setting skep.volumes.drivers can give to a socket");
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> checkCapacity(
      ClusterVolumeSpec.@Nullable CapacityRange range) {
    if (range == null) {
      return Optional.empty();
    }
    long minBytes = range.requiredBytes();
    long maxBytes = range.limitBytes();
    return minBytes < 0 || maxBytes < 0 || (maxBytes > 0 && minBytes > maxBytes)
        ? fault(
            "capacity: %d to %d bytes (expected: 0 <= required <= limit, or a limit of 0)"
                .formatted(minBytes, maxBytes))
        : Optional.empty();
  }

  private static Optional<SpecFault> checkSecrets(List<ClusterVolumeSpec.Credential> secrets) {
    Set<String> keys = new HashSet<>();
    for (ClusterVolumeSpec.Credential each : secrets) {
      if (each.key().isEmpty() || !keys.add(each.key())) {
        return unexpectedValue("key of a secret", each.key(), "a name that no other secret has");
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> checkOneOf(String field, String value, List<String> known) {
    return known.contains(value)
        ? Optional.empty()
        : unexpectedValue(field, value, String.join(", ", known));
  }

  static Optional<SpecFault> unexpectedValue(String field, String value, String expected) {
    return fault(field + ": " + SpecFaults.quoted(value) + " (expected: " + expected + ")");
  }

  private static Optional<SpecFault> fault(String message) {
    return Optional.of(SpecFault.invalid(message));
  }
}
