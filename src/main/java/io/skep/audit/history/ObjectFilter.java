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
import io.skep.model.OneOff;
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
 * them. Also matches removed objects, by the names they were created with. Not thread-safe.
 */
final class ObjectFilter implements Predicate<LoggedEvent> {
  private static final int REMEMBERED = 10_000;

  private final String wanted;
  private final List<EntityKind> kinds;
  private final TaskName task;
  private final boolean isService;
  private final EventHistory eventHistory;
  private final Map<String, Boolean> known = new HashMap<>();

  /** Filters for the node names that a task name may contain; at most two entries. */
  private final Map<String, ObjectFilter> nodes = new HashMap<>();

  private ObjectFilter(String name, boolean isService, EventHistory eventHistory) {
    ObjectNames.Asked asked = ObjectNames.Asked.of(List.of(EntityKind.values()), name);
    this.wanted = asked.text();
    this.kinds = asked.kinds();
    this.task = TaskName.of(wanted);
    this.isService = isService;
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
    if (!isService && givesName(event)) {
      known.put(event.persistenceId(), true); // overrides a result cached before a rename
    }
    return event.id().equals(wanted)
        || (!isService && stopsOrStarts(event))
        || isKnown(event.persistenceId())
        || DeploymentCause.of(event.recorded().meta().cause())
            .filter(cause -> isKnown(EntityKind.DEPLOYMENT.persistenceId(cause.id().value())))
            .isPresent();
  }

  /**
   * Whether the event is a deployment's start or step that stops or restarts the named standalone
   * container, as when Skep takes over a Compose project or undoes that.
   */
  private boolean stopsOrStarts(LoggedEvent event) {
    return event.recorded().event() instanceof DeploymentEvent.StepFinished step
        ? step.object().startsWith(ContainerStep.KIND)
            && eventHistory
                .of(event.persistenceId())
                .findFirst()
                .filter(first -> changesContainer(first, step.object()::equals))
                .isPresent()
        : changesContainer(event, _ -> true);
  }

  private boolean changesContainer(LoggedEvent first, Predicate<String> isStep) {
    return first.recorded().event() instanceof DeploymentEvent.DeploymentStarted started
        && Stream.concat(started.changes().stops().stream(), started.changes().starts().stream())
            .filter(it -> it.name().equals(wanted) || isId(it.id()))
            .map(ContainerStep::words)
            .anyMatch(isStep);
  }

  /** Whether the entity matches the name. The result is cached. */
  boolean isKnown(String persistenceId) {
    if (known.size() > REMEMBERED) {
      known.clear();
    }
    return known.computeIfAbsent(persistenceId, this::isWanted);
  }

  private boolean isWanted(String persistenceId) {
    Optional<LoggedEvent> first = eventHistory.of(persistenceId).findFirst();
    return first.filter(this::isFirst).isPresent()
        || (first.filter(this::isNamedLater).isPresent()
            && eventHistory.of(persistenceId).anyMatch(this::givesName));
  }

  /** Given an object's first event, whether a later event could give it the name. */
  private boolean isNamedLater(LoggedEvent first) {
    return !isService
        && (first.kind() == EntityKind.NODE
            || (first.recorded().event() instanceof TaskCreated created
                && (ObjectNames.CONTAINER.matcher(wanted).matches()
                    || (created.slot() == 0 && created.serviceName().equals(task.service())))));
  }

  private boolean givesName(LoggedEvent event) {
    return kinds.contains(event.kind())
        && switch (event.recorded().event()) {
          case NodeDescribed described -> wanted.equals(PastObjects.name(described));
          case TaskStatusChanged changed ->
              ObjectNames.CONTAINER.matcher(wanted).matches()
                  && PresentObjects.hasContainer(changed.status().containerStatus(), wanted);
          case TaskAssigned assigned ->
              !task.service().isEmpty()
                  && eventHistory
                      .of(event.persistenceId())
                      .findFirst()
                      .filter(first -> isTask(first, assigned.nodeId()))
                      .isPresent();
          default -> false;
        };
  }

  private boolean isTask(LoggedEvent first, @Nullable NodeId node) {
    return first.recorded().event() instanceof TaskCreated created
        && created.serviceName().equals(task.service())
        && task.matches(first.id(), created.slot(), node, this::wasCalled);
  }

  private boolean wasCalled(NodeId node, String text) {
    return nodes
        .computeIfAbsent(text, name -> of(name, eventHistory))
        .isKnown(EntityKind.NODE.persistenceId(node.value()));
  }

  private boolean isId(String id) {
    return ObjectNames.isPrinted(id, wanted);
  }

  private boolean isFirst(LoggedEvent first) {
    return switch (first.recorded().event()) {
      case ContainerEntered entered ->
          isId(entered.service())
              || (isService ? entered.isOfService(wanted) : entered.concerns(wanted));
      case RequestServed served ->
          isId(served.service())
              || (isService ? served.isOfService(wanted) : served.concerns(wanted));
      case CommandRefused refused -> isRefusal(refused);
      case MoveEvent.MoveStarted started -> isId(first.id()) || concerns(started.spec());
      case DataEvent event ->
          event.services().contains(wanted)
              || (!isService
                  && event instanceof DataEvent.OfVolume it
                  && it.target().volume().equals(wanted));
      case TaskCreated created when isService ->
          OneOff.ownerName(created.serviceName()).equals(wanted)
              || isId(OneOff.owner(created.serviceId()).value());
      case Object any when isService && first.kind() != EntityKind.SERVICE -> false;
      case Object any when !kinds.contains(first.kind()) -> false;
      case TaskCreated created -> isId(first.id()) || isTask(first, created.nodeId());
      case Object any ->
          isId(first.id()) || (!wanted.isEmpty() && wanted.equals(PastObjects.name(any)));
    };
  }

  /** Whether a volume move involves the name as a service, slot, volume or node. */
  private boolean concerns(MoveSpec move) {
    Predicate<MoveSpec.Host> isNode =
        host -> host.hostname().equals(wanted) || isId(host.id().value());
    return move.parts().stream()
        .anyMatch(
            part ->
                part.uses().stream().anyMatch(use -> use.service().equals(wanted))
                    || (!isService
                        && (part.slotNames().contains(wanted)
                            || part.volumes().contains(wanted)
                            || isNode.test(part.to())
                            || isNode.test(move.from()))));
  }

  /** Whether a refused command targeted the object, by its name or by its id. */
  private boolean isRefusal(CommandRefused refused) {
    return (!isService || refused.kind().equals("service"))
        && !refused.target().isEmpty()
        && (refused.target().equals(wanted) || isWanted(refused.kind() + "|" + refused.target()));
  }
}
