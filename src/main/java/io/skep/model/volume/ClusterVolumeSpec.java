package io.skep.model.volume;

import io.skep.model.json.DockerJson;
import io.skep.model.spec.node.Topology;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What makes a volume one of the swarm. Only the availability can be changed.
 *
 * @param group lets a task mount any volume of that group
 * @param availability {@code active}, {@code pause} or {@code drain}
 */
@DockerJson
public record ClusterVolumeSpec(
    @Nullable String group,
    @Nullable AccessMode accessMode,
    @Nullable Requirements accessibilityRequirements,
    @Nullable CapacityRange capacityRange,
    List<Credential> secrets,
    String availability) {

  /** Where the driver must make the volume accessible, and where it should. */
  @DockerJson
  public record Requirements(List<Topology> requisite, List<Topology> preferred) {
    /** Copies the lists, and takes absent ones as empty. */
    public Requirements {
      requisite = requisite == null ? List.of() : List.copyOf(requisite);
      preferred = preferred == null ? List.of() : List.copyOf(preferred);
    }
  }

  /** The least and the most bytes; 0 leaves one open. */
  @DockerJson
  public record CapacityRange(long requiredBytes, long limitBytes) {}

  /**
   * A secret that the driver gets with its calls.
   *
   * @param key the driver's name for it
   * @param secret the id of a secret of the swarm
   */
  @DockerJson
  public record Credential(String key, String secret) {
    /** Takes absent texts as empty. */
    public Credential {
      key = Objects.requireNonNullElse(key, "");
      secret = Objects.requireNonNullElse(secret, "");
    }
  }

  /** Copies the list, and fills in Swarm's defaults. */
  public ClusterVolumeSpec {
    group = group == null || group.isEmpty() ? null : group;
    secrets = secrets == null ? List.of() : List.copyOf(secrets);
    availability = availability == null || availability.isEmpty() ? "active" : availability;
  }

  /** Returns the same spec with another availability. */
  public ClusterVolumeSpec withAvailability(String other) {
    return new ClusterVolumeSpec(
        group, accessMode, accessibilityRequirements, capacityRange, secrets, other);
  }

  /** Returns the same spec with other secrets. */
  public ClusterVolumeSpec withSecrets(List<Credential> others) {
    return new ClusterVolumeSpec(
        group, accessMode, accessibilityRequirements, capacityRange, others, availability);
  }
}
