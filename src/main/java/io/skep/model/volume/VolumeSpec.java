package io.skep.model.volume;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.Map;
import java.util.Objects;

/**
 * A cluster volume as its user has asked for it: the body of {@code POST /volumes/create}.
 *
 * @param driverOpts the parameters for the driver
 */
@DockerJson
public record VolumeSpec(
    String name,
    String driver,
    Map<String, String> driverOpts,
    Map<String, String> labels,
    ClusterVolumeSpec clusterVolumeSpec) {

  /** Copies the maps, and takes what is absent as empty. */
  public VolumeSpec {
    name = Objects.requireNonNullElse(name, "");
    driver = Objects.requireNonNullElse(driver, "");
    driverOpts = Immutable.sortedOrEmpty(driverOpts);
    labels = Immutable.sortedOrEmpty(labels);
  }

  /** Returns the access mode, which every spec has that passed {@link VolumeSpecs#check}. */
  public AccessMode mode() {
    return Objects.requireNonNull(clusterVolumeSpec.accessMode(), "refused before");
  }

  /** Returns the same volume with other settings for the swarm. */
  public VolumeSpec with(ClusterVolumeSpec other) {
    return new VolumeSpec(name, driver, driverOpts, labels, other);
  }
}
