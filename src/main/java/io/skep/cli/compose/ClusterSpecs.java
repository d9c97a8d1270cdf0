package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.regex.Pattern;

/** Restores the parts of volumes' {@code x-cluster-spec} that Docker's tools drop when parsing. */
final class ClusterSpecs {
  static final String KEY = "x-cluster-spec";

  private static final Pattern KNOWN_KEYS =
      Pattern.compile(
          "group|access_mode|scope|sharing|mount_volume|fs_type|mount_flags|availability"
              + "|accessibility_requirements|requisite|preferred|segments|secrets|key|secret"
              + "|capacity_range|required_bytes|limit_bytes");

  private ClusterSpecs() {}

  /** Copies the specs from Compose's YAML output, because its JSON output omits extensions. */
  static void copy(JsonNode yaml, ObjectNode model) {
    yaml.path("volumes")
        .forEachEntry(
            (name, volume) -> {
              if (volume.has(KEY) && model.path("volumes").path(name) instanceof ObjectNode to) {
                to.set(KEY, volume.get(KEY));
              }
            });
  }

  /**
   * Restores the unknown keys, which the Docker CLI drops as it drops keys without a value. A
   * misspelt key must be refused, because a volume cannot be changed afterwards.
   */
  static void restore(Map<String, JsonNode> asWritten, ObjectNode model) {
    asWritten.forEach(
        (name, volume) -> {
          if (volume.has(KEY)) {
            restore(
                volume.path(KEY),
                model
                    .withObjectProperty("volumes")
                    .withObjectProperty(name)
                    .withObjectProperty(KEY));
          }
        });
  }

  private static void restore(JsonNode asWritten, JsonNode parsed) {
    for (int i = 0; asWritten.isArray() && i < asWritten.size(); i++) {
      restore(asWritten.path(i), parsed.path(i));
    }
    if (parsed instanceof ObjectNode object) {
      asWritten.forEachEntry(
          (key, value) -> {
            if (!KNOWN_KEYS.matcher(key).matches() && !key.equals("<<")) {
              object.putIfAbsent(key, value);
            } else if (!key.equals("segments")) { // The keys within segments are free-form.
              restore(value, object.path(key));
            }
          });
    }
  }
}
