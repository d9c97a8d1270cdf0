package io.skep.automation.registry;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A {@code WWW-Authenticate} challenge; its scheme and parameter names are in lower case. */
record Challenge(String scheme, Map<String, String> parameters) {
  /** A scheme, or a parameter with a quoted or a plain value. */
  private static final Pattern PART =
      Pattern.compile(
          "([\\w-]++)(?:\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.){0,200}+)\"|([^\\s,\"]*+)))?");

  /** Reads the values of the header; each may have several challenges. */
  static List<Challenge> of(List<String> headers) {
    List<Challenge> challenges = new ArrayList<>();
    for (Matcher part = PART.matcher(String.join(",", headers)); part.find(); ) {
      String name = part.group(1).toLowerCase(Locale.ROOT);
      String quoted = part.group(2);
      if (quoted == null && part.group(3) == null) {
        challenges.add(new Challenge(name, new HashMap<>()));
      } else if (!challenges.isEmpty()) {
        String value =
            quoted == null
                ? Objects.requireNonNull(part.group(3))
                : quoted.replaceAll("\\\\(.)", "$1");
        challenges.getLast().parameters.put(name, value);
      }
    }
    return challenges;
  }

  String parameter(String name) {
    return parameters.getOrDefault(name, "");
  }
}
