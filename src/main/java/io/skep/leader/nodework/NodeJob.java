package io.skep.leader.nodework;

import io.skep.leader.term.Term;
import io.skep.model.Feature;
import io.skep.protocol.TransferProgress;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The context of one long-running job that the leader directs on nodes, such as moving a volume. A
 * job blocks only through this class, so that a simulation can control its time. Thread-safe.
 */
public final class NodeJob {
  private final NodeWorkDriver.Context context;
  private final Feature feature; // what a node must support to receive the job's requests
  private final BooleanSupplier stopped;
  private volatile CompletableFuture<Boolean> change = new CompletableFuture<>();

  public NodeJob(NodeWorkDriver.Context context, Feature feature, BooleanSupplier stopped) {
    this.context = context;
    this.feature = feature;
    this.stopped = stopped;
  }

  Term term() {
    return context.term(); // the leader's components for its Raft term
  }

  SwarmView view() {
    return term().view().current();
  }

  TransferProgress progress() {
    return context.progress();
  }

  /** Returns a new client for requests to nodes, with no memory of unanswered requests. */
  public NodeClient newClient() {
    return new NodeClient(this, context.agents(), feature);
  }

  /** Whether the owning control loop has stopped, in which case the job must return. */
  boolean isStopped() {
    return stopped.getAsBoolean();
  }

  long nanoTime() {
    return context.workers().nanoTime();
  }

  void sleep(Duration time) {
    context.workers().await(new CompletableFuture<>(), time);
  }

  /** Waits until an event affects this job, or the timeout passes. Re-read the view afterwards. */
  void awaitChange(Duration timeout) {
    context.workers().await(change, timeout);
    change = new CompletableFuture<>();
  }

  void signalChange() {
    change.complete(true);
  }

  boolean hasPendingSignal() {
    return change.isDone();
  }

  /** Waits for the future; returns whether it completed within the timeout. */
  boolean await(CompletableFuture<?> future, Duration timeout) {
    context.workers().await(future, timeout);
    return future.isDone();
  }

  /** Waits without a time limit, so the stage must be certain to complete. */
  <T> T join(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    while (!future.isDone()) {
      context.workers().await(future, Duration.ofHours(1));
    }
    return future.join();
  }

  /** Applies the function to all items concurrently; returns the results in item order. */
  <K, V> Map<K, V> inParallel(List<K> items, Function<K, V> work) {
    Map<K, CompletableFuture<V>> futures = new LinkedHashMap<>();
    for (K item : items) {
      futures.put(
          item,
          CompletableFuture.supplyAsync(
              () -> work.apply(item), task -> context.workers().start(Duration.ZERO, task)));
    }
    Map<K, V> results = new LinkedHashMap<>();
    futures.forEach((item, result) -> results.put(item, join(result)));
    return results;
  }
}
