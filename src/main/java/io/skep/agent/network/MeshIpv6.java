package io.skep.agent.network;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.engine.HostParameters;
import io.skep.agent.engine.OverlayNames;
import io.skep.model.spec.IpBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lets the host carry the IPv6 packets of the mesh and of containers, without making it a router
 * for others. The engine creates the bridges without IPv6.
 */
final class MeshIpv6 {
  private static final Map<String, String> SUBNETS =
      Map.of(
          OverlayNames.MESH_BRIDGE, OverlayNames.MESH_SUBNET6,
          OverlayNames.GATEWAY_BRIDGE, OverlayNames.GATEWAY_SUBNET6);

  /**
   * The host looks for a container's hardware address only from a link-local address, and the
   * kernel's own is not usable for a second after the first container has joined the bridge.
   */
  private static final String LINK_LOCAL = HostIpv6.LINK_LOCAL + "/64";

  private MeshIpv6() {}

  /** Returns the subnet of one of {@link MeshAddresses#BRIDGES}. */
  static String subnet(String bridge) {
    return SUBNETS.getOrDefault(bridge, "");
  }

  private static List<String> addresses(String bridge) {
    return List.of(
        IpBlock.text(IpBlock.plus(IpBlock.first(subnet(bridge)), 1)) + "/64", LINK_LOCAL);
  }

  /** Returns commands that give the host its addresses in the bridges that exist. */
  static String bridges() {
    StringBuilder script = new StringBuilder();
    for (String bridge : MeshAddresses.BRIDGES) {
      KernelSetting on = new KernelSetting(HostIpv6.parameter(bridge, "disable_ipv6"), "0");
      if (on.differs()) {
        script.append(on.command());
      }
      for (String address : addresses(bridge)) {
        String plain = address.substring(0, address.indexOf('/'));
        if (!HostParameters.value(on.file()).isEmpty() && !HostIpv6.has(bridge, plain)) {
          // The engine may remove the bridge at any time.
          script.append("ip addr replace %s dev %s nodad 2>/dev/null\n".formatted(address, bridge));
        }
      }
    }
    return script.toString();
  }

  /**
   * Returns commands that turn forwarding on, once the host's routes are safe from that. Devices
   * that appear later remain those of a host, and so listen to routers from the start.
   */
  static String forwarding() {
    HostIpv6.keepRouters();
    if (!HostIpv6.wasNoRouter()) {
      return ""; // The host forwards by itself, or its routes could not be made safe.
    }
    if (!HostIpv6.forwards()) {
      return write("all", 1) + write("default", 0);
    }
    boolean later = HostParameters.value(HostIpv6.parameter("default", "forwarding")).equals("1");
    return later ? write("default", 0) : "";
  }

  private static String write(String device, int value) {
    return "echo " + value + " > " + HostIpv6.parameter(device, "forwarding") + "\n";
  }

  /**
   * Returns the rules that keep a host which was no router from forwarding between its uplinks.
   * Bridges that came later belong to containers or virtual machines, and are left alone.
   *
   * @param needed whether this node turns forwarding on
   */
  static List<String> transit(boolean needed) {
    if (!HostIpv6.wasNoRouter() && (!needed || HostIpv6.forwards())) {
      return List.of();
    }
    List<String> uplinks =
        HostIpv6.firstUplinks().stream().filter(name -> name.matches("[\\w.@+-]+")).toList();
    List<String> rules = new ArrayList<>();
    for (String way : List.of("iif", "oif")) {
      String other =
          uplinks.isEmpty() ? "" : way + "name != { " + MeshHooks.quoted(uplinks) + " } ";
      rules.add(other + "meta " + way + "kind \"bridge\" return");
    }
    for (String uplink : uplinks) {
      // With br_netfilter, frames that only cross a bridge come by here too.
      rules.add(
          "iifname \"%s\" oifname \"%s\" meta iifkind \"bridge\" return".formatted(uplink, uplink));
    }
    rules.add("drop");
    return rules;
  }

  /**
   * Returns a script that takes the addresses away and restores the host's parameters. Forwarding
   * stays on, with the routers' routes kept, if a network of the engine has IPv6 by now.
   */
  static String removal() {
    StringBuilder script = new StringBuilder();
    for (String bridge : MeshAddresses.BRIDGES) {
      for (String address : addresses(bridge)) {
        script.append("ip addr del %s dev %s 2>/dev/null\n".formatted(address, bridge));
      }
    }
    return script
        + """
        kept='^$'
        ip -6 -o addr show scope global 2>/dev/null |
          grep -qE '^[0-9]+: (docker0|br-[0-9a-f]{12}) ' && kept='/(forwarding|accept_ra) '
        grep -svE "$kept" RECORD | while read -r file value; do
          [ ! -e "$file" ] || echo "$value" > "$file"
        done
        rm -f RECORD
        """
            .replace("RECORD", HostParameters.record().toString());
  }
}
