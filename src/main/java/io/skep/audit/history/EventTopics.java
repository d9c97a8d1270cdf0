package io.skep.audit.history;

import io.skep.access.Kind;
import io.skep.access.Topic;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.access.Policy;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentDecider;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.request.RequestServed;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.model.OneOffNames;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Determines an event's {@link Topic}: the object kind, labels and owner that decide which clients
 * may see it. RESTRICTED requires the right to read all history. Reads from disk; not thread-safe.
 */
final class EventTopics {
  private static final int MAX_CACHED_TASKS = 100_000;

  private final Function<String, EntityEvents> eventsOfEntity;
  private final PastLabels labels;
  private final Supplier<SwarmView> currentView;
  private final Map<String, String> serviceOfTask = new HashMap<>();
  private final Map<String, String> requesterByApproval = new HashMap<>();
  private long accessEventsRead;

  EventTopics(Function<String, EntityEvents> eventsOfEntity, Supplier<SwarmView> currentView) {
    this.eventsOfEntity = eventsOfEntity;
    this.currentView = currentView;
    this.labels = new PastLabels(eventsOfEntity);
  }

  /** Returns an event's topic, based on its object's labels right after the event. */
  Topic of(LoggedEvent event) {
    return PastLabels.setByEvent(event.recorded().event())
        .map(eventLabels -> Topic.of(kind(event), eventLabels))
        .orElseGet(() -> topicAt(event, event.index()));
  }

  /** Like {@link #of}, but with the labels before the event, unless the object is new. */
  Topic before(LoggedEvent event) {
    Topic earlier = topicAt(event, event.index() - 1);
    return earlier.labels() == null ? of(event) : earlier;
  }

  Topic ofService(String id, Instant time) {
    return Topic.of(
        Kind.SERVICE, labels.at(EntityKind.SERVICE.persistenceId(id), time).orElse(null));
  }

  private Topic topicAt(LoggedEvent event, long index) {
    Object body = event.recorded().event();
    // An emptied event's content was deleted by the history retention.
    if (body instanceof EmptiedEvent || namesOtherObjects(body)) {
      return Topic.RESTRICTED;
    }
    String author = event.recorded().meta().principal().subject();
    return switch (event.kind()) {
      case SERVICE, NODE, NETWORK, SECRET, CONFIG, VOLUME ->
          Topic.of(kind(event), labels.at(event.persistenceId(), index).orElse(null));
      case TASK -> ofService(serviceOf(event), index);
      case EXEC, REQUEST -> ofRequest(body, author, index); // audit records of API requests
      case REFUSAL -> Topic.ownedBy(author);
      case ACCESS -> ofAccessEvent(body);
      case SWARM, HISTORY -> Topic.of(Kind.SWARM, null);
      case TERM -> Topic.of(Kind.NODE, null); // a new Raft leader
      case DEPLOYMENT -> ofDeployment(event);
      case MOVE -> Topic.of(Kind.SERVICE, null); // a transfer of local volumes
      case DATA -> ofServices(body instanceof DataEvent it ? it.services() : List.of(), index);
      case SUBSCRIPTION -> Topic.RESTRICTED;
    };
  }

  private Topic ofDeployment(LoggedEvent event) {
    return eventsOfEntity
        .apply(event.persistenceId())
        .between(1, 1)
        .findFirst()
        .map(first -> LoggedEvents.of(first).recorded())
        .map(
            first ->
                first.event() instanceof DeploymentStarted started
                    ? new DeploymentDecider(event.id())
                        .apply(null, started, first.meta())
                        .accessScope()
                    : Topic.RESTRICTED)
        .orElse(Topic.RESTRICTED);
  }

  /** Whether the event may mention any client's networks or standalone containers. */
  private static boolean namesOtherObjects(Object event) {
    return event instanceof NodeEvent.NetworksRepaired
        || event instanceof NetworkEvent.ContainerAttached
        || event instanceof NetworkEvent.ContainerObserved
        || event instanceof NetworkEvent.ContainerDetached;
  }

