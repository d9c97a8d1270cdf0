package io.skep.agent.network.datapath;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkRequest;
import java.io.IOException;

/**
 * Configures the host's own devices and sysctls for the routing mesh and the name server. {@link
 * Repairs} applies each change and collects errors; {@code repair} also logs what was wrong.
 */
final class HostSettings {
  private static final Address NAME_SERVER = Address.of(OverlayNames.NAME_SERVER);

  private HostSettings() {}

  /** Sets the mesh's sysctls, and prepares the bridges that Docker Engine has created. */
  static void configureMesh(Netlink kernel, Repairs repairs, boolean ipv6) throws IOException {
    for (Sysctl each : Sysctl.MESH.stream().filter(Sysctl::differs).toList()) {
      if (each.isBridgeSysctl()) {
        repairs.applyUnlogged(each.file(), each::write);
      } else {
        repairs.repair(each.file() + " is not " + each.value(), each::write);
      }
    }
    Links host = Links.read(kernel);
    for (String name : MeshAddresses.BRIDGES) {
      Link bridge = host.named(name).orElse(null);
      if (bridge != null) {
        host.bridgePorts(bridge).forEach(port -> enableHairpin(kernel, port));
        if (ipv6) {
          repairs.applyUnlogged("IPv6 in " + name, () -> MeshIpv6.configureBridge(kernel, bridge));
        }
      }
    }
  }

  /** Lets a task reach its own published port: packets may leave by the veth they came in by. */
  private static void enableHairpin(Netlink kernel, Link port) {
    try {
      if (!port.hairpin()) {
        kernel.change(LinkChanges.enableHairpin(port.index()));
      }
    } catch (IOException gone) {
      // The container has just stopped.
    }
  }

  static void setNameServerAddress(Netlink kernel, Repairs repairs, boolean needed)
      throws IOException {
    Link loopback = Links.read(kernel).named("lo").orElseThrow();
    if (needed != loopback.addresses().contains(NAME_SERVER)) {
      NetlinkRequest change =
          needed
              ? LinkChanges.addHostAddress(loopback.index(), NAME_SERVER)
              : LinkChanges.deleteAddress(loopback.index(), NAME_SERVER);
      repairs.repair("the address of the name server", () -> kernel.change(change));
    }
  }
}
