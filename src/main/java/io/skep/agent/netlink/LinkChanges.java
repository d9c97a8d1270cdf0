package io.skep.agent.netlink;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Builds the rtnetlink requests that create, change and delete devices and their addresses. */
public final class LinkChanges {
  // From linux/rtnetlink.h, if_link.h, if_addr.h and veth.h.
  private static final int RTM_NEWLINK = 16;
  private static final int RTM_DELLINK = 17;
  private static final int RTM_NEWADDR = 20;
  private static final int RTM_DELADDR = 21;
  private static final int IFLA_NET_NS_PID = 19;
  private static final int IFLA_GROUP = 27;
  private static final int IFLA_INFO_SLAVE_KIND = 4;
  private static final int IFLA_BRPORT_LEARNING = 8;
  private static final int IFLA_BR_AGEING_TIME = 4;
  private static final int VETH_INFO_PEER = 1;
  private static final int IFLA_VXLAN_TTL = 5;
  private static final int IFLA_VXLAN_LEARNING = 7;
  private static final int IFLA_VXLAN_PORT_RANGE = 10;
  private static final int IFLA_VXLAN_PROXY = 11;
  private static final int IFA_ADDRESS = 1;
  private static final byte IFA_F_NODAD = 2;
  private static final byte RT_SCOPE_UNIVERSE = 0;
  private static final byte RT_SCOPE_HOST = (byte) 254;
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
   * A device to create, in the network namespace of the process {@code pid}. An empty MAC address
   * is random, an MTU of 0 the default, and a PID of 0 the namespace of the socket.
   */
  public record NewLink(String name, String mac, int mtu, long pid) {
    public NewLink(String name) {
      this(name, "", 0, 0);
    }

    private NetlinkRequest writeTo(NetlinkRequest request) {
      request.attribute(Links.IFLA_IFNAME, name).macAttribute(Links.IFLA_ADDRESS, mac);
      if (mtu != 0) {
        request.attribute(Links.IFLA_MTU, mtu);
      }
      return pid == 0 ? request : request.attribute(IFLA_NET_NS_PID, (int) pid);
    }
  }

  private LinkChanges() {}

  /** Creates a device of a kind that needs no settings, such as {@code bridge}. */
  public static NetlinkRequest add(NewLink device, String kind) {
    return add(device, kind, _ -> {});
  }

  private static NetlinkRequest add(NewLink device, String kind, Consumer<NetlinkRequest> data) {
    NetlinkRequest request =
        new NetlinkRequest()
            .message(RTM_NEWLINK, NetlinkRequest.CREATE_EXCLUSIVE, ifinfomsg(0, 0, 0));
    return linkInfo(
        device.writeTo(request), Links.IFLA_INFO_KIND, kind, Links.IFLA_INFO_DATA, data);
  }

  private static NetlinkRequest linkInfo(
      NetlinkRequest request,
      int kindType,
      String kind,
      int dataType,
      Consumer<NetlinkRequest> data) {
    return request.nested(
        Links.IFLA_LINKINFO,
        () -> request.attribute(kindType, kind).nested(dataType, () -> data.accept(request)));
  }

  public static NetlinkRequest addVeth(NewLink end, NewLink peer) {
    return add(
        end,
        "veth",
        data -> data.nested(VETH_INFO_PEER, () -> peer.writeTo(data.raw(ifinfomsg(0, 0, 0)))));
  }

  /** Creates a VXLAN device with learning off, which sends from the namespace of the socket. */
  public static NetlinkRequest addVxlan(NewLink device, Links.Vxlan vxlan, boolean proxyArp) {
    return add(
        device,
        "vxlan",
        data -> {
          data.attribute(Links.IFLA_VXLAN_ID, (int) vxlan.id())
              .attribute(
                  Links.IFLA_VXLAN_PORT,
                  ByteBuffer.allocate(2).putShort((short) vxlan.port()).array())
              .attribute(IFLA_VXLAN_PORT_RANGE, SOURCE_PORTS)
              .attribute(IFLA_VXLAN_TTL, new byte[] {64})
              .attribute(IFLA_VXLAN_LEARNING, OFF)
              .attribute(IFLA_VXLAN_PROXY, proxyArp ? ON : OFF);
          if (!vxlan.local().isEmpty()) {
            Address local = Address.of(vxlan.local());
            data.attribute(
                local.isIpv6() ? Links.IFLA_VXLAN_LOCAL6 : Links.IFLA_VXLAN_LOCAL, local.ip());
          }
        });
  }

