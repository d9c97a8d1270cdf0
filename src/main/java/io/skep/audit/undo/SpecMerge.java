package io.skep.audit.undo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.json.SpecJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reverts a change in a spec that may have changed again since, by a three-way merge of JSON.
 * Environment variables are merged by name, and other lists are compared as a whole.
 */
final class SpecMerge {
  private final List<String> conflicts = new ArrayList<>();

  /** The paths of the fields that were not reverted because they changed again later. */
  List<String> conflicts() {
    return List.copyOf(conflicts);
  }

  /** Reverts the change from {@code before} to {@code after}, except in {@link #conflicts}. */
  Record revert(Record current, Record old, Record changed) {
    JsonNode merged =
        revert("", SpecJson.tree(current), SpecJson.tree(old), SpecJson.tree(changed));
    return SpecJson.read(merged, current.getClass());
  }

  private JsonNode revert(String path, JsonNode current, JsonNode old, JsonNode changed) {
    if (old.equals(changed) || current.equals(old)) {
      return current;
    }
    if (current.equals(changed)) {
      return old;
    }
    if (path.endsWith("/ContainerSpec/Env") && !current.isObject()) {
      ArrayNode variables = JsonNodeFactory.instance.arrayNode();
      revert(path, byName(current), byName(old), byName(changed)).forEach(variables::add);
      return variables;
    }
    if (!current.isObject() || !old.isObject() || !changed.isObject()) {
      conflicts.add(path);
      return current;
    }
    ObjectNode merged = current.deepCopy();
    Set<String> names = new TreeSet<>();
    old.fieldNames().forEachRemaining(names::add);
    changed.fieldNames().forEachRemaining(names::add);
    for (String name : names) {
      JsonNode part =
          revert(path + "/" + name, current.path(name), old.path(name), changed.path(name));
      if (part.isMissingNode()) {
        merged.remove(name);
      } else {
        merged.set(name, part);
      }
    }
    return merged;
  }

  private static JsonNode byName(JsonNode variables) {
    ObjectNode byName = JsonNodeFactory.instance.objectNode();
    variables.forEach(variable -> byName.set(variable.asText().split("=", 2)[0], variable));
    return byName;
  }
}
