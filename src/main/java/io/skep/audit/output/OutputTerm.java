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
 * The leader's work on the stored output of failed tasks during one Raft term: it collects the
 * output, replicates it to the other managers, expires it, and serves requests. Thread-safe.
 */
final class OutputTerm implements ViewListener {
  private static final Duration MAJORITY = Duration.ofSeconds(10);
  private static final Duration EXPIRY = Duration.ofHours(1);

  /** How long a reader waits for the output of a task that has just failed. */
  private static final Duration FETCHING = Duration.ofSeconds(2);

  static final Duration LOOK_AGAIN = Duration.ofMillis(20);

  private final LastOutput.Context context;
  private final OutputStore store;
  private final OutputCopies copies;
  private final OutputCollector collector;
  private final Semaphore tidyUp = new Semaphore(0);
  private volatile boolean ended;

  OutputTerm(LastOutput.Context context, OutputStore store, Consumer<Throwable> failed) {
    this.context = context;
    this.store = store;
    this.copies = new OutputCopies(store, context.others());
    this.collector =
        new OutputCollector(
            store, context.agents(), service -> off(service).isEmpty(), copies::changed, failed);
  }

  void begin(Consumer<Throwable> failed) {
    SwarmView view = context.view().listen(this);
    findManagers();
    collect(view, view.tasks().keySet());
    Thread.ofVirtual()
        .name("output-expiry")
        .uncaughtExceptionHandler((thread, why) -> failed.accept(why))
        .start(this::tidy);
  }

  void end() {
    ended = true;
    context.view().unlisten(this);
    collector.end();
    copies.end();
    tidyUp.release();
  }

  boolean hasEnded() {
    return ended;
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
          findManagers();
          if (view.node(node).filter(found -> found.value().isReady()).isPresent()) {
            collect(view, view.tasksOn(node));
          }
        }
        case SWARM -> findManagers();
        case SERVICE -> {
          if (off(new ServiceId(event.id())).isPresent()) {
            tidyUp.release();
          }
        }
        default -> {}
      }
    }
  }

  LastOutput.Shown show(ServiceId service) {
    Optional<String> off = off(service);
    if (off.isPresent()) {
      return new LastOutput.Shown(off, List.of());
    }
    requireMajority(copies.awaitLearned(MAJORITY));
    Instant now = context.clock().instant();
    long deadline = System.nanoTime() + FETCHING.toNanos();
    while (collector.isFetching(service, now) && deadline - System.nanoTime() > 0) {
      LockSupport.parkNanos(LOOK_AGAIN.toNanos());
    }
    return new LastOutput.Shown(
        off, store.read(service).map(it -> it.withoutUntil(expired()).entries()).orElse(List.of()));
  }

  LastOutput.Removed remove(ServiceId service) {
    if (!context.view().current().allows(Feature.LAST_OUTPUT)) {
      return new LastOutput.Removed(0, List.of());
    }
    requireMajority(copies.awaitLearned(MAJORITY));
    int count = store.read(service).map(kept -> kept.entries().size()).orElse(0);
    if (store.change(service, kept -> kept.emptied(context.clock().instant()))) {
      copies.changed(service);
    }
    Optional<List<NodeId>> lacking = copies.awaitSpread(service, MAJORITY);
    requireMajority(lacking.isPresent());
    return new LastOutput.Removed(count, lacking.orElse(List.of()));
  }

  private static void requireMajority(boolean reached) {
    if (!reached) {
      throw new LastOutput.Unavailable("most managers do not answer about their last output");
    }
  }

  private Optional<String> off(ServiceId service) {
    return context.settings().off(context.view().current(), service);
  }

  private Instant expired() {
    return context.clock().instant().minus(context.settings().age());
  }

  private synchronized void findManagers() {
    Map<NodeId, String> others = new HashMap<>();
    if (context.view().current().allows(Feature.LAST_OUTPUT)) {
      for (Map.Entry<NodeId, ManagerStatus> each : context.view().managers().entrySet()) {
        String address = each.getValue().address();
        if (address != null && !each.getKey().equals(context.self())) {
          others.put(each.getKey(), address);
        }
      }
    }
    copies.among(others);
  }

  private void collect(SwarmView view, Collection<TaskId> tasks) {
    for (TaskId id : tasks) {
      view.task(id)
          .ifPresent(
              task ->
                  Failure.of(view, id, task.value())
                      .filter(failure -> failure.time().isAfter(expired()))
                      .ifPresent(failure -> collector.add(task.value().serviceId(), failure)));
    }
  }

  /** Until the term ends, removes output that has expired or whose storage was disabled. */
  private void tidy() {
    var _ = copies.awaitLearned(MAJORITY);
    try {
      while (!ended) {
        Map.copyOf(store.summaries())
            .forEach((service, summary) -> summary.oldest().ifPresent(it -> tidy(service, it)));
        var _ = tidyUp.tryAcquire(EXPIRY.toSeconds(), TimeUnit.SECONDS);
        tidyUp.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void tidy(ServiceId service, Instant oldest) {
    Instant expired = expired();
    boolean changed =
        off(service).isPresent()
            ? store.change(service, kept -> kept.emptied(context.clock().instant()))
            : !oldest.isAfter(expired) && store.change(service, kept -> kept.withoutUntil(expired));
    if (changed) {
      copies.changed(service);
    }
  }
}
