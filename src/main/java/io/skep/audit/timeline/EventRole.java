package io.skep.audit.timeline;

import io.skep.audit.history.EventFilter;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.request.RequestEvent;
import io.skep.entity.request.RequestServed;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.subscription.SubscriptionEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.task.TaskOutcome;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.image.BuildTag;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;
import java.util.stream.Stream;

/** What an event means to somebody who looks for the cause of an incident. */
public enum EventRole {
  /** A person or a pipeline requested the change. */
  ACTION,
  FAILURE,
  /** A deployment has ended, or a node has recovered. */
  OUTCOME,
  ROUTINE;

  /** Returns the role of an event, given the swarm's state before it. */
  public static EventRole of(SwarmView before, LoggedEvent logged) {
    if (isAction(logged)) {
      return ACTION;
    }
    return switch (logged.recorded().event()) {
      case CommandRefused _,
          DeploymentEvent.DeploymentFailed _,
          MoveEvent.MoveAbandoned _, // a move of volumes to another node
          DataEvent.VolumeLost _,
          DataEvent.VolumeGivenUp _, // a lost volume is replaced with an empty one
          VolumeEvent.VolumeFailed _,
          SubscriptionEvent.DeliveryStopped _ ->
          FAILURE;
      case DeploymentEvent.StepFinished step -> failureIf(step.problem() != null);
      // Lists the containers that write to one volume concurrently; empty once that has ended.
      case DataEvent.SecondWritersSeen it -> it.containers().isEmpty() ? OUTCOME : FAILURE;
      case DeploymentEvent.DeploymentEnded _ -> OUTCOME;
      case ServiceEvent.ServiceRolledBack _ -> failureIf(!isDeploymentStep(logged));
      case ServiceEvent.UpdateStatusChanged(UpdateStatus status) ->
          failureIf(
              UpdateState.PAUSED.is(status.state())
                  || UpdateState.ROLLBACK_PAUSED.is(status.state()));
      case TaskEvent.TaskStatusChanged(TaskStatus status) ->
          failureIf(isTaskFailure(before, logged, status));
      case NodeEvent.NodeConditionsChanged it -> it.conditions().isEmpty() ? OUTCOME : FAILURE;
      case NodeEvent.NodeStatusChanged(NodeStatus status) when NodeState.READY.is(status.state()) ->
          before.node(new NodeId(logged.id())).filter(it -> it.value().isDown()).isPresent()
              ? OUTCOME
              : ROUTINE;
      case NodeEvent.NodeStatusChanged(NodeStatus status) ->
          failureIf(NodeState.DOWN.is(status.state()));
      default -> ROUTINE;
    };
  }

  /**
   * Whether a client requested the event. A stack deployment is one action, however many objects
   * and image tags it changes. Signing in to the dashboard is not an action.
   */
  static boolean isAction(LoggedEvent logged) {
    return EventFilter.isInCategory(EventFilter.Category.COMMANDS, logged)
        && !logged.recorded().meta().principal().isTask()
        && logged.kind() != EntityKind.TASK
        && switch (logged.recorded().event()) {
          case DeploymentEvent.DeploymentStarted _ -> true;
          case RequestEvent.RequestBegun _, RequestEvent.RequestAnswered _ -> false;
          case RequestServed served ->
              !served.kind().startsWith("dashboard")
                  && !served.kind().equals("build-session")
                  && !isPartOfBuild(served);
          default -> !isDeploymentStep(logged);
        };
  }

  /** Whether the request concerns a build's temporary tag, by its name or in its details. */
  private static boolean isPartOfBuild(RequestServed served) {
    return served.kind().equals("image")
        && served.action().matches("build|tag|remove")
        && Stream.concat(Stream.of(served.name()), served.details().stream())
            .anyMatch(text -> BuildTag.isTemporary(text.substring(text.lastIndexOf(' ') + 1)));
  }

  private static boolean isDeploymentStep(LoggedEvent logged) {
    return DeploymentCause.of(logged.recorded().meta().cause()).isPresent();
  }

  private static boolean isTaskFailure(SwarmView before, LoggedEvent logged, TaskStatus status) {
    return switch (TaskOutcome.of(status)) {
      // WITHDRAWN: taken off a faulty node. INTERRUPTED: its container was stopped from outside.
      case CRASHED, REJECTED, INTERRUPTED, WITHDRAWN, VOLUME_LOST -> true;
      case EVICTED, NODE_LOST, STOPPED -> false; // EVICTED: its node no longer suits it
      case NOT_ENDED ->
          status.err() != null
              && taskAfter(before, logged).filter(Task::failedToSchedule).isPresent();
      // Exit code 0 is a failure if the task was meant to keep running.
      case COMPLETED ->
          taskAfter(before, logged)
              .filter(Task::isWanted)
              .flatMap(
                  task ->
                      before.service(task.serviceId()).map(it -> task.hasFailed(it.value().spec())))
              .orElse(false);
    };
  }

  private static Optional<Task> taskAfter(SwarmView before, LoggedEvent logged) {
    return before.apply(logged).task(new TaskId(logged.id())).map(Versioned::value);
  }

  private static EventRole failureIf(boolean failed) {
    return failed ? FAILURE : ROUTINE;
  }
}
