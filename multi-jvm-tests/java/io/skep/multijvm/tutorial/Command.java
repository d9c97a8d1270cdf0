package io.skep.multijvm.tutorial;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command of the tutorial.
 *
 * @param host the name in its prompt
 * @param shown the lines of output that the page shows
 */
record Command(String host, String script, List<String> shown) {
  static final String ALL = "all";

  private static final Pattern PART =
      Pattern.compile(
          "^Save this file as `(?<file>[^`]+)` on `(?<host>\\w+)`"
              + "|^```(?<language>\\w*)\n(?<block>.*?)^```",
          Pattern.MULTILINE | Pattern.DOTALL);
  private static final Pattern PROMPT = Pattern.compile("(\\w+)\\$ (.*)");
  private static final Pattern READ = Pattern.compile("(docker \\w+ ls|curl) .*|.* ls");

  /** Reads all commands of the page. A file that the reader is told to save becomes one too. */
  static List<Command> allIn(String page) {
    List<Command> commands = new ArrayList<>();
    Command save = null;
    for (Matcher part = PART.matcher(page); part.find(); ) {
      if (part.group("file") != null) {
        save = new Command(part.group("host"), "cat >" + part.group("file"), List.of());
      } else if (save != null) {
        String script = save.script + " <<'END'\n" + part.group("block") + "END";
        commands.add(new Command(save.host, script, List.of()));
        save = null;
      } else {
        for (String text : part.group("block").split("\n(?=\\w+\\$ )", -1)) {
          commands.add(of(text.lines().toList()));
        }
      }
    }
    return commands;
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
                line.replaceAll("SWMTKN-\\S+", "TOKEN")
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
