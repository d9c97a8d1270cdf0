package io.skep.agent.network;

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
final class DeviceAlignment {
  private final Netlink kernel;
  private final Repairs repairs;

  DeviceAlignment(Netlink kernel, Repairs repairs) {
    this.kernel = kernel;
    this.repairs = repairs;
  }

  /** Makes the kernel's VXLAN devices match the desired ones. */
  void align(List<VxlanDevice> wanted, int port) throws IOException {
    Links host = Links.read(kernel);
    Map<String, Link> present = new TreeMap<>(host.byName());
    present.values().removeIf(link -> !VxlanDevice.isOurs(link));
    Map<Integer, List<Neighbour>> entries =
        Neighbour.read(
                kernel, present.values().stream().map(Link::index).collect(Collectors.toSet()))
            .stream()
            .collect(Collectors.groupingBy(Neighbour::device));
    Set<String> names = wanted.stream().map(VxlanDevice::name).collect(Collectors.toSet());
    present.values().stream()
        .filter(link -> !names.contains(link.name()))
        .forEach(link -> delete(link, "is not needed"));
    for (VxlanDevice device : wanted) {
      Link there = present.get(device.name());
      if (there != null && isSame(device, port, there, host)) {
        correct(device, there);
        entries(device, there.index(), entries.getOrDefault(there.index(), List.of()));
      } else {
        if (there != null) {
          delete(there, "has other settings");
        }
        repairs.differs(device.name() + " is missing", () -> create(device, port));
      }
    }
  }

  /** Updates only neighbour and FDB entries. The lists must hold the same devices, in order. */
  void entriesSince(List<VxlanDevice> before, List<VxlanDevice> wanted) {
    for (int i = 0; i < wanted.size(); i++) {
      VxlanDevice old = before.get(i).without(wanted.get(i));
      VxlanDevice fresh = wanted.get(i).without(before.get(i));
      if (!old.equals(fresh)) {
        repairs.attempt(
            fresh.name(),
            () -> {
              int index = Links.index(kernel, fresh.name());
              entries(fresh, index, old.entries(index));
            });
      }
    }
  }

  private void delete(Link device, String why) {
    repairs.differs(
        device.name() + " " + why, () -> kernel.remove(LinkChanges.delete(device.index())));
  }

  private static boolean isSame(VxlanDevice device, int port, Link there, Links host) {
    return device.vxlan(port).equals(there.vxlan())
        && host.numbered(there.master()).map(Link::name).orElse("").equals(device.master())
        && (device.mac().isEmpty() || there.mac().equals(device.mac()));
  }

  private void create(VxlanDevice device, int port) throws IOException {
    boolean bridged = !device.master().isEmpty();
    NewLink link = new NewLink(device.name(), device.mac(), device.deviceMtu(), 0);
    kernel.change(LinkChanges.addVxlan(link, device.vxlan(port), bridged));
    int index = Links.index(kernel, device.name());
    // Marks it first: the next step fails if the bridge is gone, and a retry must recognize it.
    kernel.change(LinkChanges.alias(index, VxlanDevice.ALIAS));
    if (bridged) {
      kernel.change(LinkChanges.master(index, Links.index(kernel, device.master())));
      kernel.change(LinkChanges.noLearning(index));
    }
    kernel.change(LinkChanges.up(index));
    for (Address address : device.addresses()) {
      kernel.change(LinkChanges.addAddress(index, address));
    }
    entries(device, index, List.of());
  }

  private void correct(VxlanDevice device, Link there) {
    common(kernel, repairs, there, device.deviceMtu(), device.addresses());
  }

  /** Gives a device of any kind its MTU and addresses, and sets it up. */
  static void common(Netlink kernel, Repairs repairs, Link there, int mtu, Set<Address> addresses) {
    if (there.mtu() != mtu) {
      repairs.differs(
          there.name() + " has the MTU " + there.mtu(),
          () -> kernel.change(LinkChanges.mtu(there.index(), mtu)));
    }
    if (!there.up()) {
      repairs.differs(
          there.name() + " is down", () -> kernel.change(LinkChanges.up(there.index())));
    }
    for (Address address : addresses) {
      if (!there.addresses().contains(address)) {
        repairs.differs(
            there.name() + " has no address " + address,
            () -> kernel.change(LinkChanges.addAddress(there.index(), address)));
      }
    }
  }

  private void entries(VxlanDevice device, int index, Collection<Neighbour> present) {
    String what = device.name() + ": neighbours and forwarding entries";
    repairs.remove(kernel, what, repairs.add(kernel, what, present, device.entries(index)));
  }
}
