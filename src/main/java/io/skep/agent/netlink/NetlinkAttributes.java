package io.skep.agent.netlink;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Reads the attributes of a netlink message. A missing attribute reads as empty, or as 0. */
public record NetlinkAttributes(ByteBuffer data) {
  // From linux/netlink.h.
  private static final int NLA_TYPE_MASK = 0x3fff;
  private static final int NLA_TYPE_OFFSET = 2;
  private static final int NLA_HDRLEN = 4;
  private static final int NLA_ALIGNTO = 4;

  public static NetlinkAttributes afterHeader(int headerBytes, ByteBuffer body) {
    return new NetlinkAttributes(
        body.slice(headerBytes, body.limit() - headerBytes).order(body.order()));
  }

  /** Returns the payload of an attribute, which may consist of nested attributes. */
  public NetlinkAttributes get(int type) {
    for (int offset = 0; offset + NLA_HDRLEN <= data.limit(); ) {
      int length = Math.max(NLA_HDRLEN, Short.toUnsignedInt(data.getShort(offset)));
      if ((data.getShort(offset + NLA_TYPE_OFFSET) & NLA_TYPE_MASK) == type) {
        return new NetlinkAttributes(
            data.slice(offset + NLA_HDRLEN, length - NLA_HDRLEN).order(data.order()));
      }
      offset += (length + NLA_ALIGNTO - 1) & ~(NLA_ALIGNTO - 1);
    }
    return new NetlinkAttributes(data.slice(0, 0));
  }

  public boolean isEmpty() {
    return data.limit() == 0;
  }

  public byte[] bytes() {
    byte[] bytes = new byte[data.limit()];
    data.get(0, bytes);
    return bytes;
  }

  public String text() {
    return new String(bytes(), 0, Math.max(0, data.limit() - 1), StandardCharsets.UTF_8);
  }

  /** Reads a 32-bit integer in native byte order, as rtnetlink uses. */
  public int nativeInt() {
    return isEmpty() ? 0 : data.getInt(0);
  }

  /** Reads a big-endian integer of any length, as netfilter uses. */
  public long bigEndian() {
    long number = 0;
    for (int i = 0; i < data.limit(); i++) {
      number = number << 8 | Byte.toUnsignedInt(data.get(i));
    }
    return number;
  }

  /** Reads a MAC address, as in {@code 02:42:0a:00:01:05}. */
  String mac() {
    return HexFormat.ofDelimiter(":").formatHex(bytes());
  }

  public InetAddress address() {
    try {
      return InetAddress.getByAddress(bytes());
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address of " + data.limit() + " bytes", e);
    }
  }
}
