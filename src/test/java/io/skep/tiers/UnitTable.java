package io.skep.tiers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reads {@code .ci/times} and {@code .ci/ledger}, whose lines end with the name of a unit. */
final class UnitTable {
  private UnitTable() {}

  /**
   * Returns the first column by the unit's name. Of two lines for one unit, the first counts.
   *
   * @param columns a regular expression for what precedes the name
   * @param expected the columns in words, for an error
   */
  static Map<String, String> read(Path file, String columns, String expected) throws IOException {
    Map<String, String> values = new HashMap<>();
    for (String line : Files.readString(file).replace("\uFEFF", "").lines().toList()) {
      String[] words = line.strip().split("\\s+");
      if (String.join(" ", words).matches(columns + " \\S+")) {
        values.putIfAbsent(words[words.length - 1], words[0]);
      } else if (!line.isBlank()) {
        throw new IOException("%s: '%s' (expected: %s JOB)".formatted(file, line, expected));
      }
    }
    return values;
  }
}
