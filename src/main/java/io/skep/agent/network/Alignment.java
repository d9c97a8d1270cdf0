package io.skep.agent.network;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.HostIpv6;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.KernelReading.Section;
import io.skep.agent.network.KernelReading.TablePlace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the kernel's network settings with the wanted ones, and writes the commands that remove
 * the differences. Touches nothing that is not Skep's.
 */
final class Alignment {
  /** Marks the rules in chains of others. iptables would show other characters in quotes. */
  static final String COMMENT = "skep-names";

  /** The one routing table for replies that earlier releases have. */
  static final int REPLY_ROUTES = 10_000;

  private final KernelReading is;
  private final int port;
  private final StringBuilder script = new StringBuilder();
  private final List<String> differences = new ArrayList<>();

  /** Commands that must wait until the tables of nftables are written. */
  private final StringBuilder last = new StringBuilder();

  // What is wanted, as far as the methods have been told.
  private List<VxlanDevice> devices = List.of();
  private boolean encrypted;

  /**
   * Begins a comparison.
   *
   * @param port the UDP port of overlay networks
   */
  Alignment(KernelReading is, int port) {
    this.is = is;
    this.port = port;
  }

  /** The commands; empty if there is no difference. */
  String script() {
    return script.toString() + last;
  }

  /** Names each difference, for people. */
  List<String> differences() {
    return List.copyOf(differences);
  }

  private void differs(String what, String... commands) {
    differences.add(what);
    for (String command : commands) {
      script.append(command).append('\n');
    }
  }

  /**
   * Creates, corrects or removes the encrypted tunnel.
   *
   * @param before as it was wanted the last time
   */
  void tunnel(Tunnel wanted, Tunnel before, TunnelKeys keys) {
    encrypted = !wanted.equals(Tunnel.NONE);
    TunnelAlignment.corrections(is.lines(Section.TUNNEL), wanted, before, keys)
        .forEach(each -> differs(each.what(), each.command()));
  }

  /** Creates, corrects and removes VXLAN devices, so that these remain. */
  void devices(List<VxlanDevice> wanted) {
    devices = wanted;
    Map<String, JsonNode> present = is.devices();
    Set<String> names = new HashSet<>();
    wanted.forEach(device -> names.add(device.name()));
    present.keySet().stream()
        .filter(name -> !names.contains(name))
        .sorted()
        .forEach(name -> differs(name + " is not needed", "ip link delete " + name));
    Map<String, Set<String>> forwarding = is.forwarding();
    Map<String, Set<String>> neighbours = is.neighbours();
    for (VxlanDevice device : wanted) {
      JsonNode there = present.get(device.name());
      boolean made = there != null && isSame(device, there);
      if (there == null || !made) {
        if (there != null) {
          differs(device.name() + " has other settings", "ip link delete " + device.name());
        }
        differs(device.name() + " is missing", device.creation(port).toArray(String[]::new));
      } else if (!there.path("flags").toString().contains("\"UP\"")) {
        differs(device.name() + " is down", "ip link set " + device.name() + " up");
      }
      addresses(device, made && there != null ? there.path("addr_info") : null);
      entries(
          device,
          made ? forwarding.getOrDefault(device.name(), Set.of()) : Set.of(),
          made ? neighbours.getOrDefault(device.name(), Set.of()) : Set.of());
    }
  }

  /** Whether the commands create this device. */
  boolean creates(String device) {
    return script.indexOf("ip link add " + device + " ") >= 0;
  }

  /** Changes only the tables of devices that have not changed otherwise since they were read. */
  void entriesSince(List<VxlanDevice> before, List<VxlanDevice> wanted) {
    devices = wanted;
    for (int i = 0; i < wanted.size(); i++) {
      VxlanDevice old = before.get(i).without(wanted.get(i));
      entries(wanted.get(i).without(before.get(i)), old.forwarding(), old.neighbourEntries());
      if (isMesh(wanted.get(i)) && !wanted.get(i).equals(before.get(i))) {
        for (boolean ipv6 : versions()) {
          routes(ipv6, ReplyRoutes.of(before.get(i), ipv6), ReplyRoutes.of(wanted.get(i), ipv6));
        }
      }
    }
  }

