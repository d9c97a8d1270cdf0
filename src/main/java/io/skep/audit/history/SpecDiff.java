package io.skep.audit.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the differences between two specs, by the paths in their JSON. Lists are compared as a
 * whole.
 */
public final class SpecDiff {
  /** Names of fields as in the options of the docker command. */
  private static final Map<String, String> KNOWN =
      Map.of(
          "/Availability", "availability",
          "/Role", "role",
          "/Labels", "labels",
          "/TaskTemplate/ContainerSpec/Image", "image",
          "/Mode/Replicated/Replicas", "replicas",
          "/TaskTemplate/ContainerSpec/Args", "args",
          "/TaskTemplate/ContainerSpec/Command", "command",
          "/TaskTemplate/Placement/Constraints", "constraints",
          "/EndpointSpec/Ports", "ports");

  private static final String FORCED = "/TaskTemplate/ForceUpdate";
  private static final int LONGEST = 60;

  private final ArrayNode changes = JsonNodeFactory.instance.arrayNode();

  private SpecDiff() {}

  /** Returns {@code {path, from, to}} for each field that differs; a missing value is omitted. */
  public static ArrayNode of(JsonNode from, JsonNode to) {
    SpecDiff diff = new SpecDiff();
    diff.compare("", from, to);
    return diff.changes;
  }

  /** Returns the differences as text: {@code image alpine:3.20 -> alpine:3.21, replicas 2 -> 3}. */
  public static String words(JsonNode from, JsonNode to) {
    List<String> words = new ArrayList<>();
    for (JsonNode change : of(from, to)) {
      String path = change.path("path").asText();
      words.add(
          path.equals(FORCED)
              ? "all tasks replaced (--force)"
              : KNOWN.getOrDefault(
                      path, path.replaceFirst("^/(TaskTemplate/)?(ContainerSpec/)?", ""))
                  + " "
                  + sides(change.path("from"), change.path("to")));
    }
    return words.isEmpty() ? "no change" : String.join(", ", words);
  }

  /** Returns the image in the spec of a service. */
  static String image(JsonNode spec) {
    String image = spec.at("/TaskTemplate/ContainerSpec/Image").asText("(none)");
    return "image " + image.replaceFirst("@sha256:.*", "");
  }

  /**
   * Formats a change. The digest of an image is shown only if nothing else in its name has changed.
   */
  private static String sides(JsonNode from, JsonNode to) {
    String before = text(from);
    String after = text(to);
    String plainBefore = before.replaceFirst("@sha256:.*", "");
    String plainAfter = after.replaceFirst("@sha256:.*", "");
    boolean differ = !plainBefore.equals(plainAfter);
    return differ
        ? cut(plainBefore) + " -> " + cut(plainAfter)
        : digest(before) + " -> " + digest(after);
  }

  private static String digest(String text) {
    int at = text.indexOf("@sha256:");
    return at < 0 ? cut(text) : text.substring(0, Math.min(text.length(), at + 20));
  }

  private static String text(JsonNode value) {
    boolean none = value.isMissingNode() || value.isNull();
    return none ? "(none)" : value.isValueNode() ? value.asText() : value.toString();
  }

  private static String cut(String text) {
    return text.length() <= LONGEST ? text : text.substring(0, LONGEST - 3) + "...";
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
