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
 * The present rules of iptables and nftables, as far as Skep cares for them.
 *
 * @param sections the output of one command each, by {@link Section} or {@link #sum name of a sum}
 */
record KernelReading(Map<String, String> sections) {
  /** Nothing was read. */
  static final KernelReading NONE = new KernelReading(Map.of());

  private static final String HEADER = "=== ";

  /** What is read, and the command that does so. */
  enum Section {
    FILTER("iptables -w -S"),
    FORWARD6("ip6tables -w -S DOCKER-USER");

    private final String command;

    Section(String command) {
      this.command = command;
    }
  }

  /**
   * A place with a table of nftables.
   *
   * @param pid a process in the network namespace; 0 for the host's own
   */
  record TablePlace(long pid, String table) {
    /** The command as it runs there; does nothing if the process has just ended. */
    String in(String command) {
      String namespace = "/proc/" + pid + "/ns/net";
      return pid == 0
          ? command
          : "[ ! -e %s ] || nsenter --net=%s %s".formatted(namespace, namespace, command);
    }

    /** The command that gives {@code nft} its input there. */
    String write(String commands) {
      return in("nft -f - <<'END'") + "\n" + commands + "END";
    }

    /**
     * A command that prints a section with the table. The section is empty if the process has ended
     * by then, as nobody has changed the table.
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

  /** Returns the script whose output {@link #parse} understands. */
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

  /** The lines of iptables that declare a chain, and its rules. */
  List<String> chain(Section section, String name) {
    return text(section).lines().filter(line -> (line + " ").startsWith(name + " ", 3)).toList();
  }

  /**
   * A checksum of the table at this place, equal as long as nobody changes it; empty if it was not
   * read. Only the content counts, and not how it is laid out.
   */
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
