package io.skep.agent.copy;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.UUID;

/** A temporary file for data too large for the heap. It is unlinked, so a crash leaves nothing. */
final class Scratch implements Closeable {
  private final Path folder;
  private final FileChannel file;
  private final byte[] unwritten = new byte[32 * 1024];
  private final DataOutputStream out = new DataOutputStream(new Appender());
  private int buffered;
  private long written;

  Scratch(Path folder) throws IOException {
    this.folder = folder;
    // With DELETE_ON_CLOSE, the JDK unlinks the file immediately after opening it.
    this.file =
        FileChannel.open(
            folder.resolve("copy-" + UUID.randomUUID()), CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE);
  }

  /** Returns the stream that appends to the file. */
  DataOutputStream out() {
    return out;
  }

  /** Returns the position at which the next byte will be appended. */
  long end() {
    return written + buffered;
  }

  /** Returns a stream of the data appended so far, starting at a position. */
  DataInputStream from(long position, int bufferSize) throws IOException {
    flush();
    return new DataInputStream(new Reader(position, bufferSize));
  }

  /** Reads until the buffer is full or the file ends. */
  void read(ByteBuffer into, long position) throws IOException {
    for (int part = 0; into.hasRemaining() && part >= 0; ) {
      part = file.read(into, position + into.position());
    }
  }

  void write(ByteBuffer bytes, long position) throws IOException {
    try {
      while (bytes.hasRemaining()) {
        var _ = file.write(bytes, position + bytes.position());
      }
    } catch (IOException e) {
      Kernel.stopIfInterrupted();
      throw new IOException(
          "cannot keep the list of files in " + folder + ": " + e.getMessage(), e);
    }
  }

  private void flush() throws IOException {
    write(ByteBuffer.wrap(unwritten, 0, buffered), written);
    written += buffered;
    buffered = 0;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /** An unsynchronized buffer. The JDK's takes a lock per write, which dominates small writes. */
  private final class Appender extends OutputStream {
    @Override
    public void write(int one) throws IOException {
      makeRoom(1);
      unwritten[buffered++] = (byte) one;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      makeRoom(length);
      System.arraycopy(bytes, offset, unwritten, buffered, length);
      buffered += length;
    }

    private void makeRoom(int length) throws IOException {
      if (buffered + length > unwritten.length) {
        Scratch.this.flush();
      }
    }
  }

  private final class Reader extends InputStream {
    private final byte[] buffer;
    private long position;
    private int at;
    private int filled;

    Reader(long position, int bufferSize) {
      this.position = position;
      this.buffer = new byte[bufferSize];
    }

    @Override
    public int read() throws IOException {
      fill();
      return buffer[at++] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      fill();
      int part = Math.min(length, filled - at);
      System.arraycopy(buffer, at, into, offset, part);
      at += part;
      return part;
    }

    private void fill() throws IOException {
      if (at == filled) {
        at = 0;
        filled = file.read(ByteBuffer.wrap(buffer), position);
        if (filled <= 0) {
          throw new EOFException("the list of files ends early");
        }
        position += filled;
      }
    }
  }
}
