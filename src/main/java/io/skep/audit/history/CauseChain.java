package io.skep.audit.history;

import io.skep.entity.data.DataEvent.SlotsReturned;
import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.TaskId;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.DataHomes;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains an object's state by tracing the causes of its last event back to a command. */
public final class CauseChain {
  /**
   * How many consecutive task replacements are followed. A crash-looping task has thousands of
   * predecessors, all for the same revision of the service.
   */
  static final int MAX_REPLACEMENTS = 100;

  /** A safeguard: real chains are much shorter, so a longer one means that the log is corrupt. */
  private static final int MAX_CHAIN_LENGTH = 1000;

  /** Enough to cover a cluster volume's move between two nodes, including errors. */
  private static final int MAX_VOLUME_EVENTS = 20;

  private final EventHistory eventHistory;

  public CauseChain(EventHistory eventHistory) {
    this.eventHistory = eventHistory;
  }

  /**
   * Returns the chain of causes for a named object, newest event first; empty if there is no such
   * object, or the name is ambiguous. {@code kind} is an object kind, "container", "swarm", "any",
   * "refusal" (a refused command) or "event". An event's name is its index.
   */
  public List<LoggedEvent> chain(SwarmView view, String kind, String name) {
    try {
      return new ObjectNames(eventHistory, view)
          .find(kinds(kind), name)
          .map(object -> chain(view, object))
          .orElseGet(() -> ofSwarmOrEvent(view, kind, name));
    } catch (AmbiguousNameException ambiguous) {
      return List.of();
    }
  }

  /** Returns the object kinds that a user's word, such as "container" or "any", stands for. */
  public static List<EntityKind> kinds(String word) {
    String kind =
        switch (word) {
          case "container" -> "task";
          case "stack" -> "deployment";
          default -> word;
        };
    return ObjectNames.KINDS.stream()
        .filter(each -> kind.equals("any") || each.toString().equals(kind))
        .toList();
  }

  /**
   * Returns the chain of causes for an object, from its last event back to a command. A task's
   * chain always includes the service revision that it runs, even if the task was created because a
   * node failed or was drained.
   */
  public List<LoggedEvent> chain(SwarmView view, NamedObject object) {
    CauseOfEvent causes = new CauseOfEvent(eventHistory, view);
    if (object.kind() == EntityKind.NODE && !object.isRemoved()) {
      NodeId node = new NodeId(object.id());
      Node nodeState = view.node(node).orElseThrow().value();
      return mergeNewestFirst(
          causes.ofNode(node, nodeState).stream().map(event -> traceBack(causes, event)));
    }
    if (object.kind() == EntityKind.VOLUME) {
      return ofVolume(causes, object);
    }
    boolean isService = object.kind() == EntityKind.SERVICE;
    Optional<LoggedEvent> missing =
        isService ? missingTaskEvent(view, new ServiceId(object.id())) : Optional.empty();
    return missing
        .or(() -> eventHistory.get(object.lastIndex()))
        .map(event -> withSpecOrigin(causes, chainFrom(view, event, isService)))
        .orElse(List.of());
  }

  /** Returns a volume's latest events, with the causes of the newest and the oldest of them. */
  private List<LoggedEvent> ofVolume(CauseOfEvent causes, NamedObject volume) {
    EntityEvents events = eventHistory.eventsOf(volume.persistenceId());
    List<LoggedEvent> latest =
        events
            .backwardsFrom(events.lastSequenceNr(), 1, event -> Optional.of(LoggedEvents.of(event)))
            .filter(event -> event.index() <= volume.lastIndex())
            .limit(MAX_VOLUME_EVENTS)
            .toList();
    return latest.isEmpty()
        ? latest
        : mergeNewestFirst(
            Stream.of(
                latest, traceBack(causes, latest.getFirst()), traceBack(causes, latest.getLast())));
  }

