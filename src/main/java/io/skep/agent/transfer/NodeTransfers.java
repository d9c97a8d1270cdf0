package io.skep.agent.transfer;

import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Ticket;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs this node's ends of transfers between nodes. A carrier sends or receives one kind of cargo
 * (an image or volumes); a ticket identifies the transfer. The leader's first request starts a
 * transfer, which runs only while the leader keeps polling it, so a leader that dies leaves nothing
 * behind. Thread-safe.
 */
public final class NodeTransfers implements AutoCloseable {
  static final int MAX_TRANSFERS = 16;

  /** How long a response waits for the transfer to finish before it reports progress. */
  private static final Duration RESPONSE_WAIT = Duration.ofMillis(500);

  private static final Duration TICK = Duration.ofSeconds(5);

  /** For how many ticks a transfer continues, and its result is retained, without a poll. */
  private static final int LEASE_TICKS = 6;

  @FunctionalInterface
  public interface Dialer {
    /** Returns a connection to the ticket's relay, a manager that forwards all bytes. */
    Socket dial(Ticket ticket) throws IOException;
  }

  private final Dialer dialer;
  private final List<Carrier<?>> carriers;
  private final Map<String, TransferEnd> transfers = new HashMap<>();
  private final Map<String, Integer> ticksSincePoll = new HashMap<>();

  public NodeTransfers(Dialer dialer, List<Carrier<?>> carriers) {
    this.dialer = dialer;
    this.carriers = List.copyOf(carriers);
  }

  public static NodeTransfers none() {
    return new NodeTransfers(_ -> new Socket(), List.of());
  }

  /** Starts the transfer if it is new, renews its lease and reports progress. Non-blocking. */
  public synchronized CompletableFuture<AgentAnswer> answer(AgentQuestion.Transfer request) {
    String id = request.ticket().id();
    if (!transfers.containsKey(id)) {
      Carrier<?> carrier =
          carriers.stream()
              .filter(it -> it.cargoType().isInstance(request.cargo()))
              .findAny()
              .orElse(null);
      if (carrier == null || running().size() >= MAX_TRANSFERS) {
        String reason =
            carrier == null
                ? "it does not support this kind of transfer"
                : "it has too many transfers";
        // No bytes, ended with an error, which is transient if there are too many transfers.
        return CompletableFuture.completedFuture(
            new AgentAnswer.Transferred(0, 0, 0, true, reason, carrier != null));
      }
      start(new TransferEnd(request), carrier);
    }
    ticksSincePoll.put(id, 0);
    TransferEnd end = transfers.getOrDefault(id, new TransferEnd(request));
    return end.ended()
        .completeOnTimeout(false, RESPONSE_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(_ -> end.progress());
  }

  public synchronized AgentAnswer cancel(AgentQuestion.CancelTransfer request) {
    TransferEnd end = transfers.get(request.id());
    if (end != null) {
      end.cancel("it is no longer needed, or the other node has failed or is away");
    }
    return new AgentAnswer.Done();
  }

  private List<TransferEnd> running() {
    return transfers.values().stream().filter(end -> !end.ended().isDone()).toList();
  }

  private void start(TransferEnd end, Carrier<?> carrier) {
    AgentQuestion.Transfer request = end.request();
    // A new incoming transfer supersedes those that write to the same destination.
    List<TransferEnd> superseded =
        running().stream()
            .filter(other -> !request.sends() && !other.request().sends())
            .filter(
                other ->
                    other.request().cargo().destination().equals(request.cargo().destination()))
            .toList();
    superseded.forEach(other -> other.cancel("a later transfer has taken its place"));
    transfers.put(request.ticket().id(), end);
    Thread.ofPlatform()
        .daemon()
        .name("skep-transfer")
        .start(
            () -> {
              superseded.forEach(other -> other.ended().join());
              end.run(dialer, carrier);
            });
    Thread.ofVirtual().name("transfer-lease").start(() -> superviseLease(end));
  }

  private void superviseLease(TransferEnd end) {
    while (tickLease(end)) {
      LockSupport.parkNanos(TICK.toNanos());
      Thread.startVirtualThread(end::keepAlive);
    }
  }

  private synchronized boolean tickLease(TransferEnd end) {
    String id = end.request().ticket().id();
    if (ticksSincePoll.merge(id, 1, Integer::sum) <= LEASE_TICKS) {
      return true;
    }
    end.cancel("the leader has stopped asking for it");
    if (end.ended().isDone()) {
      transfers.remove(id);
      ticksSincePoll.remove(id);
    }
    return transfers.containsKey(id);
  }

  @Override
  public synchronized void close() {
    transfers.values().forEach(end -> end.cancel("the daemon stops"));
  }
}
