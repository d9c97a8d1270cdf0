package io.skep.multijvm.tutorial;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command of the tutorial.
 *
 * @param section the heading above it
 * @param host the name in its prompt
 * @param shown the lines of output that the page shows
 */
record Command(String section, String host, String script, List<String> shown) {
  static final String ALL = "all";

  private static final Pattern PART =
      Pattern.compile(
          "^## (?<heading>[^\n]*)|^Save this file as `(?<file>[^`]+)` on `(?<host>\\w+)`"
              + "|^```(?<language>\\w*)\n(?<block>.*?)^```",
          Pattern.MULTILINE | Pattern.DOTALL);
  private static final Pattern PROMPT = Pattern.compile("(\\w+)\\$ (.*)");
  private static final Pattern READ =
      Pattern.compile("(docker \\w+ (ls|inspect|logs)|curl|skep (why|revisions|log)) .*|.* ls");

  /** Reads all commands of the page. A file that the reader is told to save becomes one too. */
  static List<Command> allIn(String page) {
    List<Command> commands = new ArrayList<>();
    String section = "";
    Command save = null;
    for (Matcher part = PART.matcher(page); part.find(); ) {
      if (part.group("heading") != null) {
        section = part.group("heading");
      } else if (part.group("file") != null) {
        save = new Command(section, part.group("host"), "cat >" + part.group("file"), List.of());
      } else if (save != null) {
        String script = save.script + " <<'END'\n" + part.group("block") + "END";
        commands.add(new Command(section, save.host, script, List.of()));
        save = null;
      } else {
        for (String text : part.group("block").split("\n(?=\\w+\\$ )", -1)) {
          commands.add(of(section, text.lines().toList()));
        }
      }
    }
    return commands;
  }

  private static Command of(String section, List<String> lines) {
    Matcher prompt = PROMPT.matcher(lines.getFirst());
    if (!prompt.matches()) {
      throw new IllegalArgumentException(lines.getFirst() + " (expected: HOST$ COMMAND)");
    }
    return new Command(section, prompt.group(1), prompt.group(2), lines.subList(1, lines.size()));
  }

  /** Whether it changes nothing, so that a reader would repeat it until the swarm has settled. */
  boolean onlyReads() {
    return READ.matcher(script).matches();
  }

  /** Whether the output has the shown lines in their order, apart from IDs, times and spacing. */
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
                    .replaceAll("^ *\\d+(?= +TIME)", "INDEX")
                    .replaceAll("^[a-z0-9]{12} |\\b[a-z0-9]{25}\\b", "ID ")
                    .replaceAll("\\.\\d+ \\([a-z0-9]{7}\\)", ".SLOT (ID)")
                    .replace("starting -> failed", "running -> failed") // a race with its exit
                    .replaceAll("\\s+", " ")
                    .strip())
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
