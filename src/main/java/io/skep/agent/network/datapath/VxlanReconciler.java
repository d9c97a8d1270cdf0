package io.skep.agent.network.datapath;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Neighbour;
import io.skep.agent.netlink.Netlink;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Creates, repairs and removes Skep's VXLAN devices on this node. Touches no other device. */
final class VxlanReconciler {
  private final Netlink kernel;
  private final Repairs repairs; // applies changes; collects differences and errors

  VxlanReconciler(Netlink kernel, Repairs repairs) {
    this.kernel = kernel;
    this.repairs = repairs;
  }

  void reconcile(List<VxlanDevice> desired, int vxlanPort) throws IOException {
    Links hostLinks = Links.read(kernel);
    Map<String, Link> existing = new TreeMap<>(hostLinks.byName());
    existing.values().removeIf(link -> !VxlanDevice.isOurs(link));
    Map<Integer, List<Neighbour>> entries =
        Neighbour.read(
                kernel, existing.values().stream().map(Link::index).collect(Collectors.toSet()))
            .stream()
            .collect(Collectors.groupingBy(Neighbour::device));
    Set<String> names = desired.stream().map(VxlanDevice::name).collect(Collectors.toSet());
    existing.values().stream()
        .filter(link -> !names.contains(link.name()))
        .forEach(link -> delete(link, "is not needed"));
    for (VxlanDevice device : desired) {
      Link actual = existing.get(device.name());
      if (actual != null && matches(device, vxlanPort, actual, hostLinks)) {
        repair(device, actual);
        reconcileEntries(device, actual.index(), entries.getOrDefault(actual.index(), List.of()));
      } else {
        if (actual != null) {
          delete(actual, "has other settings");
        }
        repairs.repair(device.name() + " is missing", () -> create(device, vxlanPort));
      }
    }
  }

  /** Updates only neighbour and FDB entries. The lists must hold the same devices, in order. */
  void updateEntries(List<VxlanDevice> before, List<VxlanDevice> desired) {
    for (int i = 0; i < desired.size(); i++) {
      VxlanDevice removed = before.get(i).without(desired.get(i));
      VxlanDevice added = desired.get(i).without(before.get(i));
      if (!removed.equals(added)) { // they are equal only if both have no entries
        repairs.applyUnlogged(
            added.name(),
            () -> {
              int index = Links.index(kernel, added.name());
              reconcileEntries(added, index, removed.entries(index));
            });
      }
    }
  }

  private void delete(Link device, String reason) {
    repairs.repair(
        device.name() + " " + reason, () -> kernel.remove(LinkChanges.delete(device.index())));
  }

  private static boolean matches(VxlanDevice device, int vxlanPort, Link actual, Links hostLinks) {
    return device.vxlan(vxlanPort).equals(actual.vxlan())
        && hostLinks.withIndex(actual.master()).map(Link::name).orElse("").equals(device.master())
        && (device.mac().isEmpty() || actual.mac().equals(device.mac()));
  }

  private void create(VxlanDevice device, int vxlanPort) throws IOException {
    boolean bridged = !device.master().isEmpty();
    // The pid 0 means this network namespace.
    NewLink link = new NewLink(device.name(), device.mac(), device.deviceMtu(), 0);
    kernel.change(LinkChanges.addVxlan(link, device.vxlan(vxlanPort), bridged));
    int index = Links.index(kernel, device.name());
    // Set Skep's alias first: the next step fails if the bridge is gone, and a retry must recognize
    // the device.
    kernel.change(LinkChanges.setAlias(index, VxlanDevice.ALIAS));
    if (bridged) {
      kernel.change(LinkChanges.setMaster(index, Links.index(kernel, device.master())));
      kernel.change(LinkChanges.disableLearning(index));
    }
    kernel.change(LinkChanges.setUp(index));
    for (Address address : device.addresses()) {
      kernel.change(LinkChanges.addAddress(index, address));
    }
    reconcileEntries(device, index, List.of());
  }

  private void repair(VxlanDevice device, Link actual) {
    repairLink(kernel, repairs, actual, device.deviceMtu(), device.addresses());
  }

  /** Gives a device of any kind its MTU and addresses, and sets it up. */
  static void repairLink(
      Netlink kernel, Repairs repairs, Link actual, int mtu, Set<Address> addresses) {
    if (actual.mtu() != mtu) {
      repairs.repair(
          actual.name() + " has the MTU " + actual.mtu(),
          () -> kernel.change(LinkChanges.setMtu(actual.index(), mtu)));
    }
    if (!actual.isUp()) {
      repairs.repair(
          actual.name() + " is down", () -> kernel.change(LinkChanges.setUp(actual.index())));
    }
    for (Address address : addresses) {
      if (!actual.addresses().contains(address)) {
        repairs.repair(
            actual.name() + " has no address " + address,
            () -> kernel.change(LinkChanges.addAddress(actual.index(), address)));
      }
    }
  }

  private void reconcileEntries(VxlanDevice device, int index, Collection<Neighbour> existing) {
    String description = device.name() + ": neighbours and forwarding entries";
    repairs.remove(
        kernel,
        description,
        repairs.addMissing(kernel, description, existing, device.entries(index)));
  }
}
