package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.spec.node.Topology;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Converts a Compose file's top-level volumes that have an {@code x-cluster-spec}. A {@link Value}
 * is a node of the file; {@code refuse([found,] expected)} reports it as invalid.
 */
final class ClusterVolumes {
  private static final String KEY = "x-cluster-spec";

  private ClusterVolumes() {}

  static boolean isCluster(Value declared) {
    return declared.has(KEY);
  }

  static List<VolumeSpec> declared(Project project) {
    Map<String, VolumeSpec> volumes = new TreeMap<>();
    for (Value declared : project.model().get("volumes").entries()) {
      if (!isCluster(declared)) {
        continue;
      }
      String name = project.fullName(declared);
      if (declared.get("external").flag()) {
        declared.get(KEY).ignore("the volume is external");
        declared.markHandled(); // suppresses warnings about its unread keys
        continue;
      }
      VolumeSpec spec =
          new VolumeSpec(
              name,
              declared.get("driver").requiredText("the name of a CSI driver"),
              declared.get("driver_opts").mapping(),
              project.labels(declared),
              spec(project, declared.get(KEY)));
      if (!volumes.computeIfAbsent(name, _ -> spec).equals(spec)) {
        declared.get("name").refuse(PlainText.quoted(name), "a name that no other volume has");
      }
    }
    return List.copyOf(volumes.values());
  }

  private static ClusterVolumeSpec spec(Project project, Value spec) {
    Value requirements = spec.get("accessibility_requirements");
    Value capacity = spec.get("capacity_range");
    return new ClusterVolumeSpec(
        spec.get("group").textOrNull(),
        mode(spec.get("access_mode")),
        requirements.ifSet(
            _ ->
                new ClusterVolumeSpec.Requirements(
                    topologies(requirements.get("requisite")),
                    topologies(requirements.get("preferred")))),
        capacity.ifSet(
            _ ->
                new ClusterVolumeSpec.CapacityRange(
                    capacity.get("required_bytes").bytes(), capacity.get("limit_bytes").bytes())),
        spec.get("secrets").items().stream().map(each -> credential(project, each)).toList(),
        oneOfOrFirst(spec.get("availability"), "active", "pause", "drain"));
  }

  /** Defaults to a mounted file system, because few programs can use a raw block device. */
  private static AccessMode mode(Value mode) {
    Value mount = mode.get("mount_volume");
    Value block = mode.get("block_volume");
    boolean isBlock = mode.has("block_volume");
    if (isBlock && mode.has("mount_volume")) {
      mode.refuse("mount_volume and block_volume", "one of them");
    } else if (!block.isBlank()) {
      block.refuse("{}");
    }
    return new AccessMode(
        oneOfOrFirst(mode.get("scope"), "single", "multi"),
        oneOfOrFirst(mode.get("sharing"), "none", "readonly", "onewriter", "all"),
        isBlock
            ? null
            : new AccessMode.MountVolume(
                mount.get("fs_type").textOrNull(), mount.get("mount_flags").texts()),
        isBlock ? new AccessMode.BlockVolume() : null);
  }

  private static String oneOfOrFirst(Value value, String... choices) {
    return Objects.requireNonNullElse(value.oneOf(choices), choices[0]);
  }

  private static List<Topology> topologies(Value list) {
    return list.items().stream().map(each -> new Topology(segments(each.get("segments")))).toList();
  }

  /** Accepts a mapping or a KEY=VALUE list, since Docker's tools don't normalize extensions. */
  private static Map<String, String> segments(Value segments) {
    Map<String, String> all = segments.isList() ? new TreeMap<>() : segments.mapping();
    for (Value item : segments.isList() ? segments.items() : List.<Value>of()) {
      String[] parts = item.text().split("=", 2);
      if (parts.length < 2) {
        item.refuse("KEY=VALUE");
      }
      all.put(parts[0], parts[parts.length - 1]);
    }
    if (all.isEmpty()) {
      segments.refuse("none", "a mapping such as {zone: a}");
    }
    return all;
  }

  private static ClusterVolumeSpec.Credential credential(Project project, Value item) {
    String secret =
        item.get("secret").requiredText("a key of the top-level secrets, or a secret's name");
    Value secrets = project.model().get("secrets");
    return new ClusterVolumeSpec.Credential(
        item.get("key").requiredText("the driver's name for the secret"),
        secrets.has(secret) ? project.fullName(secrets.get(secret)) : secret);
  }
}
