package io.skep.agent.network;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Builds one or more messages for {@link Netlink}. */
final class NetlinkRequest {
  /** The size of the header of each message, in bytes. */
  static final int HEAD = 16;

  /** The flags that ask for all objects of a kind. */
  static final int ALL = 0x300;

  private static final int REQUEST = 1;
  private static final int NESTED = 0x8000;

  private ByteBuffer bytes = ByteBuffer.allocate(256).order(ByteOrder.nativeOrder());
  private int message;

  /**
   * Begins the next message.
   *
   * @param header that of its protocol, a multiple of four bytes
   */
  NetlinkRequest message(int type, int flags, byte[] header) {
    message = bytes.position();
    room(HEAD + header.length);
    bytes.putInt(0).putShort((short) type).putShort((short) (flags | REQUEST)).putLong(0);
    bytes.put(header);
    return grown();
  }

  /** Adds an attribute to the last message. */
  NetlinkRequest attribute(int type, byte[] value) {
    room(4 + value.length + 3);
    bytes.putShort((short) (4 + value.length)).putShort((short) type).put(value);
    bytes.position((bytes.position() + 3) & ~3);
    return grown();
  }

  NetlinkRequest attribute(int type, String text) {
    return attribute(type, (text + '\0').getBytes(StandardCharsets.UTF_8));
  }

  /** Adds an attribute whose value is attributes as the kernel has written them. */
  NetlinkRequest nested(int type, byte[] attributes) {
    return attribute(type | NESTED, attributes);
  }

  /** Adds an attribute that holds those which {@code inner} adds. */
  NetlinkRequest nested(int type, Runnable inner) {
    int begin = bytes.position();
    nested(type, new byte[0]);
    inner.run();
    bytes.putShort(begin, (short) (bytes.position() - begin));
    return this;
  }

  byte[] bytes() {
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
