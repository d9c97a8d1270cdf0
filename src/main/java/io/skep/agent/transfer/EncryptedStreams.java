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
  private static final int SALT_BYTES = 16;
  private static final int HEADER_BYTES = Integer.BYTES + 1;
  private static final int MAX_PAYLOAD_BYTES = AesGcm.MAX_MESSAGE_BYTES - 1;
  private static final byte MORE = 0;
  private static final byte END = 1;

  private final Socket socket;
  private final Reader reader;
  private final Writer writer;
  private final AtomicLong written = new AtomicLong();

  /** Exchanges salts, blocking up to the socket's timeout. The ends must differ in role. */
  public EncryptedStreams(Socket socket, byte[] key, boolean isSender) throws IOException {
    byte[] ownSalt = new byte[SALT_BYTES];
    new SecureRandom().nextBytes(ownSalt);
    byte[] peerSalt = new byte[SALT_BYTES];
    this.socket = socket;
    writeToSocket(ownSalt, SALT_BYTES);
    readFromSocket(peerSalt, SALT_BYTES);
    this.writer = new Writer(cipher(key, isSender, ownSalt, peerSalt));
    this.reader = new Reader(cipher(key, !isSender, peerSalt, ownSalt));
  }

  private static AesGcm cipher(byte[] key, boolean isSender, byte[] writerSalt, byte[] readerSalt) {
    try (Sha256 hash = Sha256.create()) {
      for (byte[] part :
          List.of(key, new byte[] {(byte) (isSender ? 1 : 0)}, writerSalt, readerSalt)) {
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

  long payloadBytesSent() {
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

  /** Closes the output and waits for the peer to close its own, so that the peer loses no data. */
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

  /** Grows a buffer on demand, because most connections to a Docker Engine carry little data. */
  private static byte[] ensureCapacity(byte[] buffer, int size) {
    return buffer.length >= size
        ? buffer
        : Arrays.copyOf(
            buffer,
            Math.clamp(
                2L * buffer.length, size, HEADER_BYTES + MAX_PAYLOAD_BYTES + AesGcm.TAG_BYTES));
  }

  private void writeToSocket(byte[] bytes, int length) throws PeerConnectionException {
    try {
      socket.getOutputStream().write(bytes, 0, length);
    } catch (IOException e) {
      throw new PeerConnectionException(e);
    }
  }

  private void readFromSocket(byte[] bytes, int length) throws PeerConnectionException {
    int read;
    try {
      read = socket.getInputStream().readNBytes(bytes, 0, length);
    } catch (IOException e) {
      throw new PeerConnectionException(e);
    }
    if (read < length) {
      throw new PeerConnectionException("the connection between the nodes was closed");
    }
  }

  private final class Writer extends OutputStream {
    private final ReentrantLock lock = new ReentrantLock();
    private byte[] record = new byte[HEADER_BYTES + AesGcm.TAG_BYTES];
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
          int part = Math.min(count - done, MAX_PAYLOAD_BYTES - length);
          record = ensureCapacity(record, HEADER_BYTES + length + part + AesGcm.TAG_BYTES);
          System.arraycopy(bytes, offset + done, record, HEADER_BYTES + length, part);
          length += part;
          done += part;
          if (length == MAX_PAYLOAD_BYTES) {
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

    private void drain(byte flag) throws IOException {
      lock.lock();
      try {
        if (!ended && (length > 0 || flag == END)) {
          ended = flag == END;
          send(flag);
        }
      } finally {
        lock.unlock();
      }
    }

    private void send(byte flag) throws IOException {
      int payloadBytes = length;
      length = 0;
      ByteBuffer.wrap(record).putInt(payloadBytes).put(flag);
      cipher.seal(record, Integer.BYTES, 1 + payloadBytes);
      writeToSocket(record, HEADER_BYTES + payloadBytes + AesGcm.TAG_BYTES);
      written.addAndGet(payloadBytes);
    }
  }

  private final class Reader extends InputStream {
    private byte[] record = new byte[Integer.BYTES];
    private final AesGcm cipher;
    private int position;
    private int end;
    private boolean ended;

    Reader(AesGcm cipher) {
      this.cipher = cipher;
    }

    @Override
    public synchronized int read() throws IOException {
      return fill() ? record[position++] & 0xff : -1;
    }

    @Override
    public synchronized int read(byte[] bytes, int offset, int count) throws IOException {
      Objects.checkFromIndexSize(offset, count, bytes.length);
      if (count == 0 || !fill()) {
        return count == 0 ? 0 : -1;
      }
      int part = Math.min(count, end - position);
      System.arraycopy(record, position, bytes, offset, part);
      position += part;
      return part;
    }

    @Override
    public synchronized int available() {
      return end - position;
    }

    private boolean fill() throws IOException {
      while (position == end && !ended) {
        readFromSocket(record, Integer.BYTES);
        int payloadBytes = ByteBuffer.wrap(record).getInt();
        if (payloadBytes < 0 || payloadBytes > MAX_PAYLOAD_BYTES) {
          throw damaged();
        }
        record = ensureCapacity(record, 1 + payloadBytes + AesGcm.TAG_BYTES);
        readFromSocket(record, 1 + payloadBytes + AesGcm.TAG_BYTES);
        if (!cipher.open(record, 0, 1 + payloadBytes)) {
          throw damaged();
        }
        ended = record[0] == END;
        position = 1;
        end = 1 + payloadBytes;
      }
      return position < end;
    }

    private static PeerConnectionException damaged() {
      return new PeerConnectionException("data were changed on their way between the nodes");
    }
  }
}
