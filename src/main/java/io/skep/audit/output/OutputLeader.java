package io.skep.audit.output;

import io.skep.entity.node.ManagerStatus;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The leader's work on the stored output (last log lines) of failed tasks during one Raft term: it
 * collects the output, replicates it to the other managers, expires it, and serves requests. Reads
 * and removals first wait until the copies of a majority of managers are merged. Thread-safe.
 */
final class OutputLeader implements ViewListener {
  private static final Duration MAJORITY_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);

  /** How long a reader waits for the output of a task that has just failed. */
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(2);

  static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final FailedTaskOutput.Context context;
  private final OutputStore store;
  private final OutputReplicator replicator;
  private final OutputCollector collector;
  private final Semaphore cleanupSignal = new Semaphore(0);
  private volatile boolean termEnded;

  OutputLeader(FailedTaskOutput.Context context, OutputStore store, Consumer<Throwable> onFailure) {
    this.context = context;
    this.store = store;
    this.replicator = new OutputReplicator(store, context.otherManagers());
    this.collector =
        new OutputCollector(
            store,
            context.agents(),
            service -> disabledReason(service).isEmpty(),
            replicator::onLocalChange,
            onFailure);
  }

  void start(Consumer<Throwable> onFailure) {
    SwarmView view = context.view().addListener(this);
    updateManagers();
    collect(view, view.tasks().keySet()); // tasks that failed before this term
    Thread.ofVirtual()
        .name("output-expiry")
        .uncaughtExceptionHandler((thread, error) -> onFailure.accept(error))
        .start(this::cleanupLoop);
  }

  void stop() {
    termEnded = true;
    context.view().removeListener(this);
    collector.stop();
    replicator.stop();
    cleanupSignal.release();
  }

  boolean hasEnded() {
    return termEnded;
  }

  @Override
  public void changed(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      switch (event.kind()) {
        case TASK -> {
          if (event.recorded().event() instanceof TaskEvent.TaskStatusChanged) {
            collect(view, List.of(new TaskId(event.id())));
          }
        }
        case NODE -> {
          NodeId node = new NodeId(event.id());
          updateManagers();
          if (view.node(node).filter(found -> found.value().isReady()).isPresent()) {
            collect(view, view.tasksOn(node));
          }
        }
        case SWARM -> updateManagers();
        case SERVICE -> {
          if (disabledReason(new ServiceId(event.id())).isPresent()) {
            cleanupSignal.release();
          }
        }
        default -> {}
      }
    }
  }

  FailedTaskOutput.ServiceOutput read(ServiceId service) {
    Optional<String> disabledReason = disabledReason(service);
    if (disabledReason.isPresent()) {
      return new FailedTaskOutput.ServiceOutput(disabledReason, List.of());
    }
    requireMajority(replicator.awaitMajorityMerged(MAJORITY_TIMEOUT));
    Instant now = context.clock().instant();
    long deadline = System.nanoTime() + FETCH_TIMEOUT.toNanos();
    while (collector.isFetching(service, now) && deadline - System.nanoTime() > 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return new FailedTaskOutput.ServiceOutput(
        disabledReason,
        store
            .read(service)
            .map(it -> it.withoutEntriesUntil(expiryCutoff()).entries())
            .orElse(List.of()));
  }

  FailedTaskOutput.Removed remove(ServiceId service) {
    if (!context.view().current().supports(Feature.LAST_OUTPUT)) { // off during an upgrade
      return new FailedTaskOutput.Removed(0, List.of());
    }
    requireMajority(replicator.awaitMajorityMerged(MAJORITY_TIMEOUT));
    int count = store.read(service).map(output -> output.entries().size()).orElse(0);
    if (store.update(service, output -> output.cleared(context.clock().instant()))) {
      replicator.onLocalChange(service);
    }
    Optional<List<NodeId>> outOfSync = replicator.awaitReplicated(service, MAJORITY_TIMEOUT);
    requireMajority(outOfSync.isPresent());
    return new FailedTaskOutput.Removed(count, outOfSync.orElse(List.of()));
  }

  private static void requireMajority(boolean reached) {
    if (!reached) {
      throw new FailedTaskOutput.Unavailable("most managers do not answer about their last output");
    }
  }

  private Optional<String> disabledReason(ServiceId service) {
    return context.settings().disabledReason(context.view().current(), service);
  }

  private Instant expiryCutoff() {
    return context.clock().instant().minus(context.settings().maxAge());
  }

  private synchronized void updateManagers() {
    Map<NodeId, String> others = new HashMap<>();
    if (context.view().current().supports(Feature.LAST_OUTPUT)) {
      for (Map.Entry<NodeId, ManagerStatus> each : context.view().managers().entrySet()) {
        String address = each.getValue().address();
        if (address != null && !each.getKey().equals(context.self())) {
          others.put(each.getKey(), address);
        }
      }
    }
    replicator.setManagers(others);
  }

  private void collect(SwarmView view, Collection<TaskId> tasks) {
    for (TaskId id : tasks) {
      view.task(id)
          .ifPresent(
              task ->
                  Failure.of(view, id, task.value())
                      .filter(failure -> failure.time().isAfter(expiryCutoff()))
                      .ifPresent(failure -> collector.add(task.value().serviceId(), failure)));
    }
  }

  /** Until the term ends, removes output that has expired or whose storage was disabled. */
  private void cleanupLoop() {
    var _ = replicator.awaitMajorityMerged(MAJORITY_TIMEOUT);
    try {
      while (!termEnded) {
        Map.copyOf(store.summaries())
            .forEach(
                (service, summary) ->
                    summary.oldestFailure().ifPresent(it -> cleanUp(service, it)));
        var _ = cleanupSignal.tryAcquire(CLEANUP_INTERVAL.toSeconds(), TimeUnit.SECONDS);
        cleanupSignal.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void cleanUp(ServiceId service, Instant oldestFailure) {
    Instant cutoff = expiryCutoff();
    boolean changed =
        disabledReason(service).isPresent()
            ? store.update(service, output -> output.cleared(context.clock().instant()))
            : !oldestFailure.isAfter(cutoff)
                && store.update(service, output -> output.withoutEntriesUntil(cutoff));
    if (changed) {
      replicator.onLocalChange(service);
    }
  }
}
