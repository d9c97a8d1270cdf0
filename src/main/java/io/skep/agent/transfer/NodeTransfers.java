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
 * Runs this node's ends of image and volume transfers between nodes. The leader's first request
 * starts a transfer, which runs only while the leader keeps polling it, so a leader that dies
 * leaves nothing behind. Thread-safe.
 */
public final class NodeTransfers implements AutoCloseable {
  static final int MOST = 16;

  /** How long a response waits for the transfer to finish before it reports progress. */
  private static final Duration WAIT = Duration.ofMillis(500);

  private static final Duration TICK = Duration.ofSeconds(5);

  /** For how many ticks a transfer continues, and its result is retained, without a poll. */
  private static final int LEASE = 6;

  @FunctionalInterface
  public interface Dialer {
    /** Returns a connection to the ticket's relay, a manager that forwards all bytes. */
    Socket dial(Ticket ticket) throws IOException;
  }

  private final Dialer dialer;
  private final List<Carrier<?>> carriers;
  private final Map<String, TransferEnd> ends = new HashMap<>();
  private final Map<String, Integer> unasked = new HashMap<>();

  public NodeTransfers(Dialer dialer, List<Carrier<?>> carriers) {
    this.dialer = dialer;
    this.carriers = List.copyOf(carriers);
  }

  /** Returns an instance for a node that neither sends nor receives. */
  public static NodeTransfers none() {
    return new NodeTransfers(_ -> new Socket(), List.of());
  }

  /** Starts the transfer if it is new, renews its lease and reports progress. Non-blocking. */
  public synchronized CompletableFuture<AgentAnswer> answer(AgentQuestion.Transfer order) {
    String id = order.ticket().id();
    if (!ends.containsKey(id)) {
      Carrier<?> carrier =
          carriers.stream()
              .filter(it -> it.kind().isInstance(order.cargo()))
              .findAny()
              .orElse(null);
      if (carrier == null || running().size() >= MOST) {
        String why = carrier == null ? "it has no way to do that" : "it has too many transfers";
        return CompletableFuture.completedFuture(
            new AgentAnswer.Transferred(0, 0, 0, true, why, carrier != null));
      }
      start(new TransferEnd(order), carrier);
    }
    unasked.put(id, 0);
    TransferEnd end = ends.getOrDefault(id, new TransferEnd(order));
    return end.ended()
        .completeOnTimeout(false, WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(_ -> end.state());
  }

  public synchronized AgentAnswer cancel(AgentQuestion.CancelTransfer order) {
    TransferEnd end = ends.get(order.id());
    if (end != null) {
      end.cancel("it is no longer needed, or the other node has failed or is away");
    }
    return new AgentAnswer.Done();
  }

  private List<TransferEnd> running() {
    return ends.values().stream().filter(end -> !end.ended().isDone()).toList();
  }

  private void start(TransferEnd end, Carrier<?> carrier) {
    AgentQuestion.Transfer order = end.order();
    // A new incoming transfer supersedes those that write to the same destination.
    List<TransferEnd> earlier =
        running().stream()
            .filter(other -> !order.sends() && !other.order().sends())
            .filter(other -> other.order().cargo().place().equals(order.cargo().place()))
            .toList();
    earlier.forEach(other -> other.cancel("a later transfer has taken its place"));
    ends.put(order.ticket().id(), end);
    Thread.ofPlatform()
        .daemon()
        .name("skep-transfer")
        .start(
            () -> {
              earlier.forEach(other -> other.ended().join());
              end.run(dialer, carrier);
            });
    Thread.ofVirtual().name("transfer-lease").start(() -> watch(end));
  }

  private void watch(TransferEnd end) {
    while (isKept(end)) {
      LockSupport.parkNanos(TICK.toNanos());
      Thread.startVirtualThread(end::keepAlive);
    }
  }

  private synchronized boolean isKept(TransferEnd end) {
    String id = end.order().ticket().id();
    if (unasked.merge(id, 1, Integer::sum) <= LEASE) {
      return true;
    }
    end.cancel("the leader has stopped asking for it");
    if (end.ended().isDone()) {
      ends.remove(id);
      unasked.remove(id);
    }
    return ends.containsKey(id);
  }

  @Override
  public synchronized void close() {
    ends.values().forEach(end -> end.cancel("the daemon stops"));
  }
}
