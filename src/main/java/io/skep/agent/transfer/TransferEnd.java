package io.skep.agent.transfer;

import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Cargo;
import io.skep.protocol.Ticket;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's end of one transfer of an image or volumes (the {@link Cargo}), which a {@link
 * Carrier} sends or receives. Both ends connect to a manager, the relay, which the request's ticket
 * names along with the encryption key. Thread-safe.
 */
final class TransferEnd implements Link {
  private static final Logger LOG = LoggerFactory.getLogger(TransferEnd.class);

  /** How long the peer may send nothing; an idle peer sends a {@link #keepAlive}. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(45);

  private final AgentQuestion.Transfer request;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile @Nullable Thread thread;
  private volatile @Nullable Socket socket;
  private volatile @Nullable EncryptedStreams streams;
  private volatile long doneBytes;
  private volatile long totalBytes;

  TransferEnd(AgentQuestion.Transfer request) {
    this.request = request;
  }

  AgentQuestion.Transfer request() {
    return request;
  }

  CompletableFuture<Boolean> ended() {
    return ended.copy();
  }

  <C extends Cargo> void run(NodeTransfers.Dialer dialer, Carrier<C> carrier) {
    thread = Thread.currentThread();
    boolean succeeded = false;
    if (failure.get() != null) {
      Thread.currentThread().interrupt(); // Already cancelled: don't wait at the relay.
    }
    try (Socket opened = dialer.dial(request.ticket())) {
      socket = opened;
      opened.setSoTimeout((int) READ_TIMEOUT.toMillis());
      if (failure.get() == null) {
        byte[] key = Base64.getDecoder().decode(request.ticket().key());
        runCarrier(new EncryptedStreams(opened, key, request.sends()), carrier);
        succeeded = true;
      }
    } catch (IOException | RuntimeException e) {
      String relay = request.ticket().relay();
      String errorPrefix =
          relay.equals(Ticket.LOCAL_RELAY) ? "" : "cannot reach the manager at " + relay + ": ";
      fail(socket == null ? new PeerConnectionException(errorPrefix + e.getMessage()) : e);
    } finally {
      thread = null;
      if (!succeeded) {
        fail(new IOException("its daemon has failed; see its log"));
      }
      Optional.ofNullable(streams).ifPresent(EncryptedStreams::free);
      ended.complete(true);
    }
  }

  private <C extends Cargo> void runCarrier(EncryptedStreams opened, Carrier<C> carrier)
      throws IOException {
    streams = opened;
    C cargo = carrier.cargoType().cast(request.cargo());
    if (request.sends()) {
      carrier.send(cargo, this);
    } else {
      carrier.receive(cargo, this);
    }
    opened.finish();
  }

  private void fail(Throwable cause) {
    if (failure.compareAndSet(null, cause)) {
      LOG.warn("the transfer of {} has failed: {}", request.cargo(), cause.toString());
    }
  }

  /** Aborts the transfer, unless it has finished. Does not wait for its thread. */
  void cancel(String reason) {
    if (!ended.isDone()) {
      fail(new PeerConnectionException(reason));
      Optional.ofNullable(thread).ifPresent(Thread::interrupt);
      try (Socket _ = socket) {
        LOG.debug("closing the connection of {}", request.ticket());
      } catch (IOException e) {
        LOG.debug("it was closed already", e);
      }
    }
  }

  /** May block for as long as the peer does not read. */
  void keepAlive() {
    EncryptedStreams currentStreams = streams;
    try {
      if (currentStreams != null) {
        currentStreams.keepAlive();
      }
    } catch (IOException e) {
      LOG.debug("the carrier will notice that its link is broken", e);
    }
  }

  AgentAnswer.Transferred progress() {
    boolean finished = ended.isDone();
    Throwable error = finished ? failure.get() : null;
    EncryptedStreams currentStreams = streams;
    return new AgentAnswer.Transferred(
        doneBytes,
        totalBytes,
        currentStreams == null ? 0 : currentStreams.payloadBytesSent(),
        finished,
        error == null ? "" : Objects.requireNonNullElse(error.getMessage(), error.toString()),
        error != null && PeerConnectionException.isCauseOf(error)); // whether it is transient
  }

  @Override
  public InputStream in() {
    return Objects.requireNonNull(streams).in();
  }

  @Override
  public OutputStream out() {
    return Objects.requireNonNull(streams).out();
  }

  @Override
  public void progress(long doneNow, long totalNow) {
    doneBytes = doneNow;
    totalBytes = totalNow;
  }
}
