package io.skep.agent.network.probe;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One independent set of firewall rules on the host, other than Skep's. A packet that one such set
 * drops cannot be accepted by another.
 *
 * @param tableOrProgram an nftables table, such as {@code inet filter}, or an iptables program,
 *     such as {@code ip6tables-legacy}
 * @param rules in the format that {@link #loadCommand} reads
 */
record Firewall(Kind kind, String tableOrProgram, String rules) {
  /** Prints all firewalls for {@link #parse}, each after a line {@code @ NAME}. */
  static final String DUMP_SCRIPT =
      """
      nft list tables | while read -r _ family name; do
        case "$family:$name" in
          *:skep | *:skep_*) ;;
          ip:* | ip6:* | inet:* | netdev:*) echo "@ $family $name"; nft -s list table "$family" "$name" ;;
        esac
      done
      for ip in ip ip6; do
        echo "@ ${ip}tables-nft"; ${ip}tables-nft-save
        if grep -qs . /proc/net/${ip}_tables_names; then
          echo "@ ${ip}tables-legacy"; ${ip}tables-legacy-save
        fi
      done
      """;

  private static final Pattern BASE_CHAIN =
      Pattern.compile("chain (\\S+) \\{\\s+(?:comment .*\\s+)?type (\\w+) hook (\\w+) ");

  /** Matches iif and oif, which use device indexes and so fail to load if the device is missing. */
  private static final Pattern DEVICE_INDEX_MATCH =
      Pattern.compile("\\b([io]if) ((?:!= )?(?:\"|\\{ \"))");

  private static final Pattern HOOK_DEVICES =
      Pattern.compile("hook \\w+ (?:device \"([^\"]+)\"|devices = \\{([^}]*)})");

  /** A ban by an ipset, as fail2ban writes it. Skipped, as the set is not part of the rules. */
  private static final Pattern IPSET_BAN =
      Pattern.compile("-A .*-m set --match-set .* -j (DROP|REJECT)\\b.*");

  /** The tool that manages the rules, which determines the syntax of suggested changes. */
  enum Kind {
    NFTABLES,
    IPTABLES,
    UFW,
    FIREWALLD
  }

  static List<Firewall> parse(String dump) {
    Map<String, String> sections = new LinkedHashMap<>();
    for (String section : dump.split("(?m)^@ ")) {
      String[] titleAndBody = section.split("\n", 2);
      if (titleAndBody.length == 2 && !titleAndBody[1].isBlank()) {
        sections.put(titleAndBody[0], titleAndBody[1]);
      }
    }
    List<Firewall> all = new ArrayList<>();
    sections.forEach(
        (source, text) -> {
          if (!source.contains(" ")) { // an iptables program, as table names have a space
            all.add(fromIptables(source, text, sections));
          } else if (!isManagedByIptables(source, sections)) {
            all.add(fromNftables(source, text));
          }
        });
    return all.stream().filter(each -> !each.rules().isBlank()).toList();
  }

  /** Whether iptables-nft-save lists this table, whose base chains all have iptables' names. */
  private static boolean isManagedByIptables(String table, Map<String, String> sections) {
    String[] familyAndName = table.split(" ", 2);
    return sections
            .getOrDefault(familyAndName[0] + "tables-nft", "")
            .lines()
            .anyMatch(("*" + familyAndName[1])::equals)
        && BASE_CHAIN
            .matcher(sections.getOrDefault(table, ""))
            .results()
            .allMatch(chain -> chain.group(1).equals(chain.group(3).toUpperCase(Locale.ROOT)));
  }

  private static Firewall fromNftables(String table, String text) {
    // A table with the owner flag would be deleted when the nft process that loads it exits.
    String rules =
        DEVICE_INDEX_MATCH
            .matcher(text)
            .replaceAll("$1name $2")
            .replaceAll("(?m)^\\s*flags owner.*\n", "");
    return new Firewall(
        table.endsWith(" firewalld") ? Kind.FIREWALLD : Kind.NFTABLES, table, rules);
  }

  private static Firewall fromIptables(String program, String text, Map<String, String> sections) {
    StringBuilder rules = new StringBuilder();
    boolean included = true;
    for (String line : text.lines().toList()) {
      if (line.startsWith("*") && program.endsWith("-nft")) {
        included =
            isManagedByIptables(program.replace("tables-nft", " ") + line.substring(1), sections);
      }
      if (included && !line.startsWith("#") && !IPSET_BAN.matcher(line).matches()) {
        rules.append(line.replaceFirst("^(:.*) \\[\\d+:\\d+]$", "$1 [0:0]")).append('\n');
      }
    }
    Kind kind =
        text.matches("(?s).*\n:ufw6?-user-input .*")
            ? Kind.UFW
            : text.contains("\n:INPUT_ZONES ") ? Kind.FIREWALLD : Kind.IPTABLES;
    return new Firewall(kind, program, rules.toString());
  }

  boolean isNftTable() {
    return tableOrProgram.contains(" ");
  }

  String displayName() {
    return switch (kind) {
      case NFTABLES -> "the nftables table " + tableOrProgram;
      case IPTABLES -> tableOrProgram;
      case UFW -> "ufw";
      case FIREWALLD -> "firewalld";
    };
  }

  boolean hasDropOrReject() {
    return Pattern.compile("\\b(drop|reject|DROP|REJECT)\\b").matcher(rules).find();
  }

  /** Whether it queues packets to a user-space program, whose verdicts cannot be simulated. */
  boolean usesNfqueue() {
    return Pattern.compile("(?m)-j (NF)?QUEUE\\b|\\squeue( (to|num|flags|bypass)\\b|$)")
        .matcher(rules)
        .find();
  }

  /** The names of the table's base chains that filter at a hook, such as {@code forward}. */
  List<String> chainsAt(String hook) {
    List<String> all =
        BASE_CHAIN
            .matcher(rules)
            .results()
            .filter(chain -> chain.group(2).equals("filter") && chain.group(3).equals(hook))
            .map(chain -> chain.group(1))
            .toList();
    // Skips iptables' own chain, because iptables rejects a chain that nft has written to.
    boolean shared = all.size() > 1 && tableOrProgram.matches("ip6? filter");
    return all.stream()
        .filter(name -> !shared || !name.equals(hook.toUpperCase(Locale.ROOT)))
        .toList();
  }

  /** The devices to which its netdev chains are bound. */
  List<String> devices() {
    return HOOK_DEVICES
        .matcher(rules)
        .results()
        .flatMap(
            found ->
                Stream.of(
                    (found.group(1) == null ? found.group(2) : found.group(1)).split("[\",\\s]+")))
        .filter(name -> !name.isEmpty())
        .distinct()
        .toList();
  }

  /** The command that loads {@link #rules} or {@link #unloadScript} from standard input. */
  String loadCommand() {
    return isNftTable() ? "nft -f -" : tableOrProgram + "-restore";
  }

  /** Returns the input for {@link #loadCommand} that removes the rules again. */
  String unloadScript() {
    return isNftTable()
        ? "table %s\ndelete table %s\n".formatted(tableOrProgram, tableOrProgram)
        : rules
            .lines()
            .filter(line -> line.matches("[*:].*|COMMIT"))
            .map(line -> line.replace(" DROP ", " ACCEPT "))
            .collect(Collectors.joining("\n", "", "\n"));
  }
}
