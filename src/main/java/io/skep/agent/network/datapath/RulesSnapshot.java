package io.skep.agent.network.datapath;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** A listing of firewall rules: the output for each {@link Section} and each {@link TableRef}. */
public record RulesSnapshot(Map<String, String> sections) {
  static final RulesSnapshot NONE = new RulesSnapshot(Map.of());

  private static final String SECTION_PREFIX = "=== ";

  enum Section {
    FILTER("iptables -w -S"),
    FORWARD6("ip6tables -w -S DOCKER-USER");

    private final String command;

    Section(String command) {
      this.command = command;
    }
  }

  /** An nftables table in the network namespace of a process; pid 0 means the host. */
  public record TableRef(long pid, String table) {
    /** Wraps a command to run in that namespace; it does nothing if the process has ended. */
    public String inNamespace(String command) {
      String namespace = "/proc/" + pid + "/ns/net";
      return pid == 0
          ? command
          : "[ ! -e %s ] || nsenter --net=%s %s".formatted(namespace, namespace, command);
    }

    /** Returns the shell command that runs an {@code nft} script in that namespace. */
    public String loadCommand(String commands) {
      return inNamespace("nft -f - <<'END'") + "\n" + commands + "END";
    }

    /**
     * Returns a command that prints the table as a section, or "none" if it is missing. If the
     * process has ended, the section is empty, so that the table does not count as changed.
     */
    String listCommand() {
      return "echo '%s%s'; %s 2>/dev/null || %s\n"
          .formatted(
              SECTION_PREFIX,
              this,
              inNamespace("nft list table " + table),
              inNamespace("echo none"));
    }

    @Override
    public String toString() {
      return pid + " " + table;
    }
  }

  /** Returns the shell script whose output {@link #parse} reads. */
  static String script(Collection<Section> listings, Collection<TableRef> tables) {
    StringBuilder script = new StringBuilder();
    for (Section each : listings) {
      script.append("echo '").append(SECTION_PREFIX).append(each).append("'\n");
      script.append("{ ").append(each.command).append("; } 2>/dev/null; echo\n");
    }
    tables.forEach(ref -> script.append(ref.listCommand()));
    return script.toString();
  }

  static RulesSnapshot parse(String output) {
    Map<String, String> sections = new HashMap<>();
    for (String section : ("\n" + output).split(Pattern.quote("\n" + SECTION_PREFIX), -1)) {
      int end = section.indexOf('\n');
      if (end > 0) {
        sections.put(section.substring(0, end), section.substring(end + 1).strip());
      }
    }
    return new RulesSnapshot(Map.copyOf(sections));
  }

  String text(Section section) {
    return sections.getOrDefault(section.name(), "");
  }

  /** Returns the lines "-N NAME", "-P NAME ..." and "-A NAME ..." of an iptables chain. */
  List<String> chain(Section section, String name) {
    return text(section).lines().filter(line -> (line + " ").startsWith(name + " ", 3)).toList();
  }

  /** Returns a checksum of a table that ignores layout and order; empty if it was not read. */
  String checksum(TableRef ref) {
    String table = sections.getOrDefault(ref.toString(), "");
    if (table.isEmpty()) {
      return "";
    }
    String[] words = table.split("[\\s,]+");
    Arrays.sort(words);
    CRC32C crc = new CRC32C();
    for (String word : words) {
      crc.update(word.getBytes(StandardCharsets.UTF_8));
      crc.update(' ');
    }
    return words.length + " " + crc.getValue();
  }
}
