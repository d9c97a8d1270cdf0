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
  Record revert(Record current, Record before, Record after) {
    JsonNode merged =
        revert("", SpecJson.tree(current), SpecJson.tree(before), SpecJson.tree(after));
    return SpecJson.read(merged, current.getClass());
  }

  private JsonNode revert(String path, JsonNode current, JsonNode before, JsonNode after) {
    if (before.equals(after) || current.equals(before)) {
      return current;
    }
    if (current.equals(after)) {
      return before;
    }
    if (path.endsWith("/ContainerSpec/Env") && !current.isObject()) {
      ArrayNode variables = JsonNodeFactory.instance.arrayNode();
      revert(path, byName(current), byName(before), byName(after)).forEach(variables::add);
      return variables;
    }
    if (!current.isObject() || !before.isObject() || !after.isObject()) {
      conflicts.add(path);
      return current;
    }
    ObjectNode merged = current.deepCopy();
    Set<String> names = new TreeSet<>();
    before.fieldNames().forEachRemaining(names::add);
    after.fieldNames().forEachRemaining(names::add);
    for (String name : names) {
      JsonNode part =
          revert(path + "/" + name, current.path(name), before.path(name), after.path(name));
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
