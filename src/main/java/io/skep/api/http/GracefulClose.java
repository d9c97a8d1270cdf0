package io.skep.api.http;

import io.skep.api.http.message.Duplex;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection after its last response.
 *
 * <p>If a connection is closed while it has unread data, it is reset and the client may lose the
 * response. So the client first gets some time to close it, while its data is still read.
 */
final class GracefulClose {

  private static final Logger LOG = LoggerFactory.getLogger(GracefulClose.class);

  /** How long a client may keep sending after its last response. */
  private static final int LINGER_MILLIS = 1000;

  private GracefulClose() {}

  /** Closes the connection when the reading thread has ended, or after a timeout. */
  static void close(Duplex client, CompletableFuture<Void> readerDone) {
    try {
      client.shutdownOutput();
      readerDone.get(LINGER_MILLIS, TimeUnit.MILLISECONDS);
    } catch (IOException | TimeoutException | ExecutionException goneOrTooLong) {
      LOG.trace("closing on a client that still sends", goneOrTooLong);
    } catch (InterruptedException impossible) {
      throw new IllegalStateException("nobody interrupts this", impossible);
    } finally {
      client.close();
    }
  }
}
