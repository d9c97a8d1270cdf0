package io.skep.agent.transfer;

import io.skep.agent.crypto.AesGcm;
import io.skep.agent.crypto.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Encrypts both directions of a connection with a shared key.
 *
 * <p>Each end first sends a salt of 16 random bytes. A direction's key is the SHA-256 of the shared
 * key, the writer's role, the writer's salt and the reader's salt, so no two connections share a
 * key. A record is a four-byte length and an {@link AesGcm} message, whose first byte says whether
 * more records follow. An empty record is a keep-alive.
 */
public final class EncryptedStreams {
  private static final int SALT = 16;
  private static final int TEXT = Integer.BYTES + 1;
  private static final int ROOM = AesGcm.LARGEST - 1;
  private static final byte MORE = 0;
  private static final byte END = 1;

  private final Socket socket;
  private final Reader reader;
  private final Writer writer;
  private final AtomicLong written = new AtomicLong();

  /** Exchanges salts, blocking up to the socket's timeout. The ends must differ in role. */
  public EncryptedStreams(Socket socket, byte[] key, boolean sends) throws IOException {
    byte[] own = new byte[SALT];
    new SecureRandom().nextBytes(own);
    byte[] other = new byte[SALT];
    this.socket = socket;
    put(own, SALT);
    take(other, SALT);
    this.writer = new Writer(cipher(key, sends, own, other));
    this.reader = new Reader(cipher(key, !sends, other, own));
  }

  private static AesGcm cipher(byte[] key, boolean sends, byte[] writes, byte[] reads) {
    try (Sha256 hash = Sha256.create()) {
      for (byte[] part : List.of(key, new byte[] {(byte) (sends ? 1 : 0)}, writes, reads)) {
        hash.update(part, 0, part.length);
      }
      return AesGcm.create(hash.digest());
    }
  }

  public InputStream in() {
    return reader;
  }

  public OutputStream out() {
    return writer;
  }

  /** Returns the number of payload bytes sent so far. */
  long written() {
    return written.get();
  }

  /** Sends a keep-alive, unless another thread is writing. */
  public void keepAlive() throws IOException {
    if (writer.lock.tryLock()) {
      try {
        if (!writer.ended) {
          writer.send(MORE);
        }
      } finally {
        writer.lock.unlock();
      }
    }
  }

  /** Closes the output and waits for the peer to do the same, or the peer could lose data. */
  public void finish() throws IOException {
    writer.close();
    var _ = reader.transferTo(OutputStream.nullOutputStream());
  }

  /** Frees the ciphers. Close the socket first, so that no thread is blocked on the streams. */
  public void free() {
    writer.lock.lock();
    try {
      writer.ended = true;
      writer.cipher.close();
    } finally {
      writer.lock.unlock();
    }
    synchronized (reader) {
      reader.cipher.close();
    }
  }

  /** Grows a buffer on demand, because most connections to an engine carry very little data. */
  private static byte[] atLeast(byte[] buffer, int size) {
    return buffer.length >= size
        ? buffer
        : Arrays.copyOf(buffer, Math.clamp(2L * buffer.length, size, TEXT + ROOM + AesGcm.TAG));
  }

  private void put(byte[] bytes, int length) throws BrokenLink {
    try {
      socket.getOutputStream().write(bytes, 0, length);
    } catch (IOException e) {
      throw new BrokenLink(e);
    }
  }

  private void take(byte[] bytes, int length) throws BrokenLink {
    int read;
    try {
      read = socket.getInputStream().readNBytes(bytes, 0, length);
    } catch (IOException e) {
      throw new BrokenLink(e);
    }
    if (read < length) {
      throw new BrokenLink("the connection between the nodes was closed");
    }
  }

  private final class Writer extends OutputStream {
    private final ReentrantLock lock = new ReentrantLock();
    private byte[] record = new byte[TEXT + AesGcm.TAG];
    private final AesGcm cipher;
    private int length;
    private boolean ended;

    Writer(AesGcm cipher) {
      this.cipher = cipher;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      Objects.checkFromIndexSize(offset, count, bytes.length);
      lock.lock();
      try {
        if (ended) {
          throw new IOException("the link's output is closed");
        }
        for (int done = 0; done < count; ) {
          int part = Math.min(count - done, ROOM - length);
          record = atLeast(record, TEXT + length + part + AesGcm.TAG);
          System.arraycopy(bytes, offset + done, record, TEXT + length, part);
          length += part;
          done += part;
          if (length == ROOM) {
            send(MORE);
          }
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void flush() throws IOException {
      drain(MORE);
    }

    @Override
    public void close() throws IOException {
      drain(END);
    }

    private void drain(byte mark) throws IOException {
      lock.lock();
      try {
        if (!ended && (length > 0 || mark == END)) {
          ended = mark == END;
          send(mark);
        }
      } finally {
        lock.unlock();
      }
    }

    private void send(byte mark) throws IOException {
      int data = length;
      length = 0;
      ByteBuffer.wrap(record).putInt(data).put(mark);
      cipher.seal(record, Integer.BYTES, 1 + data);
      put(record, TEXT + data + AesGcm.TAG);
      written.addAndGet(data);
    }
  }

  private final class Reader extends InputStream {
    private byte[] record = new byte[Integer.BYTES];
    private final AesGcm cipher;
    private int at;
    private int end;
    private boolean ended;

    Reader(AesGcm cipher) {
      this.cipher = cipher;
    }

    @Override
    public synchronized int read() throws IOException {
      return fill() ? record[at++] & 0xff : -1;
    }

    @Override
    public synchronized int read(byte[] bytes, int offset, int count) throws IOException {
      Objects.checkFromIndexSize(offset, count, bytes.length);
      if (count == 0 || !fill()) {
        return count == 0 ? 0 : -1;
      }
      int part = Math.min(count, end - at);
      System.arraycopy(record, at, bytes, offset, part);
      at += part;
      return part;
    }

    @Override
    public synchronized int available() {
      return end - at;
    }

    private boolean fill() throws IOException {
      while (at == end && !ended) {
        take(record, Integer.BYTES);
        int data = ByteBuffer.wrap(record).getInt();
        if (data < 0 || data > ROOM) {
          throw damaged();
        }
        record = atLeast(record, 1 + data + AesGcm.TAG);
        take(record, 1 + data + AesGcm.TAG);
        if (!cipher.open(record, 0, 1 + data)) {
          throw damaged();
        }
        ended = record[0] == END;
        at = 1;
        end = 1 + data;
      }
      return at < end;
    }

    private static BrokenLink damaged() {
      return new BrokenLink("data were changed on their way between the nodes");
    }
  }
}
