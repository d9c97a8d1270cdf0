package io.skep.api.http;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A path with named parts, such as {@code /services/{id}/update}. {@code {name}} matches one
 * non-empty segment; {@code {name*}} matches one or more with their slashes, as in image names.
 */
public record RoutePattern(List<String> segments) {

  public RoutePattern {
    segments = List.copyOf(segments);
    if (segments.stream().filter(RoutePattern::isMultiSegment).count() > 1) {
      throw new IllegalArgumentException("segments: " + segments + " (expected: at most one {x*})");
    }
  }

  public static RoutePattern of(String path) {
    if (!path.startsWith("/")) {
      throw new IllegalArgumentException("path: " + path + " (expected: to start with /)");
    }
    return new RoutePattern(List.of(path.substring(1).split("/", -1)));
  }

  public Optional<Map<String, String>> match(List<String> path) {
    String first = segments.getFirst();
    if (path.isEmpty() || (!first.startsWith("{") && !first.equals(path.getFirst()))) {
      return Optional.empty();
    }
    int extra = path.size() - segments.size();
    if (extra < 0 || (extra > 0 && segments.stream().noneMatch(RoutePattern::isMultiSegment))) {
      return Optional.empty();
    }
    Map<String, String> variables = new HashMap<>();
    int at = 0;
    for (String segment : segments) {
      int taken = isMultiSegment(segment) ? extra + 1 : 1;
      String value = String.join("/", path.subList(at, at + taken));
      at += taken;
      if (!segment.startsWith("{")) {
        if (!segment.equals(value)) {
          return Optional.empty();
        }
      } else if (value.isEmpty()) {
        return Optional.empty();
      } else {
        variables.put(name(segment), value);
      }
    }
    return Optional.of(variables);
  }

  private static boolean isMultiSegment(String segment) {
    return segment.startsWith("{") && segment.endsWith("*}");
  }

  private static String name(String segment) {
    return segment.substring(1, segment.length() - (isMultiSegment(segment) ? 2 : 1));
  }
}