  private boolean isSame(VxlanDevice device, JsonNode there) {
    JsonNode data = there.path("linkinfo").path("info_data");
    String local = device.local();
    return data.path("id").asLong() == device.id()
        && data.path("port").asInt() == port
        && local.equals(data.path(local.contains(":") ? "local6" : "local").asText())
        && there.path("mtu").asInt() == device.mtu()
        && there.path("master").asText("").equals(device.master())
        && (device.mac().isEmpty() || there.path("address").asText().equals(device.mac()));
  }

  private void addresses(VxlanDevice device, @Nullable JsonNode there) {
    Set<String> has = new HashSet<>();
    if (there != null) {
      there.forEach(
          each -> has.add(each.path("local").asText() + "/" + each.path("prefixlen").asText()));
    }
    for (String address : device.addresses()) {
      if (!has.contains(address)) {
        differs(
            device.name() + " has no address " + address,
            "ip addr replace %s dev %s%s"
                .formatted(address, device.name(), address.contains(":") ? " nodad" : ""));
      }
    }
  }

  private void entries(VxlanDevice device, Set<String> forwarding, Set<String> neighbours) {
    List<String> bridge = new ArrayList<>();
    for (String each : without(forwarding, device.forwarding())) {
      bridge.add("fdb del " + entry(device, each));
    }
    for (String each : without(device.forwarding(), forwarding)) {
      bridge.add("fdb replace " + entry(device, each));
    }
    if (!bridge.isEmpty()) {
      differs(
          device.name() + ": " + bridge.size() + " forwarding entries",
          "bridge -force -batch - <<'END'",
          String.join("\n", bridge),
          "END");
    }
    List<String> ip = new ArrayList<>();
    Set<String> wanted = device.neighbourEntries();
    Set<String> addresses = new HashSet<>(device.neighbours().keySet());
    for (String each : without(neighbours, wanted)) {
      String address = each.substring(0, each.indexOf(' '));
      if (!addresses.contains(address)) {
        ip.add("neigh del " + address + " dev " + device.name());
      }
    }
    for (String each : without(wanted, neighbours)) {
      ip.add("neigh replace " + each + " dev " + device.name() + " nud permanent");
    }
    if (!ip.isEmpty()) {
      differs(
          device.name() + ": " + ip.size() + " neighbours",
          "ip -batch - <<'END'",
          String.join("\n", ip),
          "END");
    }
  }

  private static String entry(VxlanDevice device, String entry) {
    return entry.contains(" dst ")
        ? entry.replace(" dst ", " dev " + device.name() + " dst ") + " self permanent"
        : entry + " dev " + device.name() + " master static sticky";
  }

