package io.skep.daemon.peers;

import io.skep.agent.transfer.EncryptedStreams;
import io.skep.api.http.message.Duplex;
import io.skep.transport.KeyedSocket;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An encrypted byte stream between a node and a manager. Uses the host's OpenSSL for speed. */
final class EncryptedDuplex implements Duplex {
  private static final Logger LOG = LoggerFactory.getLogger(EncryptedDuplex.class);
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(20);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(90);

  private final Socket socket;
  private final EncryptedStreams streams;
  private final boolean closesFirst;
  private final CountDownLatch closeSignal = new CountDownLatch(1);

  /**
   * Blocks until the other end has started its stream. Exactly one end has {@code closesFirst}: it
   * closes the socket at once in {@link #close}, while the other waits until its output is read.
   */
  EncryptedDuplex(KeyedSocket keyed, boolean closesFirst) throws IOException {
    this.socket = keyed.socket();
    this.closesFirst = closesFirst;
    socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
    this.streams = new EncryptedStreams(socket, keyed.key(), closesFirst);
  }

  /** Sends keep-alives until {@link #close} is called, and then closes the socket. Blocks. */
  void keepAliveUntilClosed() {
    try (socket) {
      while (!closeSignal.await(KEEP_ALIVE_INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
        streams.keepAlive();
      }
      if (!closesFirst) {
        streams.finish();
      }
    } catch (IOException e) {
      LOG.debug("a tunnel has ended: {}", e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      streams.free();
    }
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    int read =
        streams.in().read(into.array(), into.arrayOffset() + into.position(), into.remaining());
    into.position(into.position() + Math.max(0, read));
    return read;
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck")
  public void write(ByteBuffer bytes) throws IOException {
    byte[] all = new byte[bytes.remaining()];
    bytes.get(all);
    streams.out().write(all);
    streams.out().flush();
    // A virtual thread that never blocks would starve others, such as agent sessions.
    Thread.yield();
  }

  @Override
  public void shutdownOutput() throws IOException {
    streams.out().close();
  }

  @Override
  public void close() {
    closeSignal.countDown();
    if (closesFirst) {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("a tunnel was closed already", e);
      }
    }
  }
}
