package io.skep.agent.netlink;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Builds the rtnetlink requests that create, change and delete devices and their addresses. */
public final class LinkChanges {
  // From linux/rtnetlink.h, if_link.h, if_addr.h and veth.h.
  private static final int NEW_LINK = 16;
  private static final int DELETE_LINK = 17;
  private static final int NEW_ADDRESS = 20;
  private static final int DELETE_ADDRESS = 21;
  private static final int NAMESPACE = 19;
  private static final int GROUP = 27;
  private static final int PORT_KIND = 4;
  private static final int PORT_LEARNING = 8;
  private static final int BRIDGE_AGEING = 4;
  private static final int VETH_PEER = 1;
  private static final int VXLAN_TTL = 5;
  private static final int VXLAN_LEARNING = 7;
  private static final int VXLAN_SOURCE_PORTS = 10;
  private static final int VXLAN_PROXY = 11;
  private static final int IFA_ADDRESS = 1;
  private static final byte NO_DUPLICATE_DETECTION = 2;
  private static final byte RT_SCOPE_UNIVERSE = 0;
  private static final byte SCOPE_HOST = (byte) 254;
  private static final int IFI_INDEX_OFFSET = 4;
  private static final int IFI_FLAGS_OFFSET = 8;
  private static final int IFI_CHANGE_OFFSET = 12;
  private static final byte[] OFF = {0};
  private static final byte[] ON = {1};

  /**
   * The 64 UDP source ports of VXLAN packets. Hosts track one connection per source port, so a
   * small range avoids a conntrack entry per container connection, and still spreads the load.
   */
  private static final byte[] SOURCE_PORTS =
      ByteBuffer.allocate(4).putShort((short) 49_152).putShort((short) 49_216).array();

  /**
   * A device to create.
   *
   * @param mac its MAC address; empty for a random one
   * @param mtu 0 for the default of its kind
   * @param pid a process in its namespace; 0 for the namespace of the socket
   */
  public record NewLink(String name, String mac, int mtu, long pid) {
    public NewLink(String name) {
      this(name, "", 0, 0);
    }

    private NetlinkRequest into(NetlinkRequest request) {
      request.attribute(Links.NAME, name).mac(Links.ADDRESS, mac);
      if (mtu != 0) {
        request.attribute(Links.MTU, mtu);
      }
      return pid == 0 ? request : request.attribute(NAMESPACE, (int) pid);
    }
  }

  private LinkChanges() {}

  /** Creates a device of a kind that needs no settings, such as {@code bridge}. */
  public static NetlinkRequest add(NewLink device, String kind) {
    return add(device, kind, _ -> {});
  }

  private static NetlinkRequest add(NewLink device, String kind, Consumer<NetlinkRequest> data) {
    NetlinkRequest request =
        new NetlinkRequest().message(NEW_LINK, NetlinkRequest.CREATE, header(0, 0, 0));
    return info(device.into(request), Links.KIND, kind, Links.DATA, data);
  }

  private static NetlinkRequest info(
      NetlinkRequest request, int ofKind, String kind, int ofData, Consumer<NetlinkRequest> data) {
    return request.nested(
        Links.INFO,
        () -> request.attribute(ofKind, kind).nested(ofData, () -> data.accept(request)));
  }

  public static NetlinkRequest addVeth(NewLink one, NewLink other) {
    return add(
        one, "veth", data -> data.nested(VETH_PEER, () -> other.into(data.raw(header(0, 0, 0)))));
  }

  /**
   * Creates a VXLAN device with learning off, which sends from the namespace of the socket.
   *
   * @param proxy whether it answers ARP from its neighbour table
   */
  public static NetlinkRequest addVxlan(NewLink device, Links.Vxlan vxlan, boolean proxy) {
    return add(
        device,
        "vxlan",
        data -> {
          data.attribute(Links.VXLAN_ID, (int) vxlan.id())
              .attribute(
                  Links.VXLAN_PORT, ByteBuffer.allocate(2).putShort((short) vxlan.port()).array())
              .attribute(VXLAN_SOURCE_PORTS, SOURCE_PORTS)
              .attribute(VXLAN_TTL, new byte[] {64})
              .attribute(VXLAN_LEARNING, OFF)
              .attribute(VXLAN_PROXY, proxy ? ON : OFF);
          if (!vxlan.local().isEmpty()) {
            Address local = Address.of(vxlan.local());
            data.attribute(local.isIpv6() ? Links.VXLAN_LOCAL6 : Links.VXLAN_LOCAL, local.ip());
          }
        });
  }

