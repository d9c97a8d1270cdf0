package io.skep.docs;

import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the names of Skep's labels in the source. */
public final class Labels {
  private static final String NAME = "io\\.skep\\.[a-z][a-z.-]*";

  private Labels() {}

  public static SortedSet<String> inSource() {
    SortedSet<String> labels = new TreeSet<>();
    for (Path file : Sources.files("src/main/java")) {
      String source = Sources.read(file);
      // The argument of startsWith is only the beginning of a name.
      matches("(?<!startsWith\\()\"(" + NAME + "[a-z])\"", source)
          .forEach(literal -> labels.add(literal.group(1)));
      matches("String (\\w+) =\\s+\"(" + NAME + ")\";", source)
          .forEach(
              constant ->
                  suffixes(constant.group(1), constant.group(2), source)
                      .forEach(suffix -> labels.add(constant.group(2) + suffix.group(1))));
    }
    return labels;
  }

  /**
   * A name is extended as in {@code LABEL + ".timezone"}. A prefix, which ends with a dot, is
   * extended through methods and enums too, so each literal of one word in its file counts.
   */
  private static Stream<MatchResult> suffixes(String constant, String value, String source) {
    return value.endsWith(".")
        ? matches("\"([a-z][a-z-]*)\"", source)
        : matches("\\b" + constant + "\\s+\\+ \"(\\.[a-z.-]+)\"", source);
  }

  private static Stream<MatchResult> matches(String pattern, String source) {
    return source.contains("\"io.skep.")
        ? Pattern.compile(pattern).matcher(source).results()
        : Stream.empty();
  }
}
