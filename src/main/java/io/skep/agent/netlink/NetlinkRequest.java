package io.skep.agent.netlink;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** Builds one or more messages for {@link Netlink}. */
public final class NetlinkRequest {
  /** The size of the header of each message, in bytes. */
  public static final int HEAD = 16;

  /** The flags that ask for all objects of a kind. */
  public static final int ALL = 0x300;

  /** The flags that create an object, and fail if it exists. */
  static final int CREATE = 0x600;

  /** The flags that create an object, or replace the one in its place. */
  static final int REPLACE = 0x500;

  private static final int REQUEST = 1;
  private static final int NESTED = 0x8000;

  private ByteBuffer bytes = ByteBuffer.allocate(256).order(ByteOrder.nativeOrder());
  private int message;

  /**
   * Begins the next message.
   *
   * @param header that of its protocol, a multiple of four bytes
   */
  public NetlinkRequest message(int type, int flags, byte[] header) {
    message = bytes.position();
    room(HEAD + header.length);
    bytes.putInt(0).putShort((short) type).putShort((short) (flags | REQUEST)).putLong(0);
    bytes.put(header);
    return grown();
  }

  /** The same with a header from {@link #header}. */
  NetlinkRequest message(int type, int flags, ByteBuffer header) {
    byte[] whole = new byte[header.capacity()];
    header.get(0, whole);
    return message(type, flags, whole);
  }

  /** Adds an attribute to the last message. */
  public NetlinkRequest attribute(int type, byte[] value) {
    room(4 + value.length + 3);
    bytes.putShort((short) (4 + value.length)).putShort((short) type).put(value);
    bytes.position((bytes.position() + 3) & ~3);
    return grown();
  }

  public NetlinkRequest attribute(int type, String text) {
    return attribute(type, (text + '\0').getBytes(StandardCharsets.UTF_8));
  }

  /** Adds a number in the processor's order of bytes. */
  NetlinkRequest attribute(int type, int number) {
    return attribute(type, header(Integer.BYTES).putInt(number).array());
  }

  NetlinkRequest attribute(int type, InetAddress address) {
    return attribute(type, address.getAddress());
  }

  /** Adds a hardware address, unless it is empty. */
  NetlinkRequest mac(int type, String mac) {
    return mac.isEmpty() ? this : attribute(type, HexFormat.ofDelimiter(":").parseHex(mac));
  }

  /** Adds bytes that are no attribute, such as a further header. */
  NetlinkRequest raw(byte[] more) {
    room(more.length);
    bytes.put(more);
    return grown();
  }

  /** Returns zeros to fill in, in the processor's order of bytes. */
  static ByteBuffer header(int size) {
    return ByteBuffer.allocate(size).order(ByteOrder.nativeOrder());
  }

  /** Adds an attribute whose value is attributes as the kernel has written them. */
  public NetlinkRequest nested(int type, byte[] attributes) {
    return attribute(type | NESTED, attributes);
  }

  /** Adds an attribute that holds those which {@code inner} adds. */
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