  /**
   * If the chain's oldest service update only repeated a spec, adds the causes of the update that
   * introduced that spec. If a task has failed, only the task spec is compared.
   */
  private List<LoggedEvent> withSpecOrigin(CauseOfEvent causes, List<LoggedEvent> chain) {
    boolean hasFailedTask =
        chain.stream()
            .anyMatch(
                event ->
                    event.recorded().event() instanceof TaskEvent.TaskStatusChanged(var status)
                        && TaskOutcome.of(status).isError());
    return chain.reversed().stream()
        .filter(event -> event.kind() == EntityKind.SERVICE)
        .findFirst()
        .flatMap(oldest -> RepeatedSpecs.firstWithSameSpec(eventHistory, oldest, hasFailedTask))
        .map(
            origin ->
                mergeNewestFirst(
                    Stream.of(chain.subList(1, chain.size()), traceBack(causes, origin))))
        .map(extended -> Stream.concat(Stream.of(chain.getFirst()), extended.stream()).toList())
        .orElse(chain);
  }

  /** Returns the chain for the swarm, a refused command or an event; empty if not found. */
  public List<LoggedEvent> ofSwarmOrEvent(SwarmView view, String kind, String name) {
    return findUnnamedEvent(view, kind, name)
        .map(event -> chainFrom(view, event, false))
        .orElse(List.of());
  }

  private List<LoggedEvent> chainFrom(SwarmView view, LoggedEvent last, boolean isService) {
    CauseOfEvent causes = new CauseOfEvent(eventHistory, view);
    return withRelocations(view, withRevision(causes, traceBack(causes, last)), isService);
  }

  /**
   * Adds the events that last switched a slot (replica) to other data: an assignment away from its
   * local volumes, a restore or a return to an old copy. "Homes" are the nodes with those volumes.
   */
  private List<LoggedEvent> withRelocations(
      SwarmView view, List<LoggedEvent> chain, boolean ofService) {
    LoggedEvent last = chain.getFirst();
    Optional<Task> task = view.task(new TaskId(last.id())).map(Versioned::value);
    DataHomes dataLocations = view.shared().homes();
    Stream<SlotData> slots =
        ofService || last.kind() == EntityKind.SERVICE
            ? view.service(task.map(Task::serviceId).orElse(new ServiceId(last.id()))).stream()
                .flatMap(service -> dataLocations.of(service.value().name()).values().stream())
            : task.filter(Task::isRunnable).map(dataLocations::of).stream();
    List<LoggedEvent> relocations =
        Stream.concat(
                slots
                    .flatMap(slot -> Stream.ofNullable(slot.move()))
                    .flatMap(move -> eventHistory.get(move.index()).stream()),
                last.kind() == EntityKind.TASK
                    ? eventHistory.streamEventsOf(last.persistenceId())
                    : Stream.empty())
            .filter(it -> leavesVolumesBehind(it) || it.recorded().event() instanceof SlotsReturned)
            .toList();
    // If the oldest relocation precedes the chain, adds its causes so that a command comes last.
    List<LoggedEvent> oldestCauses =
        relocations.stream()
            .min(Comparator.comparingLong(LoggedEvent::index))
            .filter(move -> move.index() < chain.getLast().index())
            .map(move -> traceBack(new CauseOfEvent(eventHistory, view), move))
            .orElse(List.of());
    return Stream.concat(
            Stream.of(last),
            mergeNewestFirst(Stream.of(chain, relocations, oldestCauses)).stream()
                .filter(each -> each.index() != last.index()))
        .toList();
  }

  static boolean leavesVolumesBehind(LoggedEvent event) {
    return event.recorded().event() instanceof TaskEvent.TaskAssigned assigned
        && assigned.leftBehind() != null;
  }

