package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.container.TmpfsOptions;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves tmpfs mounts from {@code HostConfig.Mounts} to {@code HostConfig.Tmpfs}. Services from a
 * Compose file need this because the engine passes {@code Mounts} on to a container with {@code
 * volumes_from}, which then cannot start. Other services need it for options that {@code Mounts}
 * cannot express.
 */
final class ComposeTmpfs {
  private ComposeTmpfs() {}

  /** Rewrites the mounts in the body of {@code POST /containers/create}. */
  static void rewrite(ObjectNode body) {
    ObjectNode hostConfig = body.withObjectProperty("HostConfig");
    boolean isFromCompose = body.path("Labels").has(ComposeService.LABEL);
    Predicate<JsonNode> shouldMove =
        mount ->
            isTmpfs(mount)
                && (isFromCompose
                    || requestedOptions(mount).anyMatch(TmpfsOptions::isExtendedOption));
    if (hostConfig.get("Mounts") instanceof ArrayNode mounts) {
      if (body.path("Labels").has(TaskLabels.AS_COMPOSE)) { // runs with Compose's semantics
        mounts
            .valueStream()
            .filter(ComposeTmpfs::isShmSize)
            .forEach(mount -> hostConfig.put("ShmSize", size(mount)));
        // Only ShmSize works with ipc: host or service:NAME, which do not share a /dev/shm mount.
        mounts.removeIf(ComposeTmpfs::isShmSize);
      }
      mounts
          .valueStream()
          .filter(shouldMove)
          .forEach(
              mount ->
                  hostConfig
                      .withObjectProperty("Tmpfs")
                      .put(mount.path("Target").asText(), optionString(mount)));
      mounts.removeIf(shouldMove);
    }
  }

  private static boolean isTmpfs(JsonNode mount) {
    return mount.path("Type").asText().equals("tmpfs");
  }

  /** Whether the mount is the form that Compose's {@code shm_size} takes in a service spec. */
  private static boolean isShmSize(JsonNode mount) {
    return isTmpfs(mount)
        && mount.path("Target").asText().equals("/dev/shm")
        && optionString(mount).matches("rw,size=\\d+,mode=1777");
  }

  private static long size(JsonNode mount) {
    return mount.at("/TmpfsOptions/SizeBytes").asLong();
  }

  private static String optionString(JsonNode mount) {
    StringJoiner options = new StringJoiner(",");
    options.add(mount.path("ReadOnly").asBoolean() ? "ro" : "rw");
    JsonNode tmpfsOptions = mount.path("TmpfsOptions");
    if (size(mount) > 0) {
      options.add("size=" + size(mount));
    }
    if (tmpfsOptions.path("Mode").asLong() > 0) {
      options.add("mode=" + Long.toOctalString(tmpfsOptions.path("Mode").asLong()));
    }
    requestedOptions(mount)
        .filter(it -> it.equals("exec") || TmpfsOptions.isExtendedOption(it))
        .forEach(options::add);
    return options.toString();
  }

  /** Returns the options of a mount as {@code NAME} or {@code NAME=VALUE}. */
  private static Stream<String> requestedOptions(JsonNode mount) {
    return mount
        .at("/TmpfsOptions/Options")
        .valueStream()
        .map(it -> it.valueStream().map(JsonNode::asText).collect(Collectors.joining("=")));
  }
}
