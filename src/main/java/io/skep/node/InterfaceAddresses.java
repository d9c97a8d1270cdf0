package io.skep.node;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A snapshot of the addresses of this host's network interfaces. */
public record InterfaceAddresses(List<Entry> all) {
  /** Read directly, because Java does not expose the flags of IPv6 addresses. */
  private static final Path IPV6_FLAGS = Path.of("/proc/net/if_inet6");

  /** IFA_F_TEMPORARY and IFA_F_DEPRECATED of linux/if_addr.h. */
  private static final int TEMPORARY_OR_DEPRECATED = 0x01 | 0x20;

  /** IFA_F_DADFAILED and IFA_F_TENTATIVE. */
  private static final int DUPLICATE_OR_TENTATIVE = 0x08 | 0x40;

  /** An address, without its IPv6 zone; {@code isTemporary} marks a temporary or deprecated one. */
  public record Entry(String device, InetAddress address, boolean isTemporary) {}

  public InterfaceAddresses {
    all = List.copyOf(all);
  }

  /** Reads the interfaces. Skips link-local addresses and those that cannot be bound yet. */
  public static InterfaceAddresses read() throws IOException {
    Map<String, Integer> flags = ipv6Flags();
    List<Entry> all = new ArrayList<>();
    for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
      for (InetAddress address : device.inetAddresses().toList()) {
        int state = flags.getOrDefault(HexFormat.of().formatHex(address.getAddress()), 0);
        if (!address.isLinkLocalAddress() && (state & DUPLICATE_OR_TENTATIVE) == 0) {
          InetAddress withoutZone = InetAddress.getByAddress(address.getAddress());
          all.add(new Entry(device.getName(), withoutZone, (state & TEMPORARY_OR_DEPRECATED) != 0));
        }
      }
    }
    return new InterfaceAddresses(all);
  }

  private static Map<String, Integer> ipv6Flags() throws IOException {
    Map<String, Integer> flags = new HashMap<>();
    if (Files.isReadable(IPV6_FLAGS)) {
      for (String line : Files.readAllLines(IPV6_FLAGS)) {
        String[] columns = line.trim().split("\\s+", -1);
        flags.put(columns[0], Integer.parseUnsignedInt(columns[4], 16));
      }
    }
    return flags;
  }

  /** Returns the preferred address of an interface: IPv4 first, then one that does not expire. */
  public Optional<InetAddress> ofInterface(String device) {
    return all.stream()
        .filter(each -> each.device().equals(device))
        .min(
            Comparator.comparing((Entry each) -> !(each.address() instanceof Inet4Address))
                .thenComparing(Entry::isTemporary))
        .map(Entry::address);
  }

  Optional<String> deviceOf(InetAddress address) {
    return all.stream().filter(each -> each.address().equals(address)).map(Entry::device).findAny();
  }
}
