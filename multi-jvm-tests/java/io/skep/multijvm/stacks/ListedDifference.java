package io.skep.multijvm.stacks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A row of the table of differences in {@code docs/compatibility.md}.
 *
 * @param patterns for each side, the facts that only it may have
 */
record ListedDifference(Map<Side, List<Pattern>> patterns, String reason) {
  private static final Path DOCUMENT = Path.of("docs/compatibility.md");
  private static final String HEAD = "| Difference and reason | Only on Swarm | Only on Skep |";
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  static List<ListedDifference> documented() throws IOException {
    return Files.readAllLines(DOCUMENT).stream()
        .dropWhile(line -> !line.equals(HEAD))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .map(ListedDifference::parse)
        .toList();
  }

  static ListedDifference parse(String row) {
    String[] cells = row.split("\\|", -1);
    if (cells.length != 5 || cells[1].isBlank()) {
      throw new IllegalArgumentException(DOCUMENT + ": " + row + " (expected: " + HEAD + ")");
    }
    return new ListedDifference(
        Map.of(Side.SWARM, patternsIn(cells[2]), Side.SKEP, patternsIn(cells[3])),
        cells[1].strip());
  }

  /** A pattern may leave out the step, or the step and the service. */
  private static List<Pattern> patternsIn(String cell) {
    return CODE.matcher(cell)
        .results()
        .map(code -> Pattern.quote(code.group(1)).replace("*", "\\E.*\\Q"))
        .map(text -> Pattern.compile("([^:]+: ){0,2}" + text))
        .toList();
  }

  boolean covers(Side side, Fact fact) {
    return patterns.get(side).stream().anyMatch(pattern -> pattern.matcher(fact.seen()).matches());
  }
}
