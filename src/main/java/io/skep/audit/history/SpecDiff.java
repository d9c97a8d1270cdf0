package io.skep.audit.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.container.ImageName;
import java.util.Set;
import java.util.TreeSet;

/**
 * Diffs two specs by JSON path, for programs. Lists are compared as a whole, and credentials are
 * not masked. The package {@code audit.difference} has the diff for people.
 */
public final class SpecDiff {
  private final ArrayNode changes = JsonNodeFactory.instance.arrayNode();

  private SpecDiff() {}

  /** Returns {@code {path, from, to}} for each field that differs; a missing value is omitted. */
  public static ArrayNode of(JsonNode from, JsonNode to) {
    SpecDiff diff = new SpecDiff();
    diff.compare("", from, to);
    return diff.changes;
  }

  static String describeImage(JsonNode spec) {
    String image = spec.at("/TaskTemplate/ContainerSpec/Image").asText("(none)");
    return "image " + ImageName.withoutDigest(image);
  }

  private void compare(String path, JsonNode from, JsonNode to) {
    if (from.equals(to)) {
      return;
    }
    if (from.isObject() && to.isObject()) {
      Set<String> names = new TreeSet<>();
      from.fieldNames().forEachRemaining(names::add);
      to.fieldNames().forEachRemaining(names::add);
      names.forEach(name -> compare(path + "/" + name, from.path(name), to.path(name)));
      return;
    }
    ObjectNode change = changes.addObject();
    change.put("path", path);
    if (!from.isMissingNode()) {
      change.set("from", from);
    }
    if (!to.isMissingNode()) {
      change.set("to", to);
    }
  }
}
