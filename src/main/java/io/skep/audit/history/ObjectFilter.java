package io.skep.audit.history;

import io.skep.entity.access.ContainerEntered;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.ContainerStep;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.deployment.DeploymentEvent;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.node.NodeEvent.NodeDescribed;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.request.RequestServed;
import io.skep.entity.task.TaskEvent.TaskAssigned;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.state.LoggedEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the events of the objects with a given name or id, and the refused commands that targeted
 * them. Also matches removed objects, by the names they were created with. Each object (entity) has
 * a persistence id, {@code kind|id}. Not thread-safe.
 */
final class ObjectFilter implements Predicate<LoggedEvent> {
  private static final int MAX_CACHE_SIZE = 10_000;

  private final String nameOrId;
  private final List<EntityKind> kinds;
  private final TaskName taskName;
  private final boolean servicesOnly;
  private final EventHistory eventHistory;
  private final Map<String, Boolean> matchCache = new HashMap<>();

  /** Filters for the node in a global task's name, SERVICE.NODE; at most two entries. */
  private final Map<String, ObjectFilter> nodeFilters = new HashMap<>();

  private ObjectFilter(String name, boolean servicesOnly, EventHistory eventHistory) {
    ObjectNames.ParsedName parsed = ObjectNames.ParsedName.of(List.of(EntityKind.values()), name);
    this.nameOrId = parsed.text();
    this.kinds = parsed.kinds();
    this.taskName = TaskName.of(nameOrId);
    this.servicesOnly = servicesOnly;
    this.eventHistory = eventHistory;
  }

  /** Selects all objects that ever had the name, in any form that {@link ObjectNames} accepts. */
  static ObjectFilter of(String name, EventHistory eventHistory) {
    return new ObjectFilter(name, false, eventHistory);
  }

  /** Selects the service with a name or id, and its tasks. */
  static ObjectFilter ofService(String name, EventHistory eventHistory) {
    return new ObjectFilter(name, true, eventHistory);
  }

  @Override
  public boolean test(LoggedEvent event) {
    if (!servicesOnly && assignsName(event)) {
      matchCache.put(event.persistenceId(), true); // overrides a result cached before a rename
    }
    return event.id().equals(nameOrId)
        || (!servicesOnly && stopsOrStartsContainer(event))
        || matchesEntity(event.persistenceId())
        || DeploymentCause.of(event.recorded().meta().cause())
            .filter(cause -> matchesEntity(EntityKind.DEPLOYMENT.persistenceId(cause.id().value())))
            .isPresent();
  }

  /**
   * Whether the event is a deployment's start or step that stops or restarts the named standalone
   * container, as when Skep takes over a Compose project or undoes that.
   */
  private boolean stopsOrStartsContainer(LoggedEvent event) {
    return event.recorded().event() instanceof DeploymentEvent.StepFinished step
        ? step.object().startsWith(ContainerStep.STEP_NAME_PREFIX)
            && eventHistory
                .streamEventsOf(event.persistenceId())
                .findFirst()
                .filter(first -> changesContainer(first, step.object()::equals))
                .isPresent()
        : changesContainer(event, _ -> true);
  }

  private boolean changesContainer(LoggedEvent first, Predicate<String> isStep) {
    return first.recorded().event() instanceof DeploymentEvent.DeploymentStarted started
        && Stream.concat(started.changes().stops().stream(), started.changes().starts().stream())
            .filter(it -> it.name().equals(nameOrId) || matchesId(it.id()))
            .map(ContainerStep::stepName)
            .anyMatch(isStep);
  }

  /** Whether the entity matches the name. The result is cached. */
  boolean matchesEntity(String persistenceId) {
    if (matchCache.size() > MAX_CACHE_SIZE) {
      matchCache.clear();
    }
    return matchCache.computeIfAbsent(persistenceId, this::computeMatch);
  }

  private boolean computeMatch(String persistenceId) {
    Optional<LoggedEvent> first = eventHistory.streamEventsOf(persistenceId).findFirst();
    return first.filter(this::matchesFirstEvent).isPresent()
        || (first.filter(this::mayBeNamedLater).isPresent()
            && eventHistory.streamEventsOf(persistenceId).anyMatch(this::assignsName));
  }

