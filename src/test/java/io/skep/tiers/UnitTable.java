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
   * Returns the other columns by the unit's name. Of two lines for one unit, the first counts.
   *
   * @param columns a regular expression for what precedes the name
   * @param expected the columns in words, for an error
   */
  static Map<String, String> read(Path file, String columns, String expected) throws IOException {
    Map<String, String> values = new HashMap<>();
    for (String line : Files.readString(file).replace("\uFEFF", "").lines().toList()) {
      String words = line.strip().replaceAll("\\s+", " ");
      if (words.matches(columns + " \\S+")) {
        values.putIfAbsent(words.replaceAll(".* ", ""), words.replaceAll(" \\S+$", ""));
      } else if (!line.isBlank()) {
        throw new IOException("%s: '%s' (expected: %s JOB)".formatted(file, line, expected));
      }
    }
    return values;
  }
}
