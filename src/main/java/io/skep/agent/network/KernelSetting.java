package io.skep.agent.network;

import io.skep.agent.engine.HostParameters;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.ContainerSockets;
import java.io.IOException;
import java.util.List;

/** A sysctl, given by its file in {@code /proc/sys}, and the value that it should have. */
record KernelSetting(String file, String value) {
  /** The sysctls for the routing mesh, whose packets keep the addresses of other hosts. */
  static final List<KernelSetting> MESH =
      List.of(
          new KernelSetting(ipv4(MeshAddresses.DEVICE, "rp_filter"), "2"),
          new KernelSetting(ipv4(MeshAddresses.DEVICE, "src_valid_mark"), "1"),
          new KernelSetting(ipv4(MeshAddresses.DEVICE, "route_localnet"), "1"),
          new KernelSetting(ipv4(OverlayNames.MESH_BRIDGE, "route_localnet"), "1"),
          new KernelSetting(ipv4(OverlayNames.GATEWAY_BRIDGE, "route_localnet"), "1"),
          new KernelSetting("/proc/sys/net/ipv4/ip_forward", "1"));

  static String ipv4(String device, String name) {
    return "/proc/sys/net/ipv4/conf/" + device + "/" + name;
  }

  /** Whether the kernel has another value; false if the sysctl does not exist. */
  boolean differs() {
    String present = HostParameters.value(file);
    return !present.isEmpty() && !present.equals(value);
  }

  /** Whether it belongs to one of the mesh's bridges, which the engine creates. */
  boolean isOfBridge() {
    return MeshAddresses.BRIDGES.stream().anyMatch(bridge -> file.contains("/" + bridge + "/"));
  }

  /** Sets it on the host. Saves a bridge's old value, because the bridge may outlast the swarm. */
  void write() throws IOException {
    if (isOfBridge()) {
      HostParameters.remember(file);
    }
    HostParameters.write(file, value);
  }

  /** Sets it in the network namespace of a process. */
  void writeIn(long pid) throws IOException {
    ContainerSockets.open(
        pid,
        () -> {
          HostParameters.write(file, value);
          return this;
        });
  }
}
