package io.skep.agent.network;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkRequest;
import io.skep.agent.network.Tunnel.Remote;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Makes the WireGuard device and its peers match the desired {@link Tunnel}. */
final class TunnelAlignment {

  private final Tunnel wanted;
  private final TunnelKeys keys;
  private final List<Correction> corrections = new ArrayList<>();

  private TunnelAlignment(Tunnel wanted, TunnelKeys keys) {
    this.wanted = wanted;
    this.keys = keys;
  }

  /** Creates, repairs or removes the device; {@code before} is the previous desired tunnel. */
  static void align(Netlink kernel, Repairs repairs, Tunnel wanted, Tunnel before, TunnelKeys keys)
      throws IOException, InterruptedException {
    Link there = Links.read(kernel).named(Tunnel.DEVICE).orElse(null);
    if (wanted.equals(Tunnel.NONE)) {
      if (there != null) {
        NetlinkRequest deletion = LinkChanges.delete(there.index());
        repairs.differs(Tunnel.DEVICE + " is not needed", () -> kernel.remove(deletion));
      }
      return;
    }
    if (there == null) {
      repairs.differs(Tunnel.DEVICE + " is missing");
      if (!addToKernel(kernel)) {
        // The fallback wireguard-go is a process, which must outlive the daemon.
        var _ = Shell.run("setsid wireguard-go " + Tunnel.DEVICE + " >/dev/null 2>&1");
      }
      there = Links.read(kernel).named(Tunnel.DEVICE).orElse(null);
    }
    if (there == null) {
      repairs.failed("neither the kernel nor wireguard-go makes the device " + Tunnel.DEVICE);
      return;
    }
    List<String> is = Shell.run("wg show " + Tunnel.DEVICE + " dump").text().lines().toList();
    repairs.run(corrections(is, wanted, before, keys));
    DeviceAlignment.common(
        kernel, repairs, there, wanted.mtu(), Set.of(Address.of(wanted.address())));
  }

  /** Creates the device with the kernel's own WireGuard, and returns whether that worked. */
  static boolean addToKernel(Netlink kernel) {
    try {
      kernel.change(LinkChanges.add(new NewLink(Tunnel.DEVICE), "wireguard"));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns the {@code wg} commands that repair the key, the port and the peers.
   *
   * @param is the lines of {@code wg show dump}: first the device, then its peers
   */
  static List<Correction> corrections(
      List<String> is, Tunnel wanted, Tunnel before, TunnelKeys keys) {
    TunnelAlignment alignment = new TunnelAlignment(wanted, keys);
    alignment.device(is);
    alignment.remotes(is, before);
    return alignment.corrections;
  }

  private void device(List<String> is) {
    String own = is.isEmpty() ? "" : is.getFirst();
    if (!own.contains(keys.open() + "\t" + wanted.port() + "\t")) {
      correct(
          "has another key or port",
          "wg set DEVICE listen-port %d private-key /dev/stdin <<'END'\n%s\nEND"
              .formatted(wanted.port(), keys.secret()));
    }
  }

  private void remotes(List<String> is, Tunnel before) {
    Map<String, String> present = new HashMap<>();
    for (String line : is) {
      String[] fields = line.split("\t", -1);
      if (fields.length == 8) {
        present.put(fields[0], fields[3]);
      }
    }
    for (String key : present.keySet()) {
      if (!wanted.remotes().containsKey(key)) {
        correct("has a node too many", "wg set DEVICE peer " + key + " remove");
      }
    }
    wanted
        .remotes()
        .forEach(
            (key, remote) -> {
              // Compares endpoints with the last desired ones, as WireGuard changes them by
              // roaming.
              if (!(remote.inside() + "/32").equals(present.get(key))
                  || !remote.equals(before.remotes().get(key))) {
                correct("does not know " + remote.inside(), connection(key, remote));
              }
            });
  }

  private String connection(String key, Remote remote) {
    return "wg set DEVICE peer %s allowed-ips %s/32 endpoint %s persistent-keepalive %s"
        .formatted(key, remote.inside(), remote.outside(), wanted.keepAlive() ? "25" : "off");
  }

  private void correct(String what, String command) {
    corrections.add(
        new Correction(Tunnel.DEVICE + " " + what, command.replace("DEVICE", Tunnel.DEVICE)));
  }
}
