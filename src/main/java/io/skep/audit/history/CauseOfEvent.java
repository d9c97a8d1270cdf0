package io.skep.audit.history;

import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.deployment.DeploymentEvent.DeploymentFailed;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent.ManagerStatusChanged;
import io.skep.entity.node.NodeEvent.NetworksRepaired;
import io.skep.entity.node.NodeEvent.NodeConditionsChanged;
import io.skep.entity.node.NodeEvent.NodeDescribed;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.entity.node.NodeEvent.NodeStatusChanged;
import io.skep.entity.node.NodeEvent.NodeUpdated;
import io.skep.entity.node.NodeState;
import io.skep.entity.task.TaskEvent.TaskAssigned;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskDesired;
import io.skep.entity.task.TaskEvent.TaskRemoved;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.entity.task.TaskOutcome;
import io.skep.journal.TermOpened;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.Availability;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the event that best explains another event. This is usually the cause stored with the
 * event. But some events store only what they waited for, or merely report an observation; for
 * those, a better cause is searched in the log.
 */
final class CauseOfEvent {
  /** The longest time between related events, such as an election and the old leader's outage. */
  private static final Duration RELATED_WITHIN = Duration.ofMinutes(1);

  private final EventHistory eventHistory;
  private final SwarmView view;

  CauseOfEvent(EventHistory eventHistory, SwarmView view) {
    this.view = view;
    this.eventHistory = eventHistory;
  }

  /** Returns the cause of an event; empty if the cause is a command, or if there is none. */
  Optional<LoggedEvent> of(LoggedEvent event) {
    return switch (event.recorded().event()) {
      case TaskCreated created when created.replaces() != null ->
          newRevision(event, created).or(() -> storedCause(event));
      // A task is told to run. The stored cause is a task that it waited for; prefer its creation.
      case TaskDesired(TaskState desired) when desired.isWanted() ->
          firstEventOfEntity(event).or(() -> storedCause(event));
      case TaskStatusChanged(TaskStatus status)
          when TaskOutcome.of(status) == TaskOutcome.INTERRUPTED ->
          nodeReconnect(event).or(() -> storedCause(event));
      // The stored cause may be a newer task, which only pushed this one out of the task history.
      case TaskRemoved removed ->
          storedCause(event)
              .filter(cause -> cause.kind() != EntityKind.TASK)
              .or(() -> lastBefore(event, event.persistenceId(), earlier -> true));
      case NodeStatusChanged changed when NodeState.READY.is(changed.status().state()) ->
          lastBefore(event, event.persistenceId(), CauseOfEvent::isJoinOrStatusChange)
              .or(() -> storedCause(event));
      case NodeStatusChanged changed when isRestore(event) -> Optional.empty();
      case NodeStatusChanged changed when NodeState.DOWN.is(changed.status().state()) ->
          lastBefore(event, event.persistenceId(), CauseOfEvent::isJoinOrStatusChange)
              .filter(CauseOfEvent::isDown) // was already down
              .or(() -> newLeader(event))
              .or(() -> storedCause(event));
      default -> storedCause(event);
    };
  }

  private Optional<LoggedEvent> storedCause(LoggedEvent event) {
    OptionalLong cause = event.recorded().meta().cause().eventIndex();
    return cause.isPresent() && cause.getAsLong() < event.index()
        ? eventHistory.get(cause.getAsLong()).map(this::relevantCause)
        : deploymentCause(event);
  }

  /** Returns the start of the deployment that caused an event; in a rollback, its failure. */
  private Optional<LoggedEvent> deploymentCause(LoggedEvent event) {
    return DeploymentCause.of(event.recorded().meta().cause())
        .flatMap(
            cause ->
                lastBefore(
                    event,
                    EntityKind.DEPLOYMENT.persistenceId(cause.id().value()),
                    each ->
                        cause.rollback()
                            ? each.recorded().event() instanceof DeploymentFailed
                            : each.recorded().event() instanceof DeploymentStarted));
  }