  /** Adds the causes of the task's service revision, unless the chain has a service event. */
  private static List<LoggedEvent> withRevision(CauseOfEvent causes, List<LoggedEvent> chain) {
    if (chain.stream().anyMatch(event -> event.kind() == EntityKind.SERVICE)) {
      return chain;
    }
    return causes
        .firstEventOfEntity(chain.getFirst())
        .flatMap(causes::revisionOf)
        .map(revision -> mergeNewestFirst(Stream.of(chain, traceBack(causes, revision))))
        .orElse(chain);
  }

  private static List<LoggedEvent> mergeNewestFirst(Stream<List<LoggedEvent>> chains) {
    Map<Long, LoggedEvent> events = new TreeMap<>(Comparator.reverseOrder());
    chains.flatMap(List::stream).forEach(event -> events.put(event.index(), event));
    return List.copyOf(events.values());
  }

  private static List<LoggedEvent> traceBack(CauseOfEvent causes, LoggedEvent from) {
    List<LoggedEvent> chain = new ArrayList<>();
    Optional<LoggedEvent> next = Optional.of(from);
    TaskCreated newerTask = null;
    int replacements = 0;
    while (next.isPresent() && chain.size() < MAX_CHAIN_LENGTH) {
      LoggedEvent event = next.get();
      chain.add(newerTask == null ? event : withSharedSpec(event, newerTask));
      newerTask = chain.getLast().recorded().event() instanceof TaskCreated task ? task : newerTask;
      if (event.recorded().event() instanceof TaskCreated created
          && created.replaces() != null
          && ++replacements > MAX_REPLACEMENTS) {
        replacements = 0;
        next = causes.revisionOf(event);
      } else {
        next = causes.of(event);
      }
    }
    return chain;
  }

  /** Returns an equal event that reuses a newer task's spec object, to save memory. */
  private static LoggedEvent withSharedSpec(LoggedEvent event, TaskCreated newerTask) {
    if (!(event.recorded().event() instanceof TaskCreated task)) {
      return event;
    }
    TaskCreated deduplicated =
        new TaskCreated(
            task.serviceId(),
            task.serviceName(),
            deduplicate(task.serviceLabels(), newerTask.serviceLabels()),
            task.slot(),
            task.nodeId(),
            task.revision(),
            deduplicate(task.spec(), newerTask.spec()),
            task.endpoint(),
            task.desired(),
            task.notBefore(),
            task.replaces());
    return event.with(new Recorded<>(event.recorded().meta(), deduplicated));
  }

  private static <T> T deduplicate(T value, T nodeState) {
    return value.equals(nodeState) ? nodeState : value;
  }

  private Optional<LoggedEvent> findUnnamedEvent(SwarmView view, String kind, String name) {
    return switch (kind) {
      case "swarm" -> eventHistory.lastEventOf(EntityKind.SWARM.persistenceId("swarm"));
      case "refusal" -> eventHistory.lastEventOf(EntityKind.REFUSAL.persistenceId(name));
      case "event" ->
          Optional.of(name.replaceFirst("^event[: ]", ""))
              .filter(text -> text.matches("[1-9][0-9]{0,17}"))
              .map(Long::parseLong)
              .filter(index -> index <= view.index())
              .flatMap(eventHistory::get);
      case "any" ->
          findUnnamedEvent(view, "refusal", name).or(() -> findUnnamedEvent(view, "event", name));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the last event of a task that should run but does not. Empty if the service's update
   * has failed, because the service's own event then explains more.
   */
  private Optional<LoggedEvent> missingTaskEvent(SwarmView view, ServiceId id) {
    return view.service(id)
        .filter(service -> !hasFailed(service.value().updateStatus()))
        .flatMap(service -> SlotStates.of(view, id).missing().stream().findFirst())
        .flatMap(view::task)
        .map(Versioned::index)
        .flatMap(eventHistory::get);
  }

  private static boolean hasFailed(@Nullable UpdateStatus status) {
    String state = status == null ? null : status.state();
    return UpdateState.PAUSED.is(state)
        || UpdateState.ROLLBACK_STARTED.is(state)
        || UpdateState.ROLLBACK_PAUSED.is(state);
  }
}
