package io.skep.orchestrator.deploy.draft;

import io.skep.model.spec.node.CsiInfo;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists the settings in which two cluster volume specs differ, by their Compose file keys. */
final class VolumeDifferences {
  private final List<String> found = new ArrayList<>();

  private VolumeDifferences() {}

  /** Lists options and labels without their values, which may be confidential. */
  static List<String> between(VolumeSpec current, VolumeSpec desired) {
    VolumeDifferences all = new VolumeDifferences();
    ClusterVolumeSpec currentSpec = current.clusterVolumeSpec();
    ClusterVolumeSpec desiredSpec = desired.clusterVolumeSpec();
    if (!CsiInfo.sameDriver(current.driver(), desired.driver())) {
      all.compareValue("driver", current.driver(), desired.driver());
    }
    all.compareKeys("driver_opts.", current.driverOpts(), desired.driverOpts());
    all.compareKeys("labels.", current.labels(), desired.labels());
    all.compareValue(
        "group",
        Objects.toString(currentSpec.group(), "unset"),
        Objects.toString(desiredSpec.group(), "unset"));
    all.compareValue("scope", current.mode().scope(), desired.mode().scope());
    all.compareValue("sharing", current.mode().sharing(), desired.mode().sharing());
    all.compareValue(
        "required_bytes",
        capacity(currentSpec).requiredBytes(),
        capacity(desiredSpec).requiredBytes());
    all.compareValue(
        "limit_bytes", capacity(currentSpec).limitBytes(), capacity(desiredSpec).limitBytes());
    all.compareValue("availability", currentSpec.availability(), desiredSpec.availability());
    if (!Objects.equals(current.mode().mountVolume(), desired.mode().mountVolume())) {
      all.found.add("mount_volume");
    }
    if (!topology(currentSpec).equals(topology(desiredSpec))) {
      all.found.add("accessibility_requirements");
    }
    all.compareKeys("secrets.", secrets(currentSpec), secrets(desiredSpec));
    return all.found;
  }

  private <T> void compareValue(String key, T current, T desired) {
    if (!current.equals(desired)) {
      found.add(key + " " + current + " instead of " + desired);
    }
  }

  private void compareKeys(
      String prefix, Map<String, String> current, Map<String, String> desired) {
    Stream.concat(current.keySet().stream(), desired.keySet().stream())
        .distinct()
        .filter(key -> !Objects.equals(current.get(key), desired.get(key)))
        .forEach(key -> found.add(prefix + key));
  }

  private static ClusterVolumeSpec.CapacityRange capacity(ClusterVolumeSpec spec) {
    return Objects.requireNonNullElse(
        spec.capacityRange(), new ClusterVolumeSpec.CapacityRange(0, 0));
  }

  private static ClusterVolumeSpec.Requirements topology(ClusterVolumeSpec spec) {
    return Objects.requireNonNullElse(
        spec.accessibilityRequirements(), new ClusterVolumeSpec.Requirements(List.of(), List.of()));
  }

  private static Map<String, String> secrets(ClusterVolumeSpec spec) {
    Map<String, String> secrets = new TreeMap<>();
    spec.secrets().forEach(each -> secrets.put(each.key(), each.secret()));
    return secrets;
  }
}