  /**
   * For a node event, returns the last event of that node that affects its tasks. The orchestrator
   * records a node's latest event as the cause, whether it is relevant or not.
   */
  private LoggedEvent relevantCause(LoggedEvent event) {
    if (event.recorded().event() instanceof NodeUpdated updated
        && (isRestore(event) || !Availability.DRAIN.is(updated.spec().availability()))) {
      // If the node is down, the outage is the cause, and not a change of its role or labels.
      return lastBefore(event, event.persistenceId(), CauseOfEvent::isJoinOrStatusChange)
          .filter(CauseOfEvent::isDown)
          .orElse(event);
    }
    if (event.recorded().event() instanceof NodeUpdated) {
      return DrainCauses.drainStart(eventHistory, event);
    }
    return event.kind() == EntityKind.NODE && !affectsTasks(event)
        ? lastBefore(event, event.persistenceId(), CauseOfEvent::affectsTasks)
            .map(this::relevantCause)
            .orElse(event)
        : event;
  }

  /** Whether {@code skep restore} has written the event. */
  static boolean isRestore(LoggedEvent event) {
    return event.recorded().meta().cause().value().matches("command:\\S+ skep restore( .*)?");
  }

  /** Whether the event may change the node's tasks; a re-registration or new host routes cannot. */
  static boolean affectsTasks(LoggedEvent event) {
    return switch (event.recorded().event()) {
      case ManagerStatusChanged changed -> false;
      case NetworksRepaired repaired -> false;
      case NodeDescribed described ->
          // the end of the cause says why the node described itself
          Stream.of(" register", " routes")
              .noneMatch(event.recorded().meta().cause().value()::endsWith);
      default -> true;
    };
  }

  private static boolean isJoinOrStatusChange(LoggedEvent event) {
    Object body = event.recorded().event();
    return body instanceof NodeStatusChanged || body instanceof NodeJoined;
  }

  private static boolean isDown(LoggedEvent event) {
    return event.recorded().event() instanceof NodeStatusChanged changed
        && NodeState.DOWN.is(changed.status().state());
  }

  Optional<LoggedEvent> firstEventOfEntity(LoggedEvent event) {
    return eventHistory.streamEventsOf(event.persistenceId()).findFirst();
  }

  /**
   * If a task replaces a failed task that had another spec, returns the event of the new revision.
   * The failure explains why the task exists, but only the revision explains why it differs.
   */
  private Optional<LoggedEvent> newRevision(LoggedEvent event, TaskCreated created) {
    return storedCause(event)
        .filter(cause -> cause.kind() == EntityKind.TASK)
        .flatMap(this::firstEventOfEntity)
        .filter(
            first ->
                first.recorded().event() instanceof TaskCreated before
                    && before.revision() < created.revision()
                    && !before.spec().equals(created.spec()))
        .flatMap(before -> revisionOf(event))
        .filter(revision -> revision.index() < event.index());
  }

  private Optional<LoggedEvent> lastBefore(
      LoggedEvent event, String persistenceId, Predicate<LoggedEvent> filter) {
    return eventHistory
        .streamEventsOf(persistenceId)
        .filter(each -> each.index() < event.index() && filter.test(each))
        .reduce((earlier, later) -> later);
  }

  private static boolean isShortlyBefore(LoggedEvent event, LoggedEvent after) {
    return after
        .recorded()
        .meta()
        .time()
        .minus(RELATED_WITHIN)
        .isBefore(event.recorded().meta().time());
  }

  /** Returns the status change of the task's node, if it came shortly before the task's event. */
  private Optional<LoggedEvent> nodeReconnect(LoggedEvent event) {
    return eventHistory
        .streamEventsOf(event.persistenceId())
        .map(each -> each.recorded().event())
        .flatMap(each -> nodeOf(each).stream())
        .reduce((earlier, later) -> later)
        .flatMap(
            node ->
                lastBefore(
                    event,
                    EntityKind.NODE.persistenceId(node.value()),
                    each -> each.recorded().event() instanceof NodeStatusChanged))
        .filter(status -> isShortlyBefore(status, event));
  }

