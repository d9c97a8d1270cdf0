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

/** What a job of a {@link NodeWork} runs with, and all ways in which it may block. Thread-safe. */
public final class NodeJob {
  private final NodeWorkDriver.Context context;
  private final Feature feature;
  private final BooleanSupplier ended;
  private volatile CompletableFuture<Boolean> change = new CompletableFuture<>();

  /**
   * Creates a job.
   *
   * @param feature what a node must support to be asked
   * @param ended whether the duty has ended
   */
  public NodeJob(NodeWorkDriver.Context context, Feature feature, BooleanSupplier ended) {
    this.context = context;
    this.feature = feature;
    this.ended = ended;
  }

  Term term() {
    return context.term();
  }

  SwarmView view() {
    return term().view().current();
  }

  TransferProgress progress() {
    return context.progress();
  }

  /** Returns a way to ask nodes, which knows nothing of their earlier silences. */
  public NodeQuestions questions() {
    return new NodeQuestions(this, context.agents(), feature);
  }

  /** Whether the duty has ended, so that the job must return. */
  boolean isEnded() {
    return ended.getAsBoolean();
  }

  long nanoTime() {
    return context.workers().nanoTime();
  }

  void sleep(Duration time) {
    context.workers().await(new CompletableFuture<>(), time);
  }

  /**
   * Sleeps, but only until {@link NodeWork#after} names this job. The view must be read afterwards.
   */
  void awaitChange(Duration timeout) {
    context.workers().await(change, timeout);
    change = new CompletableFuture<>();
  }

  void signalChange() {
    change.complete(true);
  }

  boolean hasChange() {
    return change.isDone();
  }

  /** Returns whether the future is done within this time. */
  boolean await(CompletableFuture<?> future, Duration timeout) {
    context.workers().await(future, timeout);
    return future.isDone();
  }

  /** Waits for a result that is sure to come. */
  <T> T join(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    while (!future.isDone()) {
      context.workers().await(future, Duration.ofHours(1));
    }
    return future.join();
  }

  /** Does the work for all items at the same time, and returns the results in their order. */
  <K, V> Map<K, V> inParallel(List<K> items, Function<K, V> work) {
    Map<K, CompletableFuture<V>> begun = new LinkedHashMap<>();
    for (K item : items) {
      begun.put(
          item,
          CompletableFuture.supplyAsync(
              () -> work.apply(item), task -> context.workers().start(Duration.ZERO, task)));
    }
    Map<K, V> results = new LinkedHashMap<>();
    begun.forEach((item, result) -> results.put(item, join(result)));
    return results;
  }
}
