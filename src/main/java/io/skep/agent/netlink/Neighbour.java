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
 * A static entry of the neighbour table or of a forwarding database (FDB). The device is an index.
 * The address is the IP address that has the MAC; for VXLAN, the remote host; empty in a bridge.
 */
public record Neighbour(Table table, int device, String mac, String address) implements TableEntry {
  // From linux/rtnetlink.h, neighbour.h and sys/socket.h.
  private static final int RTM_NEWNEIGH = 28;
  private static final int RTM_DELNEIGH = 29;
  private static final int RTM_GETNEIGH = 30;
  private static final int NDMSG_BYTES = 12;
  private static final byte AF_UNSPEC = 0;
  private static final byte AF_BRIDGE = 7;
  private static final int NDA_DST = 1;
  private static final int NDA_LLADDR = 2;
  private static final int NUD_REACHABLE = 0x2;
  private static final int NUD_NOARP = 0x40;
  private static final int NUD_PERMANENT = 0x80;
  private static final int NTF_SELF = 0x2;
  private static final int NTF_MASTER = 0x4;
  private static final int NTF_STICKY = 0x40;
  private static final int NDM_FAMILY_OFFSET = 0;
  private static final int NDM_IFINDEX_OFFSET = 4;
  private static final int NDM_STATE_OFFSET = 8;
  private static final int NDM_FLAGS_OFFSET = 10;

  public enum Table {
    /** The table of ARP and IPv6 neighbour discovery ({@code ip neighbour}). */
    ARP_ND(NUD_PERMANENT, 0),
    /** The FDB of a VXLAN device, which maps MAC addresses to remote hosts. */
    VXLAN(NUD_PERMANENT | NUD_NOARP, NTF_SELF),
    /** The FDB of the device's bridge. Entries are sticky, so no other port can take a MAC. */
    BRIDGE(NUD_NOARP | NUD_REACHABLE, NTF_MASTER | NTF_STICKY);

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
    for (byte family : devices.isEmpty() ? new byte[0] : new byte[] {AF_UNSPEC, AF_BRIDGE}) {
      byte[] header = NetlinkRequest.newStruct(NDMSG_BYTES).put(family).array();
      all.addAll(
          kernel.list(
              new NetlinkRequest().message(RTM_GETNEIGH, NetlinkRequest.NLM_F_DUMP, header),
              body ->
                  devices.contains(body.getInt(NDM_IFINDEX_OFFSET))
                      ? parse(body)
                      : Optional.empty()));
    }
    return all;
  }

  private static Optional<Neighbour> parse(ByteBuffer body) {
    NetlinkAttributes attributes = NetlinkAttributes.afterHeader(NDMSG_BYTES, body);
    NetlinkAttributes destination = attributes.get(NDA_DST);
    Table table =
        body.get(NDM_FAMILY_OFFSET) != AF_BRIDGE
            ? Table.ARP_ND
            : destination.isEmpty() ? Table.BRIDGE : Table.VXLAN;
    boolean permanent =
        switch (table) {
          case ARP_ND -> (body.getShort(NDM_STATE_OFFSET) & NUD_PERMANENT) != 0;
          case VXLAN -> true;
          case BRIDGE -> (body.get(NDM_FLAGS_OFFSET) & NTF_STICKY) != 0;
        };
    String address = destination.isEmpty() ? "" : IpBlock.text(destination.bytes());
    return Optional.of(
            new Neighbour(
                table, body.getInt(NDM_IFINDEX_OFFSET), attributes.get(NDA_LLADDR).mac(), address))
        .filter(_ -> permanent);
  }

  @Override
  public NetlinkRequest addRequest() {
    return request(RTM_NEWNEIGH, NetlinkRequest.CREATE_OR_REPLACE, table != Table.BRIDGE);
  }

  @Override
  public NetlinkRequest deleteRequest() {
    return request(RTM_DELNEIGH, 0, table == Table.ARP_ND);
  }

  private NetlinkRequest request(int type, int flags, boolean withAddress) {
    ByteBuffer header =
        NetlinkRequest.newStruct(NDMSG_BYTES)
            .put(table == Table.ARP_ND ? Address.of(address).family() : AF_BRIDGE)
            .putInt(NDM_IFINDEX_OFFSET, device)
            .putShort(NDM_STATE_OFFSET, (short) table.state)
            .put(NDM_FLAGS_OFFSET, (byte) table.flags);
    NetlinkRequest request =
        new NetlinkRequest().message(type, flags, header).macAttribute(NDA_LLADDR, mac);
    return withAddress ? request.attribute(NDA_DST, InetAddress.ofLiteral(address)) : request;
  }

  @Override
  public List<?> key() {
    return List.of(table, device, table == Table.ARP_ND ? address : mac);
  }
}
