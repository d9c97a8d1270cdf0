package io.skep.releases;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Describes responses as lines, so that a later version must have all of a release's lines. */
final class Shapes {
  private static final Pattern ID = Pattern.compile("^[a-z0-9]{25}$");
  private static final Pattern SAMPLE = Pattern.compile("(skep_\\w+)(?:\\{(.*)})? \\S+");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  /** The labels whose values are fixed words, which alert rules name. */
  private static final Pattern ENUMERATED = Pattern.compile("state|reachability|certificate|le");

  private Shapes() {}

  /**
   * Each field's path and type. The elements of an array count together, and so do keys that are
   * IDs.
   */
  static SortedSet<String> fields(JsonNode json) {
    SortedSet<String> lines = new TreeSet<>();
    fields("", json, lines);
    return lines;
  }

  private static void fields(String path, JsonNode json, SortedSet<String> lines) {
    if (json.isArray() && !json.isEmpty()) {
      json.forEach(element -> fields(path + "[]", element, lines));
    } else if (json.isObject() && !json.isEmpty()) {
      for (var each : json.properties()) {
        fields(path + "." + ID.matcher(each.getKey()).replaceAll("*"), each.getValue(), lines);
      }
    }
    if (!json.isNull() && !path.isEmpty()) {
      lines.add(path + " " + json.getNodeType().name().toLowerCase(Locale.ROOT));
    }
  }

  /** The JSON pointer and the value of each field that is no array or object. */
  static SortedSet<String> values(JsonNode json) {
    SortedSet<String> lines = new TreeSet<>();
    values("", json, lines);
    return lines;
  }

  private static void values(String pointer, JsonNode json, SortedSet<String> lines) {
    for (int i = 0; json.isArray() && i < json.size(); i++) {
      values(pointer + "/" + i, json.get(i), lines);
    }
    json.properties()
        .forEach(each -> values(pointer + "/" + each.getKey(), each.getValue(), lines));
    if (json.isValueNode() && !json.isNull()) {
      lines.add(pointer + " " + json);
    }
  }

  /** The type of each of Skep's metrics in a scrape, and the labels of each series. */
  static SortedSet<String> metrics(String scrape) {
    SortedSet<String> lines = new TreeSet<>();
    for (String line : scrape.lines().toList()) {
      Matcher sample = SAMPLE.matcher(line);
      if (line.startsWith("# TYPE skep_")) {
        lines.add(line.substring("# TYPE ".length()));
      } else if (sample.matches()) {
        lines.add(sample.group(1) + "{" + labels(sample.group(2)) + "}");
      }
    }
    return lines;
  }

  private static String labels(String text) {
    SortedSet<String> labels = new TreeSet<>();
    LABEL
        .matcher(text == null ? "" : text)
        .results()
        .forEach(
            label ->
                labels.add(
                    ENUMERATED.matcher(label.group(1)).matches() ? label.group() : label.group(1)));
    return String.join(",", labels);
  }
}
