package io.skep.migration.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Translates a cluster volume to a Compose file's volume with an {@code x-cluster-spec}. */
final class ComposeVolume {
  private ComposeVolume() {}

  /** Fills in a volume's declaration; the function declares a secret and returns its key. */
  static void translate(JsonNode volume, ObjectNode to, UnaryOperator<String> declareSecret) {
    JsonNode copy = volume.deepCopy();
    // Each "From=to" maps a field of Docker's API to a Compose key.
    ComposeService.moveFields(copy, to, "Driver=driver", "Options=driver_opts", "Labels=labels");
    JsonNode from = copy.at("/ClusterVolume/Spec");
    ObjectNode spec = to.putObject("x-cluster-spec");
    spec.putObject("access_mode")
        .putObject(
            from.path("AccessMode").hasNonNull("MountVolume") ? "mount_volume" : "block_volume");
    ComposeService.moveFields(
        from,
        spec,
        "Group=group",
        "AccessMode/Scope=access_mode/scope",
        "AccessMode/Sharing=access_mode/sharing",
        "AccessMode/MountVolume/FsType=access_mode/mount_volume/fs_type",
        "AccessMode/MountVolume/MountFlags=access_mode/mount_volume/mount_flags",
        "CapacityRange/RequiredBytes=capacity_range/required_bytes",
        "CapacityRange/LimitBytes=capacity_range/limit_bytes",
        "Availability=availability");
    for (String kind : List.of("Requisite", "Preferred")) {
      for (JsonNode topology : from.path("AccessibilityRequirements").path(kind)) {
        ComposeService.moveFields(
            topology,
            spec.withArray("/accessibility_requirements/" + kind.toLowerCase(Locale.ROOT))
                .addObject(),
            "Segments=segments");
      }
    }
    for (JsonNode each : from.path("Secrets")) {
      spec.withArrayProperty("secrets")
          .addObject()
          .put("key", each.path("Key").asText())
          .put("secret", declareSecret.apply(each.path("Secret").asText()));
    }
  }
}
