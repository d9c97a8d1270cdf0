package io.skep.audit.stats;

import io.skep.model.NodeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Counts a service's tasks, and adds its uptime, restarts and updates to the weekly sums. */
final class TrackedService {
  private record Slot(long number, @Nullable NodeId node) {}

  private final String name;
  private final Weeks weeks;
  private final Map<Slot, TrackedTask> newest = new HashMap<>();
  private ServiceSpec spec;
  private final Predicate<ServiceSpec> visible;
  private boolean isHidden;
  private boolean removed;
  private boolean updating;

  private long running;
  private long finished;
  private long expected;

  private Level level = Level.NONE;
  private long since;
  private @Nullable Long failingSince;

  TrackedService(ServiceSpec spec, Weeks weeks, Predicate<ServiceSpec> visible) {
    this.visible = visible;
    this.isHidden = !visible.test(spec);
    this.name = String.valueOf(spec.name());
    this.spec = spec;
    this.weeks = weeks;
  }

  void specify(ServiceSpec spec) {
    this.spec = spec;
    isHidden = !visible.test(spec);
  }

  void remove() {
    removed = true;
  }

  /** Adds a task, which becomes the newest of its slot. */
  void add(TrackedTask task) {
    TrackedTask before = newest.put(slot(task), task);
    if (before != null) {
      before.newest = false;
      count(before, new TrackedTask.Counts(before.counts.running(), false, false));
    }
  }

  void forget(TrackedTask task) {
    newest.remove(slot(task), task);
    count(task, TrackedTask.Counts.NOTHING);
  }

  private Slot slot(TrackedTask task) {
    return new Slot(task.slot, spec.isGlobal() ? task.node : null);
  }

  void count(TrackedTask task, TrackedTask.Counts now) {
    running += one(now.running()) - one(task.counts.running());
    finished += one(now.finished()) - one(task.counts.finished());
    expected += one(now.expected()) - one(task.counts.expected());
    task.counts = now;
  }

  private static int one(boolean counts) {
    return counts ? 1 : 0;
  }

  private long wanted() {
    if (removed || isHidden || spec.runsToCompletion() || StoppedLabel.isOn(spec)) {
      return 0;
    }
    if (spec.isGlobal()) {
      return expected;
    }
    return Math.max(0, spec.replicas().orElse(1L) - finished);
  }

  /**
   * Adds the time since the last change to the weekly sums if the task counts have changed, and
   * tracks failure and recovery.
   *
   * @param time when the counts changed, in epoch milliseconds
   * @param failure whether a failure changed them
   */
  void settle(long time, boolean failure) {
    Level next = new Level(wanted(), running);
    if (!next.equals(level)) {
      weeks.spend(name, level, since, time);
      level = next;
      since = time;
    }
    if (!level.isComplete()) {
      failingSince = failingSince == null && failure ? Long.valueOf(time) : failingSince;
    } else {
      recover(time);
    }
  }

  /** Records the recovery time if the service was failing. */
  void recover(long time) {
    if (failingSince != null && level.isWanted()) {
      weeks.at(name, failingSince).recoveries.add(Math.max(0, time - failingSince));
    }
    failingSince = null;
  }

  /** Adds the time up to the end of the period. */
  void end() {
    weeks.spend(name, level, since, weeks.end());
    if (failingSince != null) {
      weeks.at(name, failingSince).failingSince = Instant.ofEpochMilli(failingSince);
    }
  }

  void restarted(long time) {
    weeks.at(name, time).restarts += one(!isHidden);
  }

  /** Counts an update when it completes or fails; not if another update replaces it. */
  void updated(@Nullable UpdateStatus status, long time) {
    String state = status == null ? null : status.state();
    boolean failed = UpdateState.PAUSED.is(state) || UpdateState.ROLLBACK_STARTED.is(state);
    if (updating && !isHidden && (failed || UpdateState.COMPLETED.is(state))) {
      WeekTally tally = weeks.at(name, time);
      tally.updates++;
      tally.failedUpdates += one(failed);
    }
    updating = UpdateState.UPDATING.is(state);
  }
}
