package io.skep.audit.history;

import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.TaskWaits;
import java.time.Instant;
import java.util.Optional;

/** Adds to a {@link CauseReport} the waits that none of its events tells. */
public final class WaitReport {
  private WaitReport() {}

  /**
   * Returns the report with what its task waits for and, for a service, with a task that does not
   * stop.
   *
   * @param last the event that the report begins with
   */
  public static CauseReport addTo(
      CauseReport report,
      SwarmView view,
      LoggedEvent last,
      Optional<ServiceId> service,
      Instant now) {
    String reason = report.reason();
    Optional<Task> task =
        last.kind() == EntityKind.TASK
            ? view.task(new TaskId(last.id())).map(entry -> entry.value())
            : Optional.empty();
    String wait =
        task.filter(it -> it.status().err() == null && SlotStates.lostNode(view, it).isEmpty())
            .flatMap(it -> TaskWaits.overdue(view, it, now))
            .orElse("");
    if (!wait.isEmpty()) {
      reason += (reason.isEmpty() ? "" : ", ") + wait;
    }
    Optional<TaskId> stuck = service.flatMap(id -> TaskWaits.notStopping(view, id, now));
    if (stuck.isPresent()) {
      Task old = view.task(stuck.get()).orElseThrow().value();
      DisplayNames names = new DisplayNames(view);
      reason +=
          "; %s%s has not stopped: %s"
              .formatted(
                  names.task(stuck.get(), old),
                  Optional.ofNullable(old.nodeId()).map(id -> " on " + names.node(id)).orElse(""),
                  TaskWaits.overdue(view, old, now).orElse(""));
    }
    return new CauseReport(
        report.subject(), report.state(), reason, report.because(), report.next());
  }
}
