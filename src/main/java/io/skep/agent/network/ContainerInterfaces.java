package io.skep.agent.network;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.model.spec.Ipv4Block;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Corrects what the engine leaves open in a container that has just started. */
final class ContainerInterfaces {
  /** The routing table for replies through the gateway bridge; programs tend to use low numbers. */
  private static final int REPLIES = 21_355;

  /** The last place before the main table, so that the container's own rules come first. */
  private static final int PREFERENCE = 32_765;

  private ContainerInterfaces() {}

  /** Returns commands for the container's network namespace, which may be run again. */
  static String corrections(NetworkedContainer container, NetworkState state, Links host) {
    StringBuilder script = new StringBuilder();
    for (String network : new TreeSet<>(Overlays.of(container))) {
      String address = container.addresses().getOrDefault(network, "");
      String mac = OverlayNames.mac(address);
      if (!mac.equals(container.macs().get(address))) {
        // Older clients cannot tell a newer engine the hardware address of an endpoint.
        script.append(onDevice(address, "ip link set dev $device address " + mac));
      }
    }
    String outer = container.addresses().get(NetworkEngine.MESH);
    if (outer == null) {
      // Older engines give even a closed container a default route. It leads nowhere.
      Overlays.of(container).stream()
          .sorted()
          .map(state.networks()::get)
          .filter(network -> network != null && !Gateways.isOnHost(network, host))
          .forEach(
              network ->
                  script
                      .append("ip route del default via ")
                      .append(OverlayNames.gateway(network))
                      .append('\n'));
    } else {
      String routes = ipv4(container, outer, host) + ipv6(container, outer, state);
      script.append(routes.isEmpty() ? "" : onDevice(outer, routes));
    }
    return script.toString();
  }

  private static String onDevice(String address, String commands) {
    return """
        ip -o -4 addr show to %s | { read -r number device rest && {
        %s
        }; }
        """
        .formatted(address, commands.strip());
  }

  /** A client of a published port may have an address in the subnet of an overlay network. */
  private static String ipv4(NetworkedContainer container, String address, Links host) {
    if (Overlays.of(container).isEmpty()) {
      return "";
    }
    long number = Ipv4Block.address(address).orElseThrow();
    return Stream.of(OverlayNames.GATEWAY_BRIDGE, OverlayNames.MESH_BRIDGE)
        .flatMap(name -> host.named(name).stream())
        .flatMap(bridge -> bridge.addresses().entrySet().stream())
        .filter(
            own ->
                Ipv4Block.address(own.getKey().getHostAddress())
                    .filter(router -> (router ^ number) >> (32 - own.getValue()) == 0)
                    .isPresent())
        .map(own -> replies("-4", address, own.getKey().getHostAddress()))
        .findFirst()
        .orElse("");
  }

  /**
   * The bridges have no IPv6 on the engine, which would make the host a router. So the node gives
   * an address to the containers that need one.
   */
  private static String ipv6(NetworkedContainer container, String ipv4, NetworkState state) {
    String address = container.addresses6().getOrDefault(NetworkEngine.MESH, "");
    boolean outbound =
        container.addresses6().keySet().stream()
            .map(state.networks()::get)
            .anyMatch(network -> network != null && !network.internal());
    for (String subnet : List.of(OverlayNames.GATEWAY_SUBNET6, OverlayNames.MESH_SUBNET6)) {
      if (OverlayNames.meshAddress6(subnet, ipv4).equals(address)
          && (outbound || state.publishes(container.task()))) {
        String router = subnet.replace("/64", "1");
        return """
            echo 0 > /proc/sys/net/ipv6/conf/$device/accept_ra
            echo 0 > /proc/sys/net/ipv6/conf/$device/disable_ipv6
            ip -6 addr replace %s/64 dev $device nodad
            """
                .formatted(address)
            + replies("-6", address, router)
            + (outbound
                ? "ip -6 route replace default via " + router + " dev $device metric 512\n"
                : "");
      }
    }
    return "";
  }

  private static String replies(String version, String address, String router) {
    return """
        ip %1$s -force -batch - <<END
        route replace default via %3$s dev $device table %4$d
        rule add pref %5$d from %2$s lookup %4$d
        END
        """
        .formatted(version, address, router, REPLIES, PREFERENCE);
  }
}
