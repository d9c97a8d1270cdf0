package io.skep.agent.network;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A listing of the iptables and nftables rules that matter to Skep.
 *
 * @param sections the output of each command, by {@link Section} or {@link TablePlace}
 */
record KernelReading(Map<String, String> sections) {
  static final KernelReading NONE = new KernelReading(Map.of());

  private static final String HEADER = "=== ";

  /** An iptables listing, and the command that prints it. */
  enum Section {
    FILTER("iptables -w -S"),
    FORWARD6("ip6tables -w -S DOCKER-USER");

    private final String command;

    Section(String command) {
      this.command = command;
    }
  }

  /** An nftables table in the network namespace of a process; pid 0 means the host. */
  record TablePlace(long pid, String table) {
    /** Wraps a command to run in that namespace; it does nothing if the process has ended. */
    String in(String command) {
      String namespace = "/proc/" + pid + "/ns/net";
      return pid == 0
          ? command
          : "[ ! -e %s ] || nsenter --net=%s %s".formatted(namespace, namespace, command);
    }

    /** Returns the shell command that runs an {@code nft} script in that namespace. */
    String write(String commands) {
      return in("nft -f - <<'END'") + "\n" + commands + "END";
    }

    /**
     * Returns a command that prints the table as a section. The section is empty if the process has
     * ended, so that this does not count as a change.
     */
    String print() {
      return "echo '%s%s'; %s 2>/dev/null || %s\n"
          .formatted(HEADER, this, in("nft list table " + table), in("echo none"));
    }

    @Override
    public String toString() {
      return pid + " " + table;
    }
  }

  /** Returns the script whose output {@link #parse} reads. */
  static String script(Collection<Section> wanted, Collection<TablePlace> places) {
    StringBuilder script = new StringBuilder();
    for (Section each : wanted) {
      script.append("echo '").append(HEADER).append(each).append("'\n");
      script.append("{ ").append(each.command).append("; } 2>/dev/null; echo\n");
    }
    places.forEach(place -> script.append(place.print()));
    return script.toString();
  }

  static KernelReading parse(String output) {
    Map<String, String> sections = new HashMap<>();
    for (String section : ("\n" + output).split(Pattern.quote("\n" + HEADER), -1)) {
      int end = section.indexOf('\n');
      if (end > 0) {
        sections.put(section.substring(0, end), section.substring(end + 1).strip());
      }
    }
    return new KernelReading(Map.copyOf(sections));
  }

  String text(Section section) {
    return sections.getOrDefault(section.name(), "");
  }

  /** Returns the iptables lines that declare a chain and its rules. */
  List<String> chain(Section section, String name) {
    return text(section).lines().filter(line -> (line + " ").startsWith(name + " ", 3)).toList();
  }

  /** Returns a checksum of a table that ignores layout and order; empty if it was not read. */
  String sum(TablePlace place) {
    String table = sections.getOrDefault(place.toString(), "");
    if (table.isEmpty()) {
      return "";
    }
    String[] words = table.split("[\\s,]+");
    Arrays.sort(words);
    CRC32C sum = new CRC32C();
    for (String word : words) {
      sum.update(word.getBytes(StandardCharsets.UTF_8));
      sum.update(' ');
    }
    return words.length + " " + sum.getValue();
  }
}
