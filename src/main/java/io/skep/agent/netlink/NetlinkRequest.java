package io.skep.agent.netlink;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** Builds one or more netlink messages, to be sent in one datagram. */
public final class NetlinkRequest {
  // From linux/netlink.h.
  public static final int HEAD = 16;
  private static final int REQUEST = 1;
  private static final int NLM_F_REPLACE = 0x100;
  private static final int NLM_F_EXCL = 0x200;
  private static final int NLM_F_CREATE = 0x400;
  private static final int NESTED = 0x8000;
  private static final int NLA_HDRLEN = 4;
  private static final int NLA_ALIGNTO = 4;

  /** Requests all objects of a kind. */
  public static final int ALL = 0x300;

  static final int CREATE = NLM_F_CREATE | NLM_F_EXCL;
  static final int REPLACE = NLM_F_CREATE | NLM_F_REPLACE;

  private ByteBuffer bytes = ByteBuffer.allocate(256).order(ByteOrder.nativeOrder());
  private int message;

  /** Begins the next message. The header is the protocol's own, a multiple of four bytes long. */
  public NetlinkRequest message(int type, int flags, byte[] header) {
    message = bytes.position();
    room(HEAD + header.length);
    bytes.putInt(0).putShort((short) type).putShort((short) (flags | REQUEST)).putLong(0);
    bytes.put(header);
    return grown();
  }

  /** Begins the next message, with a header that was built by {@link #header}. */
  NetlinkRequest message(int type, int flags, ByteBuffer header) {
    byte[] whole = new byte[header.capacity()];
    header.get(0, whole);
    return message(type, flags, whole);
  }

  /** Adds an attribute to the current message. */
  public NetlinkRequest attribute(int type, byte[] value) {
    room(NLA_HDRLEN + value.length + NLA_ALIGNTO - 1);
    bytes.putShort((short) (NLA_HDRLEN + value.length)).putShort((short) type).put(value);
    bytes.position((bytes.position() + NLA_ALIGNTO - 1) & ~(NLA_ALIGNTO - 1));
    return grown();
  }

  public NetlinkRequest attribute(int type, String text) {
    return attribute(type, (text + '\0').getBytes(StandardCharsets.UTF_8));
  }

  /** Adds a 32-bit attribute in native byte order. */
  NetlinkRequest attribute(int type, int number) {
    return attribute(type, header(Integer.BYTES).putInt(number).array());
  }

  NetlinkRequest attribute(int type, InetAddress address) {
    return attribute(type, address.getAddress());
  }

  /** Adds a MAC address attribute, unless the address is empty. */
  NetlinkRequest mac(int type, String mac) {
    return mac.isEmpty() ? this : attribute(type, HexFormat.ofDelimiter(":").parseHex(mac));
  }

  /** Adds bytes without an attribute header, such as an embedded struct. */
  NetlinkRequest raw(byte[] more) {
    room(more.length);
    bytes.put(more);
    return grown();
  }

  /** Returns a zeroed buffer in native byte order, for building a struct. */
  static ByteBuffer header(int size) {
    return ByteBuffer.allocate(size).order(ByteOrder.nativeOrder());
  }

  /** Adds a nested attribute whose children are already encoded. */
  public NetlinkRequest nested(int type, byte[] attributes) {
    return attribute(type | NESTED, attributes);
  }

  /** Adds a nested attribute whose children are the attributes that {@code inner} adds. */
  public NetlinkRequest nested(int type, Runnable inner) {
    int begin = bytes.position();
    nested(type, new byte[0]);
    inner.run();
    bytes.putShort(begin, (short) (bytes.position() - begin));
    return this;
  }

  public byte[] bytes() {
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  private NetlinkRequest grown() {
    bytes.putInt(message, bytes.position() - message);
    return this;
  }

  private void room(int more) {
    if (bytes.remaining() < more) {
      int size = 2 * bytes.capacity() + more;
      bytes = ByteBuffer.allocate(size).order(bytes.order()).put(bytes.flip());
    }
  }
}
