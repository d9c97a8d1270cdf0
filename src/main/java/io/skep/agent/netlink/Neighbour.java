package io.skep.agent.netlink;

import io.skep.model.spec.IpBlock;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A static entry of the neighbour table or of a forwarding database (FDB).
 *
 * @param device the index of the device
 * @param address the IP address that has the MAC; for VXLAN, the remote host; empty in a bridge
 */
public record Neighbour(Table table, int device, String mac, String address) implements TableEntry {
  // From linux/rtnetlink.h, neighbour.h and sys/socket.h.
  private static final int NEW = 28;
  private static final int DELETE = 29;
  private static final int GET = 30;
  private static final int HEADER = 12;
  private static final byte AF_UNSPEC = 0;
  private static final byte OF_BRIDGES = 7;
  private static final int DESTINATION = 1;
  private static final int HARDWARE_ADDRESS = 2;
  private static final int NUD_REACHABLE = 0x2;
  private static final int NUD_NOARP = 0x40;
  private static final int PERMANENT = 0x80;
  private static final int NTF_SELF = 0x2;
  private static final int NTF_MASTER = 0x4;
  private static final int STICKY = 0x40;
  private static final int NDM_FAMILY_OFFSET = 0;
  private static final int NDM_IFINDEX_OFFSET = 4;
  private static final int NDM_STATE_OFFSET = 8;
  private static final int NDM_FLAGS_OFFSET = 10;

  public enum Table {
    /** The table of ARP and IPv6 neighbour discovery ({@code ip neighbour}). */
    ADDRESSES(PERMANENT, 0),
    /** The FDB of a VXLAN device, which maps MAC addresses to remote hosts. */
    VXLAN(PERMANENT | NUD_NOARP, NTF_SELF),
    /** The FDB of the device's bridge. Entries are sticky, so no other port can take a MAC. */
    BRIDGE(NUD_NOARP | NUD_REACHABLE, NTF_MASTER | STICKY);

    private final int state;
    private final int flags;

    Table(int state, int flags) {
      this.state = state;
      this.flags = flags;
    }
  }

  /** Reads the static entries of the devices with these indexes. */
  public static List<Neighbour> read(Netlink kernel, Set<Integer> devices) throws IOException {
    List<Neighbour> all = new ArrayList<>();
    for (byte family : devices.isEmpty() ? new byte[0] : new byte[] {AF_UNSPEC, OF_BRIDGES}) {
      byte[] header = NetlinkRequest.header(HEADER).put(family).array();
      all.addAll(
          kernel.list(
              new NetlinkRequest().message(GET, NetlinkRequest.ALL, header),
              body ->
                  devices.contains(body.getInt(NDM_IFINDEX_OFFSET)) ? of(body) : Optional.empty()));
    }
    return all;
  }

  private static Optional<Neighbour> of(ByteBuffer body) {
    NetlinkAttributes attributes = NetlinkAttributes.behind(HEADER, body);
    NetlinkAttributes to = attributes.get(DESTINATION);
    Table table =
        body.get(NDM_FAMILY_OFFSET) != OF_BRIDGES
            ? Table.ADDRESSES
            : to.isEmpty() ? Table.BRIDGE : Table.VXLAN;
    boolean permanent =
        switch (table) {
          case ADDRESSES -> (body.getShort(NDM_STATE_OFFSET) & PERMANENT) != 0;
          case VXLAN -> true;
          case BRIDGE -> (body.get(NDM_FLAGS_OFFSET) & STICKY) != 0;
        };
    String address = to.isEmpty() ? "" : IpBlock.text(to.bytes());
    return Optional.of(
            new Neighbour(
                table,
                body.getInt(NDM_IFINDEX_OFFSET),
                attributes.get(HARDWARE_ADDRESS).mac(),
                address))
        .filter(_ -> permanent);
  }

  @Override
  public NetlinkRequest addition() {
    return request(NEW, NetlinkRequest.REPLACE, table != Table.BRIDGE);
  }

  @Override
  public NetlinkRequest deletion() {
    return request(DELETE, 0, table == Table.ADDRESSES);
  }

  private NetlinkRequest request(int verb, int flags, boolean withAddress) {
    ByteBuffer header =
        NetlinkRequest.header(HEADER)
            .put(table == Table.ADDRESSES ? Address.of(address).family() : OF_BRIDGES)
            .putInt(NDM_IFINDEX_OFFSET, device)
            .putShort(NDM_STATE_OFFSET, (short) table.state)
            .put(NDM_FLAGS_OFFSET, (byte) table.flags);
    NetlinkRequest request =
        new NetlinkRequest().message(verb, flags, header).mac(HARDWARE_ADDRESS, mac);
    return withAddress ? request.attribute(DESTINATION, InetAddress.ofLiteral(address)) : request;
  }

  @Override
  public List<?> key() {
    return List.of(table, device, table == Table.ADDRESSES ? address : mac);
  }
}
