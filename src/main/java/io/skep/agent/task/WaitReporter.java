package io.skep.agent.task;

import io.skep.agent.container.TaskPlan;
import io.skep.agent.container.TaskRecord;
import io.skep.agent.container.TaskStatuses;
import io.skep.agent.container.WaitMessages;
import io.skep.agent.task.TaskMessage.StepOverdue;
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
final class WaitReporter {
  private static final StepOverdue OVERDUE = new StepOverdue();
  private static final int MAX_IMMEDIATE_REPORTS = 3;

  /** With the default settings, reports are then 21 minutes apart. */
  private static final int MAX_DOUBLINGS = 8;

  private final TimerScheduler<TaskMessage> timers;
  private final ActorRef<AgentMessage> agent;
  private final TaskStatuses statuses;
  private final Duration initialDelay; // how long a wait lasts before its first report
  private TaskPlan step = new TaskPlan.Idle(); // what the controller is doing now
  private Optional<String> reason = Optional.empty();
  private int reportCount;

  WaitReporter(
      TimerScheduler<TaskMessage> timers,
      ActorRef<AgentMessage> agent,
      TaskStatuses statuses,
      Duration initialDelay) {
    this.timers = timers;
    this.agent = agent;
    this.statuses = statuses;
    this.initialDelay = initialDelay;
  }

  /** Records the current step. All steps up to RUNNING share one timer; a shutdown restarts it. */
  void setStep(TaskPlan current) {
    if (current.equals(step)) {
      return;
    }
    step = current;
    reason = Optional.empty();
    reportCount = 0;
    if (current instanceof TaskPlan.Idle || current instanceof TaskPlan.Inspect) {
      timers.cancel(OVERDUE);
    } else if (current instanceof TaskPlan.ShutDown || !timers.isTimerActive(OVERDUE)) {
      timers.startSingleTimer(OVERDUE, initialDelay);
    }
  }

  /** Records why the last attempt could not proceed; an empty string if only the leader knows. */
  void setReason(String newReason) {
    reason = Optional.of(newReason);
  }

  void recordFailure(TaskRecord record, boolean pullFinished, String error) {
    setReason(WaitMessages.forStep(record.task(), step, pullFinished) + ": " + error);
  }

  void clearReason() {
    reason = Optional.empty();
  }

  /** Reports a lasting reason immediately, a few times per step at most; returns the new record. */
  TaskRecord reportNow(TaskRecord record, String newReason) {
    setReason(newReason);
    return reportCount < MAX_IMMEDIATE_REPORTS ? report(record, newReason) : record;
  }

  /** Handles the timer: reports the reason if it has changed, and returns the new record. */
  TaskRecord reportOverdue(TaskRecord record, boolean pullFinished) {
    TaskRecord updated =
        report(
            record,
            reason.orElseGet(() -> WaitMessages.forStep(record.task(), step, pullFinished)));
    timers.startSingleTimer(
        OVERDUE,
        initialDelay.dividedBy(4).multipliedBy(1L << Math.min(reportCount, MAX_DOUBLINGS)));
    return updated;
  }

  private TaskRecord report(TaskRecord record, String message) {
    if (message.isEmpty()) {
      return record;
    }
    // Keep the prefix that marks a task as unhealthy, or add it if a task that should run is stuck.
    boolean unhealthy =
        record.status().isUnhealthy()
            || (record.state() == TaskState.RUNNING && record.task().desired().isWanted());
    String error =
        WaitMessages.toSingleLine(unhealthy ? TaskStatus.UNHEALTHY + ": " + message : message);
    List<TaskReport> reports = record.newReports(List.of(statuses.waiting(record.status(), error)));
    for (TaskReport report : reports) {
      reportCount++;
      agent.tell(new AgentEvent.TaskReported(report, false)); // false: do not delay it
    }
    return record.withReports(reports);
  }
}
