package io.skep.multijvm.tutorial;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command of the tutorial.
 *
 * @param host the name in its prompt
 * @param shown the lines of output that the page shows
 */
record Command(String host, String script, List<String> shown) {
  private static final Pattern SESSION =
      Pattern.compile("^```console\n(.*?)^```", Pattern.MULTILINE | Pattern.DOTALL);
  private static final Pattern PROMPT = Pattern.compile("(\\w+)\\$ (.*)");
  private static final Pattern READ = Pattern.compile("(skep why|curl) .*|.* ls");

  /** Reads all commands of the page. */
  static List<Command> allIn(String page) {
    return SESSION
        .matcher(page)
        .results()
        .flatMap(block -> Stream.of(block.group(1).split("\n(?=\\w+\\$ )", -1)))
        .map(text -> of(text.lines().toList()))
        .toList();
  }

  private static Command of(List<String> lines) {
    Matcher prompt = PROMPT.matcher(lines.getFirst());
    if (!prompt.matches()) {
      throw new IllegalArgumentException(lines.getFirst() + " (expected: HOST$ COMMAND)");
    }
    return new Command(prompt.group(1), prompt.group(2), lines.subList(1, lines.size()));
  }

  /**
   * Whether it changes nothing unless it succeeds, so that a reader would repeat it until the swarm
   * has settled.
   */
  boolean onlyReads() {
    return READ.matcher(script).matches();
  }

  /**
   * Whether the output has the shown lines in their order, apart from IDs, times, placement and
   * spacing.
   */
  boolean agreesWith(String output) {
    List<String> rest = comparable(output.lines().toList());
    for (String line : comparable(shown)) {
      int at = rest.indexOf(line);
      if (at < 0) {
        return false;
      }
      rest = rest.subList(at + 1, rest.size());
    }
    return true;
  }

  private static List<String> comparable(List<String> lines) {
    return lines.stream()
        .map(
            line ->
                line.replaceAll("until \\d{4}-\\d\\d-\\d\\d", "until DAY")
                    .replaceAll("(\\d{4}-\\d\\d-\\d\\d )?\\d\\d:\\d\\d:\\d\\d", "TIME")
                    .replaceAll("^[a-z0-9]{12} |\\b[a-z0-9]{25}\\b", "ID ")
                    .replaceAll("\\.\\d+ \\([a-z0-9]{7}\\)", ".SLOT (ID)")
                    .replaceAll("(-skep-|undoes )[a-z0-9]{12}", "$1ID")
                    .replaceAll("host\\d", "HOST")
                    .replaceAll("\\s+", " ")
                    .strip())
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
