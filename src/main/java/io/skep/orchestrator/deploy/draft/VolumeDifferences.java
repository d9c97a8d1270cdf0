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
  static List<String> between(VolumeSpec present, VolumeSpec wanted) {
    VolumeDifferences all = new VolumeDifferences();
    ClusterVolumeSpec one = present.clusterVolumeSpec();
    ClusterVolumeSpec other = wanted.clusterVolumeSpec();
    if (!CsiInfo.sameDriver(present.driver(), wanted.driver())) {
      all.value("driver", present.driver(), wanted.driver());
    }
    all.keys("driver_opts.", present.driverOpts(), wanted.driverOpts());
    all.keys("labels.", present.labels(), wanted.labels());
    all.value(
        "group", Objects.toString(one.group(), "unset"), Objects.toString(other.group(), "unset"));
    all.value("scope", present.mode().scope(), wanted.mode().scope());
    all.value("sharing", present.mode().sharing(), wanted.mode().sharing());
    all.value("required_bytes", capacity(one).requiredBytes(), capacity(other).requiredBytes());
    all.value("limit_bytes", capacity(one).limitBytes(), capacity(other).limitBytes());
    all.value("availability", one.availability(), other.availability());
    if (!Objects.equals(present.mode().mountVolume(), wanted.mode().mountVolume())) {
      all.found.add("mount_volume");
    }
    if (!places(one).equals(places(other))) {
      all.found.add("accessibility_requirements");
    }
    all.keys("secrets.", secrets(one), secrets(other));
    return all.found;
  }

  private <T> void value(String key, T present, T wanted) {
    if (!present.equals(wanted)) {
      found.add(key + " " + present + " instead of " + wanted);
    }
  }

  private void keys(String prefix, Map<String, String> present, Map<String, String> wanted) {
    Stream.concat(present.keySet().stream(), wanted.keySet().stream())
        .distinct()
        .filter(key -> !Objects.equals(present.get(key), wanted.get(key)))
        .forEach(key -> found.add(prefix + key));
  }

  private static ClusterVolumeSpec.CapacityRange capacity(ClusterVolumeSpec spec) {
    return Objects.requireNonNullElse(
        spec.capacityRange(), new ClusterVolumeSpec.CapacityRange(0, 0));
  }

  private static ClusterVolumeSpec.Requirements places(ClusterVolumeSpec spec) {
    return Objects.requireNonNullElse(
        spec.accessibilityRequirements(), new ClusterVolumeSpec.Requirements(List.of(), List.of()));
  }

  private static Map<String, String> secrets(ClusterVolumeSpec spec) {
    Map<String, String> secrets = new TreeMap<>();
    spec.secrets().forEach(each -> secrets.put(each.key(), each.secret()));
    return secrets;
  }
}
