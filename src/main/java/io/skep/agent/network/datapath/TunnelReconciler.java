package io.skep.agent.network.datapath;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkRequest;
import io.skep.agent.network.datapath.Tunnel.Remote;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Makes the WireGuard device and its peers match the desired {@link Tunnel}. */
final class TunnelReconciler {

  private final Tunnel desired;
  private final TunnelKeys keys;
  private final List<RepairCommand> commands = new ArrayList<>();

  private TunnelReconciler(Tunnel desired, TunnelKeys keys) {
    this.desired = desired;
    this.keys = keys;
  }

  /** Creates, repairs or removes the device; {@code before} is the previous desired tunnel. */
  static void reconcile(
      Netlink kernel, Repairs repairs, Tunnel desired, Tunnel before, TunnelKeys keys)
      throws IOException, InterruptedException {
    Link actual = Links.read(kernel).named(Tunnel.DEVICE).orElse(null);
    if (desired.equals(Tunnel.NONE)) {
      if (actual != null) {
        NetlinkRequest deletion = LinkChanges.delete(actual.index());
        repairs.repair(Tunnel.DEVICE + " is not needed", () -> kernel.remove(deletion));
      }
      return;
    }
    if (actual == null) {
      repairs.recordDifference(Tunnel.DEVICE + " is missing");
      if (!tryAddKernelDevice(kernel)) {
        // The fallback wireguard-go is a process, which must outlive the Skep daemon.
        var _ = Shell.run("setsid wireguard-go " + Tunnel.DEVICE + " >/dev/null 2>&1");
      }
      actual = Links.read(kernel).named(Tunnel.DEVICE).orElse(null);
    }
    if (actual == null) {
      repairs.recordError("neither the kernel nor wireguard-go makes the device " + Tunnel.DEVICE);
      return;
    }
    List<String> dump = Shell.run("wg show " + Tunnel.DEVICE + " dump").text().lines().toList();
    repairs.run(repairCommands(dump, desired, before, keys));
    VxlanReconciler.repairLink(
        kernel, repairs, actual, desired.mtu(), Set.of(Address.of(desired.address())));
  }

  static boolean tryAddKernelDevice(Netlink kernel) {
    try {
      kernel.change(LinkChanges.add(new NewLink(Tunnel.DEVICE), "wireguard"));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the commands that repair the key, port and peers shown by {@code wg show dump}. */
  static List<RepairCommand> repairCommands(
      List<String> dump, Tunnel desired, Tunnel before, TunnelKeys keys) {
    TunnelReconciler reconciler = new TunnelReconciler(desired, keys);
    reconciler.checkDevice(dump);
    reconciler.checkPeers(dump, before);
    return reconciler.commands;
  }

  private void checkDevice(List<String> dump) {
    String deviceLine = dump.isEmpty() ? "" : dump.getFirst();
    if (!deviceLine.contains(keys.publicKey() + "\t" + desired.port() + "\t")) {
      addCommand(
          "has another key or port",
          "wg set DEVICE listen-port %d private-key /dev/stdin <<'END'\n%s\nEND"
              .formatted(desired.port(), keys.privateKey()));
    }
  }

  private void checkPeers(List<String> dump, Tunnel before) {
    Map<String, String> allowedIps = new HashMap<>();
    for (String line : dump) {
      String[] fields = line.split("\t", -1);
      if (fields.length == 8) { // a peer: its public key is field 0, its allowed IPs field 3
        allowedIps.put(fields[0], fields[3]);
      }
    }
    for (String key : allowedIps.keySet()) {
      if (!desired.remotes().containsKey(key)) {
        addCommand("has an unexpected peer", "wg set DEVICE peer " + key + " remove");
      }
    }
    desired
        .remotes()
        .forEach(
            (key, remote) -> {
              // Compare with the previous desired endpoint: roaming changes the actual one.
              if (!(remote.tunnelAddress() + "/32").equals(allowedIps.get(key))
                  || !remote.equals(before.remotes().get(key))) {
                addCommand("does not know " + remote.tunnelAddress(), setPeerCommand(key, remote));
              }
            });
  }

  private String setPeerCommand(String key, Remote remote) {
    return "wg set DEVICE peer %s allowed-ips %s/32 endpoint %s persistent-keepalive %s"
        .formatted(
            key, remote.tunnelAddress(), remote.endpoint(), desired.keepAlive() ? "25" : "off");
  }

  private void addCommand(String description, String command) {
    commands.add(
        new RepairCommand(
            Tunnel.DEVICE + " " + description, command.replace("DEVICE", Tunnel.DEVICE)));
  }
}
