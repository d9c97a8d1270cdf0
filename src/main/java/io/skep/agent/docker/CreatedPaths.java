package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Has every engine create the missing source of a bind mount with {@code CreateMountpoint}. Older
 * ones do so only for {@code Binds}, whose notation has no way to write a colon.
 */
final class CreatedPaths {
  private CreatedPaths() {}

  /** Rewrites the mounts in a container's {@code HostConfig}. */
  static void rewrite(ObjectNode host, EngineApiVersion version) {
    if (!version.isAtLeast(EngineApiVersion.CREATE_MOUNTPOINT)
        && host.get("Mounts") instanceof ArrayNode mounts) {
      mounts
          .valueStream()
          .filter(CreatedPaths::fits)
          .forEach(mount -> host.withArrayProperty("Binds").add(bind(mount)));
      mounts.removeIf(CreatedPaths::fits);
    }
  }

  private static boolean fits(JsonNode mount) {
    return mount.at("/BindOptions/CreateMountpoint").asBoolean()
        && !mount.at("/BindOptions/NonRecursive").asBoolean()
        && !(mount.path("Source").asText() + mount.path("Target").asText()).contains(":");
  }

  /** Without a propagation the engine chooses one that also suits a path above its own data. */
  private static String bind(JsonNode mount) {
    String propagation = mount.at("/BindOptions/Propagation").asText("rprivate");
    return "%s:%s:%s%s"
        .formatted(
            mount.path("Source").asText(),
            mount.path("Target").asText(),
            mount.path("ReadOnly").asBoolean() ? "ro" : "rw",
            propagation.equals("rprivate") ? "" : "," + propagation);
  }
}
