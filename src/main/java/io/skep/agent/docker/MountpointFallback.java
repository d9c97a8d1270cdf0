package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Emulates the {@code CreateMountpoint} option on older engines, which create a missing bind source
 * only for entries of {@code Binds}. Paths with a colon cannot be written there.
 */
final class MountpointFallback {
  private MountpointFallback() {}

  /** Rewrites the mounts in a container's {@code HostConfig}. */
  static void rewrite(ObjectNode hostConfig, EngineApiVersion version) {
    if (!version.isAtLeast(EngineApiVersion.CREATE_MOUNTPOINT)
        && hostConfig.get("Mounts") instanceof ArrayNode mounts) {
      mounts
          .valueStream()
          .filter(MountpointFallback::fitsInBinds)
          .forEach(mount -> hostConfig.withArrayProperty("Binds").add(toBind(mount)));
      mounts.removeIf(MountpointFallback::fitsInBinds);
    }
  }

  private static boolean fitsInBinds(JsonNode mount) {
    return mount.at("/BindOptions/CreateMountpoint").asBoolean()
        && !mount.at("/BindOptions/NonRecursive").asBoolean()
        && !(mount.path("Source").asText() + mount.path("Target").asText()).contains(":");
  }

  /**
   * Formats a {@code Binds} entry. Omits the default propagation, so that the engine can choose one
   * that also works for a parent of its data root.
   */
  private static String toBind(JsonNode mount) {
    String propagation = mount.at("/BindOptions/Propagation").asText("rprivate");
    return "%s:%s:%s%s"
        .formatted(
            mount.path("Source").asText(),
            mount.path("Target").asText(),
            mount.path("ReadOnly").asBoolean() ? "ro" : "rw",
            propagation.equals("rprivate") ? "" : "," + propagation);
  }
}
