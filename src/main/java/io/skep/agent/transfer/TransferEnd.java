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

/** This node's end of one image or volume transfer: connection, thread, progress. Thread-safe. */
final class TransferEnd implements Link {
  private static final Logger LOG = LoggerFactory.getLogger(TransferEnd.class);

  /** How long the peer may send nothing; an idle peer sends a {@link #keepAlive}. */
  private static final Duration SILENCE = Duration.ofSeconds(45);

  private final AgentQuestion.Transfer order;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private volatile @Nullable Thread thread;
  private volatile @Nullable Socket socket;
  private volatile @Nullable EncryptedStreams streams;
  private volatile long done;
  private volatile long total;

  TransferEnd(AgentQuestion.Transfer order) {
    this.order = order;
  }

  AgentQuestion.Transfer order() {
    return order;
  }

  /** Completes when the carrier has returned. */
  CompletableFuture<Boolean> ended() {
    return ended.copy();
  }

  /** Connects and runs the carrier on the calling thread. */
  <C extends Cargo> void run(NodeTransfers.Dialer dialer, Carrier<C> carrier) {
    thread = Thread.currentThread();
    boolean whole = false;
    if (failure.get() != null) {
      Thread.currentThread().interrupt(); // Already cancelled: don't wait at the relay.
    }
    try (Socket opened = dialer.dial(order.ticket())) {
      socket = opened;
      opened.setSoTimeout((int) SILENCE.toMillis());
      if (failure.get() == null) {
        byte[] key = Base64.getDecoder().decode(order.ticket().key());
        carry(new EncryptedStreams(opened, key, order.sends()), carrier);
        whole = true;
      }
    } catch (IOException | RuntimeException e) {
      String relay = order.ticket().relay();
      String step = relay.equals(Ticket.OWN) ? "" : "cannot reach the manager at " + relay + ": ";
      fail(socket == null ? new BrokenLink(step + e.getMessage()) : e);
    } finally {
      thread = null;
      if (!whole) {
        fail(new IOException("its daemon has failed; see its log"));
      }
      Optional.ofNullable(streams).ifPresent(EncryptedStreams::free);
      ended.complete(true);
    }
  }

  private <C extends Cargo> void carry(EncryptedStreams opened, Carrier<C> carrier)
      throws IOException {
    streams = opened;
    C cargo = carrier.kind().cast(order.cargo());
    if (order.sends()) {
      carrier.send(cargo, this);
    } else {
      carrier.receive(cargo, this);
    }
    opened.finish();
  }

  private void fail(Throwable why) {
    if (failure.compareAndSet(null, why)) {
      LOG.warn("the transfer of {} has failed: {}", order.cargo(), why.toString());
    }
  }

  /** Aborts the transfer, unless it has finished. Does not wait for its thread. */
  void cancel(String why) {
    if (!ended.isDone()) {
      fail(new BrokenLink(why));
      Optional.ofNullable(thread).ifPresent(Thread::interrupt);
      try (Socket _ = socket) {
        LOG.debug("closing the connection of {}", order.ticket());
      } catch (IOException e) {
        LOG.debug("it was closed already", e);
      }
    }
  }

  /** Sends a keep-alive. May block for as long as the peer does not read. */
  void keepAlive() {
    EncryptedStreams open = streams;
    try {
      if (open != null) {
        open.keepAlive();
      }
    } catch (IOException e) {
      LOG.debug("the carrier will notice that its link is broken", e);
    }
  }

  AgentAnswer.Transferred state() {
    boolean over = ended.isDone();
    Throwable why = over ? failure.get() : null;
    EncryptedStreams open = streams;
    return new AgentAnswer.Transferred(
        done,
        total,
        open == null ? 0 : open.written(),
        over,
        why == null ? "" : Objects.requireNonNullElse(why.getMessage(), why.toString()),
        why != null && BrokenLink.explains(why));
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
    done = doneNow;
    total = totalNow;
  }
}