  private static Optional<NodeId> nodeOf(Object event) {
    return event instanceof TaskAssigned assigned
        ? Optional.of(assigned.nodeId())
        : Optional.empty();
  }

  /** Returns the election of a new leader, if the node that is down was the leader until then. */
  private Optional<LoggedEvent> newLeader(LoggedEvent down) {
    List<LoggedEvent> terms =
        eventHistory
            .streamEventsOf(TermOpened.PERSISTENCE_ID)
            .filter(term -> term.index() < down.index())
            .toList();
    return terms.size() > 1
            && isShortlyBefore(terms.getLast(), down)
            && leader(terms.get(terms.size() - 2)).equals(down.id())
            && !leader(terms.getLast()).equals(down.id())
        ? Optional.of(terms.getLast())
        : Optional.empty();
  }

  private static String leader(LoggedEvent term) {
    return term.recorded().event() instanceof TermOpened opened ? opened.node() : "";
  }

  /**
   * Returns the events that explain a node's state: the last change of its status or role, of its
   * conditions (health problems) if it has any, and of its availability if it is not active.
   */
  List<LoggedEvent> ofNode(NodeId id, Node node) {
    String persistenceId = EntityKind.NODE.persistenceId(id.value());
    List<LoggedEvent> causes = new ArrayList<>();
    LoggedEvent lastStatusChange = null;
    LoggedEvent availabilityChange = null;
    LoggedEvent conditionsChange = null;
    String lastAvailability = null;
    String role = null;
    LoggedEvent roleChange = null;
    for (var events = eventHistory.streamEventsOf(persistenceId).iterator(); events.hasNext(); ) {
      LoggedEvent event = events.next();
      if (event.recorded().event() instanceof NodeJoined joined) {
        role = joined.spec().role();
      }
      if (event.recorded().event() instanceof NodeUpdated updated
          && !Objects.equals(updated.spec().role(), role)) {
        roleChange = role != null && node.isReady() ? event : null;
        role = updated.spec().role();
      }
      // A node reconnects after a role change, and that must not count as an outage.
      if (isJoinOrStatusChange(event)) {
        lastStatusChange = event;
        roleChange =
            roleChange != null && isShortlyBefore(roleChange, event) && !isDown(event)
                ? roleChange
                : null;
      }
      if (event.recorded().event() instanceof NodeConditionsChanged) {
        conditionsChange = event;
      }
      if (event.recorded().event() instanceof NodeUpdated updated
          && !Objects.equals(updated.spec().availability(), lastAvailability)) {
        lastAvailability = updated.spec().availability();
        availabilityChange = event;
      }
    }

    if (!node.conditions().isEmpty() && conditionsChange != null) {
      causes.add(conditionsChange);
    }
    if (!node.isActive() && availabilityChange != null) {
      causes.add(availabilityChange);
    }
    // A past outage does not explain why a ready node is unhealthy or drained.
    if (causes.isEmpty() || !node.isReady()) {
      Optional.ofNullable(roleChange == null ? lastStatusChange : roleChange)
          .ifPresent(causes::add);
    }
    return causes;
  }

  /** Returns the service change that introduced a created task's spec, if still retained. */
  Optional<LoggedEvent> revisionOf(LoggedEvent event) {
    if (!(event.recorded().event() instanceof TaskCreated task)) {
      return Optional.empty();
    }
    ServiceId id = task.serviceId();
    return ServiceRevisions.of(
            eventHistory.eventsOf(EntityKind.SERVICE.persistenceId(id.value())), view, id)
        .flatMap(revisions -> revisions.eventOf(task.revision()))
        .map(
            revisionEvent ->
                // Go back to the first revision with the same task spec.
                RepeatedSpecs.firstWithSameSpec(eventHistory, revisionEvent, true)
                    .orElse(revisionEvent));
  }
}
