package io.skep.state.checkpoint;

import io.skep.journal.PayloadCipher;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Enumeration;

/**
 * Encrypts ("seals") a file in blocks. Each block is authenticated together with the file's name
 * and its position, and the last one is marked, so that missing or swapped blocks are detected.
 */
final class SealedBlocks {
  private static final int BLOCK_BYTES = 1 << 20;

  private SealedBlocks() {}

  /** Returns an encrypting stream. The file is complete only once the stream is closed. */
  static OutputStream writer(OutputStream file, String name, PayloadCipher cipher) {
    return new BufferedOutputStream(
        new Writer(new DataOutputStream(file), name, cipher), BLOCK_BYTES);
  }

  /**
   * Decrypts a file. Reading throws {@link UncheckedIOException} if the file is incomplete, and
   * {@link io.skep.journal.EventUnreadableException} if it was changed.
   */
  static InputStream reader(InputStream file, String name, PayloadCipher cipher) {
    return new SequenceInputStream(new DecryptedBlocks(new DataInputStream(file), name, cipher));
  }

  private static String associatedData(String name, long block, boolean last) {
    return name + '#' + block + (last ? "#last" : "");
  }

  private static final class Writer extends OutputStream {
    private final DataOutputStream out;
    private final String name;
    private final PayloadCipher cipher;
    private long blockNumber;

    Writer(DataOutputStream out, String name, PayloadCipher cipher) {
      this.out = out;
      this.name = name;
      this.cipher = cipher;
    }

    @Override
    public void write(int value) throws IOException {
      seal(new byte[] {(byte) value}, false);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      seal(Arrays.copyOfRange(bytes, from, from + length), false);
    }

    private void seal(byte[] block, boolean last) throws IOException {
      byte[] sealed = cipher.seal(block, associatedData(name, blockNumber++, last));
      out.writeBoolean(last);
      out.writeInt(sealed.length);
      out.write(sealed);
    }

    @Override
    public void close() throws IOException {
      seal(new byte[0], true);
      out.flush();
    }
  }

  @SuppressWarnings("JdkObsolete") // SequenceInputStream takes no Iterator
  private static final class DecryptedBlocks implements Enumeration<InputStream> {
    private final DataInputStream in;
    private final String name;
    private final PayloadCipher cipher;
    private long blockNumber;
    private boolean ended;

    DecryptedBlocks(DataInputStream in, String name, PayloadCipher cipher) {
      this.in = in;
      this.name = name;
      this.cipher = cipher;
    }

    @Override
    public boolean hasMoreElements() {
      return !ended;
    }

    @Override
    public InputStream nextElement() {
      try {
        ended = in.readBoolean();
        byte[] sealed = in.readNBytes(in.readInt());
        return new ByteArrayInputStream(
            cipher.open(sealed, associatedData(name, blockNumber++, ended)));
      } catch (IOException e) {
        throw new UncheckedIOException(name + " is incomplete", e);
      }
    }
  }
}
