package io.skep.model.volume;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.Map;
import java.util.Objects;

/** The spec of a cluster (CSI) volume: the body of {@code POST /volumes/create}. */
@DockerJson
public record VolumeSpec(
    String name,
    String driver,
    Map<String, String> driverOpts,
    Map<String, String> labels,
    ClusterVolumeSpec clusterVolumeSpec) {

  public VolumeSpec {
    name = Objects.requireNonNullElse(name, "");
    driver = Objects.requireNonNullElse(driver, "");
    driverOpts = Immutable.sortedOrEmpty(driverOpts);
    labels = Immutable.sortedOrEmpty(labels);
  }

  /** Returns the access mode, which is set in every spec that passed {@link VolumeSpecs#check}. */
  public AccessMode mode() {
    return Objects.requireNonNull(clusterVolumeSpec.accessMode(), "refused before");
  }

  public VolumeSpec withClusterSpec(ClusterVolumeSpec other) {
    return new VolumeSpec(name, driver, driverOpts, labels, other);
  }
}
