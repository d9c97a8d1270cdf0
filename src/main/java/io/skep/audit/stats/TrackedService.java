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
  private final WeeklyTallies weeks;
  private final Map<Slot, TrackedTask> newestBySlot = new HashMap<>();
  private ServiceSpec spec;
  private final Predicate<ServiceSpec> visibleToClient;
  private boolean hiddenFromClient;
  private boolean removed;
  private boolean updating;
  private long running;
  private long finished; // completed tasks that are not to be restarted
  private long expected; // the desired number of tasks if the service is global

  private TaskCounts taskCounts = TaskCounts.NONE;
  private long lastChangeMillis;
  private @Nullable Long failingSince;

  TrackedService(ServiceSpec spec, WeeklyTallies weeks, Predicate<ServiceSpec> visibleToClient) {
    this.visibleToClient = visibleToClient;
    this.hiddenFromClient = !visibleToClient.test(spec);
    this.name = String.valueOf(spec.name());
    this.spec = spec;
    this.weeks = weeks;
  }

  void setSpec(ServiceSpec spec) {
    this.spec = spec;
    hiddenFromClient = !visibleToClient.test(spec);
  }

  void markRemoved() {
    removed = true;
  }

  /** Makes the task its slot's newest. The previous one counts only while it still runs. */
  void addTask(TrackedTask task) {
    TrackedTask previous = newestBySlot.put(slot(task), task);
    if (previous != null) {
      previous.newest = false;
      setCounts(previous, new TrackedTask.Counts(previous.counts.running(), false, false));
    }
  }

  void removeTask(TrackedTask task) {
    newestBySlot.remove(slot(task), task);
    setCounts(task, TrackedTask.Counts.NONE);
  }

  private Slot slot(TrackedTask task) {
    return new Slot(task.slot, spec.isGlobal() ? task.node : null);
  }

  void setCounts(TrackedTask task, TrackedTask.Counts counts) {
    running += toInt(counts.running()) - toInt(task.counts.running());
    finished += toInt(counts.finished()) - toInt(task.counts.finished());
    expected += toInt(counts.expected()) - toInt(task.counts.expected());
    task.counts = counts;
  }

  private static int toInt(boolean counts) {
    return counts ? 1 : 0;
  }

  private long desiredTasks() {
    if (removed || hiddenFromClient || spec.runsToCompletion() || StoppedLabel.isStopped(spec)) {
      return 0;
    }
    if (spec.isGlobal()) {
      return expected;
    }
    return Math.max(0, spec.replicas().orElse(1L) - finished);
  }

  /**
   * Adds the time since the last change to the weekly sums if the task counts have changed, and
   * tracks failure and recovery. {@code time} is in epoch milliseconds.
   */
  void onCountsChanged(long time, boolean causedByFailure) {
    TaskCounts next = new TaskCounts(desiredTasks(), running);
    if (!next.equals(taskCounts)) {
      weeks.addTime(name, taskCounts, lastChangeMillis, time);
      taskCounts = next;
      lastChangeMillis = time;
    }
    if (!taskCounts.hasAllTasks()) {
      failingSince = failingSince == null && causedByFailure ? Long.valueOf(time) : failingSince;
    } else {
      markRecovered(time);
    }
  }

  /** Records the recovery time if the service was failing. */
  void markRecovered(long time) {
    if (failingSince != null && taskCounts.hasDesiredTasks()) {
      weeks.tallyAt(name, failingSince).recoveries.add(Math.max(0, time - failingSince));
    }
    failingSince = null;
  }

  /** Adds the time up to the end of the reported period. */
  void finish() {
    weeks.addTime(name, taskCounts, lastChangeMillis, weeks.end());
    if (failingSince != null) {
      weeks.tallyAt(name, failingSince).failingSince = Instant.ofEpochMilli(failingSince);
    }
  }

  void countRestart(long time) {
    weeks.tallyAt(name, time).restarts += toInt(!hiddenFromClient);
  }

  /** Counts an update when it completes or fails; not if another update replaces it. */
  void onUpdateStatus(@Nullable UpdateStatus status, long time) {
    String state = status == null ? null : status.state();
    boolean failed = UpdateState.PAUSED.is(state) || UpdateState.ROLLBACK_STARTED.is(state);
    if (updating && !hiddenFromClient && (failed || UpdateState.COMPLETED.is(state))) {
      WeekTally tally = weeks.tallyAt(name, time);
      tally.updates++;
      tally.failedUpdates += toInt(failed);
    }
    updating = UpdateState.UPDATING.is(state);
  }
}