  /** Given an object's first event, whether a later event could give it the name. */
  private boolean mayBeNamedLater(LoggedEvent first) {
    return !servicesOnly
        && (first.kind() == EntityKind.NODE
            || (first.recorded().event() instanceof TaskCreated created
                && (ObjectNames.CONTAINER_ID.matcher(nameOrId).matches()
                    || (created.slot() == 0 && created.serviceName().equals(taskName.service())))));
  }

  private boolean assignsName(LoggedEvent event) {
    return kinds.contains(event.kind())
        && switch (event.recorded().event()) {
          case NodeDescribed described -> nameOrId.equals(PastObjects.name(described));
          case TaskStatusChanged changed ->
              ObjectNames.CONTAINER_ID.matcher(nameOrId).matches()
                  && CurrentObjects.hasContainer(changed.status().containerStatus(), nameOrId);
          case TaskAssigned assigned ->
              !taskName.service().isEmpty()
                  && eventHistory
                      .streamEventsOf(event.persistenceId())
                      .findFirst()
                      .filter(first -> matchesTask(first, assigned.nodeId()))
                      .isPresent();
          default -> false;
        };
  }

  private boolean matchesTask(LoggedEvent first, @Nullable NodeId node) {
    return first.recorded().event() instanceof TaskCreated created
        && created.serviceName().equals(taskName.service())
        && taskName.matches(first.id(), created.slot(), node, this::nodeHadName);
  }

  private boolean nodeHadName(NodeId node, String text) {
    return nodeFilters
        .computeIfAbsent(text, name -> of(name, eventHistory))
        .matchesEntity(EntityKind.NODE.persistenceId(node.value()));
  }

  private boolean matchesId(String id) {
    return ObjectNames.matchesId(id, nameOrId);
  }

  private boolean matchesFirstEvent(LoggedEvent first) {
    return switch (first.recorded().event()) {
      case ContainerEntered entered -> // the record of an exec, attach, copy or kill
          matchesId(entered.service())
              || (servicesOnly ? entered.isOfService(nameOrId) : entered.concerns(nameOrId));
      case RequestServed served ->
          matchesId(served.service())
              || (servicesOnly ? served.isOfService(nameOrId) : served.concerns(nameOrId));
      case CommandRefused refused -> matchesRefusal(refused);
      case MoveEvent.MoveStarted started -> matchesId(first.id()) || matchesMove(started.spec());
      case DataEvent event -> // about local volumes
          event.services().contains(nameOrId)
              || (!servicesOnly
                  && event instanceof DataEvent.OfVolume it
                  && it.target().volume().equals(nameOrId));
      case TaskCreated created when servicesOnly -> // includes the tasks of skep run
          OneOffNames.realServiceName(created.serviceName()).equals(nameOrId)
              || matchesId(OneOffNames.realServiceId(created.serviceId()).value());
      case Object any when servicesOnly && first.kind() != EntityKind.SERVICE -> false;
      case Object any when !kinds.contains(first.kind()) -> false;
      case TaskCreated created -> matchesId(first.id()) || matchesTask(first, created.nodeId());
      case Object any ->
          matchesId(first.id()) || (!nameOrId.isEmpty() && nameOrId.equals(PastObjects.name(any)));
    };
  }

  /** Whether a volume move involves the name as a service, slot, volume or node. */
  private boolean matchesMove(MoveSpec move) {
    Predicate<MoveSpec.Host> isNode =
        host -> host.hostname().equals(nameOrId) || matchesId(host.id().value());
    return move.parts().stream()
        .anyMatch(
            part ->
                part.uses().stream().anyMatch(use -> use.service().equals(nameOrId))
                    || (!servicesOnly
                        && (part.slotNames().contains(nameOrId)
                            || part.volumes().contains(nameOrId)
                            || isNode.test(part.to())
                            || isNode.test(move.from()))));
  }

  /** Whether a refused command targeted the object, by its name or by its id. */
  private boolean matchesRefusal(CommandRefused refused) {
    return (!servicesOnly || refused.kind().equals("service"))
        && !refused.target().isEmpty()
        && (refused.target().equals(nameOrId)
            || computeMatch(refused.kind() + "|" + refused.target()));
  }
}
