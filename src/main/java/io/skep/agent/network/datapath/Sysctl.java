package io.skep.agent.network.datapath;

import io.skep.agent.engine.HostSysctls;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.ContainerSockets;
import java.io.IOException;
import java.util.List;

/** A sysctl, given by its file in {@code /proc/sys}, and the value that it should have. */
public record Sysctl(String file, String value) {
  /** The sysctls for the routing mesh, whose packets keep the addresses of other hosts. */
  static final List<Sysctl> MESH =
      List.of(
          new Sysctl(ipv4File(MeshAddresses.DEVICE, "rp_filter"), "2"),
          new Sysctl(ipv4File(MeshAddresses.DEVICE, "src_valid_mark"), "1"),
          new Sysctl(ipv4File(MeshAddresses.DEVICE, "route_localnet"), "1"),
          new Sysctl(ipv4File(OverlayNames.MESH_BRIDGE, "route_localnet"), "1"),
          new Sysctl(ipv4File(OverlayNames.GATEWAY_BRIDGE, "route_localnet"), "1"),
          new Sysctl("/proc/sys/net/ipv4/ip_forward", "1"));

  public static String ipv4File(String device, String name) {
    return "/proc/sys/net/ipv4/conf/" + device + "/" + name;
  }

  /** Whether the kernel has another value; false if the sysctl does not exist. */
  public boolean differs() {
    String current = HostSysctls.value(file);
    return !current.isEmpty() && !current.equals(value);
  }

  /** Whether it belongs to one of the mesh's bridges, which Docker Engine creates. */
  boolean isBridgeSysctl() {
    return MeshAddresses.BRIDGES.stream().anyMatch(bridge -> file.contains("/" + bridge + "/"));
  }

  /** Sets it on the host. First saves a bridge's old value, as bridges may outlast the swarm. */
  void write() throws IOException {
    if (isBridgeSysctl()) {
      HostSysctls.saveOriginal(file);
    }
    HostSysctls.write(file, value);
  }

  public void writeInNamespaceOf(long pid) throws IOException {
    ContainerSockets.open(
        pid,
        () -> {
          HostSysctls.write(file, value);
          return this;
        });
  }
}
