package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.KernelReading.Section;
import io.skep.agent.network.KernelReading.TablePlace;
import io.skep.protocol.AgentAnswer.PortRoutes;
import io.skep.protocol.AgentAnswer.Routes;
import io.skep.protocol.AgentQuestion.ReadPort;
import io.skep.protocol.AgentQuestion.ReadRoutes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Reads where this node's kernel sends connections: not what it should hold, but what is there at
 * this moment.
 */
final class KernelRoutes {
  /** An address in a map of a rule, as in {@code 0 : 10.0.1.7, 1 : 10.0.1.8 . 80}. */
  private static final Pattern TARGET = Pattern.compile("\\d+ : ([0-9]+(?:\\.[0-9]+){3})");

  private static final List<Section> NEEDED =
      List.of(Section.DEVICES, Section.FORWARDING, Section.NEIGHBOURS);

  private final Shell shell = new Shell();

  /** Reads the way from a container to others in a network. */
  Routes read(ReadRoutes wanted, List<NetworkedContainer> containers) throws InterruptedException {
    KernelReading is =
        KernelReading.parse(shell.run(KernelReading.script(NEEDED, List.of())).text());
    String device = OverlayNames.device(wanted.vxlan());
    Set<String> forwarding = is.forwarding().getOrDefault(device, Set.of());
    Set<String> neighbours = is.neighbours().getOrDefault(device, Set.of());
    Map<String, String> nodes = new TreeMap<>();
    for (String address : wanted.addresses()) {
      String mac = OverlayNames.mac(address);
      if (neighbours.contains(address + " lladdr " + mac)) {
        forwarding.stream()
            .filter(entry -> entry.startsWith(mac + " dst "))
            .forEach(entry -> nodes.put(address, entry.substring((mac + " dst ").length())));
      }
    }
    List<NetworkedContainer> clients =
        containers.stream()
            .filter(each -> each.addresses().containsValue(wanted.container()))
            .toList();
    List<String> backends = new ArrayList<>();
    if (!wanted.virtualIp().isEmpty() && !clients.isEmpty()) {
      TablePlace place = new TablePlace(clients.getFirst().pid(), VirtualIps.TABLE);
      String vip = wanted.virtualIp();
      Pattern task = Pattern.compile("\\b" + Pattern.quote(vip) + " \\. \\w+ : ([0-9.]+)");
      backends.addAll(addresses(task, listed(place, "vips", vip, "map %s tasks")));
    }
    var there = is.devices().get(device);
    boolean up = there != null && there.path("flags").toString().contains("\"UP\"");
    return new Routes(!clients.isEmpty(), up, backends, nodes);
  }

  /** Reads where connections to a published port go. */
  PortRoutes read(ReadPort wanted) throws InterruptedException {
    List<String> here = new ArrayList<>();
    List<Integer> nodes = new ArrayList<>();
    String key = wanted.protocol() + " . " + wanted.port();
    String chain = "all_" + wanted.protocol() + "_" + wanted.port();
    String rules = listed(new TablePlace(0, Mesh.TABLE), "published", key, "chain %s " + chain);
    for (String target : addresses(TARGET, rules)) {
      MeshAddresses.node(target).ifPresentOrElse(nodes::add, () -> here.add(target));
    }
    return new PortRoutes(here, nodes);
  }

  /**
   * Prints a chain or map, if an element of another map leads there.
   *
   * @param what its kind, {@code %s} for the table, and its name
   */
  private String listed(TablePlace place, String map, String key, String what)
      throws InterruptedException {
    String element = "nft get element %s %s '{ %s }'".formatted(place.table(), map, key);
    String rules = "nft list " + what.formatted(place.table());
    Shell.Output output =
        shell.run("{ %s; } >/dev/null && %s\n".formatted(place.in(element), place.in(rules)));
    return output.text();
  }

  private static List<String> addresses(Pattern pattern, String text) {
    return pattern.matcher(text).results().map((MatchResult found) -> found.group(1)).toList();
  }
}
