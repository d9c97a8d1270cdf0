package io.skep.agent.docker.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads and writes the subset of the tar format that image archives use. Header fields by offset: 0
 * name, 100 mode, 124 size, 148 checksum, 156 type flag, 157 link name, 257 magic.
 */
final class Tar {
  private static final int BLOCK = 512;
  private static final int LONGEST_EXTENSION = 64 * 1024;
  private static final Pattern SIZE = Pattern.compile("(?m)^\\d+ size=(\\d{1,18})$");

  private Tar() {}

  /** A member of an archive. The link target is empty unless the member is a symbolic link. */
  record Entry(String name, long size, String link) {}

  interface Visitor {
    /** Reads any prefix of a member's content, and returns the number of bytes read. */
    long visit(Entry entry, InputStream content) throws IOException;
  }

  static void read(InputStream in, Visitor visitor) throws IOException {
    long extended = -1;
    while (true) {
      byte[] head = in.readNBytes(BLOCK);
      if (head.length < BLOCK) {
        throw new EOFException("the engine's archive of the image ends early");
      }
      if (head[0] == 0) {
        return;
      }
      long size = extended >= 0 ? extended : size(head);
      long read;
      if (head[156] == 'x' && size <= LONGEST_EXTENSION) {
        Matcher said = SIZE.matcher(new String(in.readNBytes((int) size), UTF_8));
        extended = said.find() ? Long.parseLong(said.group(1)) : -1;
        read = size;
      } else {
        extended = -1;
        String link = head[156] == '2' ? text(head, 157, 100) : "";
        read = visitor.visit(new Entry(text(head, 0, 100), size, link), in);
      }
      in.skipNBytes(size - read + padding(size));
    }
  }

  private static long size(byte[] head) throws IOException {
    if (head[124] < 0) {
      return ByteBuffer.wrap(head).getLong(128);
    }
    String octal = text(head, 124, 12).strip();
    if (!octal.matches("[0-7]+")) {
      throw new IOException("the engine's archive of the image is malformed");
    }
    return Long.parseLong(octal, 8);
  }

  private static String text(byte[] head, int from, int most) {
    int length = 0;
    while (length < most && head[from + length] != 0) {
      length++;
    }
    return new String(head, from, length, UTF_8);
  }

  /** Returns the header block of a file. Sizes of 8 GiB or more use GNU's binary encoding. */
  static byte[] header(String name, long size) {
    ByteBuffer head = ByteBuffer.allocate(BLOCK);
    head.put(0, name.getBytes(UTF_8)).put(100, "0000644".getBytes(UTF_8));
    if (size < 1L << 33) {
      head.put(124, "%011o".formatted(size).getBytes(UTF_8));
    } else {
      head.put(124, (byte) 0x80).putLong(128, size);
    }
    head.put(148, "        0".getBytes(UTF_8)).put(257, "ustar  ".getBytes(UTF_8));
    int sum = IntStream.range(0, BLOCK).map(at -> head.get(at) & 0xff).sum();
    return head.put(148, "%06o\0".formatted(sum).getBytes(UTF_8)).array();
  }

  /** Returns the number of zero bytes that pad a file to a full block. */
  static int padding(long size) {
    return Math.floorMod(-size, BLOCK);
  }

  static byte[] end() {
    return new byte[2 * BLOCK];
  }

  /** Copies exactly {@code size} bytes. */
  static void copy(InputStream in, OutputStream out, long size, byte[] buffer) throws IOException {
    for (long left = size; left > 0; ) {
      int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
      if (read < 0) {
        throw new EOFException("a layer of the image ends early");
      }
      out.write(buffer, 0, read);
      left -= read;
    }
  }

  static byte[] buffer() {
    return new byte[128 * 1024];
  }
}
