package io.skep.agent;

import io.skep.agent.TaskMessage.Overdue;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.TaskReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Reports what a slow or blocked task is waiting for, as the error in its current state. These
 * reports are not stored locally first, because no step depends on them. Each becomes an event in
 * the swarm's log, so the interval between reports about the same step doubles. Not thread-safe;
 * used by the task's controller only.
 */
final class TaskWait {
  private static final Overdue OVERDUE = new Overdue();
  private static final int MOST_AT_ONCE = 3;

  /** With the default settings, reports are then 21 minutes apart. */
  private static final int MOST_DOUBLINGS = 8;

  private final TimerScheduler<TaskMessage> timers;
  private final ActorRef<AgentMessage> agent;
  private final TaskStatuses statuses;
  private final Duration patience;
  private TaskPlan step = new TaskPlan.Rest();
  private Optional<String> reason = Optional.empty();
  private int remarks;

  /** The {@code initialDelay} is how long a wait lasts before it is first reported. */
  TaskWait(
      TimerScheduler<TaskMessage> timers,
      ActorRef<AgentMessage> agent,
      TaskStatuses statuses,
      Duration patience) {
    this.timers = timers;
    this.agent = agent;
    this.statuses = statuses;
    this.patience = patience;
  }

  /** Records the current step. All steps up to RUNNING share one timer; the stop restarts it. */
  void at(TaskPlan present) {
    if (present.equals(step)) {
      return;
    }
    step = present;
    reason = Optional.empty();
    remarks = 0;
    if (present instanceof TaskPlan.Rest || present instanceof TaskPlan.Look) {
      timers.cancel(OVERDUE);
    } else if (present instanceof TaskPlan.ShutDown || !timers.isTimerActive(OVERDUE)) {
      timers.startSingleTimer(OVERDUE, patience);
    }
  }

  /** Records why the last attempt could not proceed; an empty string if only the leader knows. */
  void because(String found) {
    reason = Optional.of(found);
  }

  void failed(TaskRecord record, boolean pulled, String error) {
    because(WaitMessages.of(record.task(), step, pulled) + ": " + error);
  }

  void over() {
    reason = Optional.empty();
  }

  /** Reports a lasting reason immediately, a few times per step at most; returns the new record. */
  TaskRecord sayAtOnce(TaskRecord record, String found) {
    because(found);
    return remarks < MOST_AT_ONCE ? say(record, found) : record;
  }

  /** Handles {@link Overdue}: reports the reason if it has changed, and returns the new record. */
  TaskRecord sayOverdue(TaskRecord record, boolean pulled) {
    TaskRecord told =
        say(record, reason.orElseGet(() -> WaitMessages.of(record.task(), step, pulled)));
    timers.startSingleTimer(
        OVERDUE, patience.dividedBy(4).multipliedBy(1L << Math.min(remarks, MOST_DOUBLINGS)));
    return told;
  }

  private TaskRecord say(TaskRecord record, String what) {
    if (what.isEmpty()) {
      return record;
    }
    boolean unhealthy =
        record.status().isUnhealthy()
            || (record.state() == TaskState.RUNNING && record.task().desired().isWanted());
    String error = WaitMessages.plain(unhealthy ? TaskStatus.UNHEALTHY + ": " + what : what);
    List<TaskReport> fresh = record.news(List.of(statuses.waiting(record.status(), error)));
    for (TaskReport report : fresh) {
      remarks++;
      agent.tell(new AgentEvent.TaskReported(report, false));
    }
    return record.told(fresh);
  }
}