  private static Set<String> without(Set<String> all, Set<String> others) {
    return all.stream()
        .filter(each -> !others.contains(each))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Sends replies to other nodes over the mesh's device, which {@link #devices} was given.
   *
   * @param hasIpv6 whether the host has IPv6
   */
  void replyRoutes(boolean hasIpv6) {
    for (VxlanDevice mesh : devices.stream().filter(Alignment::isMesh).toList()) {
      for (boolean ipv6 : hasIpv6 ? versions() : List.of(false)) {
        String rules = is.text(ipv6 ? Section.RULES6 : Section.RULES);
        String routes =
            creates(mesh.name()) ? "" : is.text(ipv6 ? Section.ROUTES6 : Section.ROUTES);
        routes(ipv6, ReplyRoutes.parse(rules, routes), ReplyRoutes.of(mesh, ipv6));
      }
    }
    if (is.text(Section.RULES).contains(Removal.EARLIER_RULE)
        || is.text(Section.ROUTES).contains(" table " + REPLY_ROUTES)) {
      script.append(Removal.earlierRules());
      last.append(Removal.earlierTables());
    }
  }

  private void routes(boolean ipv6, ReplyRoutes before, ReplyRoutes wanted) {
    List<String> commands = wanted.changesFrom(before);
    if (!commands.isEmpty()) {
      int version = ipv6 ? 6 : 4;
      differs(
          "rules and routes for replies (IPv" + version + ")",
          "ip -" + version + " -force -batch - <<'END'",
          String.join("\n", commands),
          "END");
    }
  }

  private static boolean isMesh(VxlanDevice device) {
    return device.name().equals(MeshAddresses.DEVICE);
  }

  /** For each version of IP that the mesh's device has, whether it is IPv6. */
  private List<Boolean> versions() {
    return devices.stream()
        .filter(Alignment::isMesh)
        .flatMap(mesh -> mesh.addresses().stream())
        .map(address -> address.contains(":"))
        .toList();
  }

  /** Sets kernel parameters, and lets the host carry IPv6 if the mesh's device has it. */
  void settings(List<KernelSetting> wanted) {
    if (script.indexOf("type vxlan") >= 0) {
      // The files of a new device could not be read before.
      wanted.forEach(setting -> script.append(setting.command()));
    }
    for (KernelSetting each : wanted.stream().filter(KernelSetting::differs).toList()) {
      if (each.isOfBridge()) {
        script.append(each.command()); // The engine has made the bridge or a port of it.
      } else {
        differs(each.file() + " is not " + each.value(), each.command().strip());
      }
    }
    if (versions().contains(true)) {
      script.append(MeshIpv6.bridges());
      String forwarding = MeshIpv6.forwarding();
      if (!forwarding.isEmpty() && !HostIpv6.forwards()) {
        differences.add("IPv6 forwarding is off");
      }
      last.append(forwarding);
    }
  }

  /** Lets a task reach its own published port, for which a packet returns to where it came from. */
  void ownPorts() {
    for (String bridge : MeshAddresses.BRIDGES) {
      for (String port : is.oneWayPorts(bridge)) {
        script.append("bridge link set dev ").append(port).append(" hairpin on 2>/dev/null\n");
      }
    }
  }

  /**
   * Lets the packets of the mesh, and of the overlay networks that {@link #devices} was given, pass
   * the engine's firewall rules.
   */
  void passage() {
    List<String> overlays =
        devices.stream().map(VxlanDevice::master).filter(name -> !name.isEmpty()).toList();
    Stream.of(
            MeshPassages.corrections(false, is.lines(Section.FORWARD), overlays),
            MeshPassages.corrections(true, is.lines(Section.FORWARD6), overlays),
            MeshPassages.tunnel(is.lines(Section.INPUT), encrypted, port))
        .flatMap(List::stream)
        .forEach(each -> differs(each.what(), each.command()));
  }

  /**
   * Gives the host the address of the name server, and lets containers ask it.
   *
   * @param addresses all addresses at which it answers
   */
  void nameServer(Collection<String> addresses) {
    if (is.text(Section.OWN).isEmpty()) {
      differs(
          "the address of the name server",
          "ip addr replace " + OverlayNames.NAME_SERVER + "/32 dev lo scope host");
    }
    List<String> input = is.lines(Section.INPUT);
    Set<String> wanted = new TreeSet<>();
    for (String address : addresses) {
      for (String protocol : List.of("tcp", "udp")) {
        wanted.add(
            "-d %s/32 -p %s -m %s --dport 53 -m comment --comment %s -j ACCEPT"
                .formatted(address, protocol, protocol, COMMENT));
      }
    }
    for (String rule : wanted) {
      if (!input.isEmpty() && !input.contains("-A INPUT " + rule)) {
        differs("iptables: no " + rule, "iptables -w -I INPUT " + rule);
      }
    }
    for (String line : input) {
      String rule = line.replaceFirst("^-A INPUT ", "");
      if (line.contains("--comment " + COMMENT) && !wanted.contains(rule)) {
        script.append("iptables -w -D INPUT ").append(rule).append('\n');
      }
    }
  }

  /**
   * Changes a table of nftables.
   *
   * @param commands those for {@code nft}
   * @param difference what people are told; empty for nothing
   */
  void table(TablePlace place, String commands, String difference) {
    script.append(place.in("nft -f - <<'END'")).append('\n').append(commands).append("END\n");
    if (!difference.isEmpty()) {
      differences.add(difference);
    }
  }
}
