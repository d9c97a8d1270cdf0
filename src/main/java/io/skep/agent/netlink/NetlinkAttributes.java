package io.skep.agent.netlink;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Reads the attributes in an answer of {@link Netlink}. One that is absent reads as empty. */
public record NetlinkAttributes(ByteBuffer data) {
  private static final int TYPE_BITS = 0x3fff;

  /** Those in the body of a message, behind a header of so many bytes. */
  public static NetlinkAttributes behind(int header, ByteBuffer body) {
    return new NetlinkAttributes(body.slice(header, body.limit() - header).order(body.order()));
  }

  /** The value of an attribute, which may hold further ones. */
  public NetlinkAttributes get(int type) {
    for (int at = 0; at + 4 <= data.limit(); ) {
      int length = Math.max(4, Short.toUnsignedInt(data.getShort(at)));
      if ((data.getShort(at + 2) & TYPE_BITS) == type) {
        return new NetlinkAttributes(data.slice(at + 4, length - 4).order(data.order()));
      }
      at += (length + 3) & ~3;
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

  /** A number in the processor's order of bytes, as in the protocol of devices. */
  public int number() {
    return isEmpty() ? 0 : data.getInt(0);
  }

  /** A number with its highest byte first, as in the protocol of netfilter. */
  public long networkNumber() {
    long number = 0;
    for (int i = 0; i < data.limit(); i++) {
      number = number << 8 | Byte.toUnsignedInt(data.get(i));
    }
    return number;
  }

  /** A hardware address, as in {@code 02:42:0a:00:01:05}. */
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
