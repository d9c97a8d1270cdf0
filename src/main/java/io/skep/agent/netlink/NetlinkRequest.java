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
  public static final int NLMSG_HDRLEN = 16;
  private static final int NLM_F_REQUEST = 1;
  private static final int NLM_F_REPLACE = 0x100;
  private static final int NLM_F_EXCL = 0x200;
  private static final int NLM_F_CREATE = 0x400;
  private static final int NLA_F_NESTED = 0x8000;
  private static final int NLA_HDRLEN = 4;
  private static final int NLA_ALIGNTO = 4;

  /** Requests all objects of a kind. */
  public static final int NLM_F_DUMP = 0x300;

  static final int CREATE_EXCLUSIVE = NLM_F_CREATE | NLM_F_EXCL;
  static final int CREATE_OR_REPLACE = NLM_F_CREATE | NLM_F_REPLACE;

  private ByteBuffer buffer = ByteBuffer.allocate(256).order(ByteOrder.nativeOrder());
  private int messageStart;

  /** Begins the next message. The header, such as an ifinfomsg, is a multiple of four bytes. */
  public NetlinkRequest message(int type, int flags, byte[] header) {
    messageStart = buffer.position();
    ensureCapacity(NLMSG_HDRLEN + header.length);
    buffer.putInt(0).putShort((short) type).putShort((short) (flags | NLM_F_REQUEST)).putLong(0);
    buffer.put(header);
    return updateLength();
  }

  /** Begins the next message, with a header that was built by {@link #newStruct}. */
  NetlinkRequest message(int type, int flags, ByteBuffer header) {
    byte[] headerBytes = new byte[header.capacity()];
    header.get(0, headerBytes);
    return message(type, flags, headerBytes);
  }

  public NetlinkRequest attribute(int type, byte[] value) {
    ensureCapacity(NLA_HDRLEN + value.length + NLA_ALIGNTO - 1);
    buffer.putShort((short) (NLA_HDRLEN + value.length)).putShort((short) type).put(value);
    buffer.position((buffer.position() + NLA_ALIGNTO - 1) & ~(NLA_ALIGNTO - 1));
    return updateLength();
  }

  public NetlinkRequest attribute(int type, String text) {
    return attribute(type, (text + '\0').getBytes(StandardCharsets.UTF_8));
  }

  /** Adds a 32-bit attribute in native byte order. */
  NetlinkRequest attribute(int type, int number) {
    return attribute(type, newStruct(Integer.BYTES).putInt(number).array());
  }

  NetlinkRequest attribute(int type, InetAddress address) {
    return attribute(type, address.getAddress());
  }

  NetlinkRequest macAttribute(int type, String mac) {
    return mac.isEmpty() ? this : attribute(type, HexFormat.ofDelimiter(":").parseHex(mac));
  }

  /** Adds bytes without an attribute header, such as an embedded struct. */
  NetlinkRequest raw(byte[] data) {
    ensureCapacity(data.length);
    buffer.put(data);
    return updateLength();
  }

  /** Returns a zeroed buffer in native byte order, for building a struct. */
  static ByteBuffer newStruct(int size) {
    return ByteBuffer.allocate(size).order(ByteOrder.nativeOrder());
  }

  /** Adds a nested attribute whose children are already encoded. */
  public NetlinkRequest nested(int type, byte[] attributes) {
    return attribute(type | NLA_F_NESTED, attributes);
  }

  /** Adds a nested attribute whose children are the attributes that {@code inner} adds. */
  public NetlinkRequest nested(int type, Runnable inner) {
    int start = buffer.position();
    nested(type, new byte[0]);
    inner.run();
    buffer.putShort(start, (short) (buffer.position() - start));
    return this;
  }

  public byte[] bytes() {
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  private NetlinkRequest updateLength() {
    buffer.putInt(messageStart, buffer.position() - messageStart);
    return this;
  }

  private void ensureCapacity(int extraBytes) {
    if (buffer.remaining() < extraBytes) {
      int size = 2 * buffer.capacity() + extraBytes;
      buffer = ByteBuffer.allocate(size).order(buffer.order()).put(buffer.flip());
    }
  }
}
