package io.skep.multijvm.stacks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A row of a table of differences in {@code docs/dev/compatibility-tests.md}.
 *
 * @param patterns for each side, the facts that only it may have
 */
record ListedDifference(Map<Side, List<Pattern>> patterns, String reason) {
  private static final Path DOCUMENT = Path.of("docs/dev/compatibility-tests.md");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  static List<ListedDifference> documented(Side peer) throws IOException {
    return Files.readAllLines(DOCUMENT).stream()
        .dropWhile(line -> !line.equals(head(peer)))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .map(row -> parse(peer, row))
        .toList();
  }

  private static String head(Side peer) {
    String name = peer == Side.COMPOSE ? "Compose" : "Swarm";
    return "| Difference and reason | Only on " + name + " | Only on Skep |";
  }

  static ListedDifference parse(Side peer, String row) {
    String[] cells = row.split("\\|", -1);
    if (cells.length != 5 || cells[1].isBlank()) {
      throw new IllegalArgumentException(DOCUMENT + ": " + row + " (expected: " + head(peer) + ")");
    }
    return new ListedDifference(
        Map.of(peer, patternsIn(cells[2]), Side.SKEP, patternsIn(cells[3])), cells[1].strip());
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
