package io.skep.model.volume;

import io.skep.model.json.DockerJson;
import io.skep.model.spec.node.Topology;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The swarm-specific settings of a cluster (CSI) volume. Only the availability (active, pause or
 * drain) can be changed. A task may mount any volume of a group by naming the group.
 */
@DockerJson
public record ClusterVolumeSpec(
    @Nullable String group,
    @Nullable AccessMode accessMode,
    @Nullable Requirements accessibilityRequirements,
    @Nullable CapacityRange capacityRange,
    List<Credential> secrets,
    String availability) {

  /** The topologies from which the volume must be accessible, and those that are preferred. */
  @DockerJson
  public record Requirements(List<Topology> requisite, List<Topology> preferred) {
    public Requirements {
      requisite = requisite == null ? List.of() : List.copyOf(requisite);
      preferred = preferred == null ? List.of() : List.copyOf(preferred);
    }
  }

  /** The minimum and maximum size in bytes; 0 means no bound. */
  @DockerJson
  public record CapacityRange(long requiredBytes, long limitBytes) {}

  /** A secret for each call to the CSI driver: the driver's key for it, and a swarm secret's ID. */
  @DockerJson
  public record Credential(String key, String secret) {
    public Credential {
      key = Objects.requireNonNullElse(key, "");
      secret = Objects.requireNonNullElse(secret, "");
    }
  }

  public ClusterVolumeSpec {
    group = group == null || group.isEmpty() ? null : group;
    secrets = secrets == null ? List.of() : List.copyOf(secrets);
    availability = availability == null || availability.isEmpty() ? "active" : availability;
  }

  public ClusterVolumeSpec withAvailability(String other) {
    return new ClusterVolumeSpec(
        group, accessMode, accessibilityRequirements, capacityRange, secrets, other);
  }

  public ClusterVolumeSpec withSecrets(List<Credential> others) {
    return new ClusterVolumeSpec(
        group, accessMode, accessibilityRequirements, capacityRange, others, availability);
  }
}
