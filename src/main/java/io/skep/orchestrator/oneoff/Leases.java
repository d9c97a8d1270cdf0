package io.skep.orchestrator.oneoff;

import io.skep.model.TaskId;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Tracks on the leader whether the client of each one-off task ({@code skep run}) is still
 * connected. The manager that serves the client renews the task's lease. As with node heartbeats,
 * nothing is stored, so a new leader grants each task a full lease. Thread-safe.
 */
public final class Leases {
  public static final Duration LEASE_DURATION = Duration.ofSeconds(30);
  public static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(5);

  private final Map<TaskId, Long> renewedAtNanos = new HashMap<>();
  private final LongSupplier nanoClock;

  /** Takes a monotonic clock, so that a change of the system time expires no lease. */
  public Leases(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Renews a task's lease, and drops the leases of tasks that no longer exist. */
  public synchronized void renew(SwarmView view, TaskId task) {
    renewedAtNanos.put(task, nanoClock.getAsLong());
    renewedAtNanos.keySet().removeIf(each -> view.task(each).isEmpty());
  }

  /** Discards the renewals of earlier Raft terms, and returns the planner for the new term. */
  public synchronized OneOffPlanner startTerm() {
    renewedAtNanos.clear();
    return new OneOffPlanner(this::remaining);
  }

  private synchronized Duration remaining(TaskId task) {
    long now = nanoClock.getAsLong();
    return LEASE_DURATION.minusNanos(now - renewedAtNanos.computeIfAbsent(task, _ -> now));
  }
}