  public static NetlinkRequest delete(int device) {
    return new NetlinkRequest().message(DELETE_LINK, 0, header(device, 0, 0));
  }

  private static NetlinkRequest set(int device, int flags) {
    return new NetlinkRequest().message(NEW_LINK, 0, header(device, flags, flags));
  }

  private static byte[] header(int device, int flags, int changed) {
    return NetlinkRequest.header(Links.LINK_HEADER)
        .putInt(IFI_INDEX_OFFSET, device)
        .putInt(IFI_FLAGS_OFFSET, flags)
        .putInt(IFI_CHANGE_OFFSET, changed)
        .array();
  }

  public static NetlinkRequest up(int device) {
    return set(device, Links.UP);
  }

  public static NetlinkRequest master(int device, int bridge) {
    return set(device, 0).attribute(Links.MASTER, bridge);
  }

  public static NetlinkRequest mtu(int device, int mtu) {
    return set(device, 0).attribute(Links.MTU, mtu);
  }

  public static NetlinkRequest group(int device, int group) {
    return set(device, 0).attribute(GROUP, group);
  }

  public static NetlinkRequest mac(int device, String mac) {
    return set(device, 0).mac(Links.ADDRESS, mac);
  }

  public static NetlinkRequest alias(int device, String alias) {
    return set(device, 0).attribute(Links.ALIAS, alias.getBytes(StandardCharsets.UTF_8));
  }

  /** Turns ARP off on a bridge, and sets the ageing time of its forwarding entries. */
  public static NetlinkRequest silent(int bridge, int ageing) {
    return info(
        set(bridge, Links.NO_ARP),
        Links.KIND,
        "bridge",
        Links.DATA,
        data -> data.attribute(BRIDGE_AGEING, ageing));
  }

  /** Lets a bridge send packets back out of the port on which they arrived. */
  public static NetlinkRequest hairpin(int port) {
    return ofPort(port, Links.HAIRPIN, ON);
  }

  public static NetlinkRequest noLearning(int port) {
    return ofPort(port, PORT_LEARNING, OFF);
  }

  private static NetlinkRequest ofPort(int port, int setting, byte[] value) {
    return info(
        set(port, 0), PORT_KIND, "bridge", Links.PORT_DATA, data -> data.attribute(setting, value));
  }

  /** Adds an address that is usable immediately, without duplicate address detection. */
  public static NetlinkRequest addAddress(int device, Address address) {
    return address(NEW_ADDRESS, NetlinkRequest.REPLACE, device, address, RT_SCOPE_UNIVERSE);
  }

  /** Adds an address of host scope, which is never the source of packets to other hosts. */
  public static NetlinkRequest addHostAddress(int device, Address address) {
    return address(NEW_ADDRESS, NetlinkRequest.REPLACE, device, address, SCOPE_HOST);
  }

  public static NetlinkRequest deleteAddress(int device, Address address) {
    return address(DELETE_ADDRESS, 0, device, address, RT_SCOPE_UNIVERSE);
  }

  private static NetlinkRequest address(int verb, int flags, int device, Address own, byte scope) {
    ByteBuffer header =
        NetlinkRequest.header(Links.ADDRESS_HEADER)
            .put(own.family())
            .put((byte) own.length())
            .put(own.isIpv6() ? NO_DUPLICATE_DETECTION : 0)
            .put(scope)
            .putInt(device);
    return new NetlinkRequest()
        .message(verb, flags, header)
        .attribute(Links.OWN_ADDRESS, own.ip())
        .attribute(IFA_ADDRESS, own.ip());
  }
}
