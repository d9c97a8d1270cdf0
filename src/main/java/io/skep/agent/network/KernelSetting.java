package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A kernel parameter.
 *
 * @param file that contains its value
 */
record KernelSetting(String file, String value) {
  /** What the routing mesh needs. Its packets come and go with addresses of other hosts. */
  static final List<KernelSetting> MESH =
      List.of(
          new KernelSetting(ipv4(MeshAddresses.DEVICE, "rp_filter"), "2"),
          new KernelSetting(ipv4(MeshAddresses.DEVICE, "route_localnet"), "1"),
          new KernelSetting(ipv4(OverlayNames.MESH_BRIDGE, "route_localnet"), "1"),
          new KernelSetting(ipv4(OverlayNames.GATEWAY_BRIDGE, "route_localnet"), "1"),
          new KernelSetting("/proc/sys/net/ipv4/ip_forward", "1"));

  private static String ipv4(String device, String name) {
    return "/proc/sys/net/ipv4/conf/" + device + "/" + name;
  }

  /** Whether the kernel has another value; false if it does not have the parameter. */
  boolean differs() {
    try {
      return !Files.readString(Path.of(file)).strip().equals(value);
    } catch (IOException e) {
      return false;
    }
  }

  /** A command that sets the value. */
  String command() {
    return "f=%s; [ ! -e $f ] || echo %s > $f\n".formatted(file, value);
  }
}
