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
  private static final int BLOCK_BYTES = 512;
  private static final int MAX_PAX_HEADER_BYTES = 64 * 1024;
  private static final Pattern PAX_SIZE_RECORD = Pattern.compile("(?m)^\\d+ size=(\\d{1,18})$");

  private Tar() {}

  /** A member of an archive. The link target is empty unless the member is a symbolic link. */
  record Entry(String name, long size, String linkTarget) {}

  interface Visitor {
    /** Reads any prefix of a member's content, and returns the number of bytes read. */
    long visit(Entry entry, InputStream content) throws IOException;
  }

  static void read(InputStream in, Visitor visitor) throws IOException {
    long paxSize = -1;
    while (true) {
      byte[] header = in.readNBytes(BLOCK_BYTES);
      if (header.length < BLOCK_BYTES) {
        throw new EOFException("the engine's archive of the image ends early");
      }
      if (header[0] == 0) {
        return;
      }
      long size = paxSize >= 0 ? paxSize : size(header);
      long read;
      if (header[156] == 'x' && size <= MAX_PAX_HEADER_BYTES) { // A PAX extended header.
        Matcher matcher = PAX_SIZE_RECORD.matcher(new String(in.readNBytes((int) size), UTF_8));
        paxSize = matcher.find() ? Long.parseLong(matcher.group(1)) : -1;
        read = size;
      } else {
        paxSize = -1;
        String linkTarget = header[156] == '2' ? text(header, 157, 100) : "";
        read = visitor.visit(new Entry(text(header, 0, 100), size, linkTarget), in);
      }
      in.skipNBytes(size - read + paddingBytes(size));
    }
  }

  private static long size(byte[] header) throws IOException {
    if (header[124] < 0) { // GNU's binary encoding.
      return ByteBuffer.wrap(header).getLong(128);
    }
    String octal = text(header, 124, 12).strip();
    if (!octal.matches("[0-7]+")) {
      throw new IOException("the engine's archive of the image is malformed");
    }
    return Long.parseLong(octal, 8);
  }

  private static String text(byte[] header, int from, int maxLength) {
    int length = 0;
    while (length < maxLength && header[from + length] != 0) {
      length++;
    }
    return new String(header, from, length, UTF_8);
  }

  /** Returns the header block of a file. Sizes of 8 GiB or more use GNU's binary encoding. */
  static byte[] header(String name, long size) {
    ByteBuffer header = ByteBuffer.allocate(BLOCK_BYTES);
    header.put(0, name.getBytes(UTF_8)).put(100, "0000644".getBytes(UTF_8));
    if (size < 1L << 33) {
      header.put(124, "%011o".formatted(size).getBytes(UTF_8));
    } else {
      header.put(124, (byte) 0x80).putLong(128, size);
    }
    header.put(148, "        0".getBytes(UTF_8)).put(257, "ustar  ".getBytes(UTF_8));
    int checksum = IntStream.range(0, BLOCK_BYTES).map(at -> header.get(at) & 0xff).sum();
    return header.put(148, "%06o\0".formatted(checksum).getBytes(UTF_8)).array();
  }

  static int paddingBytes(long size) {
    return Math.floorMod(-size, BLOCK_BYTES);
  }

  static byte[] endOfArchive() {
    return new byte[2 * BLOCK_BYTES];
  }

  static void copyExactly(InputStream in, OutputStream out, long size, byte[] buffer)
      throws IOException {
    for (long remaining = size; remaining > 0; ) {
      int read = in.read(buffer, 0, (int) Math.min(remaining, buffer.length));
      if (read < 0) {
        throw new EOFException("a layer of the image ends early");
      }
      out.write(buffer, 0, read);
      remaining -= read;
    }
  }

  static byte[] newBuffer() {
    return new byte[128 * 1024];
  }
}
