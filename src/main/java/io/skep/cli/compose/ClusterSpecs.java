package io.skep.cli.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.regex.Pattern;

/** Gives a model back what Docker's tools drop of the {@code x-cluster-spec} of its volumes. */
final class ClusterSpecs {
  static final String KEY = "x-cluster-spec";

  private static final Pattern KNOWN =
      Pattern.compile(
          "group|access_mode|scope|sharing|mount_volume|fs_type|mount_flags|availability"
              + "|accessibility_requirements|requisite|preferred|segments|secrets|key|secret"
              + "|capacity_range|required_bytes|limit_bytes");

  private ClusterSpecs() {}

  /** Compose prints extensions in YAML, but not in JSON. */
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
   * The CLI drops keys without a value, and unknown ones. A misspelt key must be refused, though,
   * as a volume cannot be changed afterwards.
   *
   * @param written the top-level volumes as the files have them
   */
  static void restore(Map<String, JsonNode> written, ObjectNode model) {
    written.forEach(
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

  private static void restore(JsonNode written, JsonNode kept) {
    for (int i = 0; written.isArray() && i < written.size(); i++) {
      restore(written.path(i), kept.path(i));
    }
    if (kept instanceof ObjectNode object) {
      written.forEachEntry(
          (key, value) -> {
            if (!KNOWN.matcher(key).matches() && !key.equals("<<")) {
              object.putIfAbsent(key, value);
            } else if (!key.equals("segments")) {
              restore(value, object.path(key));
            }
          });
    }
  }
}
