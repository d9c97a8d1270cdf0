package io.skep.orchestrator;

import io.skep.entity.Decider;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskDecider;
import io.skep.model.Cause;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.scheduler.Placements;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory copy of the swarm for dry runs. Commands take effect immediately, through the
 * entities' real deciders (their state machines). Nothing is persisted, and tasks get no network
 * addresses. Not thread-safe.
 */
public final class DryRunSwarm {
  private static final PortStatus NO_PORTS = new PortStatus(null);

  public interface Listener {
    void onEvent(SwarmView before, SwarmView after, LoggedEvent event);
  }

  private final Listener listener;
  private SwarmView view;

  public DryRunSwarm(SwarmView view, Listener listener) {
    this.view = view;
    this.listener = listener;
  }

  public SwarmView view() {
    return view;
  }

  /** Applies an event without validating it. */
  public void append(String persistenceId, Object event, Meta meta) {
    SwarmView before = view;
    LoggedEvent next =
        new LoggedEvent(before.index() + 1, persistenceId, new Recorded<>(meta, event));
    view = before.apply(next);
    listener.onEvent(before, view, next);
  }

  /** Executes a task or service command in the name of {@code planner}; ignores other kinds. */
  public void execute(PlannedCommand command, String planner, Instant now) {
    Meta meta = new Meta(now, Principal.system(planner), Cause.event(command.cause()));
    switch (command) {
      case PlannedCommand.ToTask to -> send(to.id(), to.command(), meta);
      case PlannedCommand.ToService to -> send(to.id(), to.command(), meta);
      case PlannedCommand.ToCluster _,
          PlannedCommand.ToVolume _,
          PlannedCommand.OfDeployment _ -> {}
    }
  }

  /** Applies the scheduler's decisions. */
  public void execute(Placements placements, Instant now) {
    Meta meta = new Meta(now, Principal.system("scheduler"), Cause.event(view.index()));
    for (Placements.Placed placed : placements.placed()) {
      TaskStatus status = status(now, TaskState.ASSIGNED, "assigned", null);
      send(placed.task(), placed.assignCommand(status, null), meta);
    }
    for (Placements.Waiting waiting : placements.waiting()) {
      TaskStatus status =
          status(now, TaskState.PENDING, "pending task scheduling", waiting.error());
      send(waiting.task(), new TaskCommand.SetTaskStatus(status), meta);
    }
  }

  private static TaskStatus status(
      Instant now, TaskState state, String message, @Nullable String error) {
    return new TaskStatus(now, state, message, error, null, NO_PORTS);
  }

  /** Sends a command to a task; has no effect if the task refuses it. */
  public void send(TaskId id, TaskCommand command, Meta meta) {
    decide(
        EntityKind.TASK.persistenceId(id.value()),
        new TaskDecider(id.value()),
        view.tasks().get(id),
        command,
        meta);
  }

  private void send(ServiceId id, ServiceCommand command, Meta meta) {
    decide(
        EntityKind.SERVICE.persistenceId(id.value()),
        new ServiceDecider(id.value()),
        view.services().get(id),
        command,
        meta);
  }

  private <C, E, S> void decide(
      String persistenceId,
      Decider<C, E, S> decider,
      @Nullable Versioned<S> state,
      C command,
      Meta meta) {
    if (decider.decide(state == null ? null : state.value(), command)
        instanceof Decision.Accepted<E> accepted) {
      accepted.events().forEach(event -> append(persistenceId, event, meta));
    }
  }
}