  private static Kind kind(LoggedEvent event) {
    return switch (event.kind()) {
      case SERVICE, TASK, DEPLOYMENT, MOVE, DATA -> Kind.SERVICE;
      case NODE -> Kind.NODE;
      case NETWORK -> Kind.NETWORK;
      case SECRET -> Kind.SECRET;
      case CONFIG -> Kind.CONFIG;
      case VOLUME -> Kind.CLUSTER_VOLUME;
      case SWARM, SUBSCRIPTION, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM -> Kind.HISTORY;
    };
  }

  private Topic ofRequest(Object event, String author, long index) {
    return switch (event) {
      case ContainerEntered it -> // an exec, attach, copy or kill
          it.service().isEmpty() ? Topic.ownedBy(author) : ofService(it.service(), index);
      case RequestServed it ->
          it.service().isEmpty() ? Topic.ownedBy(author) : ofService(it.service(), index);
      default -> Topic.RESTRICTED;
    };
  }

  private Topic ofService(String id, long index) {
    return Topic.of(
        Kind.SERVICE, labels.at(EntityKind.SERVICE.persistenceId(id), index).orElse(null));
  }

  /**
   * Returns a topic with the labels that all named services had at this index, so that a client
   * must be allowed to read each. A service that was removed since then counts as unlabelled.
   */
  private Topic ofServices(List<String> names, long index) {
    Map<String, String> common = null;
    for (String name : names) {
      Map<String, String> own =
          currentView
              .get()
              .serviceNamed(name)
              .flatMap(id -> labels.at(EntityKind.SERVICE.persistenceId(id.value()), index))
              .orElse(Map.of());
      common = common == null ? new HashMap<>(own) : common;
      common.entrySet().retainAll(own.entrySet());
    }
    return Topic.of(Kind.SERVICE, common);
  }

  /** Returns the id of a task's service; empty if retention has removed the task's creation. */
  private String serviceOf(LoggedEvent event) {
    if (serviceOfTask.size() > MAX_CACHED_TASKS) {
      serviceOfTask.clear();
    }
    return serviceOfTask.computeIfAbsent(
        event.id(),
        id ->
            creation(event)
                .or(
                    () ->
                        eventsOfEntity
                            .apply(event.persistenceId())
                            .between(1, 1)
                            .findFirst()
                            .flatMap(first -> creation(LoggedEvents.of(first))))
                // A one-off task (skep run) counts for the service it was started from.
                .map(created -> OneOffNames.realServiceId(created.serviceId()).value())
                .orElse(""));
  }

  private static Optional<TaskCreated> creation(LoggedEvent event) {
    return event.recorded().event() instanceof TaskCreated created
        ? Optional.of(created)
        : Optional.empty();
  }

  /** All events of an approval belong to the client that requested it. */
  private Topic ofAccessEvent(Object event) {
    return switch (event) {
      case AccessEvent.ApprovalRequested request -> Topic.ownedBy(request.subject());
      case AccessEvent.OfApproval step ->
          requester(step.id()).map(Topic::ownedBy).orElse(Topic.RESTRICTED);
      default -> Topic.of(Kind.ACCESS, null);
    };
  }

  private Optional<String> requester(String approval) {
    if (!requesterByApproval.containsKey(approval)) {
      EntityEvents events = eventsOfEntity.apply(EntityKind.ACCESS.persistenceId(Policy.ID));
      long last = events.lastSequenceNr();
      if (last > accessEventsRead) {
        events
            .between(accessEventsRead + 1, last)
            .forEach(
                each -> {
                  if (LoggedEvents.of(each).recorded().event()
                      instanceof AccessEvent.ApprovalRequested request) {
                    requesterByApproval.put(request.id(), request.subject());
                  }
                });
      }
      accessEventsRead = last;
    }
    return Optional.ofNullable(requesterByApproval.get(approval));
  }
}
