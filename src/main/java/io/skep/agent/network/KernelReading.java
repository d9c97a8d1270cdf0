package io.skep.agent.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.skep.agent.engine.OverlayNames;
import io.skep.model.json.PlainJson;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The kernel's present network settings, as far as Skep cares for them.
 *
 * @param sections the output of one command each, by {@link Section} or {@link #sum name of a sum}
 */
record KernelReading(Map<String, String> sections) {
  /** Nothing was read. */
  static final KernelReading NONE = new KernelReading(Map.of());

  private static final String HEADER = "=== ";

  /** What is read, and the command that does so. */
  enum Section {
    DEVICES("ip -j -d addr show type vxlan"),
    FORWARDING("bridge -j fdb show"),
    PORTS("bridge -j -d link show"),
    NEIGHBOURS("ip -j neigh show nud permanent"),
    RULES("ip -4 rule show"),
    RULES6("ip -6 rule show"),
    ROUTES("ip -4 route show table all dev " + MeshAddresses.DEVICE),
    ROUTES6("ip -6 route show table all dev " + MeshAddresses.DEVICE),
    FORWARD("iptables -w -S DOCKER-USER"),
    FORWARD6("ip6tables -w -S DOCKER-USER"),
    INPUT("iptables -w -S INPUT"),
    TUNNEL(TunnelAlignment.READ),
    OWN("ip -4 -o addr show dev lo to " + OverlayNames.NAME_SERVER);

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

  List<String> lines(Section section) {
    return text(section).lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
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

  private JsonNode json(Section section) {
    String text = text(section);
    try {
      return text.isEmpty() ? MissingNode.getInstance() : PlainJson.MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(section + ": no JSON: " + text, e);
    }
  }

  /** The VXLAN devices of Skep, by name. */
  Map<String, JsonNode> devices() {
    Map<String, JsonNode> devices = new HashMap<>();
    for (JsonNode each : json(Section.DEVICES)) {
      if (VxlanDevice.ALIAS.equals(each.path("ifalias").asText())) {
        devices.put(each.path("ifname").asText(), each);
      }
    }
    return devices;
  }

  /** The entries of a device's forwarding tables, as {@link VxlanDevice#forwarding} names them. */
  Map<String, Set<String>> forwarding() {
    Map<String, Set<String>> entries = new HashMap<>();
    for (JsonNode each : json(Section.FORWARDING)) {
      String mac = each.path("mac").asText();
      String remote = each.path("dst").asText("");
      boolean sticky = each.path("flags").toString().contains("sticky");
      if (!remote.isEmpty() || sticky) {
        entries
            .computeIfAbsent(each.path("ifname").asText(), key -> new HashSet<>())
            .add(remote.isEmpty() ? mac : mac + " dst " + remote);
      }
    }
    return entries;
  }

  /** The ports of a bridge that do not send packets back to where they came from. */
  List<String> oneWayPorts(String bridge) {
    return json(Section.PORTS)
        .valueStream()
        .filter(port -> port.path("master").asText().equals(bridge))
        .filter(port -> !port.path("hairpin").asBoolean())
        .map(port -> port.path("ifname").asText())
        .toList();
  }

  /**
   * The permanent neighbours of each device, as {@link VxlanDevice#neighbourEntries} names them.
   */
  Map<String, Set<String>> neighbours() {
    Map<String, Set<String>> entries = new HashMap<>();
    for (JsonNode each : json(Section.NEIGHBOURS)) {
      entries
          .computeIfAbsent(each.path("dev").asText(), key -> new HashSet<>())
          .add(each.path("dst").asText() + " lladdr " + each.path("lladdr").asText());
    }
    return entries;
  }
}
