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

/** A temporary file for file lists too large for the heap. Unlinked, so a crash leaves nothing. */
final class ScratchFile implements Closeable {
  private final Path directory;
  private final FileChannel file;
  private final byte[] writeBuffer = new byte[32 * 1024];
  private final DataOutputStream out = new DataOutputStream(new Appender());
  private int buffered;
  private long written;

  ScratchFile(Path directory) throws IOException {
    this.directory = directory;
    // With DELETE_ON_CLOSE, the JDK unlinks the file immediately after opening it.
    this.file =
        FileChannel.open(
            directory.resolve("copy-" + UUID.randomUUID()),
            CREATE_NEW,
            READ,
            WRITE,
            DELETE_ON_CLOSE);
  }

  DataOutputStream appendStream() {
    return out;
  }

  long size() {
    return written + buffered;
  }

  DataInputStream readFrom(long position, int bufferSize) throws IOException {
    flush();
    return new DataInputStream(new Reader(position, bufferSize));
  }

  /** Reads until the buffer is full or the file ends. */
  void read(ByteBuffer into, long position) throws IOException {
    for (int count = 0; into.hasRemaining() && count >= 0; ) {
      count = file.read(into, position + into.position());
    }
  }

  void write(ByteBuffer bytes, long position) throws IOException {
    try {
      while (bytes.hasRemaining()) {
        var _ = file.write(bytes, position + bytes.position());
      }
    } catch (IOException e) {
      Syscalls.throwIfInterrupted();
      throw new IOException(
          "cannot keep the list of files in " + directory + ": " + e.getMessage(), e);
    }
  }

  private void flush() throws IOException {
    write(ByteBuffer.wrap(writeBuffer, 0, buffered), written);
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
    public void write(int value) throws IOException {
      ensureCapacity(1);
      writeBuffer[buffered++] = (byte) value;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      ensureCapacity(length);
      System.arraycopy(bytes, offset, writeBuffer, buffered, length);
      buffered += length;
    }

    private void ensureCapacity(int length) throws IOException {
      if (buffered + length > writeBuffer.length) {
        ScratchFile.this.flush();
      }
    }
  }

  private final class Reader extends InputStream {
    private final byte[] buffer;
    private long position;
    private int readIndex;
    private int filled;

    Reader(long position, int bufferSize) {
      this.position = position;
      this.buffer = new byte[bufferSize];
    }

    @Override
    public int read() throws IOException {
      fill();
      return buffer[readIndex++] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      fill();
      int count = Math.min(length, filled - readIndex);
      System.arraycopy(buffer, readIndex, into, offset, count);
      readIndex += count;
      return count;
    }

    private void fill() throws IOException {
      if (readIndex == filled) {
        readIndex = 0;
        filled = file.read(ByteBuffer.wrap(buffer), position);
        if (filled <= 0) {
          throw new EOFException("the list of files ends early");
        }
        position += filled;
      }
    }
  }
}
