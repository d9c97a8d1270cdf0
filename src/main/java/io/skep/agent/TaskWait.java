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
 * Reports what one task waits for, as its error in the state that it has. Such a remark is not
 * stored first, as no step depends on it. Each becomes an event, so the pause between two remarks
 * about the same step doubles. Not thread-safe; used by the task's controller only.
 */
final class TaskWait {
  private static final Overdue OVERDUE = new Overdue();
  private static final int MOST_AT_ONCE = 3;

  /** With the daemon's settings, remarks are then 21 minutes apart. */
  private static final int MOST_DOUBLINGS = 8;

  private final TimerScheduler<TaskMessage> timers;
  private final ActorRef<AgentMessage> agent;
  private final TaskStatuses statuses;
  private final Duration patience;
  private TaskPlan step = new TaskPlan.Rest();
  private Optional<String> reason = Optional.empty();
  private int remarks;

  /** Creates it for a task that says nothing during the first {@code patience} of a wait. */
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

  /** Notes the present step. The way to running is one wait, and the stop is another. */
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

  /** Notes what the last attempt has found; an empty text if only the leader knows. */
  void because(String found) {
    reason = Optional.of(found);
  }

  /** Notes that the last attempt has failed with this error. */
  void failed(TaskRecord record, boolean pulled, String error) {
    because(WaitMessages.of(record.task(), step, pulled) + ": " + error);
  }

  /** Notes that the task has got past what it waited for, within the same step. */
  void over() {
    reason = Optional.empty();
  }

  /** Reports a reason that is known to last, and returns the task with it. */
  TaskRecord sayAtOnce(TaskRecord record, String found) {
    because(found);
    return remarks < MOST_AT_ONCE ? say(record, found) : record;
  }

  /** Handles {@link Overdue}: reports the reason if it is new, and returns the task with it. */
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