  public static NetlinkRequest delete(int device) {
    return new NetlinkRequest().message(RTM_DELLINK, 0, ifinfomsg(device, 0, 0));
  }

  private static NetlinkRequest set(int device, int flags) {
    return new NetlinkRequest().message(RTM_NEWLINK, 0, ifinfomsg(device, flags, flags));
  }

  private static byte[] ifinfomsg(int device, int flags, int changeMask) {
    return NetlinkRequest.newStruct(Links.IFINFOMSG_BYTES)
        .putInt(IFI_INDEX_OFFSET, device)
        .putInt(IFI_FLAGS_OFFSET, flags)
        .putInt(IFI_CHANGE_OFFSET, changeMask)
        .array();
  }

  public static NetlinkRequest setUp(int device) {
    return set(device, Links.IFF_UP);
  }

  public static NetlinkRequest setMaster(int device, int bridge) {
    return set(device, 0).attribute(Links.IFLA_MASTER, bridge);
  }

  public static NetlinkRequest setMtu(int device, int mtu) {
    return set(device, 0).attribute(Links.IFLA_MTU, mtu);
  }

  public static NetlinkRequest setGroup(int device, int group) {
    return set(device, 0).attribute(IFLA_GROUP, group);
  }

  public static NetlinkRequest setMac(int device, String mac) {
    return set(device, 0).macAttribute(Links.IFLA_ADDRESS, mac);
  }

  public static NetlinkRequest setAlias(int device, String alias) {
    return set(device, 0).attribute(Links.IFLA_IFALIAS, alias.getBytes(StandardCharsets.UTF_8));
  }

  /** Turns ARP off on a bridge, and sets the ageing time of its forwarding entries. */
  public static NetlinkRequest disableArp(int bridge, int ageingCentiseconds) {
    return linkInfo(
        set(bridge, Links.IFF_NOARP),
        Links.IFLA_INFO_KIND,
        "bridge",
        Links.IFLA_INFO_DATA,
        data -> data.attribute(IFLA_BR_AGEING_TIME, ageingCentiseconds));
  }

  /** Lets a bridge send packets back out of the port on which they arrived. */
  public static NetlinkRequest enableHairpin(int port) {
    return setBridgePort(port, Links.IFLA_BRPORT_MODE, ON);
  }

  public static NetlinkRequest disableLearning(int port) {
    return setBridgePort(port, IFLA_BRPORT_LEARNING, OFF);
  }

  private static NetlinkRequest setBridgePort(int port, int setting, byte[] value) {
    return linkInfo(
        set(port, 0),
        IFLA_INFO_SLAVE_KIND,
        "bridge",
        Links.IFLA_INFO_SLAVE_DATA,
        data -> data.attribute(setting, value));
  }

  /** Adds an address that is usable immediately, without duplicate address detection. */
  public static NetlinkRequest addAddress(int device, Address address) {
    return addressRequest(
        RTM_NEWADDR, NetlinkRequest.CREATE_OR_REPLACE, device, address, RT_SCOPE_UNIVERSE);
  }

  /** Adds an address of host scope, which is never the source of packets to other hosts. */
  public static NetlinkRequest addHostAddress(int device, Address address) {
    return addressRequest(
        RTM_NEWADDR, NetlinkRequest.CREATE_OR_REPLACE, device, address, RT_SCOPE_HOST);
  }

  public static NetlinkRequest deleteAddress(int device, Address address) {
    return addressRequest(RTM_DELADDR, 0, device, address, RT_SCOPE_UNIVERSE);
  }

  private static NetlinkRequest addressRequest(
      int type, int flags, int device, Address address, byte scope) {
    ByteBuffer header =
        NetlinkRequest.newStruct(Links.IFADDRMSG_BYTES)
            .put(address.family())
            .put((byte) address.prefixLength())
            .put(address.isIpv6() ? IFA_F_NODAD : 0)
            .put(scope)
            .putInt(device);
    return new NetlinkRequest()
        .message(type, flags, header)
        .attribute(Links.IFA_LOCAL, address.ip())
        .attribute(IFA_ADDRESS, address.ip());
  }
}
