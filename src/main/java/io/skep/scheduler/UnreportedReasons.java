package io.skep.scheduler;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.scheduler.Placements.Waiting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * A queue of pending tasks whose reason for waiting is not stored in their status yet. It is
 * drained in small batches, round-robin by service, so that thousands of waiting tasks delay
 * neither placements nor the reasons of other services. Not thread-safe.
 */
public final class UnreportedReasons {
  private final PendingTasks pending;
  private final SequencedMap<ServiceId, SequencedSet<TaskId>> tasksByService =
      new LinkedHashMap<>();

  public UnreportedReasons(Scheduler scheduler) {
    this.pending = scheduler.pending();
  }

  public void add(List<Waiting> waitingTasks) {
    for (Waiting waiting : waitingTasks) {
      tasksByService
          .computeIfAbsent(pending.task(waiting.task()).serviceId(), id -> new LinkedHashSet<>())
          .add(waiting.task());
    }
  }

  public boolean isEmpty() {
    return tasksByService.isEmpty();
  }

  /** Removes up to the given number of tasks that still wait, with their current reasons. */
  public List<Waiting> take(int maxCount) {
    List<Waiting> taken = new ArrayList<>();
    while (taken.size() < maxCount && !tasksByService.isEmpty()) {
      Map.Entry<ServiceId, SequencedSet<TaskId>> next = tasksByService.pollFirstEntry();
      TaskId task = next.getValue().removeFirst();
      pending.newReason(task).ifPresent(reason -> taken.add(new Waiting(task, reason)));
      if (!next.getValue().isEmpty()) {
        tasksByService.put(next.getKey(), next.getValue());
      }
    }
    return taken;
  }
}
