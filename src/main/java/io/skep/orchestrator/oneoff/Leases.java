package io.skep.orchestrator.oneoff;

import io.skep.model.TaskId;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Until when the leader takes the client of each one-off task to be there. The client's manager
 * renews the lease. As with the heartbeats of nodes, nothing is stored: a new leader grants each
 * task a whole lease. Thread-safe.
 */
public final class Leases {
  /** How long a lease lasts. */
  public static final Duration LENGTH = Duration.ofSeconds(30);

  /** The time between two renewals. */
  public static final Duration RENEWAL = Duration.ofSeconds(5);

  private final Map<TaskId, Long> renewed = new HashMap<>();
  private final LongSupplier nanos;

  /** Creates it with a monotonic clock, so that setting the time ends no command. */
  public Leases(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Notes that the client is there, and forgets the tasks that are not in the view any more. */
  public synchronized void renew(SwarmView view, TaskId task) {
    renewed.put(task, nanos.getAsLong());
    renewed.keySet().removeIf(each -> view.task(each).isEmpty());
  }

  /** Returns the planner for a new term, in which what an earlier one has heard does not count. */
  public synchronized OneOffPlanner lead() {
    renewed.clear();
    return new OneOffPlanner(this::left);
  }

  private synchronized Duration left(TaskId task) {
    long now = nanos.getAsLong();
    return LENGTH.minusNanos(now - renewed.computeIfAbsent(task, _ -> now));
  }
}
