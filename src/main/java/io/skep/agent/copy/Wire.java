package io.skep.agent.copy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * The wire format of one pass of an incremental copy of a directory tree. The sender starts with
 * the ID of its previous pass. If the receiver does not remember that pass, it responds with a
 * {@link TreeManifest} of its copy. Then come the {@link Step}s, in tree order, and the receiver
 * confirms the pass once everything is on its disk.
 */
final class Wire {
  private static final int NAME_MAX = 255;
  private static final int MAX_TEXT_BYTES = 4095;

  /**
   * An instruction for the receiver; each comment lists the fields that follow the code. Names are
   * relative to the directory entered last. The pool is the receiver's directory of numbered hard
   * links, through which it reuses renamed and hard-linked files.
   */
  enum Step {
    /** Name, and whether to create that directory. */
    ENTER('e'),
    /** The directory's attributes and {@link Checksum}. Leaving the root ends the pass. */
    LEAVE('l'),
    /** Name of the entry to delete recursively. */
    REMOVE('r'),
    /** Name, and the number of the pool file to link under that name. */
    LINK('k'),
    /** Name, and the number under which to link that file into the pool. */
    POOL('p'),
    /** Name, and whether to create that regular file; then its changes, up to {@link #CLOSE}. */
    OPEN('o'),
    /** A {@link FileChunk}, and its bytes. */
    WRITE('w'),
    /** Offset and length of a hole. */
    PUNCH('h'),
    /** The file's size and attributes. */
    CLOSE('c'),
    /** A symbolic link or special file: name, whether to create it, target, device, attributes. */
    NODE('n');

    private static final Step[] ALL = values();

    private final char code;

    Step(char code) {
      this.code = code;
    }

    void write(DataOutputStream out) throws IOException {
      out.write(code);
    }

    void write(DataOutputStream out, String name) throws IOException {
      out.write(code);
      writeText(out, name);
    }

    static Step read(DataInputStream in) throws IOException {
      int code = in.readUnsignedByte();
      for (Step step : ALL) {
        if (step.code == code) {
          return step;
        }
      }
      throw unexpected("the step " + code);
    }
  }

  private Wire() {}

  static IOException unexpected(String what) {
    return new IOException("the other node has sent " + what + ", which has no place in a copy");
  }

  static void writeText(DataOutputStream out, String text) throws IOException {
    out.writeShort(text.length());
    out.write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  static String readText(DataInputStream in) throws IOException {
    String text =
        new String(
            readBytes(in, in.readUnsignedShort(), MAX_TEXT_BYTES), StandardCharsets.ISO_8859_1);
    if (text.indexOf(0) >= 0) {
      throw unexpected("the text " + FileException.displayName(text));
    }
    return text;
  }

  /** Reads a file name, and rejects any that could escape its directory. */
  static String readName(DataInputStream in) throws IOException {
    String name = readText(in);
    if (name.isEmpty()
        || name.length() > NAME_MAX
        || name.indexOf('/') >= 0
        || name.equals(".")
        || name.equals("..")) {
      throw unexpected("the name \"" + FileException.displayName(name) + "\"");
    }
    return name;
  }

  static byte[] readBytes(DataInputStream in, int length, int maxLength) throws IOException {
    if (length < 0 || length > maxLength) {
      throw unexpected("a length of " + length);
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

  static void writeTime(DataOutputStream out, Instant time) throws IOException {
    out.writeLong(time.getEpochSecond());
    out.writeInt(time.getNano());
  }

  static Instant readTime(DataInputStream in) throws IOException {
    return clampedTime(in.readLong(), in.readInt());
  }

  /** Clamps the values, because some file systems store years outside of Java's range. */
  static Instant clampedTime(long seconds, int nanos) {
    return Instant.ofEpochSecond(
        Math.clamp(seconds, Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()),
        Math.clamp(nanos, 0, 999_999_999));
  }
}
