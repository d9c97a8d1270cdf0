package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.ComposeService;
import java.util.StringJoiner;

/**
 * Gives a service of Compose its tmpfs mounts as Compose does. The engine would pass those in
 * {@code Mounts} on to a container with {@code volumes_from}, which then cannot start.
 */
final class ComposeTmpfs {
  private ComposeTmpfs() {}

  /** Rewrites the mounts in the body of {@code POST /containers/create}. */
  static void rewrite(ObjectNode body) {
    ObjectNode host = body.withObjectProperty("HostConfig");
    if (body.path("Labels").has(ComposeService.LABEL)
        && host.get("Mounts") instanceof ArrayNode mounts) {
      mounts
          .valueStream()
          .filter(ComposeTmpfs::isTmpfs)
          .forEach(
              mount ->
                  host.withObjectProperty("Tmpfs")
                      .put(mount.path("Target").asText(), options(mount)));
      mounts.removeIf(ComposeTmpfs::isTmpfs);
    }
  }

  private static boolean isTmpfs(JsonNode mount) {
    return mount.path("Type").asText().equals("tmpfs");
  }

  private static String options(JsonNode mount) {
    StringJoiner options = new StringJoiner(",");
    options.add(mount.path("ReadOnly").asBoolean() ? "ro" : "rw");
    JsonNode given = mount.path("TmpfsOptions");
    if (given.path("SizeBytes").asLong() > 0) {
      options.add("size=" + given.path("SizeBytes").asLong());
    }
    if (given.path("Mode").asLong() > 0) {
      options.add("mode=" + Long.toOctalString(given.path("Mode").asLong()));
    }
    if (given.path("Options").valueStream().anyMatch(it -> it.path(0).asText().equals("exec"))) {
      options.add("exec");
    }
    return options.toString();
  }
}
