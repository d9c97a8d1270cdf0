package io.skep.cli.compose;

import io.skep.external.files.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Parses the simple lines of an env file. Only Compose itself knows the full syntax. */
final class EnvText {
  private static final String NAME = "[ \\t]*(?:export[ \\t]+)?([A-Za-z_]\\w*)[ \\t]*";
  private static final Pattern ASSIGNMENT = Pattern.compile("(?m)^" + NAME + "[=:]");
  private static final Pattern PLAIN_ASSIGNMENT =
      Pattern.compile(
          NAME + "=[ \\t]*+(?:'([^'\\\\]*)'|\"([^\"\\\\$]*)\"|([^'\"\\\\$]*?))(?: +#.*)?\\s*");

  private EnvText() {}

  /** Reads the file, tolerating comments in any encoding. */
  static String read(Path file) throws IOException {
    try {
      return TextFile.read(file);
    } catch (TextFile.NotTextException e) {
      String text = Files.isRegularFile(file) ? TextFile.readAscii(file) : "";
      if (!text.isEmpty()
          && text.lines().allMatch(line -> isComment(line) || line.indexOf(0xFFFD) < 0)) {
        return text;
      }
      throw e;
    }
  }

  /** Returns all names that the text assigns to, and possibly some false matches. */
  static List<String> names(String text) {
    return ASSIGNMENT.matcher(text).results().map(match -> match.group(1)).distinct().toList();
  }

  /** Returns the values that have no escape and refer to no variable. */
  static Map<String, String> literalValues(String text) {
    Map<String, String> values = new HashMap<>();
    text.lines()
        .map(PLAIN_ASSIGNMENT::matcher)
        .filter(Matcher::matches)
        .forEach(
            line ->
                values.put(
                    line.group(1),
                    Stream.of(line.group(2), line.group(3), line.group(4))
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining())));
    return values;
  }

  /** Returns the number of the first line that {@link #literalValues} cannot parse. */
  static Optional<Integer> firstComplexLine(String text) {
    List<String> lines = text.lines().toList();
    return IntStream.range(0, lines.size())
        .filter(i -> !isComment(lines.get(i)) && !PLAIN_ASSIGNMENT.matcher(lines.get(i)).matches())
        .mapToObj(i -> i + 1)
        .findFirst();
  }

  private static boolean isComment(String line) {
    return line.isBlank() || line.strip().startsWith("#");
  }
}
